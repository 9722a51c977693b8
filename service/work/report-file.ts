/** The path of a trial's report. Pass a trial name from the store, never raw request input. */

import { join } from 'node:path';

const ID = /^[\w.-]{1,120}$/;

/** Throws RangeError for an invalid trial name. */
export function reportFile(directory: string, trial: string): string {
  if (!ID.test(trial)) throw new RangeError('not the name of a trial');
  return join(directory, 'reports', `${trial}.html`);
}
