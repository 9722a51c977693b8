/**
 * Bounds the searches of a command that runs in this process by a count of trials, so that no budget must fit the
 * machine.
 */

import { onTestFinished, vi } from 'vitest';
import { because } from '../../history/reasons/reason.ts';
import { Children } from '../../series/executors/children.ts';
import { withoutVerdict } from '../../series/summary.ts';

/** Trials in child processes run until one is a violation. For the rest of the test, they are vacuous at once. */
export function skipTrialsAfterViolation(): void {
  const { run } = Children.prototype;
  let hasFailed = false;
  const spy = vi.spyOn(Children.prototype, 'run').mockImplementation(async function (this: Children, spec, ...rest) {
    if (hasFailed) return withoutVerdict(spec, 'vacuous', because('no-operations'));
    const trial = await run.call(this, spec, ...rest);
    hasFailed ||= trial.outcome === 'violation';
    return trial;
  });
  onTestFinished(() => spy.mockRestore());
}
