/**
 * Before reporting a violation in a third-party history, checks other interpretations: different initial values,
 * numeric strings as numbers, or a weaker model. The outcome stays a violation, but the user needs to know if the
 * history passes under one of them.
 */

import type { Operation } from '../../history/operation.ts';
import { buildVerdictReasons, reasonsOf } from '../../history/reasons/reason.ts';
import { judge } from '../judge.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from '../judge-options.ts';
import { isNotNilRead } from '../linearizability.ts';
import { guessInitialValues } from '../models/guess-initial.ts';
import { findBuiltInModel } from '../models/registry.ts';
import type { Verdict } from '../verdict.ts';
import { findInitialHint } from './initial-hint.ts';
import { coerceNumericStrings } from './numeric-strings.ts';

/**
 * Each interpretation gets three times as long as the verdict took, within these bounds and what is left of the limit.
 */
const ATTEMPT_MS_MIN = 1000;
const ATTEMPT_MS_MAX = 5000;

/**
 * Adds a note on the interpretation under which the history passes. If an initial value explains only the first reads,
 * reports the anomaly that remains with that value instead.
 */
export async function tryAlternativeInterpretations(
  operations: readonly Operation[],
  verdict: Verdict,
  options: JudgeOptions,
  isInitialSettled: boolean,
): Promise<Verdict> {
  const model = findBuiltInModel(verdict.model);
  if (model === undefined) return verdict;
  const deadlineMs = performance.now() + (options.timeMs ?? DEFAULT_TIME_MS) - verdict.statistics.ms;
  const attemptMs = Math.min(ATTEMPT_MS_MAX, Math.max(ATTEMPT_MS_MIN, 3 * verdict.statistics.ms));
  const judgeWith = (overrides: JudgeOptions, history = operations): Promise<Verdict> => {
    const timeMs = Math.max(0, Math.min(attemptMs, deadlineMs - performance.now()));
    // "any if 0 at first" applies only after a confirmed violation, and `onlyPass` skips confirmation.
    const onlyPass = options.nilReads !== 'any if 0 at first';
    return judge(history, { ...options, model: model.name, timeMs, onlyPass, ...overrides });
  };
  const passes = async (overrides: JudgeOptions, history = operations): Promise<boolean> =>
    performance.now() < deadlineMs && (await judgeWith(overrides, history)).outcome === 'pass';
  const addNote = (base: Verdict, note: string): Verdict => ({
    ...base,
    ...buildVerdictReasons([note, ...reasonsOf(base)]),
  });

  const guesses = isInitialSettled
    ? []
    : guessInitialValues(operations, model, verdict, options, Math.min(deadlineMs, performance.now() + attemptMs));
  // Passing --initial also turns off a format's default for reads of nil, so do the same here.
  const nilReads = options.nilReads === 'any' ? 'any' : 'value';
  const hint = await findInitialHint(guesses, (flags) => judgeWith({ ...flags, nilReads }));
  if (hint?.verdict.valid === true) return addNote(verdict, hint.note);
  // For transactions, another value type can only explain a read of a value that was never written.
  const mayBeTypeMismatch = verdict.isolation?.anomalies.some(({ name }) => name === 'garbage-read') ?? true;
  const coerced = mayBeTypeMismatch ? coerceNumericStrings(operations) : null;
  if (coerced !== null && (await passes({}, coerced.operations))) return addNote(verdict, coerced.note);
  // Each core is a violation by itself, so ignoring reads of nil helps only if every core has one.
  const nilReadIndexes = new Set(operations.filter((operation) => !isNotNilRead(operation)).map(({ index }) => index));
  const hasNilRead =
    nilReadIndexes.size > 0 && verdict.anomalies.every(({ core }) => core.some((index) => nilReadIndexes.has(index)));
  for (const { options: overrides, note } of model.alternatives ?? [])
    if ((overrides.nilReads === undefined || hasNilRead) && (await passes(overrides))) return addNote(verdict, note);
  if (hint?.verdict.valid !== false) return hint === null ? verdict : addNote(verdict, hint.note);
  // A core must be a violation by itself. If it is one only with the initial value, it needs the first read that shows
  // that value.
  const [first, ...others] = hint.verdict.anomalies;
  const coreOperations = operations.filter(({ index }) => first?.core.includes(index));
  if (
    first === undefined ||
    verdict.isolation ||
    (await judgeWith({ onlyPass: false }, coreOperations)).valid === false
  )
    return addNote(hint.verdict, hint.note);
  const original = verdict.anomalies.find(({ key }) => key === first.key) ?? verdict.anomalies[0];
  const core = [...new Set([...first.core, ...(original?.core ?? [])])].sort((a, b) => a - b);
  return addNote({ ...hint.verdict, anomalies: [{ ...first, core }, ...others] }, hint.note);
}
