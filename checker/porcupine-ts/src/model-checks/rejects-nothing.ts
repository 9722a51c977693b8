/**
 * Refuses a pass from a user's model that can reject nothing. This check replays the history in call order, and tries
 * wrong answers and other states on the way. It ends at the first rejection, usually within a few steps.
 *
 * A correct model rejects nothing either if the history has only writes. So a model is refused only with evidence that
 * an answer should have mattered: it returns a marker such as [] or [false, state] for wrong answers, or it ignores an
 * answer that depends on the state.
 */

import { inspectValue } from '../guard-model.ts';
import { type Model, ModelContractError, USER_DEFINED } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import { StateSerializer } from '../state-serializer.ts';
import { spoilAnswer } from './made-up-answers.ts';
import { isSameState, kindOf, THREW, tryStep } from './try-step.ts';

/** After this many operations of one kind, only every SAMPLE_INTERVAL-th is tried with wrong answers. */
const TRIES_PER_KIND = 32;
const SAMPLE_INTERVAL = 61;
/** Each group of calls that is tried first costs one replay of the history. */
const GROUPS_MAX = 8;

type Operations<I, O> = readonly CheckOperation<I, O>[];

interface Evidence {
  /** Describes what `step` returns in place of undefined. */
  marker?: string;
  /** Describes an answer that depends on the state. */
  ignored?: string;
}

/**
 * Runs a check, and tests the model if it passes. An exception is tested too: a marker that is taken for a state often
 * makes the next step throw, and then the marker is the better message.
 * @param listOperations called only for a user's model
 * @param reviseUntested revises a pass if the model rejected nothing, but may be correct
 * @throws ModelContractError
 */
export const withRejectionCheck = <S, I, O, Result extends { readonly outcome: string }>(
  model: Model<S, I, O>,
  listOperations: () => Operations<I, O>,
  runCheck: () => Result,
  reviseUntested?: (result: Result) => Result,
): Result => {
  if (model[USER_DEFINED] !== true) return runCheck();
  const createError = (evidence: string): Error =>
    new ModelContractError(
      `step of the model ${model.name} rejects no answer, so a pass would mean nothing: ${evidence}`,
    );
  let result: Result;
  try {
    result = runCheck();
  } catch (error) {
    let marker: string | undefined;
    try {
      marker = collectEvidence(model, listOperations())?.marker;
    } catch {
      // The history or the model is too broken to test, and the first error says why.
    }
    throw marker === undefined ? error : createError(marker);
  }
  const evidence = result.outcome === 'pass' ? collectEvidence(model, listOperations()) : null;
  if (evidence === null) return result;
  const mistake = evidence.marker ?? evidence.ignored;
  if (mistake !== undefined) throw createError(mistake);
  return reviseUntested === undefined || rejectsAnotherOrder(model, listOperations()) ? result : reviseUntested(result);
};

/**
 * A call that blocks, such as a semaphore's acquire, is wrong only at the wrong time. This replays the calls backwards,
 * and with all those of one kind or one input first.
 */
const rejectsAnotherOrder = <S, I, O>(model: Model<S, I, O>, operations: Operations<I, O>): boolean => {
  const serializer = new StateSerializer();
  const rejects = (order: Operations<I, O>): boolean => {
    let state = model.init();
    for (const { input, output } of order) {
      const next = tryStep(model, state, input, output);
      if (next === undefined && output !== undefined) return true;
      if (next !== undefined && next !== THREW) state = next;
    }
    return false;
  };
  const rejectsGroupFirst = (calls: Operations<I, O>, groupOf: (input: I) => unknown): boolean => {
    const groups = calls.map(({ input }) => groupOf(input));
    return [...new Set(groups)]
      .slice(0, GROUPS_MAX)
      .some((group) =>
        rejects([...calls.filter((_, at) => groups[at] === group), ...calls.filter((_, at) => groups[at] !== group)]),
      );
  };
  return (model.partition?.(operations) ?? [{ operations }]).some(
    ({ operations: calls }) =>
      rejects([...calls].reverse()) ||
      rejectsGroupFirst(calls, kindOf) ||
      rejectsGroupFirst(calls, (input) => serializer.serialize(input)),
  );
};

/** Returns null as soon as the model rejects something. */
const collectEvidence = <S, I, O>(model: Model<S, I, O>, operations: Operations<I, O>): Evidence | null => {
  const evidence: Evidence = {};
  const counts = new Map<unknown, number>();
  const serializer = new StateSerializer();
  const answerByInput = new Map<string, string>();
  let rejectsByThrowing = false;
  for (const part of model.partition?.(operations) ?? [{ operations }]) {
    const initial = model.init();
    let reached = initial;
    for (const { input, output } of [...part.operations].sort((a, b) => a.call - b.call)) {
      if (output === undefined) continue;
      const next = tryStep(model, reached, input, output);
      if (next === undefined) return null;
      // A marker that is taken for a state makes the next step throw, or nests ever deeper, so start afresh.
      const state = next === THREW ? initial : reached;
      reached = next === THREW || evidence.marker !== undefined ? initial : next;
      const kind = kindOf(input) ?? `${next === state} ${output === null || typeof output}`;
      const count = counts.get(kind) ?? 0;
      counts.set(kind, count + 1);
      if (count >= TRIES_PER_KIND && count % SAMPLE_INTERVAL !== 0) continue;

      const wrongAnswers = spoilAnswer(output);
      for (const from of new Set([state, reached, initial]))
        for (const answer of [output, ...wrongAnswers, null])
          if (tryStep(model, from, input, answer) === undefined) return null;
      rejectsByThrowing ||= output !== null && tryStep(model, state, input, wrongAnswers[0]) === THREW;
      // Results are compared by their contents, because the model's `key` was not written for markers.
      const reactions = [...new Set([...wrongAnswers, '~', '~~', output, undefined])].flatMap((answer) => {
        const result = tryStep(model, state, input, answer);
        return result === THREW ? [] : [{ answer, result, text: serializer.serialize(result) }];
      });
      const marker = findMarker(reactions, serializer.serialize(state));
      if (marker !== undefined)
        evidence.marker ??=
          `it returns ${inspectValue(marker.result)} if ${inspectValue(input)} answers ${inspectValue(marker.answer)}. ` +
          'Return only the next state, or undefined if the answer is impossible. ' +
          'To return a list of possible states, set nondeterministic: true';

      const inputText = serializer.serialize(input);
      const answerText = serializer.serialize(output);
      const varies = (answerByInput.get(inputText) ?? answerText) !== answerText;
      answerByInput.set(inputText, answerText);
      const onlyLooks = [state, initial].every((at) => isIdle(model, at, input, output));
      const isIgnored = reactions.every(({ answer, text }) => answer === undefined || text === reactions[0]!.text);
      if (isIgnored && onlyLooks && (varies || !isAcknowledgement(output)))
        evidence.ignored ??=
          `for ${inspectValue(input)}, it accepts ${inspectValue(output)} and every other answer that was tried. ` +
          'Compare its third argument with the state, and return undefined if that answer is impossible';
    }
  }
  return rejectsByThrowing && evidence.marker === undefined ? null : evidence;
};

/** What `step` returned for one answer. */
interface Reaction {
  readonly answer: unknown;
  readonly result: unknown;
  readonly text: string;
}

/**
 * A marker is what most answers lead to, but not all. Two correct habits look similar: to store a part of the answer,
 * and to skip the operation for some answers.
 */
const findMarker = (all: readonly Reaction[], stateText: string): Reaction | undefined => {
  const reactions = all.filter(({ result }) => result !== undefined);
  const countOf = (wanted: string): number => reactions.filter(({ text }) => text === wanted).length;
  const marker = reactions.find(({ text }) => 2 * countOf(text) > reactions.length);
  if (marker === undefined || countOf(marker.text) === reactions.length) return undefined;
  // A marker leaves room for two other results: those of the right answer and of an unknown one.
  const storesAnswer = new Set(reactions.map(({ text }) => text)).size > 3;
  const isEffect = reactions.some(({ answer, text }) => answer === undefined && text === marker.text);
  const skips = marker.text === stateText || (isEffect && countOf(stateText) > 0);
  return storesAnswer || skips ? undefined : marker;
};

const isIdle = <S, I, O>(model: Model<S, I, O>, state: S, input: I, output: O): boolean => {
  const next = tryStep(model, state, input, output);
  return next !== undefined && next !== THREW && isSameState(model, state, next);
};

/** Whether an answer may only mean "done", such as null, "OK", or a record of Go's zero values. */
export const isAcknowledgement = (answer: unknown): boolean => {
  const isBlank = (part: unknown): boolean => !part || part === true || part === 'ok' || part === 'OK';
  return isBlank(answer) || (typeof answer === 'object' && Object.values(answer as object).every(isBlank));
};
