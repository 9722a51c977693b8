/** The steps that make a trial of simulated servers smaller. Each lists few candidates, the boldest first. */

import { MS } from '../../../history/time-units.ts';
import { dropRecordedTargets } from '../../../nemesis/rerun/targeting.ts';
import { qualifiedFaultName, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { ExecutionDetails } from '../../summary.ts';
import { around } from '../processes/candidates.ts';
import type { Clues } from './clues.ts';

/** A spec that failed, and how. */
export interface Failing extends Clues, Pick<ExecutionDetails, 'performed'> {
  readonly spec: CompleteSpec;
}

export interface Step {
  readonly name: string;
  readonly candidates: (failing: Failing) => CompleteSpec[];
  /** How many variations a candidate gets if it does not fail as it is. */
  readonly variations: number;
  /** The most trials that the step may run. */
  readonly trials: number;
}

const EARLIER_END: Step = { name: 'an earlier end', candidates: earlierEnds, variations: 0, trials: 3 };

/** Operations come last, because a change to the faults or clients gives them other times. */
export const STEPS: readonly Step[] = [
  EARLIER_END,
  { name: 'no faults', candidates: noFaults, variations: 0, trials: 1 },
  { name: 'fewer faults', candidates: fewerFaults, variations: 7, trials: 20 },
  { name: 'fewer keys', candidates: fewerKeys, variations: 1, trials: 3 },
  { name: 'simpler faults', candidates: simplerFaults, variations: 0, trials: 6 },
  { name: 'fewer clients', candidates: fewerClients, variations: 1, trials: 4 },
  EARLIER_END,
  { name: 'fewer operations', candidates: fewerOperations, variations: 2, trials: 20 },
];

/** A mended store needs this time after the last fault to show that it serves. */
const TAIL_NS = 500 * MS;
const LENGTH_MIN_NS = 200 * MS;
/** Operations this close to those of the proof may have raced with them. */
const NEIGHBOURS = 6;

/** These change nothing before their end, so even the rarest failure stays. The final reads may complete its proof. */
function earlierEnds(failing: Failing): CompleteSpec[] {
  const { spec, proof, periods } = failing;
  const next = periods.find((period) => period !== null && period.toNs >= proof.fromNs);
  const last = periods.findLast((period) => period !== null && period.fromNs <= proof.toNs);
  return [next?.toNs ?? proof.fromNs, last?.toNs ?? proof.toNs, proof.toNs]
    .map((endNs) => endingAfter(failing, Math.max(0, proof.fromNs, Math.min(endNs, proof.toNs))))
    .filter(({ timeMs, schedule }) => timeMs < 0.8 * spec.timeMs || schedule.length < spec.schedule.length);
}

function endingAfter({ spec, periods }: Failing, endNs: number): CompleteSpec {
  const schedule = spec.schedule.slice(0, periods.findLastIndex((one) => one !== null && one.fromNs < endNs) + 1);
  // Waits for service move the end of a trial, and waits for a failover only move its faults.
  let heldNs = 0;
  let postponedNs = 0;
  for (const [index, { at, rushNs = 0, awaitServiceNs, optional, until }] of schedule.entries()) {
    const period = periods[index];
    if (!period) continue;
    if (awaitServiceNs !== undefined && !optional) postponedNs = Math.max(0, period.fromNs - rushNs - at - heldNs);
    if (until !== undefined) heldNs += period.toNs - period.fromNs;
  }
  const timeMs = Math.min(spec.timeMs, Math.ceil((endNs - postponedNs + TAIL_NS) / MS));
  return { ...spec, timeMs, faults: [...new Set(schedule.map(qualifiedFaultName))], schedule };
}

function noFaults({ spec }: Failing): CompleteSpec[] {
  return spec.schedule.length === 0 ? [] : [around(spec, [])];
}

/** How long clients go on after the last fault. A store may need that time to restart and give its wrong answer. */
function tailOf({ proof, periods }: Failing): number {
  const lastEndNs = Math.max(0, ...periods.map((period) => period?.toNs ?? 0));
  return TAIL_NS + Math.min(2 * TAIL_NS, Math.max(0, proof.toNs - lastEndNs));
}

function fewerFaults(failing: Failing): CompleteSpec[] {
  const { spec, suspects } = failing;
  const likeliest = [1, 2, Math.ceil(suspects.length / 2)].map((count) => suspects.slice(0, count));
  const ofOneKind = [...new Set(suspects.map(qualifiedFaultName))].map((name) =>
    suspects.filter((one) => qualifiedFaultName(one) === name),
  );
  const withoutOne = suspects.length > 5 ? [] : suspects.map((_, at) => suspects.toSpliced(at, 1)).reverse();
  return [...likeliest, ...ofOneKind, ...withoutOne]
    .filter(({ length }) => length > 0 && length < spec.schedule.length)
    .map((faults) => around({ ...spec, operations: null }, faults, tailOf(failing)));
}

/** A report should name a crash point, several nodes or a long outage only if the failure needs them. */
function simplerFaults(failing: Failing): CompleteSpec[] {
  const { spec, suspects } = failing;
  const changed = (change: (fault: ScheduledFault) => ScheduledFault) => ({
    ...spec,
    schedule: spec.schedule.map(change),
  });
  const shorter = suspects.map((fault) => ({
    ...fault,
    durationNs: Math.min(fault.durationNs, Math.max(LENGTH_MIN_NS, Math.round(fault.durationNs / 4))),
  }));
  const sooner = [shorter, suspects].map((faults) => around(spec, faults, tailOf(failing)));
  return [
    changed(withoutPoint),
    ...sooner.filter(({ timeMs }) => timeMs < 0.8 * spec.timeMs),
    ...[0, 1].map((which) => changed((fault) => onOneNode(fault, which))),
  ];
}

function withoutPoint(fault: ScheduledFault): ScheduledFault {
  const { point, ...asked } = Object(fault.asked);
  return point === undefined ? fault : { ...fault, asked };
}

function onOneNode(fault: ScheduledFault, which: number): ScheduledFault {
  const asked = Object(fault.asked);
  if (!['all', 'majority'].includes(asked.target) || !(asked.order?.length > 1)) return fault;
  const order = [...asked.order.slice(which), ...asked.order.slice(0, which)];
  return { ...dropRecordedTargets(fault), asked: { ...asked, target: 'one', order } };
}

/** Each key costs a final read. With very few, later writes would hide a loss. */
function fewerKeys({ spec }: Failing): CompleteSpec[] {
  const mayChange = spec.operations === null && workloadOf(spec).traits.isAdjustable;
  return [4, 16].filter((keys) => mayChange && 2 * keys < spec.keys).map((keys) => ({ ...spec, keys }));
}

/** The rate stays, so that trials near the result have enough operations to prove something. */
function fewerClients({ spec }: Failing): CompleteSpec[] {
  const least = Math.max(2, spec.nodes);
  return [least, 2 * least]
    .filter((clients) => clients < spec.clients && spec.operations === null)
    .map((clients) => ({ ...spec, clients }));
}

function fewerOperations({ spec, performed, core, onSameKeys }: Failing): CompleteSpec[] {
  const [first = 0, last = performed.length] = [core[0], core.at(-1)];
  const filters: ((at: number) => boolean)[] = [
    () => false,
    (at) => core.some((one) => Math.abs(one - at) <= NEIGHBOURS) && at < last,
    (at) => onSameKeys.includes(at) && at < last,
    // These two leave the beginning as it was.
    (at) => at <= first + NEIGHBOURS && at < last,
    (at) => at < last,
    (at) => at >= performed.length / 2,
    (at) => at < performed.length / 2,
  ];
  return filters
    .map((isKept) => performed.filter((_, at) => core.includes(at) || isKept(at)))
    .filter(({ length }) => length < 0.9 * performed.length)
    .map((kept) => ({ ...spec, operations: kept.map(([client, count]): [number, number] => [client, count]) }));
}
