/**
 * Describes what a trial put to the test and what it did not (its coverage gaps), for both the terminal and the report.
 */

import { modelTraits } from '../../checker/models/registry.ts';
import type { Coverage } from '../../checker/verdict.ts';
import { createGap, decodeGaps, type Gap } from '../../history/gaps/gap.ts';
import { INDEPENDENT_NODES, NO_PEER_CONNECTED } from '../../history/reasons/peers.ts';
import { joinWithAnd, pluralize } from '../../runtime/text.ts';

/** It is a gap if less than this share of the requested operations was sent. */
const SHARE_MIN = 0.5;

export function describeCoverage(
  {
    leaderChanges,
    restarts,
    okDuringFaults,
    keysRead,
    independentNodes,
    dependantExits,
    lateReplies,
    clientRestarts,
    datagrams,
  }: Coverage,
  model: string,
): string {
  const counted = [
    ...(leaderChanges === null ? [] : [pluralize(leaderChanges, 'leader change')]),
    pluralize(restarts, 'restart') + describeDependantExits(dependantExits),
    `${pluralize(okDuringFaults, 'successful operation')} during faults`,
    ...(lateReplies ? [`${pluralize(lateReplies, 'operation')} answered after the timeout`] : []),
    ...(clientRestarts ? [`${pluralize(clientRestarts, 'restart')} of the client program`] : []),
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

export function listCoverageGaps(coverage: Coverage, nodeCount: number, model: string): Gap[] {
  const {
    silentNodes = [],
    skippedOperations = [],
    uncalledMethods = [],
    sparedRoles = [],
    unconnected = [],
    impossible = [],
    load: { asked = 0, ran = 0 } = {},
  } = coverage;
  // Omit gaps that don't apply to this data model. For example, restarts don't matter if its keys store nothing.
  const traits = modelTraits(model);
  const hasState = traits.holds !== 'nothing';
  const gaps = [
    silentNodes.length > 0 && createGap('nodes-idle', silentNodes),
    sparedRoles.length > 0 && createGap('roles-spared', sparedRoles),
    unconnected.length > 0 && coverage.peersConnected === true && createGap('nodes-unconnected', unconnected),
    coverage.writesSpread === false && createGap('writes-unspread'),
    ran < SHARE_MIN * asked && createGap('light-load', ran, asked),
    hasState && coverage.peersConnected === false && createGap('peers-unconnected'),
    nodeCount > 1 && findFailoverGap(coverage, traits.needsLeader),
    skippedOperations.length > 0 && createGap('operations-skipped', skippedOperations),
    uncalledMethods.length > 0 && createGap('methods-uncalled', uncalledMethods),
    hasState && coverage.restarts === 0 && !impossible.includes('restart') && createGap('no-restart'),
    hasState && !coverage.unsyncedDropped && !impossible.includes('power-loss') && createGap('no-power-loss'),
    traits.finalReads !== 'none' && coverage.keysRead === 0 && createGap('nothing-read'),
    coverage.noDeletes !== undefined && createGap('no-delete', coverage.noDeletes),
    coverage.simulatedThreads === true && createGap('threads-uninterrupted'),
  ];
  return [
    ...decodeGaps([...(coverage.allowedGaps ?? []), ...(coverage.platformGaps ?? [])], coverage.codedGaps),
    ...gaps.filter((gap) => gap !== false),
  ];
}

function findFailoverGap(coverage: Coverage, needsLeader: boolean): Gap | false {
  const { leaderChanges, failoverMs, independentNodes, majorityServes } = coverage;
  if (failoverMs === 0 || leaderChanges) return false;
  if (leaderChanges === null)
    return needsLeader && !independentNodes && createGap('no-failover', majorityServes ? 'only promise' : 'nothing');
  if (majorityServes) return createGap('no-failover', 'promise');
  return createGap('no-failover', failoverMs === undefined ? 'leader' : 'failover time');
}

/** A caveat to show beside a violation if the nodes never talked to each other; otherwise null. */
export function describeUnusedLinks(coverage: Coverage | undefined): string | null {
  if (coverage?.independentNodes) return INDEPENDENT_NODES;
  return coverage?.peersConnected === false ? NO_PEER_CONNECTED : null;
}
