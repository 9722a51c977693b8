/**
 * From a planted bug to its violation, report and `repro`. The trial is simulated, so the machine's load cannot change
 * it.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ordealIn } from './command.ts';
import { ordealInProcess } from './in-process.ts';

const RUN =
  'run --bug follower-read --no-invariants --world simulator --nodes 3 --seed 1 --time 3s --rate 150 --quiet --json';
const directory = mkdtempSync(join(tmpdir(), 'ordeal-planted-'));
const ordeal = (...args: string[]) => ordealInProcess(directory, ...args);
let result: { readonly code: number | null; readonly trial: string; readonly report: string };

beforeAll(async () => {
  const { code, out, err } = await ordealIn(directory, ...RUN.split(' '));
  expect(err).toBe('');
  result = { ...JSON.parse(out), code };
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe('with a planted bug, the ordeal command', () => {
  it('finds a violation, and its report explains the anomaly and says how to repeat it', () => {
    expect(result).toMatchObject({ code: 1, outcome: 'violation', valid: false, oracle: 'linearizability' });
    const page = readFileSync(resolve(directory, result.report), 'utf8');
    expect(page).toContain('Why this is impossible');
    expect(page).toContain(`npx ordeal repro ${result.trial}`);
  });

  it('repeats the violation in another process, event by event', async () => {
    const { code, out, err } = await ordealIn(directory, 'repro', result.trial, '--quiet', '--json');
    expect(code, out + err).toBe(1);
    expect(JSON.parse(out)).toMatchObject({ record: 'violation', runs: [{ tries: 1, same: 1, sameTrace: true }] });
  });

  it('lists trials, prints one, exports its history, and gives the export the same verdict', async () => {
    const { trial } = result;
    expect((await ordeal('show')).out).toContain(trial);
    expect((await ordeal('show', trial)).out).toContain('partition');
    const file = join(directory, 'exported.ndjson');
    writeFileSync(file, (await ordeal('export', trial)).out);
    const edn = join(directory, 'exported.edn');
    writeFileSync(edn, (await ordeal('export', trial, '--format', 'edn')).out);
    const checked = await ordealIn(directory, 'check', '--json', file, edn);
    expect(checked.code).toBe(1);
    const verdicts = checked.out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { valid: boolean });
    expect(verdicts.map(({ valid }) => valid)).toEqual([false, false]);
  });

  it('reports a truncated history as broken, names the line, and still checks the other files', async () => {
    const { trial } = result;
    const good = join(directory, 'good.ndjson');
    writeFileSync(good, (await ordeal('export', trial)).out);
    const bad = join(directory, 'truncated.ndjson');
    writeFileSync(bad, readFileSync(good, 'utf8').slice(0, -20));
    const { code, out } = await ordeal('check', '--json', bad, good);
    expect(code).toBe(1);
    const [first, second] = out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { outcome: string; error?: string });
    expect(first).toMatchObject({ outcome: 'broken' });
    expect(first?.error).toMatch(/line \d+/);
    expect(second).toMatchObject({ outcome: 'violation' });
  });
});
