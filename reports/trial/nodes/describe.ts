/** Describes a node's role, term and liveness for reports. */

import type { NodeSpan, ReportedNodeState, RoleAndTerm, RoleGap } from '../../../diagnosis/nodes/timeline.ts';
import { findServingStates, nodeStateAt, RUNNING } from '../../../diagnosis/nodes/timeline.ts';
import type { Operation } from '../../../history/operation.ts';
import { joinWithAnd, pluralize, truncate } from '../../../runtime/text.ts';

/** The longest host name, and so the longest name of a Kubernetes pod. */
const NAME_CHARACTERS_MAX = 63;
const LIST_CHARACTERS_MAX = 120;

export const formatNodeName = (node: string): string => truncate(node, NAME_CHARACTERS_MAX);

/** "n1, n2 and n3". A long list counts its last nodes, so that no name is cut. */
export function formatNodeList(nodes: readonly string[], charactersMax = LIST_CHARACTERS_MAX): string {
  const names = nodes.map(formatNodeName);
  if (names.length <= 2 || joinWithAnd(names).length <= charactersMax) return joinWithAnd(names);
  const describeFirst = (count: number): string =>
    joinWithAnd([...names.slice(0, count), pluralize(names.length - count, 'other node')]);
  let count = 1;
  while (count < names.length - 2 && describeFirst(count + 1).length <= charactersMax) count++;
  return describeFirst(count);
}

/** "follower of n1, term 4" or "down". Returns '' if the node has reported nothing. */
export function describeNodeState(state: ReportedNodeState | null): string {
  if (state === null) return '';
  if (!state.up) return 'down';
  if (state.gap) return `${state.paused ? 'paused, ' : ''}${describeGap(state.gap)}`;
  if (state.role === null || (state.paused && state.role === RUNNING)) return state.paused ? 'paused' : '';
  const leader = state.leader === null ? '' : ` of ${formatNodeName(state.leader)}`;
  const term = state.term === null ? '' : `, term ${state.term}`;
  return `${state.paused ? 'paused ' : ''}${truncate(state.role, 20)}${leader}${term}`;
}

/** "follower in term 7 → leader in term 9". It ends in "unknown" if the node answered no further poll. */
export function describeGap({ before, after, endsInExit }: RoleGap): string {
  const describeEnd = ({ role, term }: RoleAndTerm): string =>
    [truncate(role ?? '', 20), term === null ? '' : `term ${term}`].filter(Boolean).join(' in ');
  const end = after ? describeEnd(after) : endsInExit ? 'down' : 'unknown';
  return `${before ? describeEnd(before) : 'started'} → ${end}`;
}

/**
 * Labels of a state for a picture, the longest first. All are words: where none fits, a picture shows none. Half of a
 * gap would read as a role that held, so its shortest label is "unknown".
 */
export function listStateLabels(state: ReportedNodeState): string[] {
  const { gap, paused, up } = state;
  const dropTerm = (end: RoleAndTerm | null): RoleAndTerm | null => end && { ...end, term: null };
  const brief = { ...state, leader: null, term: null };
  const labels = [
    describeNodeState(state),
    describeNodeState({ ...state, leader: null }),
    describeNodeState(
      gap ? { ...brief, gap: { ...gap, before: dropTerm(gap.before), after: dropTerm(gap.after) } } : brief,
    ),
    ...(up && paused ? ['paused'] : up && gap ? ['unknown'] : []),
  ];
  return labels.map((label) => label || RUNNING);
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
function describeServingRole(state: ReportedNodeState | null): string {
  const description = describeNodeState(state);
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
  const node = formatNodeName(operation.node);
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
  const padNumbers = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, '0'));
  return a === b ? 0 : padNumbers(a) < padNumbers(b) ? -1 : 1;
}
