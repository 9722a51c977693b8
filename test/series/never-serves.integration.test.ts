import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ordealInProcess } from '../cli/in-process.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { lacks, lacksPtrace } from '../needs.ts';

/** The client keeps the values itself, and refuses every write at first. */
function writeSystem(servesAfterMs: number): string {
  const folder = scratchDirectory();
  const source = `
    const values = new Map();
    const servesAt = Date.now() + ${servesAfterMs};
    export default {
      name: 'late', nodes: 1, failoverMs: 0,
      command: ({ port }) => ['python3', '-m', 'http.server', '--bind', '127.0.0.1', port],
      client: () => ({
        read: (key) => values.get(key),
        write(key, value) {
          if (Date.now() < servesAt) throw new Error('no such table');
          values.set(key, value);
        },
      }),
    };`;
  writeFileSync(join(folder, 'late.mjs'), source);
  return folder;
}

const FLAGS = '--system ./late.mjs --world simulator --workload register --faults none'.split(' ');

describe.skipIf((await lacksPtrace()) || lacks('python3'))('a simulated store whose preflight fails', () => {
  it('ends a hunt before its first seed, with the error', async () => {
    const { code, out, err } = await ordealInProcess(
      writeSystem(1e9),
      'hunt',
      ...FLAGS,
      '--seeds',
      '100',
      '--threads',
      '1',
    );
    expect(code).toBe(4);
    expect(err).toMatch(/the trial's first calls are still failing: write.*no such table/);
    expect(out).toMatch(/ 0 seeds.*no such table/s);
  });

  it('is tested if it begins to serve within the recovery time', async () => {
    const { code, err } = await ordealInProcess(writeSystem(28_000), 'run', ...FLAGS, '--time', '3s', '--seed', '1');
    expect(code).toBe(0);
    expect(err).toContain('no such table');
  });
});
