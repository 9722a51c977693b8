/**
 * Names the pairs of faults that took effect in a trial, such as "partition of the leader, during it kill of the
 * others". A name comes from the records, because a fault may begin later or hit other nodes than was planned.
 */

import { qualifyFaultKind } from '../../history/fault-names.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { delaysMessages } from '../../nemesis/lookup.ts';
import { readRecordedTargets } from '../../nemesis/records.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';

/** `effective` has only the faults that took effect. */
export function listEffectivePairs(
  { schedule, nodes }: Pick<CompleteSpec, 'schedule' | 'nodes'>,
  effective: readonly FaultRecord[],
): string[] {
  const names = effective.flatMap((second) => {
    const first = findFirst(schedule, effective, second);
    if (!first || second.startedAt < first.startedAt) return [];
    const when = second.startedAt < (first.endedAt ?? Infinity) ? 'during' : 'after';
    const secondTargets = describeRelativeTargets(first, second, nodes) ?? describeTargets(second, nodes);
    return `${describeFault(first, describeTargets(first, nodes))}, ${when} it ${describeFault(second, secondTargets)}`;
  });
  return [...new Set(names)];
}

/** In a round, each later fault forms a pair with the first that is no mere delay. */
function findFirst(
  schedule: CompleteSpec['schedule'],
  effective: readonly FaultRecord[],
  second: FaultRecord,
): FaultRecord | undefined {
  const { paired, round } = schedule[second.index] ?? {};
  if (round === undefined) return paired && effective.find(({ index }) => index === second.index - 1);
  return effective.find(
    (first) =>
      first.index < second.index && schedule[first.index]?.round?.number === round.number && !delaysMessages(first),
  );
}

const describeFault = ({ kind, facts, targets }: FaultRecord, whom: string): string =>
  `${qualifyFaultKind(kind, facts)}${targets.length > 0 ? ` of ${whom}` : ''}`;

const hitsLeader = (record: FaultRecord): boolean =>
  readRecordedTargets(record)?.leaders?.some((leader) => record.targets.includes(leader)) ?? false;

function describeTargets(record: FaultRecord, clusterSize: number): string {
  if (record.targets.length === 1) return hitsLeader(record) ? 'the leader' : 'a node';
  return record.targets.length >= clusterSize ? 'all nodes' : 'several nodes';
}

/** Null if the second fault's nodes have no simple relation to those of the first. */
function describeRelativeTargets(first: FaultRecord, second: FaultRecord, clusterSize: number): string | null {
  const { targets } = second;
  if (first.targets.length !== 1) return null;
  if (targets.some((node) => first.targets.includes(node))) return targets.length === 1 ? 'the same node' : null;
  if (targets.length > 1) return targets.length >= clusterSize - 1 ? 'the others' : 'several others';
  if (!hitsLeader(second)) return 'another node';
  return hitsLeader(first) ? 'the new leader' : 'the leader';
}
