/** Commands to run on this folder's data, and the part of each output that must stay. */

import { fileURLToPath } from 'node:url';
import { ask, type Format, fields, openingTrials, outcome, SHOW_IMPORTED } from '../stored-format.ts';

const FIND = '2027-01-06-0600-register-s1';
const TRIALS = [FIND, '2027-01-06-0600-register-s901', '2027-01-05-0559-register-s313187665'];

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: [
    ...openingTrials(TRIALS, fields('outcome', 'operations', 'changed', 'traceHash')),
    ask(`export ${FIND} --format spec --store store`, (out) => {
      const { version, scenario } = JSON.parse(out);
      return { version, scenario };
    }),
    ask('import night/bundles/replay-a5e76214a5bf.ordeal --store imported'),
    SHOW_IMPORTED,
    ask(
      'merge night --out merged --json --store store',
      // The new failure now comes first.
      fields('outcome', 'failures.length', 'failures.1.id', 'failures.1.new', 'failures.0.id', 'failures.0.new'),
    ),
  ],
  running: [ask('run --config /dev/null --spec disk.json --json --quiet', outcome)],
};
