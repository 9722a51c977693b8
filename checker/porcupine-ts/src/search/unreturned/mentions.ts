/**
 * Guesses which unreturned operations took effect, and in what order, without knowing the model. It serves states that
 * collect values, such as texts, lists and sets, where each choice of those operations leads to another state.
 *
 * Take the operations whose input has a value that no other input has. Those whose value is in no answer are left out.
 * The others may take effect only in the order in which the answers show them. That allows fewer orders than the
 * history does: an order found is a pass, but finding none proves nothing.
 */

import type { Model } from '../../model.ts';
import type { CheckOperation } from '../../operation.ts';
import { buildTimeline } from '../../timeline.ts';
import { whyNotJson } from '../../value.ts';
import { createGeneralSearch } from '../general.ts';
import type { Operations } from '../relaxed.ts';
import type { SearchStatus } from '../search.ts';

/** Guesses of when an answer took effect, as a share of the time from its call to its return. */
const MOMENTS = [0.5, 1, 0, 0.75, 0.25];
const SLICE_STEPS = 200;

interface Mention {
  readonly answer: CheckOperation<unknown, unknown>;
  /** The length of the answer's text, and where it has the value. */
  readonly length: number;
  readonly offset: number;
}

/** Returns ids in order, or null. Yields whenever `mustPause` returns true for the steps and bytes used so far. */
export function* orderByMentions<S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  mustPause: (steps: number, bytes: number) => boolean,
): Generator<undefined, readonly number[] | null> {
  const uniqueValues = findUniqueValues(operations);
  if (uniqueValues.size === 0) return null;
  const mentions = new Map<number, Mention[]>();
  let steps = 0;
  for (const answer of operations) {
    const text = collectValues(answer.output).join('\0');
    for (const [id, values] of uniqueValues) {
      const offset = values.reduce((last, value) => Math.max(last, findOffset(value, text)), -1);
      if (offset < 0) continue;
      if (!mentions.has(id)) mentions.set(id, []);
      mentions.get(id)!.push({ answer, length: text.length, offset });
    }
    if (mustPause(++steps, 0)) yield;
  }
  const kept = operations.filter(({ id }) => mentions.has(id) || !uniqueValues.has(id));
  const guesses = new Map(
    MOMENTS.map((moment) => sortByFirstMention(mentions, moment)).map((ids) => [ids.join(), ids]),
  );
  for (const ids of guesses.values()) {
    const turns = new Map(ids.map((id, turn) => [id, turn]));
    const timeline = buildTimeline(
      kept.map((operation) => ({
        ...operation,
        input: { inner: operation.input, turn: turns.get(operation.id) ?? null },
      })),
    );
    const search = createGeneralSearch(enforceTurns(model), timeline);
    const isOver = (): boolean => mustPause(steps + search.steps, search.memoryBytes);
    let status: SearchStatus = 'more';
    for (; status === 'more'; status = search.advance(SLICE_STEPS, isOver)) if (isOver()) yield;
    if (status === 'pass') return search.linearization().map((index) => timeline.operations[index]!.id);
    steps += search.steps;
  }
  return null;
}

/** Where the text first has the value, or -1. A part of a number does not count: "14;" does not mention "4;". */
const findOffset = (value: string, text: string): number => {
  const splitsNumber = (at: number): boolean => at > 0 && /\d\d/.test(text.slice(at - 1, at + 1));
  let at = text.indexOf(value);
  while (at >= 0 && (splitsNumber(at) || splitsNumber(at + value.length))) at = text.indexOf(value, at + 1);
  return at;
};

/** The strings and numbers in JSON data. Numbers are delimited, so that only strings are found inside others. */
const collectValues = (data: unknown): string[] => {
  if (typeof data === 'string') return [data];
  if (typeof data === 'number') return [`\0${data}\0`];
  return data === null || whyNotJson(data) !== null ? [] : Object.values(data as object).flatMap(collectValues);
};

/** By id, the values that set an unreturned operation's input apart from all others. */
const findUniqueValues = (operations: Operations<unknown, unknown>): ReadonlyMap<number, readonly string[]> => {
  const unreturned = operations.filter((operation) => operation.return === null);
  if (unreturned.length === 0) return new Map();
  const counts = new Map<string, number>();
  for (const { input } of operations)
    for (const value of collectValues(input)) counts.set(value, (counts.get(value) ?? 0) + 1);
  const isUnique = (value: string): boolean => counts.get(value) === 1;
  const uniqueValues = unreturned.map(({ id, input }) => [id, collectValues(input).filter(isUnique)] as const);
  return new Map(uniqueValues.filter(([, values]) => values.length > 0));
};

/** Sorts by the earliest mention, then by the shortest answer with one, then by the place in that answer. */
const sortByFirstMention = (mentions: ReadonlyMap<number, readonly Mention[]>, moment: number): readonly number[] => {
  const timeOf = ({ answer: { call, return: end } }: Mention): number => call + moment * ((end ?? call) - call);
  return Array.from(mentions, ([id, ofOperation]) => ({
    id,
    time: ofOperation.reduce((first, mention) => Math.min(first, timeOf(mention)), Number.POSITIVE_INFINITY),
    ...ofOperation.reduce((shortest, mention) => (mention.length < shortest.length ? mention : shortest)),
  }))
    .sort((a, b) => a.time - b.time || a.length - b.length || a.offset - b.offset)
    .map(({ id }) => id);
};

/**
 * Wraps the model to enforce a guessed order: the operation with turn n is allowed only as the n-th of those that have
 * a turn.
 */
const enforceTurns = <S, I, O>(
  model: Model<S, I, O>,
): Model<{ inner: S; turn: number }, { inner: I; turn: number | null }, O> => ({
  name: model.name,
  init: () => ({ inner: model.init(), turn: 0 }),
  step(state, { inner, turn }, output) {
    const next = turn === null || turn === state.turn ? model.step(state.inner, inner, output) : undefined;
    return next === undefined ? undefined : { inner: next, turn: turn === null ? state.turn : turn + 1 };
  },
  key({ inner, turn }) {
    const key = model.key(inner);
    return `${turn} ${typeof key} ${key}`;
  },
  ...(model.observes && { observes: ({ inner, turn }, output) => turn === null && model.observes!(inner, output) }),
  ...(model.effect && {
    effect: ({ inner, turn }, output) => (turn === null ? model.effect!(inner, output) : undefined),
  }),
});
