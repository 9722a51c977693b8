/** For commands whose main output is a table: where to see each violation, and how to repeat it. */

import { shortened } from '../reports/wording.ts';
import { ordealCommand } from '../runtime/shell-word.ts';
import { oneLine } from '../runtime/visible.ts';
import type { Tally } from '../series/tally.ts';
import { storeWords } from './flags.ts';

export function violationLines({ finds }: Tally, store: string): string {
  const lines = [...finds.keys()].flatMap(({ spec, stored, summary }) => {
    if (spec === undefined || stored === undefined) return [];
    return [
      `  violation in ${oneLine(spec.system)}: ${shortened(oneLine(summary), 100)}\n`,
      stored.reportPath === null ? '' : `    report  ${stored.reportPath}\n`,
      `    again   ${ordealCommand('repro', stored.id, ...storeWords(store))}\n`,
    ];
  });
  return lines.join('');
}
