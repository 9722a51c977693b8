/** Draws an anomaly's core for a narrow screen: one operation below the other, each with its words above its bar. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { html, type Markup } from '../../escape.ts';
import { client, letter } from '../../wording.ts';
import { faultsToDraw } from '../faults/drawn.ts';
import type { Context } from '../sentence/context.ts';
import { scaleFor } from '../sentence/precision.ts';
import { block, faultBlock, faultStrips, strip, strips } from '../strips.ts';
import { timeMapping } from './layout.ts';
import { nodeLabel, timesOf } from './picture.ts';
import { type Core, labelAmong } from './selection.ts';

/** The pixels that the mapping assumes, and the share of them that stays free on each side. */
const WIDTH = 400;
const MARGIN = 0.02;

export function coreRows({ data, spans }: Context, anomaly: Anomaly, { operations }: Core): Markup {
  const mapping = timeMapping(operations, MARGIN * WIDTH, (1 - 2 * MARGIN) * WIDTH);
  const from = operations[0]?.invokedAt ?? 0;
  const to = mapping.stretches.at(-1)?.to ?? from;
  const x = (at: number): number => (at < from ? 0 : at > to ? 100 : (100 * mapping.x(at)) / WIDTH);
  const scale = scaleFor(data, anomaly);
  const drawn = faultsToDraw(data, anomaly, from, to);
  const rows = operations.map((operation, at) => {
    const { index, invokedAt, completedAt, outcome } = operation;
    const kind = index === anomaly.culprit ? 'culprit' : completedAt === null ? 'info' : outcome;
    const about = [client(operation, data.notation), nodeLabel(operation, spans), timesOf(operation, scale)];
    const words = html`<a class="letter ${kind}" href="#op=${index}">${letter(at)}</a>
<b>${labelAmong(operation, operations)}</b> <small>${about.filter(Boolean).join(', ')}</small>`;
    const bar = block(kind, x(invokedAt), completedAt === null || outcome === 'info' ? 100 : x(completedAt));
    return strip(words, [drawn.faults.map((fault) => faultBlock('fault-ground', fault, x)), bar], 12);
  });
  return strips('The operations in order of time', [faultStrips(drawn, x, scale), rows]);
}
