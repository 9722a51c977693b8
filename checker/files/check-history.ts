/** Judges one history that was recorded elsewhere, with all that its file says about it. */

import { placeOf, type ReadHistory } from '../../history/formats/file-history.ts';
import { buildVerdictReasons, reasonsOf } from '../../history/reasons/reason.ts';
import { judgeWellFormed } from '../judge.ts';
import type { JudgeOptions } from '../judge-options.ts';
import { withMalformed } from '../malformed.ts';
import { ModelError } from '../models/history-model.ts';
import { lacksRealTimes, NEEDS_REAL_TIMES } from '../models/lease/real-times.ts';
import { unlessVacuous } from '../vacuous.ts';
import { type CheckedFile, type CheckFilesOptions, unreadable } from './checked-file.ts';
import { judgeExcerpt } from './excerpts.ts';
import { withExportedJudging } from './exported-judging.ts';
import { limitsOfPass } from './limits-of-pass.ts';
import { withOtherReadings } from './other-readings.ts';
import { withoutSessions } from './unnamed-clients.ts';

/** `file` is the name to use in the result. */
export async function checkHistory(
  file: string,
  history: ReadHistory,
  asked: CheckFilesOptions,
  began = performance.now(),
): Promise<CheckedFile> {
  const { operations, format, notes, notation, reading } = history;
  const known = { ops: operations.length, format, ...(reading && { reading }) };
  const options = await withExportedJudging(asked, history.judging ?? null);
  if (options instanceof Error) return unreadable(file, `${file}: ${options.message}`, performance.now() - began);
  const judging = { ...options, ...conventions(history, options), drained: notation?.traits?.drained === true };
  // Report an invalid history as an error in the file, not as a checker failure.
  const refused = ({ operation, message }: Error & { readonly operation: number | null }): CheckedFile => {
    const place = operation === null ? null : placeOf(operation, history);
    const error = [file, place ?? [], message].flat().join(': ');
    return { ...unreadable(file, error, performance.now() - began), ...known };
  };
  if (options.holdMs && lacksRealTimes(operations, notation)) return refused(new ModelError(NEEDS_REAL_TIMES));
  const judged = judgeWellFormed(operations, judging);
  if (judged instanceof Error) return refused(judged);
  const { verdict: whole, wellFormed, malformed } = judged;
  const isExcerpt = notation?.traits?.excerpt && options.initial === undefined;
  const first = isExcerpt && whole.outcome === 'violation' ? await judgeExcerpt(wellFormed, whole, judging) : whole;
  const isSettled = isExcerpt || options.initial !== undefined;
  const read = first.outcome === 'violation' ? await withOtherReadings(wellFormed, first, judging, isSettled) : first;
  const found = withMalformed(read, malformed, operations);
  if (found instanceof Error) return refused(found);
  const doubts = found.outcome === 'pass' ? await limitsOfPass(history, found, judging) : [];
  // Guessed initial values are not stored, because judging it again guesses them again.
  const doubted = { ...found, judging: whole.judging, ...buildVerdictReasons([...doubts, ...reasonsOf(found)]) };
  const judgedBy = typeof options.model === 'object' ? options.model : found.model;
  const verdict = withoutSessions(unlessVacuous(doubted, operations, judgedBy), notation);
  const { valid, outcome, model } = verdict;
  const result = { file, valid, outcome, model, ms: Math.round(performance.now() - began), error: null, verdict };
  const places = { lineOf: history.lineOf, fileOf: history.fileOf, placeOf: (at: number) => placeOf(at, history) };
  return { ...result, ...known, ...places, notes, operations, ...(notation && { notation }) };
}

/** The format's defaults for initial values and nil reads. The caller's options override them. */
function conventions({ format, initialUnknown }: ReadHistory, { initial, nilReads }: JudgeOptions): JudgeOptions {
  if (initial !== undefined) return {};
  // Porcupine's files come from MIT 6.824 servers, which return "" for a key that was never written.
  if (format === 'porcupine-kv') return { initialOfFormat: '' };
  return initialUnknown && nilReads === undefined ? { nilReads: 'any if 0 at first' } : {};
}
