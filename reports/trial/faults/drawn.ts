/** Chooses the faults that a picture of an anomaly shows: all that its sentence names, then the nearest. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { plural } from '../../wording.ts';
import { accountOf } from '../sentence/anomaly-sentence.ts';
import { lookupOf } from '../sentence/context.ts';
import type { TrialData } from '../trial-data.ts';
import { bandsDuring, type FaultPeriod } from './periods.ts';
import { showsNoEffect } from './words.ts';

/** Faults that the sentence does not name are added up to this total. */
const BANDS = 3;

export interface DrawnFaults {
  /** In order of their start. One that the sentence names may lie outside the picture's time. */
  readonly faults: readonly FaultPeriod[];
  /** Says how many were left out; null if none was. */
  readonly note: string | null;
}

export function faultsToDraw(data: TrialData, anomaly: Anomaly, from: number, to: number): DrawnFaults {
  const bands = bandsDuring(data, from, to);
  const named = accountOf(data, anomaly, 'brief').faults;
  const drawn = new Set(named.map((one) => bands.find((band) => covers(band, one)) ?? one));
  const distance = ({ startedAt, endedAt }: FaultPeriod): number =>
    Math.max(0, startedAt - anomaly.at, anomaly.at - (endedAt ?? Infinity));
  // The explanation below the picture tells of these.
  const asked = anomaly.core.map((index) => lookupOf(data).byIndex.get(index)?.node);
  const stopsAsked = ({ kind, targets }: FaultPeriod): boolean =>
    (kind === 'kill' || kind === 'power') && targets.some((node) => asked.includes(node));
  const nearest = bands.toSorted(
    (a, b) =>
      Number(showsNoEffect(a)) - Number(showsNoEffect(b)) ||
      Number(stopsAsked(b)) - Number(stopsAsked(a)) ||
      distance(a) - distance(b),
  );
  for (const band of nearest) if (drawn.size < BANDS) drawn.add(band);
  const omitted = bands.filter((band) => !drawn.has(band));
  // The note would take as much room as one band.
  const [only, another] = omitted;
  if (only !== undefined && another === undefined) drawn.add(only);
  return {
    faults: [...drawn].sort((a, b) => a.startedAt - b.startedAt),
    note: another === undefined ? null : `Not drawn: ${plural(omitted.length, 'other fault')} in this time`,
  };
}

const covers = (band: FaultPeriod, { index, strike, targets }: FaultPeriod): boolean =>
  band.index === index && band.strike === strike && targets.every((node) => band.targets.includes(node));
