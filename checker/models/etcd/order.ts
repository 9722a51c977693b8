/**
 * Builds a linearization of an etcd history by a heuristic depth-first search, guided by the analysis of follow.ts.
 * Answered operations go first. A free revision, one without a known writer, goes to a timed-out write that leaves
 * every key able to give its later answers, and the key whose next change is due first has priority. When stuck, the
 * search jumps back a random distance and varies these priorities. It may miss an order, so its failure proves nothing.
 */

import { countLeading } from '../../../history/lists.ts';
import type { RevisionAnalysis } from './follow.ts';
import type { EtcdCall, EtcdTimeline } from './revisions.ts';
import { EMPTY_STATE, type EtcdEntry, type EtcdState, oldestRevisionNeeded, step } from './store.ts';

/** The linearization so far, as a linked list from its last operation. */
interface Trail {
  readonly call: EtcdCall;
  readonly earlier: Trail | null;
}

interface Position {
  readonly state: EtcdState;
  /** The answered operations that may come next, by time of return. */
  readonly open: readonly EtcdCall[];
  /** How many answered operations are open or in the trail. */
  readonly called: number;
  readonly trail: Trail | null;
}

interface Move {
  readonly call: EtcdCall;
  readonly state: EtcdState;
}

/** After this many steps without progress the search jumps back, and after this many jumps it gives up. */
const STUCK_MAX = 100;
const JUMPS_MAX = 500;
/** The search keeps between this many and twice as many choices for backtracking, which bounds its memory. */
const DEPTH_MAX = 5000;

const NEVER = Number.POSITIVE_INFINITY;

const applyCall = (state: EtcdState, { input, output }: EtcdCall): EtcdState | undefined => step(state, input, output);
const firstReturn = (open: readonly EtcdCall[]): number => open[0]?.return ?? NEVER;

/** Returns the linearization as indexes into `history.operations`, or null if none was found. */
export function findLinearization(
  history: EtcdTimeline,
  analysis: RevisionAnalysis,
  isOutOfTime: () => boolean,
): number[] | null {
  const answered = history.operations.filter((call) => call.return !== null);
  const used = new Set<EtcdCall>();
  let jumps = 0;
  let stepsWithoutProgress = 0;
  let furthest = 0;
  let seed = 1;
  // The Park–Miller generator with a fixed seed, so that the search is deterministic.
  const random = (): number => {
    seed = (seed * 48271) % 2147483647;
    return seed / 2147483647;
  };
  const movesFrom = createMoveGenerator(history, answered, analysis, used, () => (jumps === 0 ? 1 : random()));
  const choiceAt = (from: Position) => ({ from, moves: movesFrom(from), taken: undefined as EtcdCall | undefined });
  let position = advancePosition({ state: EMPTY_STATE, open: [], called: 0, trail: null }, answered);
  const path = [choiceAt(position)];
  while (position.open.length > 0) {
    if (++stepsWithoutProgress > STUCK_MAX) {
      // The distance is log-uniform, and its upper bound grows with each jump.
      const distance = Math.ceil((8 + jumps) ** random());
      const abandoned = path.splice(Math.max(0, path.length - distance));
      for (const { taken } of abandoned) if (taken !== undefined) used.delete(taken);
      if (abandoned[0] !== undefined) path.push(choiceAt(abandoned[0].from));
      stepsWithoutProgress = 0;
      jumps++;
    }
    const top = path.at(-1);
    if (top === undefined || jumps > JUMPS_MAX || isOutOfTime()) return null;
    if (top.taken !== undefined) used.delete(top.taken);
    const { done, value } = top.moves.next();
    if (done) {
      path.pop();
      continue;
    }
    const { call, state } = value;
    const { open, called, trail } = top.from;
    top.taken = call;
    if (call.return === null) used.add(call);
    position = advancePosition(
      { state, open: open.filter((other) => other !== call), called, trail: { call, earlier: trail } },
      answered,
    );
    const progress = state.revision + position.called;
    if (progress > furthest) {
      stepsWithoutProgress = 0;
      jumps = 0;
      furthest = progress;
    }
    if (path.push(choiceAt(position)) > 2 * DEPTH_MAX) path.splice(0, DEPTH_MAX);
  }
  const indexByCall = new Map(history.operations.map((call, at) => [call, at]));
  const order: number[] = [];
  for (let { trail } = position; trail !== null; trail = trail.earlier) order.push(indexByCall.get(trail.call) ?? -1);
  return order.reverse();
}

/** Opens the operations that may come next, and takes those that fit and change nothing. */
function advancePosition(
  { state, open: openBefore, called, trail }: Position,
  answered: readonly EtcdCall[],
): Position {
  const open: EtcdCall[] = [];
  const consider = (call: EtcdCall): void => {
    const insertAt = countLeading(open, (other) => Number(other.return) <= Number(call.return));
    if (applyCall(state, call) === state) trail = { call, earlier: trail };
    else open.splice(insertAt, 0, call);
  };
  openBefore.forEach(consider);
  for (let next = answered[called]; next !== undefined && next.call <= firstReturn(open); next = answered[++called])
    consider(next);
  return { state, open, called, trail };
}

/**
 * @param used the unanswered operations in the trail
 * @param weight scales each candidate's place in the ranking
 */
function createMoveGenerator(
  { operations }: EtcdTimeline,
  answered: readonly EtcdCall[],
  { writers, free, nameOf }: RevisionAnalysis,
  used: ReadonlySet<EtcdCall>,
  weight: () => number,
): (position: Position) => Generator<Move> {
  const unansweredAdminCalls = operations.filter(
    ({ input, return: end }) => end === null && ['grant', 'revoke', 'compact'].includes(input.f),
  );
  const oldestNeededBy = ({ input, output }: EtcdCall): number =>
    (output?.refused || output?.partial ? null : oldestRevisionNeeded(input)) ?? NEVER;
  /** The oldest revision that the answered operations from each position on still need. */
  const needed = answered.map(oldestNeededBy);
  for (let at = needed.length - 2; at >= 0; at--) needed[at] = Math.min(...needed.slice(at, at + 2));

  /**
   * The slack of a write: how many more revisions the keys that it changes could have stayed unchanged. Null if it
   * leaves a key with an entry that contradicts later answers.
   *
   * `layers` holds each key's possible entries. An entry's `due` is the last revision at which it can be replaced, or 0
   * if it contradicts later answers. A writer with `shownBy` is known only from a read of its value.
   */
  function computeSlack(before: EtcdState, next: EtcdState): number | null {
    // Unanswered writes compete only within one run of consecutive revisions, so look no further than its end.
    let due = next.revision;
    while (free.has(due) || writers.get(due)?.shownBy) due++;
    const entryOf = ({ entries }: EtcdState, key: string): EtcdEntry | undefined =>
      entries.find((entry) => entry.key === key);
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
    const hasEarlierAnswer = open.some(({ output }) => (output?.revision ?? revision) < revision);
    /** Lower is better; null if the call cannot make the next revision. */
    const rank = (call: EtcdCall, from: EtcdState, next = applyCall(from, call)): number | null =>
      next?.revision !== revision || hasEarlierAnswer || (writer ?? call) !== call ? null : computeSlack(from, next);
    /** Whether a step makes no revision, and compacts none that is still needed. */
    const isHarmless = (call: EtcdCall, next: EtcdState): boolean =>
      next.revision < revision &&
      next.compacted <=
        Math.min(needed[called] ?? NEVER, ...open.filter((other) => other !== call).map(oldestNeededBy));
    for (const call of open) {
      const next = applyCall(state, call);
      if (next !== undefined && (isHarmless(call, next) || rank(call, state, next) !== null))
        yield { call, state: next };
    }
    const isReady = (call: EtcdCall | undefined): call is EtcdCall =>
      call?.return === null && !used.has(call) && call.call <= firstReturn(open);
    const candidates = Array.from(free.get(revision)?.candidates ?? [], ({ calls }) => calls.findLast(isReady));
    // A write that times out usually takes effect soon or never.
    const unanswered = [writer, ...candidates].filter(isReady).sort((a, b) => b.call - a.call);
    const ranked = unanswered.flatMap((call) => {
      const next = applyCall(state, call);
      const score = rank(call, state, next);
      return next === undefined || score === null ? [] : { call, next, rank: score };
    });
    const varied = ranked.sort((a, b) => a.rank - b.rank).map((move, at) => ({ ...move, rank: (at + 1) * weight() }));
    for (const { call, next } of varied.sort((a, b) => a.rank - b.rank)) yield { call, state: next };
    // A timed-out request that makes no revision is needed only if it makes another step possible.
    const fits = (call: EtcdCall, from: EtcdState): boolean =>
      call.return === null ? rank(call, from) !== null : applyCall(from, call) !== undefined;
    const blocked = [...open, ...unanswered].filter((call) => !fits(call, state));
    for (const call of unansweredAdminCalls.filter(isReady).reverse()) {
      const next = applyCall(state, call) ?? state;
      if (next !== state && isHarmless(call, next) && blocked.some((other) => fits(other, next)))
        yield { call, state: next };
    }
  };
}
