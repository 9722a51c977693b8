/**
 * Compares the faults of a rerun with those of the recorded trial that it tries to reproduce. If a fault did not happen
 * or hit other nodes, that may be why the failure did not recur.
 */

import type { FaultRecord } from '../../history/trial-records.ts';
import { readRecordedTargets } from '../records.ts';
import { qualifiedFaultName, type RecordedTargets, type ScheduledFault } from '../scheduling/schedule.ts';
import { findTargetedLeaders } from './targeting.ts';

interface Rerun {
  readonly nodes: number;
  readonly schedule: readonly ScheduledFault[];
}

/**
 * Whether the recorded failure may have needed this fault: it took effect (was not `idle`), and began before the
 * failure showed.
 */
export const mustReproduce = ({ recorded }: ScheduledFault): boolean =>
  recorded !== undefined && !recorded.idle && !recorded.afterFailure;

/** One sentence for each fault that had to be reproduced and was not. Empty for a trial that is not a rerun. */
export function describeFaultDifferences({ schedule, nodes }: Rerun, faults: readonly FaultRecord[]): string[] {
  return schedule.flatMap((planned, index) => {
    if (planned.recorded === undefined || !mustReproduce(planned)) return [];
    const record = faults.find((fault) => fault.index === index);
    const difference = describeDifference(
      planned.recorded,
      record === undefined ? null : readRecordedTargets(record),
      nodes,
    );
    return difference === null
      ? []
      : `the ${qualifiedFaultName(planned)} planned at ${(planned.at / 1e9).toFixed(1)} s ${difference}`;
  });
}

function describeDifference(
  original: RecordedTargets,
  rerun: RecordedTargets | null,
  clusterSize: number,
): string | null {
  if (rerun === null) return 'did not happen';
  if (original.nodes.length === 0) return null;
  const hasSameNodes = rerun.nodes.every((node) => original.nodes.includes(node));
  // During an election, the nodes had no roles to compare.
  const hasSameRoles =
    original.leaders?.length === 0 ||
    findTargetedLeaders(original, clusterSize).length === findTargetedLeaders(rerun, clusterSize).length;
  // Another node may lead in the rerun. So if the system reports leaders, compare how many were hit instead of node
  // names.
  const isSame =
    rerun.nodes.length === original.nodes.length && (original.leaders === undefined ? hasSameNodes : hasSameRoles);
  return isSame ? null : `hit ${formatTargets(rerun)} instead of ${formatTargets(original)}`;
}

const formatTargets = ({ nodes, leaders }: RecordedTargets): string =>
  nodes.map((node) => (leaders?.includes(node) ? `the leader ${node}` : node)).join(', ');

/** The kinds of faults that had no effect in the recorded trial, which failed without them. */
export function listIneffectiveKinds(schedule: readonly ScheduledFault[]): string[] {
  // A fault goes by two names: "kill", and with its role "kill:cache".
  const namesOf = (planned: ScheduledFault): string[] => [planned.kind.replace(/:.*/, ''), qualifiedFaultName(planned)];
  const effective = schedule.filter(({ recorded }) => !recorded?.idle).flatMap(namesOf);
  return [...new Set(schedule.flatMap(namesOf))].filter((name) => !effective.includes(name));
}
