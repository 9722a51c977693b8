/**
 * Reconstructs each node's state over time from the recorded node events (its role, its term, and whether it was up or
 * paused).
 */

import { groupBy } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import { isPolledStatus, type NodeEvent, STATUS_POLL_INTERVAL_MS } from '../../history/trial-records.ts';

/** A node's last reported state at some time. */
export interface ReportedNodeState {
  readonly up: boolean;
  readonly paused: boolean;
  readonly role: string | null;
  readonly term: number | null;
  /** The leader that a follower reported, if any. */
  readonly leader: string | null;
  /** The node's replication group, such as its shard, if each group has its own leader. */
  readonly group?: string;
  /** Set between two polls that differ. The role and the term are then null. */
  readonly isChanging?: boolean;
}

/** A period in which a node's role, term and liveness did not change. The last span runs to the end of the record. */
export interface NodeSpan extends ReportedNodeState {
  readonly node: string;
  readonly from: number;
  readonly to: number;
}

/** The role shown for a node that is serving but never reports a role. */
export const RUNNING = 'running';

/** How long before its record a polled change may have happened: one interval, and the time that an answer takes. */
const POLL_GAP_NS = (STATUS_POLL_INTERVAL_MS + 50) * MS;

/** Splits each node's history into spans, in order of time. Nodes without events have no spans. */
export function buildNodeSpans(events: readonly NodeEvent[], endNs: number): ReadonlyMap<string, readonly NodeSpan[]> {
  const polls = new Set(events.filter(isPolledStatus).map(({ node, at }) => `${node} ${at}`));
  const splitBeforePoll = (span: NodeSpan, next: NodeSpan | undefined): NodeSpan[] => {
    if (span.role === null || next === undefined || !polls.has(`${next.node} ${next.from}`)) return [span];
    const from = Math.max(span.from, span.to - POLL_GAP_NS);
    const gap = { ...span, from, role: null, term: null, isChanging: true };
    // A role that only one poll saw keeps a span without length.
    return [{ ...span, to: from }, gap];
  };
  return new Map(
    [...buildReportedSpans(events, endNs)].map(([node, spans]) => [
      node,
      spans.flatMap((span, position) => splitBeforePoll(span, spans[position + 1])),
    ]),
  );
}

/** Like `buildNodeSpans`, but each role lasts until the next is reported. That is a guess, and must not be shown. */
export function buildReportedSpans(
  events: readonly NodeEvent[],
  endNs: number,
): ReadonlyMap<string, readonly NodeSpan[]> {
  const byNode = groupBy(events, (event) => event.node);
  const spans = new Map<string, NodeSpan[]>();
  // A store without elections reports term 0 throughout.
  const hasTerms = events.some(({ term }) => (term ?? 0) > 0);
  for (const node of [...byNode.keys()].sort()) {
    const nodeEvents = (byNode.get(node) ?? []).slice().sort((a, b) => a.at - b.at);
    const spansOfNode: NodeSpan[] = [];
    const reportsRole = nodeEvents.some(({ kind }) => kind === 'status');
    let state: ReportedNodeState | null = null;
    let from = 0;
    for (const event of nodeEvents) {
      const updated = applyEvent(state, hasTerms ? event : { ...event, term: null });
      const next = event.kind === 'serving' && !reportsRole ? { ...updated, role: RUNNING } : updated;
      if (state !== null && isSameState(state, next)) continue;
      if (state !== null && event.at > from) spansOfNode.push({ node, from, to: event.at, ...state });
      state = next;
      from = event.at;
    }
    if (state !== null) spansOfNode.push({ node, from, to: Math.max(endNs, from), ...state });
    spans.set(node, spansOfNode);
  }
  return spans;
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
  return a.up === b.up && a.paused === b.paused && a.role === b.role && a.term === b.term && a.leader === b.leader;
}

/** A node's state at `at`, or null if none was recorded. */
export function nodeStateAt(
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  node: string | null,
  at: number,
): ReportedNodeState | null {
  if (node === null) return null;
  return spans.get(node)?.findLast(({ from }) => from <= at) ?? null;
}

/** The node whose time as leader began last, even if it has stopped since. */
export function findLatestLeader(spans: ReadonlyMap<string, readonly NodeSpan[]>, at: number): string | undefined {
  const leading = [...spans.values()].flat().filter(({ role, from }) => role === 'leader' && from <= at);
  return leading.sort((a, b) => a.from - b.from).findLast(({ paused }) => !paused)?.node;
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
