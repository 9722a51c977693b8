/** A whole trial on processes is slow, so shrinking begins with guesses: short trials of the likeliest faults. */

import { MS } from '../../../history/time-units.ts';
import { dropRecordedTargets } from '../../../nemesis/rerun/targeting.ts';
import { withParams } from '../../../nemesis/scheduling/params.ts';
import { qualifiedFaultName, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import { faultsOf, listRoleFaultNames } from '../../../trial/spec/system-faults.ts';
import { roundDurationNs, trimToFaults } from '../../schedules.ts';
import { groupByKind } from '../steps/fewer-kinds.ts';

/**
 * No fault, each kind of fault alone, and then the 2, 4, 8, … likeliest kinds.
 * `suspects` has the likeliest cause first.
 */
export function listFirstGuesses(spec: CompleteSpec, suspects: readonly ScheduledFault[]): CompleteSpec[] {
  const kinds = groupByKind(suspects);
  const groups = [[], ...kinds];
  for (let count = 2; count < 2 * kinds.length; count *= 2) groups.push(kinds.slice(0, count).flat());
  return groups.map((faults) => trimToFaults(spec, faults));
}

export const listRetargetedGuesses = (spec: CompleteSpec, faults: readonly ScheduledFault[]): CompleteSpec[] =>
  listRetargetedFaults(spec, faults).map((fault) => trimToFaults(spec, [fault]));

/**
 * Faults to try alone. Earlier faults often matter only because they made some node the leader, or began a
 * timeout. So each kind is also tried alone on the leader, and for longer.
 */
function listRetargetedFaults(spec: CompleteSpec, faults: readonly ScheduledFault[]): ScheduledFault[] {
  const { hasStatus, failoverMs = 0, roles } = systemOf(spec);
  const onePerKind = faults.filter(
    (fault, index) => faults.map(qualifiedFaultName).indexOf(qualifiedFaultName(fault)) === index,
  );
  return onePerKind.map(dropRecordedTargets).flatMap((fault): ScheduledFault[] => {
    // `atLeader` holds the values that make a fault's parameters target the leader.
    const atLeader = faultsOf(systemOf(spec), spec.world).get(fault.kind)?.leaderParams;
    // A fault that names no role ("kill") is tried on each role ("kill:cache").
    if (roles !== undefined && atLeader !== undefined && !qualifiedFaultName(fault).includes(':'))
      return listRoleFaultNames(systemOf(spec), fault.kind).map((kind) => ({ ...fault, kind }));
    if (atLeader === undefined || faults.length === 1) return [];
    const nodes = nodesOf(spec);
    // If the nodes do not say who leads, it is usually the first or the last.
    return (hasStatus ? [nodes] : [nodes, nodes.toReversed()]).map((order) => ({
      ...withParams(fault, { ...atLeader, order }),
      durationNs: Math.max(roundDurationNs(1.5 * fault.durationNs), 2 * failoverMs * MS),
    }));
  });
}
