/** A result is short, counting standard error too, and every command gives a failure the same name. */

import { expect, it } from 'vitest';
import { inProcessShellIn, projectWith } from '../../project/projects.ts';

const RUN = 'run --world simulator --seed 1 --nodes 3 --faults none --time 1s';
const HUNT = 'hunt --seeds 4 --time 1s --threads 1 --faults none';

function createShortShell() {
  const ordeal = inProcessShellIn(projectWith({}));
  return async (line: string, exitCode: number, linesMax = 6): Promise<string> => {
    const startedAt = Date.now();
    const text = await ordeal(line, exitCode);
    const progressLines = Math.floor((Date.now() - startedAt) / 30_000);
    expect(text.trimEnd().split('\n').length, text).toBeLessThanOrEqual(linesMax + progressLines);
    expect(text).not.toMatch(/linearizability|.{400}/);
    return text;
  };
}

it('a pass says in eight lines what was not tested, and what to run next', async () => {
  const ordeal = createShortShell();
  expect(await ordeal(RUN, 0, 8)).toMatch(
    /^PASS .*\n {2}gaps +No failover was seen.*\n +Untested faults: kill.*\n(?: {10}.*\n){1,2} {2}report .*\n {2}next .* hunt (?!.*--faults)/,
  );
  expect(await ordeal(HUNT, 0, 8)).toMatch(/^PASS .*\n {2}gaps .*\n(?: {10}.*\n){0,3} {2}next .*--continue\n/);
});

it('a failure takes six lines, and keeps its name from the hunt to the regression', async () => {
  const ordeal = createShortShell();
  const bug = '--bug follower-read --no-invariants --workload register';
  const [, found] = /seed \d+: (.*?): /.exec(await ordeal(`${HUNT} ${bug} --no-shrink`, 1)) ?? [];
  expect(await ordeal('repro latest', 1)).toMatch(
    new RegExp(`as before: ${found}\\..*event by event.*ordeal shrink \\S+\n$`, 's'),
  );
  expect(await ordeal('repro latest --bisect', 1)).toContain(`bad: ${found}: `);
  const [, shrunk] = /^VIOLATION {2}(.*?): /.exec(await ordeal('shrink latest --threads 1 --budget 1s', 1)) ?? [];
  expect(await ordeal('corpus add latest', 0)).toContain(`-${shrunk?.toLowerCase().replace(/\W+/g, '-')}.json`);
  expect(await ordeal('run --spec-of latest', 1)).toContain(`VIOLATION  ${shrunk}: `);
});
