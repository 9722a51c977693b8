/** A cycle has no time axis, so the faults around its transactions get a small picture of their own. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { endTimeOf } from '../../../history/operation.ts';
import { html, type Markup } from '../../escape.ts';
import { stretch } from '../../times.ts';
import { coreOf } from '../core/selection.ts';
import { faultsToDraw } from '../faults/drawn.ts';
import type { Context } from '../sentence/context.ts';
import { scaleFor } from '../sentence/precision.ts';
import { block, faultStrips, placingOf, strip, strips } from '../strips.ts';

/** Null if no fault was near. */
export function cycleFaults({ data, byIndex }: Context, anomaly: Anomaly): Markup | null {
  const { operations } = coreOf(byIndex, anomaly);
  const from = operations[0]?.invokedAt ?? anomaly.at;
  const to = Math.max(from, ...operations.map(endTimeOf));
  const drawn = faultsToDraw(data, anomaly, from, to);
  if (drawn.faults.length === 0) return null;
  const times = [from, to, ...drawn.faults.flatMap(({ startedAt, endedAt }) => [startedAt, endedAt ?? to])];
  const x = placingOf(Math.min(...times), Math.max(...times));
  const scale = scaleFor(data, anomaly);
  const label = html`<b>These transactions</b> <small>${stretch(from, to, scale, '–')}</small>`;
  const bars = operations.map((one) => block('lost', x(one.invokedAt), x(endTimeOf(one))));
  return strips('The faults around these transactions', [faultStrips(drawn, x, scale), strip(label, bars)]);
}
