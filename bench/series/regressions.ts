/**
 * Checks that the corpus, a project's saved failing trials, catches a bug that comes back. For each bug of the quorum
 * register in week/quorum, this hunts a failure, adds it to the corpus, and fixes the bug. The entry must pass then,
 * and fail in at least 9 of 10 runs once the bug is back.
 *
 *     node bench/series/regressions.ts [bug1] [bug2]
 */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { COMMAND, describeLoadAverage, scratchDirectory } from '../command.ts';

const RUNS = 10;
const FAILURES_MIN = 9;
const FAULTS: Record<string, string> = { bug1: 'partition,slow', bug2: 'kill' };

function checkRegression(bug: string): boolean {
  const cwd = join(scratchDirectory, bug);
  cpSync(new URL('week/quorum', import.meta.url), cwd, { recursive: true });
  const applyBugPatch = (...flags: string[]) => execFileSync('git', ['apply', ...flags, `${bug}.patch`], { cwd });
  const runOrdeal = (line: string) =>
    spawnSync(process.execPath, [COMMAND, ...line.split(' ')], { cwd, stdio: 'inherit' }).status;

  applyBugPatch();
  if (
    runOrdeal(`hunt --world processes --faults ${FAULTS[bug]} --seed 1 --budget 5m --no-shrink --threads 1 --quiet`) !==
    1
  )
    return false;
  if (runOrdeal('corpus add latest') !== 0) return false;
  applyBugPatch('--reverse');
  const exitCodeWhenFixed = runOrdeal('corpus run');
  applyBugPatch();
  const failures = Array.from({ length: RUNS }, () => runOrdeal('corpus run')).filter((code) => code === 1).length;
  console.log(`${bug}: exit code ${exitCodeWhenFixed} when fixed; failed in ${failures} of ${RUNS} runs when put back`);
  return exitCodeWhenFixed === 0 && failures >= FAILURES_MIN;
}

const bugs = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(FAULTS);
process.exitCode = bugs.map(checkRegression).every(Boolean) ? 0 : 1;
console.log(`${Math.round(performance.now() / 1000)} s, ${describeLoadAverage()}`);
