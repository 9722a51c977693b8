/**
 * Bounds the searches of a command that runs in this process by a count of trials, so that no budget must fit the
 * machine.
 */

import { onTestFinished, vi } from 'vitest';
import { because } from '../../history/reasons/reason.ts';
import { TrialProcessPool } from '../../series/executors/children.ts';
import { summarizeWithoutVerdict } from '../../series/summary.ts';

/** Trials in child processes run until one is a violation. For the rest of the test, they are vacuous at once. */
export function skipTrialsAfterViolation(): void {
  const { run } = TrialProcessPool.prototype;
  let hasFailed = false;
  const spy = vi.spyOn(TrialProcessPool.prototype, 'run').mockImplementation(async function (
    this: TrialProcessPool,
    spec,
    ...rest
  ) {
    if (hasFailed) return summarizeWithoutVerdict(spec, 'vacuous', because('no-operations'));
    const trial = await run.call(this, spec, ...rest);
    hasFailed ||= trial.outcome === 'violation';
    return trial;
  });
  onTestFinished(() => spy.mockRestore());
}
