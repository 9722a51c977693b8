/**
 * Chooses the faults that a picture of an anomaly shows as bands: all that the report's headline names, then the
 * nearest.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { findBandsDuring } from '../../../diagnosis/faults/find-periods.ts';
import { showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import type { FaultPeriod } from '../../../diagnosis/faults/periods.ts';
import { isSameAttack, isStall } from '../../../diagnosis/faults/periods.ts';
import { crashesNodes } from '../../../nemesis/lookup.ts';
import { pluralize } from '../../../runtime/text.ts';
import type { Band } from '../../static-timeline/timeline.ts';
import { capitalize } from '../../wording.ts';
import type { TrialData } from '../trial-data.ts';
import { faultNameOf } from './describe.ts';

/** Faults that the headline does not name are added up to this total. */
const PREFERRED_BAND_COUNT = 3;

interface DrawnFaults {
  /** In order of their start. One that the headline names may lie outside the picture's time range. */
  readonly faults: readonly FaultPeriod[];
  /** Says how many were left out; null if none was. */
  readonly note: string | null;
}

export function selectFaultsToDraw(data: TrialData, anomaly: Anomaly, from: number, to: number): DrawnFaults {
  const bands = findBandsDuring(diagnose(data).periods, from, to);
  const { core, faults } = diagnoseAnomaly(data, anomaly);
  const drawn = new Set(faults.relevant.map((period) => bands.find((band) => coversPeriod(band, period)) ?? period));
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
  for (const band of ranked) if (drawn.size < PREFERRED_BAND_COUNT) drawn.add(band);
  const omitted = bands.filter((band) => !drawn.has(band));
  // Draw a single omitted fault after all, since the note would take as much space.
  const [only, another] = omitted;
  if (only !== undefined && another === undefined) drawn.add(only);
  return {
    faults: [...drawn].sort((a, b) => a.startedAt - b.startedAt),
    note: another === undefined ? null : `Not drawn: ${pluralize(omitted.length, 'other fault')} in this time`,
  };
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
