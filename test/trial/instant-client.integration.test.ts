import { expect, it, onTestFinished } from 'vitest';
import { trial } from '../../index.ts';
import { scratchDirectory } from '../history/scratch.ts';

it('a client that answers without any I/O lets timers fire', async () => {
  const data = new Map<string, unknown>();
  const calls = { inThisTurn: 0, most: 0 };
  const nextTurn = (): void => {
    calls.inThisTurn = 0;
    immediate = setImmediate(nextTurn);
  };
  let immediate = setImmediate(nextTurn);
  onTestFinished(() => clearImmediate(immediate));
  const counted = <T>(result: T): T => {
    calls.most = Math.max(calls.most, ++calls.inThisTurn);
    return result;
  };
  await trial({
    system: {
      name: 'memory',
      nodes: 1,
      command: ({ port }) => [process.execPath, '-e', `require('node:net').createServer().listen(${port})`],
      client: () => ({
        read: (key: string) => counted(data.get(key) ?? null),
        write: (key: string, value: unknown) => counted(void data.set(key, value)),
      }),
    },
    clients: 5,
    rate: 0,
    time: 200,
    faults: 'none',
    store: scratchDirectory(),
  });
  expect(calls.most).toBeLessThan(1000);
});
