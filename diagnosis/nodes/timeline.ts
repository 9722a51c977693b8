/**
 * Reconstructs each node's state over time from the recorded node events (its role, its term, and whether it was up or
 * paused). A role that a node announces holds until its next one. A polled role holds only between two polls that
 * agree; any other time is a gap.
 */

import type { Operation } from '../../history/operation.ts';
import { isPolledStatus, type NodeEvent } from '../../history/trial-records.ts';

export type RoleAndTerm = Pick<ReportedNodeState, 'role' | 'term'>;

/** The polls around a time of unknown role. Null where a start, an exit or the end of the record comes first. */
export interface RoleGap {
  readonly before: RoleAndTerm | null;
  readonly after: RoleAndTerm | null;
  readonly endsInExit: boolean;
}

/** A node's state at some time. */
export interface ReportedNodeState {
  readonly up: boolean;
  readonly paused: boolean;
  readonly role: string | null;
  readonly term: number | null;
  /** The leader that a follower reported, if any. */
  readonly leader: string | null;
  /** The node's replication group, such as its shard, if each group has its own leader. */
  readonly group?: string;
  /** If set, the role and the term are null. */
  readonly gap?: RoleGap;
}

/** A period in which a node's role, term and liveness did not change. The last span runs to the end of the record. */
export interface NodeSpan extends ReportedNodeState {
  readonly node: string;
  readonly from: number;
  readonly to: number;
}

/** The role shown for a node that is serving but never reports a role. */
export const RUNNING = 'running';

/** Splits each node's history into spans, in order of time. Nodes without events have no spans. */
export function buildNodeSpans(events: readonly NodeEvent[], endNs: number): ReadonlyMap<string, readonly NodeSpan[]> {
  return new Map(listStatesByNode(events).map(([node, states]) => [node, mergeStates(markGaps(states), endNs)]));
}

/** Like `buildNodeSpans`, but each role lasts until the next is reported. That is a guess, and must not be shown. */
export function buildReportedSpans(
  events: readonly NodeEvent[],
  endNs: number,
): ReadonlyMap<string, readonly NodeSpan[]> {
  const reported = events.filter(({ detail }) => !detail?.addedAtEnd);
  return new Map(listStatesByNode(reported).map(([node, states]) => [node, mergeStates(states, endNs)]));
}

interface StateAfterEvent {
  readonly event: NodeEvent;
  readonly state: ReportedNodeState;
}

function listStatesByNode(events: readonly NodeEvent[]): [string, StateAfterEvent[]][] {
  const byNode = Map.groupBy(events, (event) => event.node);
  // A store without elections reports term 0 throughout.
  const hasTerms = events.some(({ term }) => (term ?? 0) > 0);
  return [...byNode.keys()].sort().map((node) => {
    const nodeEvents = (byNode.get(node) ?? []).slice().sort((a, b) => a.at - b.at);
    const reportsRole = nodeEvents.some(({ kind }) => kind === 'status');
    const states: StateAfterEvent[] = [];
    for (const event of nodeEvents) {
      const state = applyEvent(states.at(-1)?.state ?? null, hasTerms ? event : { ...event, term: null });
      states.push({ event, state: event.kind === 'serving' && !reportsRole ? { ...state, role: RUNNING } : state });
    }
    return [node, states];
  });
}

function markGaps(states: readonly StateAfterEvent[]): readonly StateAfterEvent[] {
  if (!states.some(({ event }) => isPolledStatus(event))) return states;
  const marked: StateAfterEvent[] = [];
  let ahead: Omit<RoleGap, 'before'> = { after: null, endsInExit: false };
  for (const { event, state } of states.slice().reverse()) {
    const before = state.role === null ? null : { role: state.role, term: state.term };
    const isGap = state.up && !isSameRole(before, ahead.after);
    marked.push({ event, state: isGap ? { ...state, role: null, term: null, gap: { before, ...ahead } } : state });
    if (['status', 'started', 'exited'].includes(event.kind)) ahead = { after: before, endsInExit: !state.up };
  }
  return marked.reverse();
}

function mergeStates(states: readonly StateAfterEvent[], endNs: number): NodeSpan[] {
  const starts: StateAfterEvent[] = [];
  for (const next of states) {
    // The final poll ends the last span, and begins none.
    if (next.event.detail?.addedAtEnd && next.event.at >= endNs) continue;
    const last = starts.at(-1);
    if (last !== undefined && isSameState(last.state, next.state)) continue;
    if (last?.event.at === next.event.at) starts.pop();
    starts.push(next);
  }
  return starts.map(({ event: { node, at }, state }, position) => ({
    node,
    from: at,
    to: starts[position + 1]?.event.at ?? Math.max(endNs, at),
    ...state,
  }));
}

/**
 * Only status events report a node's current role and term. A node's status is forgotten when it restarts, because a
 * killed leader does not return as leader.
 */
function applyEvent(state: ReportedNodeState | null, event: NodeEvent): ReportedNodeState {
  const before: ReportedNodeState = state ?? { up: true, paused: false, role: null, term: null, leader: null };
  const group = event.detail?.group ?? null;
  switch (event.kind) {
    case 'exited':
      return { up: false, paused: false, role: null, term: null, leader: null };
    case 'started':
      return { up: true, paused: false, role: null, term: null, leader: null };
    case 'paused':
      return { ...before, paused: true };
    case 'resumed':
      return { ...before, paused: false };
    case 'clock':
    case 'serving':
      return before;
    case 'status':
      return {
        up: true,
        paused: before.paused,
        role: event.role,
        term: event.term,
        leader: event.role === 'follower' ? (event.detail?.leader ?? null) : null,
        ...(group !== null && { group }),
      };
  }
}

function isSameState(a: ReportedNodeState, b: ReportedNodeState): boolean {
  const isSameGap = isSameRole(a.gap?.before, b.gap?.before) && isSameRole(a.gap?.after, b.gap?.after);
  return a.up === b.up && a.paused === b.paused && a.leader === b.leader && isSameRole(a, b) && isSameGap;
}

export const isSameRole = (a?: RoleAndTerm | null, b?: RoleAndTerm | null): boolean =>
  a?.role === b?.role && a?.term === b?.term;

/** What the node had last reported. In a gap, that may no longer hold. */
export const lastReportOf = (state: ReportedNodeState): RoleAndTerm => state.gap?.before ?? state;

/** A node's state at `at`, or null if none was recorded. */
export function nodeStateAt(
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  node: string | null,
  at: number,
): ReportedNodeState | null {
  if (node === null) return null;
  return spans.get(node)?.findLast(({ from }) => from <= at) ?? null;
}

/** The state of an operation's node at the call, and at the answer (or when the client gave up). */
export interface ServingStates {
  readonly call: ReportedNodeState | null;
  /** Same as `call` if nothing changed or the operation never completed. */
  readonly end: ReportedNodeState | null;
  /** Whether a pause of the node began between the call and the answer. */
  readonly pausedMeanwhile: boolean;
}

/**
 * The state at the call matters most, so the state at the answer is shown only if it differs. For example, a leader
 * that was deposed during a pause answers from its old state when it resumes. Only then does it report that it is a
 * follower.
 */
export function findServingStates(
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  operation: Operation,
): ServingStates {
  const { node, invokedAt, completedAt } = operation;
  const call = nodeStateAt(spans, node, invokedAt);
  const end = completedAt === null ? call : nodeStateAt(spans, node, completedAt);
  const until = completedAt ?? invokedAt;
  const pausedMeanwhile =
    node !== null &&
    call?.paused !== true &&
    (spans.get(node) ?? []).some((span) => span.paused && span.from < until && span.to > invokedAt);
  return { call, end, pausedMeanwhile };
}

/**
 * Returns how far a node's clock was ahead of the trial's clock, in nanoseconds. Uses the measurement in `aheadNs` or
 * `readsNs`, or the configured `offsetNs`. Returns null if the event has none of them.
 */
export function clockOffsetOf({ at, detail }: Pick<NodeEvent, 'at' | 'detail'>): number | null {
  const { aheadNs, clockOffsetNs, readsNs, offsetNs } = detail ?? {};
  const measuredNs = readsNs === undefined ? undefined : readsNs - at || (offsetNs ?? 0);
  return aheadNs ?? clockOffsetNs ?? measuredNs ?? offsetNs ?? null;
}
