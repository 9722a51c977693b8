/** Describes a node's role, term and liveness for reports. */

import type { NodeSpan, ReportedNodeState, RoleAndTerm, RoleGap } from '../../../diagnosis/nodes/timeline.ts';
import { findServingStates, nodeStateAt, RUNNING } from '../../../diagnosis/nodes/timeline.ts';
import type { Operation } from '../../../history/operation.ts';
import { joinWithAnd, truncate } from '../../../runtime/text.ts';

/**
 * Describes a node's state, e.g. "follower of n1, term 4" or "down"; in short, "follower t4". Returns '' if the node
 * has reported nothing.
 */
export function describeNodeState(state: ReportedNodeState | null, isShort = false): string {
  if (state === null) return '';
  if (!state.up) return 'down';
  if (state.gap) return `${state.paused ? 'paused, ' : ''}${describeGap(state.gap)}`;
  if (state.role === null || (state.paused && state.role === RUNNING)) return state.paused ? 'paused' : '';
  const leaderSuffix = state.leader === null || isShort ? '' : ` of ${truncate(state.leader, 16)}`;
  const term = state.term === null ? '' : `${isShort ? ' t' : ', term '}${state.term}`;
  return `${state.paused ? 'paused ' : ''}${truncate(state.role, 20)}${leaderSuffix}${term}`;
}

/** "follower 7 → leader 9". It ends in "?" if the node answered no further poll. */
export function describeGap({ before, after, endsInExit }: RoleGap): string {
  const describeEnd = ({ role, term }: RoleAndTerm): string => `${truncate(role ?? '', 20)} ${term ?? ''}`.trim();
  return `${before ? describeEnd(before) : 'started'} → ${after ? describeEnd(after) : endsInExit ? 'down' : '?'}`;
}

/** Labels for a gap that has no room for its description, the longest first: "F7→L9", and the arrow alone. */
export function abbreviateGap({ before, after }: RoleGap): string[] {
  const abbreviate = ({ role, term }: RoleAndTerm): string => `${role?.charAt(0).toUpperCase()}${term ?? ''}`;
  return [[before, after].map((end) => (end ? abbreviate(end) : '?')).join('→'), '→'];
}

/**
 * Who led just before `at`: "leader: n2", or "n2 was leader at its last poll" where the polls leave it open.
 * `assumed` are the nodes that the nemesis took for leaders.
 */
export function describeLeaders(
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  assumed: readonly string[],
  at: number,
): string[] {
  const stateOf = (node: string) => spans.get(node)?.findLast(({ from }) => from < at);
  const leaders = assumed.filter((node) =>
    [stateOf(node), nodeStateAt(spans, node, at)].some((state) => state?.role === 'leader'),
  );
  const gaps = [...spans.keys()].flatMap((node) => {
    const gap = stateOf(node)?.gap;
    if (gap?.before?.role === 'leader') return `${node} was leader at its last poll`;
    return assumed.length === 0 && gap?.after?.role === 'leader' ? `${node} was leader at its next poll` : [];
  });
  return leaders.length > 0 ? [`leader: ${joinWithAnd(leaders)}`, ...gaps] : gaps;
}

/** Like `describeNodeState`, but omits "running", which is obvious for a node that served an operation. */
export function describeServingRole(state: ReportedNodeState | null, isShort = false): string {
  const description = describeNodeState(state, isShort);
  return description === RUNNING ? '' : description;
}

/**
 * An operation's node and its role: "n2, follower of n1, term 4". A node that became leader before answering is shown
 * as leader. After any other change, both states are shown: "n2, leader, term 4 at the call; follower, term 5 at the
 * answer". Empty if the node is unknown.
 */
export function describeServingNode(spans: ReadonlyMap<string, readonly NodeSpan[]>, operation: Operation): string {
  if (operation.node === null) return '';
  const { call, end, pausedMeanwhile } = findServingStates(spans, operation);
  const roleAtCall = describeServingRole(call);
  const roleAtEnd = describeServingRole(end);
  const node = truncate(operation.node, 24);
  const pause = pausedMeanwhile ? ', paused meanwhile' : '';
  const ok = operation.outcome === 'ok';
  // An answer may still be on its way when its node stops.
  if (ok && roleAtCall === '' && end?.up === false) return `${node}${pause}`;
  if (ok && roleAtEnd === '' && call?.up === false) return `${node}, down at the call${pause}`;
  const singleRole =
    roleAtEnd === '' || roleAtCall === roleAtEnd
      ? roleAtCall
      : roleAtCall === '' || (ok && end?.role === 'leader' && !call?.gap)
        ? roleAtEnd
        : null;
  if (singleRole === null)
    return `${node}, ${roleAtCall} at the call${pause}; ${roleAtEnd} at the ${ok ? 'answer' : 'end'}`;
  return `${node}${singleRole === '' ? '' : `, ${singleRole}`}${pause}`;
}

/** Sorts node names so that n2 comes before n10. */
export function sortNodeNames(nodes: readonly string[]): readonly string[] {
  return [...nodes].sort(compareNodeNames);
}

/** Sorts n2 before n10, regardless of locale. */
function compareNodeNames(a: string, b: string): number {
  return a.length - b.length || (a < b ? -1 : a > b ? 1 : 0);
}
