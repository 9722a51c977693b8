/**
 * Verifies the advice of a parse error. An error may suggest flags, such as `--columns`; each is tried here first, so
 * that the user is not sent after a flag that does not help.
 */

import type { RawHistory } from '../../history/formats/file-history.ts';
import { type Advice, HistoryError, type ParserOptions, setAdvice } from '../../history/formats/format.ts';
import { formatLocation } from '../../history/formats/location.ts';
import type { CheckedFile } from './checked-file.ts';
import { mergeFlags, type Reread } from './rereading.ts';

/** How many suggested flags are tried on top of each other. */
const DEPTH_MAX = 3;

/**
 * Rewrites the error's advice in place. Advice that leads to the same error is dropped. If it leads to another error,
 * that error and its own verified advice are appended.
 */
export async function verifyAdvice(
  error: HistoryError,
  reread: Reread<CheckedFile | RawHistory>,
  earlierFlags: ParserOptions = {},
  depth = 1,
) {
  const verified: Advice[] = [];
  for (const advice of depth > DEPTH_MAX ? [] : error.advice) {
    const flags = mergeFlags(earlierFlags, advice.flags);
    // Null if the file could not be read again, a HistoryError if parsing failed, and otherwise a result, which may
    // still hold a model's error.
    const result = await reread(flags);
    const keep = (suffix = ''): number => verified.push({ ...advice, text: advice.text + suffix });
    if (result === null) keep(' (not tried)');
    else if (!(result instanceof HistoryError))
      keep(
        !('error' in result) || result.error === null
          ? ''
          : ` (not enough: ${result.error.replace(`${result.file}: `, '')})`,
      );
    else if (result.location !== error.location || result.problem !== error.problem) {
      await verifyAdvice(result, reread, flags, depth + 1);
      keep(` (not enough: ${result.location === null ? '' : `${formatLocation(result.location)}: `}${result.what})`);
    }
  }
  setAdvice(error, verified);
}
