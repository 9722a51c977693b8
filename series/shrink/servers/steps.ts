/**
 * The steps with which search.ts shrinks a failing trial of simulated servers. A run takes seconds, so each step
 * proposes only a few candidates, the largest reduction first. They are guided by the anomaly's core (its minimal
 * violating subhistory) and by the faults nearest to it; see clues.ts.
 */

import { MS } from '../../../history/time-units.ts';
import { dropRecordedTargets } from '../../../nemesis/rerun/targeting.ts';
import { qualifiedFaultName, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { ExecutionDetails } from '../../summary.ts';
import { trimToFaults } from '../processes/candidates.ts';
import type { ShrinkClues } from './clues.ts';

/** The smallest failing spec so far, with the clues from its run. */
export interface FailingRun extends ShrinkClues, Pick<ExecutionDetails, 'performed'> {
  readonly spec: CompleteSpec;
}

export interface ShrinkStep {
  readonly name: string;
  readonly candidates: (failing: FailingRun) => CompleteSpec[];
  /** How many variations a candidate gets if it does not fail as it is. */
  readonly variations: number;
  /** The most trials that the step may run. */
  readonly trials: number;
}

const EARLIER_END: ShrinkStep = { name: 'an earlier end', candidates: proposeEarlierEnds, variations: 0, trials: 3 };

/** Operations come last, because a change to the faults or clients gives them other times. */
export const SHRINK_STEPS: readonly ShrinkStep[] = [
  EARLIER_END,
  { name: 'no faults', candidates: proposeNoFaults, variations: 0, trials: 1 },
  { name: 'fewer faults', candidates: proposeFewerFaults, variations: 7, trials: 20 },
  { name: 'fewer keys', candidates: proposeFewerKeys, variations: 1, trials: 3 },
  { name: 'simpler faults', candidates: proposeSimplerFaults, variations: 0, trials: 6 },
  { name: 'fewer clients', candidates: proposeFewerClients, variations: 1, trials: 4 },
  EARLIER_END,
  { name: 'fewer operations', candidates: proposeFewerOperations, variations: 2, trials: 20 },
];

/** Once the bug is fixed, the store needs this time after the last fault to show that it serves. */
const TAIL_NS = 500 * MS;
const LENGTH_MIN_NS = 200 * MS;
/** Operations within this many positions of the core's may have raced with them. */
const NEIGHBOURS = 6;

/**
 * Truncating a trial changes no earlier event, so even the rarest failure stays. It may end before the core is
 * complete, because the final reads may expose the same damage.
 */
function proposeEarlierEnds(failing: FailingRun): CompleteSpec[] {
  const { spec, coreSpan, faultSpans } = failing;
  const next = faultSpans.find((span) => span !== null && span.toNs >= coreSpan.fromNs);
  const last = faultSpans.findLast((span) => span !== null && span.fromNs <= coreSpan.toNs);
  return [next?.toNs ?? coreSpan.fromNs, last?.toNs ?? coreSpan.toNs, coreSpan.toNs]
    .map((endNs) => truncateAfter(failing, Math.max(0, coreSpan.fromNs, Math.min(endNs, coreSpan.toNs))))
    .filter(({ timeMs, schedule }) => timeMs < 0.8 * spec.timeMs || schedule.length < spec.schedule.length);
}

function truncateAfter({ spec, faultSpans }: FailingRun, endNs: number): CompleteSpec {
  const schedule = spec.schedule.slice(0, faultSpans.findLastIndex((span) => span !== null && span.fromNs < endNs) + 1);
  // Waits for service move the end of a trial, and waits for a failover only move its faults.
  let heldNs = 0;
  let postponedNs = 0;
  for (const [index, { at, rushNs = 0, awaitServiceNs, optional, until }] of schedule.entries()) {
    const span = faultSpans[index];
    if (!span) continue;
    if (awaitServiceNs !== undefined && !optional) postponedNs = Math.max(0, span.fromNs - rushNs - at - heldNs);
    if (until !== undefined) heldNs += span.toNs - span.fromNs;
  }
  const timeMs = Math.min(spec.timeMs, Math.ceil((endNs - postponedNs + TAIL_NS) / MS));
  return { ...spec, timeMs, faults: [...new Set(schedule.map(qualifiedFaultName))], schedule };
}

function proposeNoFaults({ spec }: FailingRun): CompleteSpec[] {
  return spec.schedule.length === 0 ? [] : [trimToFaults(spec, [])];
}

/** How long clients go on after the last fault. A store may need that time to restart and give its wrong answer. */
function computeTailNs({ coreSpan, faultSpans }: FailingRun): number {
  const lastEndNs = Math.max(0, ...faultSpans.map((span) => span?.toNs ?? 0));
  return TAIL_NS + Math.min(2 * TAIL_NS, Math.max(0, coreSpan.toNs - lastEndNs));
}

function proposeFewerFaults(failing: FailingRun): CompleteSpec[] {
  const { spec, suspects } = failing;
  const likeliest = [1, 2, Math.ceil(suspects.length / 2)].map((count) => suspects.slice(0, count));
  const ofOneKind = [...new Set(suspects.map(qualifiedFaultName))].map((name) =>
    suspects.filter((fault) => qualifiedFaultName(fault) === name),
  );
  const withoutOne = suspects.length > 5 ? [] : suspects.map((_, at) => suspects.toSpliced(at, 1)).reverse();
  return [...likeliest, ...ofOneKind, ...withoutOne]
    .filter(({ length }) => length > 0 && length < spec.schedule.length)
    .map((faults) => trimToFaults({ ...spec, operations: null }, faults, computeTailNs(failing)));
}

/**
 * A report should name a crash point (a crash at a chosen system call), several nodes or a long outage only if the
 * failure needs them.
 */
function proposeSimplerFaults(failing: FailingRun): CompleteSpec[] {
  const { spec, suspects } = failing;
  const mapFaults = (change: (fault: ScheduledFault) => ScheduledFault) => ({
    ...spec,
    schedule: spec.schedule.map(change),
  });
  const shorter = suspects.map((fault) => ({
    ...fault,
    durationNs: Math.min(fault.durationNs, Math.max(LENGTH_MIN_NS, Math.round(fault.durationNs / 4))),
  }));
  const trimmed = [shorter, suspects].map((faults) => trimToFaults(spec, faults, computeTailNs(failing)));
  return [
    mapFaults(withoutCrashPoint),
    ...trimmed.filter(({ timeMs }) => timeMs < 0.8 * spec.timeMs),
    ...[0, 1].map((nodeIndex) => mapFaults((fault) => restrictToOneNode(fault, nodeIndex))),
  ];
}

function withoutCrashPoint(fault: ScheduledFault): ScheduledFault {
  const { point, ...parameters } = Object(fault.asked);
  return point === undefined ? fault : { ...fault, asked: parameters };
}

function restrictToOneNode(fault: ScheduledFault, nodeIndex: number): ScheduledFault {
  const parameters = Object(fault.asked);
  if (!['all', 'majority'].includes(parameters.target) || !(parameters.order?.length > 1)) return fault;
  const order = [...parameters.order.slice(nodeIndex), ...parameters.order.slice(0, nodeIndex)];
  return { ...dropRecordedTargets(fault), asked: { ...parameters, target: 'one', order } };
}

/** Each key costs a final read. With very few, later writes would hide a loss. */
function proposeFewerKeys({ spec }: FailingRun): CompleteSpec[] {
  const mayChange = spec.operations === null && workloadOf(spec).traits.isAdjustable;
  return [4, 16].filter((keys) => mayChange && 2 * keys < spec.keys).map((keys) => ({ ...spec, keys }));
}

/** The rate stays, so that trials near the result have enough operations to prove something. */
function proposeFewerClients({ spec }: FailingRun): CompleteSpec[] {
  const least = Math.max(2, spec.nodes);
  return [least, 2 * least]
    .filter((clients) => clients < spec.clients && spec.operations === null)
    .map((clients) => ({ ...spec, clients }));
}

function proposeFewerOperations({ spec, performed, core, onSameKeys }: FailingRun): CompleteSpec[] {
  const first = core[0] ?? 0;
  const last = core.at(-1) ?? performed.length;
  // Each filter selects the operations to keep in addition to the core.
  const filters: ((position: number) => boolean)[] = [
    () => false,
    (position) => core.some((corePosition) => Math.abs(corePosition - position) <= NEIGHBOURS) && position < last,
    (position) => onSameKeys.includes(position) && position < last,
    // These two leave the beginning as it was.
    (position) => position <= first + NEIGHBOURS && position < last,
    (position) => position < last,
    (position) => position >= performed.length / 2,
    (position) => position < performed.length / 2,
  ];
  return filters
    .map((isKept) => performed.filter((_, position) => core.includes(position) || isKept(position)))
    .filter(({ length }) => length < 0.9 * performed.length)
    .map((kept) => ({ ...spec, operations: kept.map(([client, count]): [number, number] => [client, count]) }));
}
