import { expect, it } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { runTrial } from '../../../trial/run.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { addSystem, addWorkload, ownSpec } from '../../own-definitions.ts';

const LISTEN = "require('node:net').createServer().listen(process.argv[1], '127.0.0.1')";

it.each([
  ['as text', 'broken', (value: number) => String(value)],
  ['changed', 'violation', (value: number) => -value],
])('a swap that returns the old number %s is %s', async (_, outcome, convert) => {
  const folder = scratchDirectory();
  let held: Json = null;
  const swap = (_key: string, value: number): Json => {
    const old = held;
    held = convert(value);
    return { old };
  };
  const system = addSystem(
    outcome,
    {
      name: outcome,
      nodes: 1,
      command: ({ port }) => [process.execPath, '-e', LISTEN, port],
      client: () => ({ swap }),
    },
    folder,
  );
  const workload = addWorkload('swaps', {
    name: 'swaps',
    operations: { swap: { answer: { old: 'value' } } },
    next: ({ unique }) => ({ f: 'swap', key: 'k', value: unique('k') }),
    judge: (history) =>
      history
        .filter(({ result }) => {
          const { old = null } = Object(result);
          return old !== null && !history.some(({ value }) => value === old);
        })
        .map((operation) => ({ text: 'never written', operations: [operation] })),
  });
  const store = openResultsDatabase(folder, 'write');
  const { verdict } = await runTrial(ownSpec({ seed: 1, system, workload, faults: [], timeMs: 500 }), { store });
  store.close();
  expect(verdict.outcome).toBe(outcome);
});
