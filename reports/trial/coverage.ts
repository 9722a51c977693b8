/**
 * Describes what a trial put to the test and what it did not (its coverage gaps), for both the terminal and the report.
 */

import { modelTraits } from '../../checker/models/registry.ts';
import type { Coverage } from '../../checker/verdict.ts';
import { describeNeverConnected, INDEPENDENT_NODES, NO_PEER_CONNECTED } from '../../history/reasons/peers.ts';
import { formatCount, joinWithAnd, pluralize } from '../../runtime/text.ts';

/** It is a gap if less than this share of the requested operations ran, or less than this share of those succeeded. */
const SHARE_MIN = 0.5;
/** Explains why a count is below the total in the verdict. */
const ONLY_MAIN_PHASE = 'not counting the first and final checks';

export function describeCoverage(
  {
    leaderChanges,
    restarts,
    okDuringFaults,
    keysRead,
    independentNodes,
    dependantExits,
    lateReplies,
    datagrams,
  }: Coverage,
  model: string,
): string {
  const counted = [
    ...(leaderChanges === null ? [] : [pluralize(leaderChanges, 'leader change')]),
    pluralize(restarts, 'restart') + describeDependantExits(dependantExits),
    `${pluralize(okDuringFaults, 'successful operation')} during faults`,
    ...(lateReplies ? [`${pluralize(lateReplies, 'operation')} answered after the timeout`] : []),
    ...(datagrams?.betweenNodes ? [`${pluralize(datagrams.betweenNodes, 'datagram')} between nodes`] : []),
    ...(keysRead === 0 && modelTraits(model).finalReads === 'none'
      ? []
      : [`${pluralize(keysRead, 'key')} read at the end`]),
  ].join(', ');
  return independentNodes ? `${counted}; ${INDEPENDENT_NODES}` : counted;
}

function describeDependantExits(dependantExits: Coverage['dependantExits'] = {}): string {
  const exits = Object.entries(dependantExits).map(([node, times]) => `${node} exited ${pluralize(times, 'time')}`);
  return exits.length === 0 ? '' : ` (${joinWithAnd(exits)} after a fault on a dependency)`;
}

export function listCoverageGaps(coverage: Coverage, nodeCount: number, model: string): string[] {
  const {
    silentNodes = [],
    clientRestarts = 0,
    skippedOperations = [],
    uncalledMethods = [],
    sparedRoles = [],
    unconnected = [],
    load: { asked: requested = 0, ran = 0, ok = 0 } = {},
  } = coverage;
  // Omit gaps that don't apply to this data model. For example, restarts don't matter if its keys store nothing.
  const traits = modelTraits(model);
  const hasState = traits.holds !== 'nothing';
  // `sparedRoles` lists the node roles (such as proxy or storage) that no fault hit.
  const expectsLeader =
    nodeCount > 1 && traits.needsLeader && coverage.sparedRoles === undefined && !coverage.independentNodes;
  const gaps: readonly (readonly [applies: boolean, text: string])[] = [
    [silentNodes.length > 0, describeNeverAnswered(silentNodes)],
    [clientRestarts > 0, `the client program crashed or hung, and was restarted ${pluralize(clientRestarts, 'time')}`],
    [sparedRoles.length > 0, `no fault hit ${sparedRoles.join(', ')}`],
    [unconnected.length > 0 && coverage.peersConnected === true, describeNeverConnected(unconnected)],
    [coverage.writesSpread === false, "no node saw another node's write"],
    [
      ran < SHARE_MIN * requested,
      `only ${formatCount(ran)} of the ${formatCount(requested)} operations that the rate asked for were run, ${ONLY_MAIN_PHASE}`,
    ],
    [ok < SHARE_MIN * ran, `only ${formatCount(ok)} of ${formatCount(ran)} operations succeeded, ${ONLY_MAIN_PHASE}`],
    [hasState && coverage.peersConnected === false, 'no peer connected'],
    [nodeCount > 1 && coverage.leaderChanges === 0, 'the leader never changed'],
    [expectsLeader && coverage.leaderChanges === null, 'no node reported a leader, so no fault was aimed at one'],
    [skippedOperations.length > 0, `the client has no method for the workload's ${skippedOperations.join(', ')}`],
    [uncalledMethods.length > 0, describeNeverCalled(uncalledMethods)],
    [hasState && coverage.restarts === 0, 'no node restarted'],
    [hasState && !coverage.unsyncedDropped, 'unsynced data was not dropped'],
    [traits.finalReads !== 'none' && coverage.keysRead === 0, 'nothing was read at the end'],
    [coverage.noDeletes !== undefined, `no key was deleted (${coverage.noDeletes})`],
    [coverage.simulatedThreads === true, 'no thread was interrupted between system calls (only processes do that)'],
  ];
  return [
    ...(coverage.allowedGaps ?? []),
    ...(coverage.platformGaps ?? []),
    ...gaps.flatMap(([applies, text]) => (applies ? [text] : [])),
  ];
}

/** A caveat to show beside a violation if the nodes never talked to each other; otherwise null. */
export function describeUnusedLinks(coverage: Coverage | undefined): string | null {
  if (coverage?.independentNodes) return INDEPENDENT_NODES;
  return coverage?.peersConnected === false ? NO_PEER_CONNECTED : null;
}

export const describeNeverAnswered = (nodes: readonly string[]): string =>
  `${joinWithAnd(nodes)} never answered a client with success while the workload ran`;

export const describeNeverCalled = (methods: readonly string[]): string => `never called: ${methods.join(', ')}`;
