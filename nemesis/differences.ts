/** Compares the faults of a rerun with those of the recorded trial. */

import { qualifyFaultKind } from '../history/fault-names.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import { leadersHit } from './recorded.ts';
import { hitBy } from './records.ts';
import { aimedName, type Recorded, type ScheduledFault } from './scheduling/schedule.ts';

interface Rerun {
  readonly nodes: number;
  readonly schedule: readonly ScheduledFault[];
}

/** Whether the recorded failure may have needed this fault. */
export const mustRepeat = ({ recorded }: ScheduledFault): boolean =>
  recorded !== undefined && !recorded.idle && !recorded.afterFailure;

/** One sentence for each fault that had to repeat and did not. None for a trial that is no rerun. */
export function differencesOf({ schedule, nodes }: Rerun, faults: readonly FaultRecord[]): string[] {
  return schedule.flatMap((planned, index) => {
    if (planned.recorded === undefined || !mustRepeat(planned)) return [];
    const record = faults.find((one) => one.index === index);
    const how = differenceOf(planned.recorded, record === undefined ? null : hitBy(record), nodes);
    return how === null ? [] : `the ${aimedName(planned)} planned at ${(planned.at / 1e9).toFixed(1)} s ${how}`;
  });
}

function differenceOf(then: Recorded, now: Recorded | null, clusterSize: number): string | null {
  if (now === null) return 'did not happen';
  if (then.nodes.length === 0) return null;
  const hasSameNodes = now.nodes.every((node) => then.nodes.includes(node));
  // During an election, the nodes had no roles to compare.
  const hasSameRoles =
    then.leaders?.length === 0 || leadersHit(then, clusterSize).length === leadersHit(now, clusterSize).length;
  const isSame = now.nodes.length === then.nodes.length && (then.leaders === undefined ? hasSameNodes : hasSameRoles);
  return isSame ? null : `hit ${named(now)} instead of ${named(then)}`;
}

const named = ({ nodes, leaders }: Recorded): string =>
  nodes.map((node) => (leaders?.includes(node) ? `the leader ${node}` : node)).join(', ');

/** The kinds of faults that had no effect in the recorded trial, which failed without them. */
export function idleInRecord(schedule: readonly ScheduledFault[]): string[] {
  const namesOf = ({ kind, asked }: ScheduledFault): string[] => [
    kind.replace(/:.*/, ''),
    qualifyFaultKind(kind, asked),
  ];
  const effective = schedule.filter(({ recorded }) => !recorded?.idle).flatMap(namesOf);
  return [...new Set(schedule.flatMap(namesOf))].filter((name) => !effective.includes(name));
}
