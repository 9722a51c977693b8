/**
 * Builds an order by a depth-first search that tries only promising steps. Answered operations go first. A free
 * revision goes to a candidate that leaves every key able to give its later answers, and the key whose next change is
 * due first has priority. When stuck, the search jumps back and varies these priorities. It may miss an order, so its
 * failure proves nothing.
 */

import { countLeading } from '../../../history/lists.ts';
import type { Followed } from './follow.ts';
import type { Call, History } from './revisions.ts';
import { EMPTY, type Entry, oldestNeeded, type State, step } from './store.ts';

interface Trail {
  readonly call: Call;
  readonly earlier: Trail | null;
}

interface Position {
  readonly state: State;
  /** The answered operations that may come next, by time of return. */
  readonly open: readonly Call[];
  /** How many answered operations are open or in the trail. */
  readonly called: number;
  readonly trail: Trail | null;
}

type Move = readonly [Call, State];

/** After this many steps without progress the search jumps back, and after this many jumps it gives up. */
const STUCK_MAX = 100;
const JUMPS_MAX = 500;
/** It goes back at most this far, which bounds the states that it keeps. */
const DEPTH_MAX = 5000;

const NEVER = Number.POSITIVE_INFINITY;

const after = (state: State, { input, output }: Call): State | undefined => step(state, input, output);
const firstReturn = (open: readonly Call[]): number => open[0]?.return ?? NEVER;

/** Returns positions in the history. */
export function orderOf(history: History, followed: Followed, isOver: () => boolean): number[] | null {
  const answered = history.operations.filter((call) => call.return !== null);
  const used = new Set<Call>();
  let jumps = 0;
  let stuck = 0;
  let furthest = 0;
  let seed = 1;
  const random = (): number => {
    seed = (seed * 48271) % 2147483647;
    return seed / 2147483647;
  };
  const movesFrom = moveFinder(history, answered, followed, used, () => (jumps === 0 ? 1 : random()));
  const choiceAt = (from: Position) => ({ from, moves: movesFrom(from), taken: undefined as Call | undefined });
  let position = settled({ state: EMPTY, open: [], called: 0, trail: null }, answered);
  const path = [choiceAt(position)];
  while (position.open.length > 0) {
    if (++stuck > STUCK_MAX) {
      const left = path.splice(Math.max(0, path.length - Math.ceil((8 + jumps) ** random())));
      for (const { taken } of left) if (taken !== undefined) used.delete(taken);
      if (left[0] !== undefined) path.push(choiceAt(left[0].from));
      [stuck, jumps] = [0, jumps + 1];
    }
    const top = path.at(-1);
    if (top === undefined || jumps > JUMPS_MAX || isOver()) return null;
    if (top.taken !== undefined) used.delete(top.taken);
    const { done, value } = top.moves.next();
    if (done) {
      path.pop();
      continue;
    }
    const [call, state] = value;
    const { open, called, trail } = top.from;
    top.taken = call;
    if (call.return === null) used.add(call);
    position = settled(
      { state, open: open.filter((one) => one !== call), called, trail: { call, earlier: trail } },
      answered,
    );
    if (state.revision + position.called > furthest)
      [stuck, jumps, furthest] = [0, 0, state.revision + position.called];
    if (path.push(choiceAt(position)) > 2 * DEPTH_MAX) path.splice(0, DEPTH_MAX);
  }
  const places = new Map(history.operations.map((call, at) => [call, at]));
  const order: number[] = [];
  for (let { trail } = position; trail !== null; trail = trail.earlier) order.push(places.get(trail.call) ?? -1);
  return order.reverse();
}

/** Opens the operations that may come next, and takes those that fit and change nothing. */
function settled({ state, open: given, called, trail }: Position, answered: readonly Call[]): Position {
  const open: Call[] = [];
  const consider = (call: Call): void => {
    const place = countLeading(open, (one) => Number(one.return) <= Number(call.return));
    if (after(state, call) === state) trail = { call, earlier: trail };
    else open.splice(place, 0, call);
  };
  given.forEach(consider);
  for (let next = answered[called]; next !== undefined && next.call <= firstReturn(open); next = answered[++called])
    consider(next);
  return { state, open, called, trail };
}

/**
 * @param used the unanswered operations in the trail
 * @param weight scales each candidate's place in the ranking
 */
function moveFinder(
  { operations }: History,
  answered: readonly Call[],
  { writers, free, nameOf }: Followed,
  used: ReadonlySet<Call>,
  weight: () => number,
): (position: Position) => Generator<Move> {
  const others = operations.filter(
    ({ input, return: end }) => end === null && ['grant', 'revoke', 'compact'].includes(input.f),
  );
  const needs = ({ input, output }: Call): number =>
    (output?.refused || output?.partial ? null : oldestNeeded(input)) ?? NEVER;
  /** The oldest revision that the answered operations from each position on still need. */
  const needed = answered.map(needs);
  for (let at = needed.length - 2; at >= 0; at--) needed[at] = Math.min(...needed.slice(at, at + 2));

  /**
   * In how many revisions the keys that changed were due to change; null if a key can no longer give its later answers.
   */
  function slack(before: State, next: State): number | null {
    // Only the unanswered writes in one row compete for revisions.
    let due = next.revision;
    while (free.has(due) || writers.get(due)?.shownBy) due++;
    const entryOf = ({ entries }: State, key: string): Entry | undefined => entries.find((entry) => entry.key === key);
    for (const [key, layer] of free.get(next.revision)?.layers ?? []) {
      const old = entryOf(before, key);
      const entry = entryOf(next, key);
      if (!layer.get(nameOf(entry))?.due) return null;
      if (old !== entry) due = Math.min(due, layer.get(nameOf(old))?.due || next.revision);
    }
    return due - next.revision;
  }

  return function* ({ state, open, called }) {
    const revision = state.revision + 1;
    const writer = writers.get(revision)?.call;
    const isWaiting = open.some(({ output }) => (output?.revision ?? revision) < revision);
    /** Lower is better; null if the call cannot make the next revision. */
    const rank = (call: Call, from: State, next = after(from, call)): number | null =>
      next?.revision !== revision || isWaiting || (writer ?? call) !== call ? null : slack(from, next);
    /** Whether a step makes no revision, and compacts none that is still needed. */
    const isQuiet = (call: Call, next: State): boolean =>
      next.revision < revision &&
      next.compacted <= Math.min(needed[called] ?? NEVER, ...open.filter((one) => one !== call).map(needs));
    for (const call of open) {
      const next = after(state, call);
      if (next !== undefined && (isQuiet(call, next) || rank(call, state, next) !== null)) yield [call, next];
    }
    const isReady = (call: Call | undefined): call is Call =>
      call?.return === null && !used.has(call) && call.call <= firstReturn(open);
    const candidates = Array.from(free.get(revision)?.candidates ?? [], ({ calls }) => calls.findLast(isReady));
    // A write that times out usually takes effect soon or never.
    const unanswered = [writer, ...candidates].filter(isReady).sort((a, b) => b.call - a.call);
    const ranked = unanswered.flatMap((call) => {
      const next = after(state, call);
      const one = rank(call, state, next);
      return next === undefined || one === null ? [] : { call, next, rank: one };
    });
    const varied = ranked.sort((a, b) => a.rank - b.rank).map((move, at) => ({ ...move, rank: (at + 1) * weight() }));
    for (const { call, next } of varied.sort((a, b) => a.rank - b.rank)) yield [call, next];
    // A timed-out request that makes no revision is needed only if it makes another step possible.
    const fits = (call: Call, from: State): boolean =>
      call.return === null ? rank(call, from) !== null : after(from, call) !== undefined;
    const blocked = [...open, ...unanswered].filter((call) => !fits(call, state));
    for (const call of others.filter(isReady).reverse()) {
      const next = after(state, call) ?? state;
      if (next !== state && isQuiet(call, next) && blocked.some((one) => fits(one, next))) yield [call, next];
    }
  };
}
