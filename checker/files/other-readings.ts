/**
 * Before reporting a violation in a third-party history, checks other interpretations: different initial values,
 * numeric strings as numbers, or a weaker promise. The user needs to know if the history passes under one of them.
 */

import type { Operation } from '../../history/operation.ts';
import { buildVerdictReasons, reasonsOf } from '../../history/reasons/reason.ts';
import { judge } from '../judge.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from '../judge-options.ts';
import { tellsSomething } from '../linearizability.ts';
import { likelyInitials } from '../models/likely-initial.ts';
import { builtInModel } from '../models/registry.ts';
import type { Verdict } from '../verdict.ts';
import { initialHint } from './initial-hint.ts';
import { withNumbersForTexts } from './numeric-texts.ts';

/**
 * Each interpretation gets three times as long as the verdict took, within these bounds and what is left of the limit.
 */
const READING_MS_MIN = 1000;
const READING_MS_MAX = 5000;

/**
 * Notes the interpretation under which the history passes. If an initial value explains only the first reads, blames
 * the fault that remains.
 */
export async function withOtherReadings(
  operations: readonly Operation[],
  verdict: Verdict,
  options: JudgeOptions,
  isInitialSettled: boolean,
): Promise<Verdict> {
  const model = builtInModel(verdict.model);
  if (model === undefined) return verdict;
  const until = performance.now() + (options.timeMs ?? DEFAULT_TIME_MS) - verdict.statistics.ms;
  const readingMs = Math.min(READING_MS_MAX, Math.max(READING_MS_MIN, 3 * verdict.statistics.ms));
  const judgeWith = (other: JudgeOptions, read = operations): Promise<Verdict> => {
    const timeMs = Math.max(0, Math.min(readingMs, until - performance.now()));
    // "any if 0 at first" applies only after a confirmed violation, and `onlyPass` skips confirmation.
    const onlyPass = options.nilReads !== 'any if 0 at first';
    return judge(read, { ...options, model: model.name, timeMs, onlyPass, ...other });
  };
  const passes = async (other: JudgeOptions, read = operations): Promise<boolean> =>
    performance.now() < until && (await judgeWith(other, read)).outcome === 'pass';
  const noted = (one: Verdict, note: string): Verdict => ({
    ...one,
    ...buildVerdictReasons([note, ...reasonsOf(one)]),
  });

  const guesses = isInitialSettled
    ? []
    : likelyInitials(operations, model, verdict, options, Math.min(until, performance.now() + readingMs));
  // The flag also ends a format's assumption about reads of nil.
  const nilReads = options.nilReads === 'any' ? 'any' : 'value';
  const hint = await initialHint(guesses, (flags) => judgeWith({ ...flags, nilReads }));
  if (hint?.verdict.valid === true) return noted(verdict, hint.note);
  // For transactions, another value type can only explain a read of a value that was never written.
  const mayBeText = verdict.isolation?.anomalies.some(({ name }) => name === 'garbage-read') ?? true;
  const alike = mayBeText ? withNumbersForTexts(operations) : null;
  if (alike !== null && (await passes({}, alike.operations))) return noted(verdict, alike.note);
  // Each core is a violation by itself, so ignoring reads of nil helps only if every core has one.
  const nilReaders = new Set(operations.filter((one) => !tellsSomething(one)).map(({ index }) => index));
  const hasNilRead =
    nilReaders.size > 0 && verdict.anomalies.every(({ core }) => core.some((at) => nilReaders.has(at)));
  for (const { options: other, note } of model.otherReadings ?? [])
    if ((other.nilReads === undefined || hasNilRead) && (await passes(other))) return noted(verdict, note);
  if (hint?.verdict.valid !== false) return hint === null ? verdict : noted(verdict, hint.note);
  // A core must be a violation by itself. If it is one only with the initial value, it needs the first read that shows
  // that value.
  const [first, ...others] = hint.verdict.anomalies;
  const alone = operations.filter(({ index }) => first?.core.includes(index));
  if (first === undefined || verdict.isolation || (await judgeWith({ onlyPass: false }, alone)).valid === false)
    return noted(hint.verdict, hint.note);
  const shown = verdict.anomalies.find(({ key }) => key === first.key) ?? verdict.anomalies[0];
  const core = [...new Set([...first.core, ...(shown?.core ?? [])])].sort((a, b) => a - b);
  return noted({ ...hint.verdict, anomalies: [{ ...first, core }, ...others] }, hint.note);
}
