/**
 * Renders an anomaly's core (its minimal violating subhistory) for a narrow screen: one full-width strip for each
 * operation, with its label above its bar. Positions are percentages of the width.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { html, type Markup } from '../../escape.ts';
import { formatClient, letterOf } from '../../wording.ts';
import { selectFaultsToDraw } from '../faults/selection.ts';
import type { ReportContext } from '../sentence/context.ts';
import { chooseAnomalyScale } from '../sentence/precision.ts';
import { renderBlock, renderFaultBlock, renderFaultStrips, renderStrip, renderStrips } from '../strips.ts';
import { buildTimeMapping } from './layout.ts';
import { formatNodeLabel, formatOperationTimes } from './picture.ts';
import { formatCoreLabel, type ShownCore } from './selection.ts';

/**
 * Times are laid out on a nominal width in pixels, then converted to percentages. MARGIN is the share left free on each
 * side.
 */
const WIDTH = 400;
const MARGIN = 0.02;

export function renderCoreRows({ data, spans }: ReportContext, anomaly: Anomaly, { operations }: ShownCore): Markup {
  const mapping = buildTimeMapping(operations, MARGIN * WIDTH, (1 - 2 * MARGIN) * WIDTH);
  const from = operations[0]?.invokedAt ?? 0;
  const to = mapping.segments.at(-1)?.to ?? from;
  const toPercent = (at: number): number => (at < from ? 0 : at > to ? 100 : (100 * mapping.x(at)) / WIDTH);
  const scale = chooseAnomalyScale(data, anomaly);
  const shownFaults = selectFaultsToDraw(data, anomaly, from, to);
  const rows = operations.map((operation, position) => {
    const { index, invokedAt, completedAt, outcome } = operation;
    // The CSS class. The culprit is the operation whose answer is impossible.
    const kind = index === anomaly.culprit ? 'culprit' : completedAt === null ? 'info' : outcome;
    const details = [
      formatClient(operation, data.notation),
      formatNodeLabel(operation, spans),
      formatOperationTimes(operation, scale),
    ];
    const heading = html`<a class="letter ${kind}" href="#op=${index}">${letterOf(position)}</a>
<b>${formatCoreLabel(operation, operations)}</b> <small>${details.filter(Boolean).join(', ')}</small>`;
    const bar = renderBlock(
      kind,
      toPercent(invokedAt),
      completedAt === null || outcome === 'info' ? 100 : toPercent(completedAt),
    );
    return renderStrip(
      heading,
      [shownFaults.faults.map((fault) => renderFaultBlock('fault-ground', fault, toPercent)), bar],
      12,
    );
  });
  return renderStrips('The operations in order of time', [renderFaultStrips(shownFaults, toPercent, scale), rows]);
}
