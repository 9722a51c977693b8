/**
 * Tries the flags that a result suggests, and adds a remark to each that does not suffice: `--model` in a model's
 * error, the flag for [key, value] tuples, and `--columns` for a field that may name the client. The verdict never
 * changes. verify-advice.ts does the same for parse errors.
 */

import { formatColumns, formatColumnsOption, guessFieldNames } from '../../history/formats/dialect/columns.ts';
import { PAIRS_NOTE } from '../../history/formats/dialect/dialect.ts';
import { FIELD } from '../../history/formats/dialect/field-names.ts';
import type { CheckedFile } from './checked-file.ts';
import type { Reread } from './rereading.ts';
import { needsClientNames } from './unnamed-clients.ts';

export async function verifyHints(checked: CheckedFile, reread: Reread): Promise<CheckedFile> {
  const { error, verdict, reading: parseSummary } = checked;
  /** Why the file still cannot be judged with these flags; null if it can. */
  const whyNotJudged = async (flags: Parameters<Reread>[0]): Promise<string | null> => {
    const result = await reread(flags);
    if (result === null) return 'not tried';
    const problem = result instanceof Error ? result.problem : (result.refusal?.problem ?? result.error);
    return problem === null ? null : `not enough: ${problem}`;
  };
  if (verdict === null) {
    const model = checked.refusal?.suggestedModel;
    const why = model === undefined ? null : await whyNotJudged({ model });
    return why === null ? checked : { ...checked, error: `${error} (${why})` };
  }
  const whyNoTuples = checked.notes.includes(PAIRS_NOTE) ? await whyNotJudged({ tuples: true }) : null;
  const notes = checked.notes.map((note) => (note === PAIRS_NOTE && whyNoTuples ? `${note} (${whyNoTuples})` : note));
  // If the verdict suggests reading an ignored field as the client's name, try that.
  const hasHint = parseSummary?.clientHint && checked.notation?.traits?.unnamed && needsClientNames(verdict);
  const clientField = guessFieldNames(parseSummary?.ignoredFields ?? []).get(FIELD.process);
  if (hasHint && clientField) {
    const columns = formatColumns([['process', clientField]]);
    const why = await whyNotJudged({ columns });
    if (why !== null) notes.unshift(`${formatColumnsOption(columns)} was ${why}`);
  }
  return { ...checked, notes };
}
