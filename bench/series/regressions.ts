/**
 * Do regressions keep guarding? For each bug of the quorum register, this hunts a failure, adds it to the corpus, and
 * fixes the bug. The entry must pass then, and fail in at least 9 of 10 runs once the bug is back.
 *
 *     npx tsx bench/series/regressions.ts [bug1] [bug2]
 */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { COMMAND, directory, load } from '../command.ts';

const RUNS = 10;
const FAILURES_MIN = 9;
const FAULTS: Record<string, string> = { bug1: 'partition,slow', bug2: 'kill' };

function guards(bug: string): boolean {
  const cwd = join(directory, bug);
  cpSync(new URL('week/quorum', import.meta.url), cwd, { recursive: true });
  const patch = (...flags: string[]) => execFileSync('git', ['apply', ...flags, `${bug}.patch`], { cwd });
  const ordeal = (line: string) =>
    spawnSync(process.execPath, [COMMAND, ...line.split(' ')], { cwd, stdio: 'inherit' }).status;

  patch();
  if (ordeal(`hunt --faults ${FAULTS[bug]} --seed 1 --budget 5m --no-shrink --threads 1 --quiet`) !== 1) return false;
  if (ordeal('corpus add latest') !== 0) return false;
  patch('--reverse');
  const whenFixed = ordeal('corpus run');
  patch();
  const failures = Array.from({ length: RUNS }, () => ordeal('corpus run')).filter((code) => code === 1).length;
  console.log(`${bug}: exit code ${whenFixed} when fixed; failed in ${failures} of ${RUNS} runs when put back`);
  return whenFixed === 0 && failures >= FAILURES_MIN;
}

const bugs = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(FAULTS);
process.exitCode = bugs.map(guards).every(Boolean) ? 0 : 1;
console.log(`${Math.round(performance.now() / 1000)} s, ${load()}`);
