/** Tries the flags that are named beside a verdict, or in a model's refusal. No verdict depends on this. */

import { columnsOption, columnsText, likelyNames } from '../../history/formats/dialect/columns.ts';
import { PAIRS_NOTE } from '../../history/formats/dialect/dialect.ts';
import { F } from '../../history/formats/dialect/field-names.ts';
import { reasonsOf } from '../../history/reasons/reason.ts';
import { isBuiltInModel } from '../models/registry.ts';
import type { CheckedFile } from './checked-file.ts';
import type { Reread } from './rereading.ts';

export async function withTriedHints(checked: CheckedFile, reread: Reread): Promise<CheckedFile> {
  const { error, verdict, reading } = checked;
  /** Null if the file is judged with these flags. */
  const obstacle = async (flags: Parameters<Reread>[0]): Promise<string | null> => {
    const next = await reread(flags);
    if (next === null) return 'not tried';
    const refusal = next instanceof Error ? next.problem : next.error?.replace(`${next.file}: `, '');
    return refusal === undefined ? null : `not enough: ${refusal}`;
  };
  if (verdict === null) {
    // A user's model may name one too, so the flag is taken as it is printed.
    const model = error?.match(/--model ([\w-]+)/)?.[1];
    const why = model !== undefined && isBuiltInModel(model) ? await obstacle({ model }) : null;
    return why === null ? checked : { ...checked, error: `${error} (${why})` };
  }
  const whyNoTuples = checked.notes.includes(PAIRS_NOTE) ? await obstacle({ tuples: true }) : null;
  const notes = checked.notes.map((note) => (note === PAIRS_NOTE && whyNoTuples ? `${note} (${whyNoTuples})` : note));
  const hint = reading?.clientHint;
  const client = likelyNames(reading?.ignoredFields ?? []).get(F.process);
  if (hint && client && reasonsOf(verdict).some(({ text }) => text.includes(hint))) {
    const columns = columnsText([['process', client]]);
    const why = await obstacle({ columns });
    if (why !== null) notes.unshift(`${columnsOption(columns)} was ${why}`);
  }
  return { ...checked, notes };
}
