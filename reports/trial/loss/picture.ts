/** Draws a loss: what was acknowledged over time, the fault, and what was left. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { html, type Markup } from '../../escape.ts';
import { gap, moment, scaleOf } from '../../times.ts';
import { asked, count, keyWords, label, shortened } from '../../wording.ts';
import { faultsToDraw } from '../faults/drawn.ts';
import { cutToDifference } from '../sentence/long-values.ts';
import {
  axisStrip,
  block,
  faultBlock,
  faultStrips,
  type Placing,
  placingOf,
  stackedBars,
  strip,
  strips,
} from '../strips.ts';
import type { TrialData } from '../trial-data.ts';
import { isAcknowledged, type Loss } from './loss.ts';
import { nounOf } from './words.ts';

const BINS = 60;
const HEIGHT = 96;

export function lossPicture(data: TrialData, anomaly: Anomaly, loss: Loss): Markup {
  const { write, read } = loss;
  const [from, to] = windowOf(loss, data.trial.durationNs);
  const x = placingOf(from, to);
  const scale = scaleOf(data.trial.durationNs, data);
  const drawn = faultsToDraw(data, anomaly, from, to);
  const shade = drawn.faults.map((one) => faultBlock('fault-ground', one, x));
  const shown = data.operations.filter((one) => isAcknowledged(one) && endTimeOf(one) >= from && endTimeOf(one) <= to);
  const lost = shown.filter((one) => loss.lost.has(one)).length;
  const legend = html`<b>Acknowledged ${nounOf(loss)}s</b> <small>per ${gap((to - from) / BINS, scale)}</small>
<span class="key culprit">${count(lost)} lost</span> <span class="key ok">${count(shown.length - lost)} others</span>`;
  const example = (one: Operation, title: string, words: (shown: Operation) => string, style: string): Markup => {
    const text = words(cutToDifference(one, [write, read ?? write]));
    const where = [
      one.node === null ? '' : `via ${shortened(one.node, 24)}`,
      `at ${moment(endTimeOf(one), scale)}`,
    ].join(' ');
    const isBeyond = endTimeOf(one) > to;
    const mark = isBeyond
      ? html`<text x="100%" dx="-4" y="12" text-anchor="end">later →</text>`
      : block(style, x(one.invokedAt), x(endTimeOf(one)));
    const name = html`<b>${title}:</b> <a href="#op=${one.index}">${text}</a> <small>${where}</small>`;
    return strip(name, [shade, mark]);
  };
  const found = (one: Operation): string => {
    if (loss.isOfRegister) return `${label(one)}${one.key === null ? '' : ` on ${keyWords(one.key)}`}`;
    return one.f === 'txn' ? 'a later transaction read the list without it' : `${asked(one)}, without it`;
  };
  return strips('What was acknowledged, and what was lost', [
    faultStrips(drawn, x, scale),
    strip(legend, [shade, bars(shown, loss, x)], HEIGHT),
    example(write, 'One of the lost', asked, 'lost'),
    read === null ? null : example(read, 'What was left', found, 'found'),
    axisStrip(from, to, scale),
  ]);
}

/**
 * From a little before the first loss to a little after the last. It includes the fault and the read unless they would
 * dwarf the losses.
 */
function windowOf({ lost, read, fault }: Loss, durationNs: number): readonly [number, number] {
  const times = [...lost].map(endTimeOf).sort((a, b) => a - b);
  const [first = 0, last = 0] = [times[0], times.at(-1)];
  const reach = last + 10 * Math.max(last - first, durationNs / 100);
  const others = [fault?.startedAt, fault?.endedAt, read && endTimeOf(read)].filter((at) => typeof at === 'number');
  const end = Math.max(last, ...others.filter((at) => at <= reach));
  const margin = Math.max((end - first) / 4, durationNs / 200, 1);
  return [Math.max(0, first - margin), Math.min(Math.max(durationNs, end), end + margin)];
}

function bars(acknowledged: readonly Operation[], loss: Loss, x: Placing): Markup[] {
  const ok = new Array<number>(BINS).fill(0);
  const lost = new Array<number>(BINS).fill(0);
  for (const one of acknowledged) {
    const counts = loss.lost.has(one) ? lost : ok;
    const bin = Math.min(BINS - 1, Math.floor((x(endTimeOf(one)) * BINS) / 100));
    counts[bin] = (counts[bin] ?? 0) + 1;
  }
  return stackedBars({ ok, lost }, HEIGHT);
}
