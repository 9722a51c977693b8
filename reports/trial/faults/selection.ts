/**
 * Chooses the faults that a picture of an anomaly shows as bands: all that the report's sentences name, then the
 * nearest, unless reruns have shown which are needed.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { selectFaults } from '../../../diagnosis/faults/anomaly-faults.ts';
import { findBandsDuring } from '../../../diagnosis/faults/find-periods.ts';
import { groupPeriodsByFault, showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import type { FaultPeriod } from '../../../diagnosis/faults/periods.ts';
import { findStallsBefore, isSameAttack, isStall } from '../../../diagnosis/faults/periods.ts';
import { crashesNodes } from '../../../nemesis/lookup.ts';
import { pluralize } from '../../../runtime/text.ts';
import type { Band } from '../../static-timeline/timeline.ts';
import { capitalize } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';
import { faultNameOf, NAMED_FAULTS_MAX } from './describe.ts';

/** Faults that no sentence names are added up to this total. */
const PREFERRED_BAND_COUNT = 3;

interface DrawnFaults {
  /** In order of their start. One that a sentence names may lie outside the picture's time range. */
  readonly faults: readonly FaultPeriod[];
  /** Says how many were left out; null if none was. */
  readonly note: string | null;
}

/** The faults that a reader must see, each with the stall of syncs that led up to it. */
export function listNamedFaults(data: TrialData, anomaly: Anomaly): FaultPeriod[] {
  const { faults } = diagnoseAnomaly(data, anomaly);
  const nearest = selectFaults(faults, 'failed-restart', 'near-write', 'before-recovery', 'active', 'ended');
  const named = [
    ...groupPeriodsByFault(selectFaults(faults, 'needed')).slice(0, PREFERRED_BAND_COUNT),
    ...groupPeriodsByFault(nearest).slice(0, NAMED_FAULTS_MAX),
  ].flat();
  return [...findStallsBefore(diagnose(data).periods, named), ...named];
}

export function selectFaultsToDraw(data: TrialData, anomaly: Anomaly, from: number, to: number): DrawnFaults {
  const bands = findBandsDuring(diagnose(data).periods, from, to);
  const { core, blame } = diagnoseAnomaly(data, anomaly);
  const drawn = new Set(
    listNamedFaults(data, anomaly).map((period) => bands.find((band) => coversPeriod(band, period)) ?? period),
  );
  const distance = ({ startedAt, endedAt }: FaultPeriod): number =>
    Math.max(0, startedAt - anomaly.at, anomaly.at - (endedAt ?? Infinity));
  // Prefer crashes of the nodes that served the anomaly's operations.
  const crashesServingNode = (band: FaultPeriod): boolean =>
    crashesNodes(band) && band.targets.some((node) => core.some((call) => call.node === node));
  const ranked = bands.toSorted(
    (a, b) =>
      Number(showsNoEffect(a)) - Number(showsNoEffect(b)) ||
      Number(crashesServingNode(b)) - Number(crashesServingNode(a)) ||
      distance(a) - distance(b),
  );
  const others = ranked.filter((band) => !drawn.has(band));
  const room = Math.max(0, PREFERRED_BAND_COUNT - drawn.size);
  // A note about a single omitted fault would take as much space as its band.
  const added = blame ? [] : others.slice(0, others.length === room + 1 ? undefined : room);
  const faults = [...drawn, ...added].sort((a, b) => a.startedAt - b.startedAt);
  const omitted = pluralize(others.length - added.length, faults.length > 0 ? 'other fault' : 'fault');
  return { faults, note: others.length === added.length ? null : `Not drawn: ${omitted} in this time` };
}

const coversPeriod = (band: FaultPeriod, period: FaultPeriod): boolean =>
  isSameAttack(band, period) && period.targets.every((node) => band.targets.includes(node));

/** Without a label, as for the shade behind a lane. */
export const toBand = (period: FaultPeriod): Band => ({
  from: period.startedAt,
  to: period.endedAt,
  style: isStall(period) ? 'stall' : 'fault',
});

export const toNamedBand = (period: FaultPeriod, suffix = ''): Band => ({
  ...toBand(period),
  label: capitalize(faultNameOf(period)) + suffix + (showsNoEffect(period) ? ' (no effect seen)' : ''),
});
