/**
 * Describes what a trial put to the test and what it did not (its coverage gaps), for both the terminal and the report.
 */

import { modelTraits } from '../../checker/models/registry.ts';
import type { Coverage } from '../../checker/verdict.ts';
import { createGap, decodeGaps, expecting, findGaps, type Gap } from '../../history/gaps/gap.ts';
import { INDEPENDENT_NODES, NO_PEER_CONNECTED } from '../../history/reasons/peers.ts';
import { crashesOnly, dropsUnsynced, findBuiltInFault } from '../../nemesis/lookup.ts';
import { joinWithAnd, pluralize } from '../../runtime/text.ts';

/** It is a gap if less than this share of the requested operations was sent. */
const SHARE_MIN = 0.5;
const KILL = findBuiltInFault(crashesOnly).name;
const POWER = findBuiltInFault(dropsUnsynced).name;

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
  } = coverage;
  const { impossible = [], peersConnected, noDeletes, load: { asked = 0, ran = 0 } = {} } = coverage;
  // Omit gaps that don't apply to this data model. For example, restarts don't matter if its keys store nothing.
  const traits = modelTraits(model);
  const hasState = traits.holds !== 'nothing';
  const planned = [
    ...decodeGaps([...(coverage.allowedGaps ?? []), ...(coverage.platformGaps ?? [])], coverage.codedGaps),
    hasState && !impossible.includes('restart') && expecting('faults', [[KILL, 'no node restarted']]),
    hasState && !impossible.includes('power-loss') && expecting('faults', [[POWER, 'unsynced data was not dropped']]),
    expecting(
      'faults',
      sparedRoles.map((role) => `${KILL}:${role}`),
    ),
    hasState && peersConnected === false && expecting('links', ['a connection']),
    peersConnected === true &&
      expecting(
        'links',
        unconnected.map((node) => `a message to or from ${node}`),
      ),
    coverage.writesSpread === false && expecting('links', ["a read of another node's write"]),
    expecting('nodes', silentNodes),
    expecting('methods', uncalledMethods),
    expecting(
      'methods',
      skippedOperations.map((name) => [name, 'the client lacks it']),
    ),
    noDeletes !== undefined && expecting('methods', [['delete', noDeletes]]),
    coverage.simulatedThreads && expecting('worlds', [['processes', 'no thread was interrupted between system calls']]),
    ran < SHARE_MIN * asked && createGap('light-load', ran, asked),
    nodeCount > 1 && findFailoverGap(coverage, traits.needsLeader),
    traits.finalReads !== 'none' && coverage.keysRead === 0 && createGap('nothing-read'),
  ];
  return findGaps(planned, {
    faults: [...(coverage.restarts > 0 ? [KILL] : []), ...(coverage.unsyncedDropped ? [POWER] : [])],
  });
}

function findFailoverGap(coverage: Coverage, needsLeader: boolean): Gap | false {
  const { leaderChanges, failoverMs, independentNodes, majorityServes = false } = coverage;
  const mayFailOver = failoverMs !== 0 && (leaderChanges !== null || (needsLeader && !independentNodes));
  return mayFailOver && !leaderChanges && createGap('no-failover', leaderChanges !== null, majorityServes);
}

/** A caveat to show beside a violation if the nodes never talked to each other; otherwise null. */
export function describeUnusedLinks(coverage: Coverage | undefined): string | null {
  if (coverage?.independentNodes) return INDEPENDENT_NODES;
  return coverage?.peersConnected === false ? NO_PEER_CONNECTED : null;
}
