/** Tries the flags that a refusal advises, before the user does. */

import type { Recorded } from '../../history/formats/file-history.ts';
import { type Advice, HistoryError, type ParserOptions, setAdvice } from '../../history/formats/format.ts';
import type { CheckedFile } from './checked-file.ts';
import { type Reread, withFlags } from './rereading.ts';

const STEPS_MAX = 3;

/** Drops advice that changes nothing. Where a flag leads to another refusal, adds that one and its advice. */
export async function tryAdvice(
  error: HistoryError,
  reread: Reread<CheckedFile | Recorded>,
  before: ParserOptions = {},
  step = 1,
) {
  const tried: Advice[] = [];
  for (const advice of step > STEPS_MAX ? [] : error.advice) {
    const flags = withFlags(before, advice.flags);
    const next = await reread(flags);
    const keep = (more = ''): number => tried.push({ ...advice, text: advice.text + more });
    if (next === null) keep(' (not tried)');
    else if (!(next instanceof HistoryError))
      keep(
        !('error' in next) || next.error === null ? '' : ` (not enough: ${next.error.replace(`${next.file}: `, '')})`,
      );
    else if (next.line !== error.line || next.problem !== error.problem) {
      await tryAdvice(next, reread, flags, step + 1);
      keep(` (not enough: ${next.line === null ? '' : `line ${next.line}: `}${next.what})`);
    }
  }
  setAdvice(error, tried);
}
