/**
 * Before reporting a violation in a third-party history, checks other interpretations: different initial values,
 * numeric strings as numbers, or a weaker model. The user needs to know if the history passes under one of them. They
 * are only guesses, so they add a note, and never change the verdict's outcome, anomalies or levels.
 */

import type { Operation } from '../../history/operation.ts';
import { buildVerdictReasons, reasonsOf } from '../../history/reasons/reason.ts';
import { judge } from '../judge.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from '../judge-options.ts';
import { isNotNilRead } from '../linearizability.ts';
import { guessInitialValues, type InitialGuess } from '../models/guess-initial.ts';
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
 * the note names the anomaly that remains with that value.
 */
export async function tryAlternativeInterpretations(
  operations: readonly Operation[],
  verdict: Verdict,
  options: JudgeOptions,
  isExcerpt: boolean,
  placeOf: (index: number) => string | null,
): Promise<Verdict> {
  const model = findBuiltInModel(verdict.model);
  if (model === undefined) return verdict;
  const deadlineMs = performance.now() + (options.timeMs ?? DEFAULT_TIME_MS) - verdict.statistics.ms;
  const attemptMs = Math.min(ATTEMPT_MS_MAX, Math.max(ATTEMPT_MS_MIN, 3 * verdict.statistics.ms));
  const judgeWith = (overrides: JudgeOptions, history = operations): Promise<Verdict> => {
    const timeMs = Math.max(0, Math.min(attemptMs, deadlineMs - performance.now()));
    // `onlyPass` saves time by not confirming violations. But the nil-read policy for Knossos files, "any if 0 at
    // first", retries with an initial value of 0 only after a confirmed one.
    const onlyPass = options.nilReads !== 'any if 0 at first';
    return judge(history, { ...options, model: model.name, timeMs, onlyPass, ...overrides });
  };
  const passes = async (overrides: JudgeOptions, history = operations): Promise<boolean> =>
    performance.now() < deadlineMs && (await judgeWith(overrides, history)).outcome === 'pass';
  const addNote = (note: string): Verdict => ({
    ...verdict,
    ...buildVerdictReasons([note, ...reasonsOf(verdict)]),
  });

  const guess = (): InitialGuess[] =>
    guessInitialValues(operations, model, verdict, options, Math.min(deadlineMs, performance.now() + attemptMs));
  const guesses = isExcerpt ? [] : options.initial === undefined ? guess() : guessCorrections(verdict, guess);
  // Passing --initial also turns off a format's default for reads of nil, so do the same here.
  const nilReads = options.nilReads === 'any' ? 'any' : 'value';
  const initialGuess = await findInitialHint(guesses, (flags) => judgeWith({ ...flags, nilReads }), placeOf);
  if (initialGuess?.verdict.valid === true) return addNote(initialGuess.note);
  // For transactions, another value type can only explain a read of a value that was never written.
  const mayBeTypeMismatch = verdict.isolation?.anomalies.some(({ name }) => name === 'garbage-read') ?? true;
  const coerced = mayBeTypeMismatch ? coerceNumericStrings(operations) : null;
  if (coerced !== null && (await passes({}, coerced.operations))) return addNote(coerced.note);
  // Each anomaly's core (its minimal violating subhistory) is a violation by itself, so ignoring reads of nil helps
  // only if every core has one.
  const nilReadIndexes = new Set(operations.filter((operation) => !isNotNilRead(operation)).map(({ index }) => index));
  const hasNilRead =
    nilReadIndexes.size > 0 && verdict.anomalies.every(({ core }) => core.some((index) => nilReadIndexes.has(index)));
  for (const { options: overrides, rewrite, note } of model.alternatives ?? []) {
    const history = rewrite?.(operations) ?? operations;
    if (rewrite !== undefined && history.every((operation, at) => operation === operations[at])) continue;
    if ((overrides.nilReads === undefined || hasNilRead) && (await passes(overrides, history))) return addNote(note);
  }
  return initialGuess === null ? verdict : addNote(initialGuess.note);
}

/**
 * The user's `--initial` may have a mistake, such as a misspelt key. That shows as a read of a value that nobody wrote,
 * so only the guesses for such keys are worth telling.
 */
function guessCorrections({ anomalies }: Verdict, guess: () => InitialGuess[]): InitialGuess[] {
  const unwritten = anomalies.filter(({ shape }) => shape === 'never-written' || shape === 'unexplained-event');
  const keys = new Set(unwritten.map(({ key }) => key));
  if (keys.size === 0) return [];
  return guess()
    .map((guessed) => ({ ...guessed, values: guessed.values.filter(([key]) => keys.has(key)) }))
    .filter(({ values }) => values.length > 0);
}
