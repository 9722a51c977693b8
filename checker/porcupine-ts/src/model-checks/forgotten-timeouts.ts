/**
 * Keeps a user's model that forgets timeouts from accusing the system. With an unknown answer, `step` must allow
 * whatever it allows with some answer. This check samples the steps of a search. If the search then finds a violation,
 * it tries likely answers for the timed-out calls that the model rejected or skipped.
 *
 * To reject a timed-out call that would change nothing is harmless, because the call need not take effect at all.
 */

import type { Rejection } from '../explain/violation.ts';
import { inspectValue } from '../guard-model.ts';
import { describeState, type Model, ModelContractError } from '../model.ts';
import { determinize } from '../nondeterministic.ts';
import { listCalledBefore, searchScope } from '../search/relaxed.ts';
import { guessAnswers } from './made-up-answers.ts';
import { isSameState, kindOf, THREW, tryStep } from './try-step.ts';

const ANSWERED_SAMPLES_MAX = 128;
const SAMPLES_PER_CALL_MAX = 8;
/** How many samples are tried with guessed answers. */
const GUESSED_SAMPLES_MAX = 96;
const EXAMPLES_MAX = 6;
const SEARCH_STEPS_MIN = 5000;

interface Step<S, I> {
  readonly state: S;
  readonly input: I;
  readonly answer: unknown;
  readonly next: S | undefined;
}

export class TimeoutCheck<S, I, O> {
  /** The model to search with. */
  readonly sampling: Model<S, I, O>;
  readonly #model: Model<S, I, O>;
  readonly #answered: Step<S, I>[] = [];
  readonly #unanswered = new Map<I, Step<S, I>[]>();

  constructor(model: Model<S, I, O>) {
    this.#model = model;
    const step = (state: S, input: I, answer: O | undefined): S | undefined => {
      const next = model.step(state, input, answer);
      if (answer === undefined) {
        const samples = this.#unanswered.get(input) ?? [];
        if (samples.length === 0) this.#unanswered.set(input, samples);
        if (samples.length < SAMPLES_PER_CALL_MAX) samples.push({ state, input, answer, next });
      } else if (this.#answered.length < ANSWERED_SAMPLES_MAX && next !== undefined && next !== state)
        this.#answered.push({ state, input, answer, next });
      return next;
    };
    this.sampling = { ...model, step };
  }

  /** @throws ModelContractError if the violation may only be due to how the model treats an unknown answer */
  requireTimeoutsHandled({ timeline, furthestEvent, steps }: Rejection<I, O>, isOver: () => boolean): void {
    const model = this.#model;
    const history = listCalledBefore(timeline, furthestEvent);
    const unanswered = history.filter(({ output }) => output === undefined);
    const kinds = new Set(unanswered.map(({ input }) => kindOf(input)));
    // Answered calls of the same kind need no guessing.
    for (const step of this.#answered) {
      const { state, input, next } = step;
      const isRejected = kinds.has(kindOf(input)) && tryStep(model, state, input, undefined) === undefined;
      if (isRejected && !isSameState(model, state, next as S)) throw this.#createError('rejects', step);
    }
    const examplesByKind = new Map([...kinds].map((kind) => [kind, new Set<unknown>()]));
    for (const { input, output } of timeline.operations) {
      const examples = examplesByKind.get(kindOf(input));
      if (examples !== undefined && examples.size < EXAMPLES_MAX) examples.add(output);
    }
    const tryAnswers = (state: S, input: I): Step<S, I>[] =>
      guessAnswers(state, input, [...(examplesByKind.get(kindOf(input)) ?? [])]).flatMap((answer) => {
        const next = tryStep(model, state, input, answer);
        return next === undefined || next === THREW ? [] : [{ state, input, answer, next }];
      });
    const required = new Set(unanswered.filter((operation) => operation.return !== null).map(({ input }) => input));
    let skipped: Step<S, I> | undefined;
    for (const { state, input, next } of this.#listSuspects(new Set(unanswered.map(({ input }) => input)))) {
      const needsNoChange = next === undefined && required.has(input);
      const allowed = tryAnswers(state, input).find(
        (step) => needsNoChange || !isSameState(model, state, step.next as S),
      );
      if (allowed !== undefined && next === undefined) throw this.#createError('rejects', allowed);
      skipped ??= allowed;
    }
    if (skipped === undefined) return;
    // Skipping is right if an answer only narrows down what is known. It is wrong if an answer explains the history.
    let guessesLeft = GUESSED_SAMPLES_MAX * SAMPLES_PER_CALL_MAX;
    const lenient = determinize<S, I, O>({
      ...model,
      init: () => [model.init()],
      step(state, input, output) {
        const guessed = output === undefined && guessesLeft-- > 0 ? tryAnswers(state, input) : [];
        return [model.step(state, input, output), ...guessed.map(({ next }) => next)].filter(
          (next) => next !== undefined,
        );
      },
    });
    const scope = { required: history, optional: [], states: [lenient.init()], unlimited: false };
    let isExplained = false;
    try {
      isExplained = searchScope(lenient, scope, isOver, Math.max(SEARCH_STEPS_MIN, steps)) === 'pass';
    } catch {
      // A guessed answer led to a state that the model cannot cope with.
    }
    if (isExplained) throw this.#createError('skips', skipped);
  }

  /** The samples in which a timed-out call was rejected, and then those in which it changed nothing; latest first. */
  #listSuspects(inputs: ReadonlySet<I>): Step<S, I>[] {
    const samples = [...inputs].reverse().flatMap((input) => this.#unanswered.get(input) ?? []);
    const rejected = samples.filter(({ next }) => next === undefined);
    const idle = samples.filter(({ state, next }) => next !== undefined && isSameState(this.#model, state, next));
    return [...rejected, ...idle].slice(0, GUESSED_SAMPLES_MAX);
  }

  #createError(verb: 'rejects' | 'skips', { state, input, answer }: Step<S, I>): Error {
    return new ModelContractError(
      `step of the model ${this.#model.name} forgets timeouts: in the state ${describeState(this.#model, state).slice(0, 200)}, ` +
        `it applies ${inspectValue(input)} with the answer ${inspectValue(answer)}, but ${verb} it with undefined. ` +
        'A call that timed out may have taken effect, so treat undefined as the answer that this state would give',
    );
  }
}
