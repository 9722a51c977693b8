/** Renders many losses as a histogram of the acknowledged writes, with the lost ones marked, below the faults. */

import type { DataLoss } from '../../../checker/loss/fate.ts';
import { isAcknowledgedWrite } from '../../../checker/loss/losses.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { selectFaults } from '../../../diagnosis/faults/anomaly-faults.ts';
import type { FaultPeriod } from '../../../diagnosis/faults/periods.ts';
import { endTimeOf } from '../../../history/operation.ts';
import { formatCount } from '../../../runtime/text.ts';
import type { Markup } from '../../escape.ts';
import { renderTimeline } from '../../static-timeline/picture.ts';
import { chooseTimeScale, formatGap } from '../../times.ts';
import { formatPeriod } from '../faults/describe.ts';
import { selectFaultsToDraw, toBand, toNamedBand } from '../faults/selection.ts';
import type { TrialData } from '../trial-data.ts';
import { lostNounOf } from './describe.ts';

const BINS = 60;
/** Fewer losses show no pattern, and the first picture has an example. */
const LOSSES_MIN = 10;

export function renderLossHistogram(data: TrialData, anomaly: Anomaly): Markup | null {
  const { loss } = diagnoseAnomaly(data, anomaly);
  if (loss === null || loss.lost.size < LOSSES_MIN) return null;
  const [nearWrite] = selectFaults(diagnoseAnomaly(data, anomaly).faults, 'near-write');
  const { from, to } = chooseWindow(loss, nearWrite, data.trial.durationNs);
  const binNs = (to - from) / BINS;
  const scale = chooseTimeScale(data.trial.durationNs, data);
  const { faults, note } = selectFaultsToDraw(data, anomaly, from, to);
  const shown = data.operations.filter(
    (operation) => isAcknowledgedWrite(operation) && endTimeOf(operation) >= from && endTimeOf(operation) <= to,
  );
  const buildLayer = (style: 'ok' | 'lost', noun: string) => {
    const writes = shown.filter((write) => loss.lost.has(write) === (style === 'lost'));
    const byBin = Map.groupBy(writes, (write) => Math.min(BINS - 1, Math.floor((endTimeOf(write) - from) / binNs)));
    const counts = Array.from({ length: BINS }, (_, bin) => byBin.get(bin)?.length ?? 0);
    return { style, label: `${formatCount(writes.length)} ${noun}`, counts };
  };
  const histogram = {
    title: `Acknowledged ${lostNounOf(loss)}s, per ${formatGap(binNs, scale)}`,
    layers: [buildLayer('lost', 'lost'), buildLayer('ok', 'others')],
  };
  return renderTimeline({
    title: 'What was acknowledged, and what was lost',
    // A fault that matters may lie outside the picture, so the label gives its times.
    bands: faults.map((fault) => toNamedBand(fault, `, ${formatPeriod(fault, scale)}`)),
    lanes: [{ histogram, shades: faults.map(toBand) }],
    times: { from, to },
    scale,
    note,
  });
}

/**
 * From a little before the first loss to a little after the last. It includes the fault and the read unless they would
 * dwarf the losses.
 */
function chooseWindow(
  { lost, read }: DataLoss,
  fault: FaultPeriod | undefined,
  durationNs: number,
): { readonly from: number; readonly to: number } {
  const times = [...lost].map(endTimeOf).sort((a, b) => a - b);
  const first = times[0] ?? 0;
  const last = times.at(-1) ?? 0;
  const latestEnd = last + 10 * Math.max(last - first, durationNs / 100);
  const others = [fault?.startedAt, fault?.endedAt, read && endTimeOf(read)].filter((at) => typeof at === 'number');
  const end = Math.max(last, ...others.filter((at) => at <= latestEnd));
  const margin = Math.max((end - first) / 4, durationNs / 200, 1);
  return { from: Math.max(0, first - margin), to: Math.min(Math.max(durationNs, end), end + margin) };
}
