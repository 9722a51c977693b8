/** The path of a trial's report. Pass a trial name from the results database, never raw request input. */

import { join } from 'node:path';

const TRIAL_NAME_PATTERN = /^[\w.-]{1,120}$/;

/** Throws RangeError for an invalid trial name. */
export function resolveReportPath(directory: string, trial: string): string {
  if (!TRIAL_NAME_PATTERN.test(trial)) throw new RangeError('not the name of a trial');
  return join(directory, 'reports', `${trial}.html`);
}
