/** Commands to run on this folder's data, and the part of each output that must stay. */

import { fileURLToPath } from 'node:url';
import { ask, type Format, fields, openingTrials, outcome, SHOW_IMPORTED } from '../stored-format.ts';

const TRIALS = ['2027-01-04-0845-scan-s801', '2027-01-04-0845-scan-s802'];

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: [
    ...openingTrials(TRIALS, fields('outcome', 'operations', 'changed', 'traceHash', 'verdict.shapes')),
    ask('export scan.ordeal --format spec', (out) => {
      const { shapes, examineReplicas } = JSON.parse(out);
      return { shapes, examineReplicas };
    }),
    ask('import scan.ordeal --store imported'),
    SHOW_IMPORTED,
    ask('merge night --out merged --json --store imported', fields('outcome', 'failures.length', 'failures.0.id')),
  ],
  running: [ask('run --config /dev/null --spec scan.json --json --quiet', outcome)],
};
