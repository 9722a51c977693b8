/**
 * Chooses and captions the pictures below a violation's headline: a dependency cycle for transactions, a chart of lost
 * writes, the core (the minimal violating subhistory) as bars, or, if no operation is involved, Raft logs and node
 * roles.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { type Content, html, type Markup } from '../../escape.ts';
import { renderCollapsed } from '../../parts.ts';
import { unitNameOf } from '../../times.ts';
import { formatOperationLabel, pluralize, truncate } from '../../wording.ts';
import { findPrecedenceArrows, hasAxisBreak } from '../core/layout.ts';
import { renderCorePicture } from '../core/picture.ts';
import { renderCoreRows } from '../core/rows.ts';
import { type ShownCore, selectShownCore } from '../core/selection.ts';
import { renderCycleFaults } from '../cycle/faults.ts';
import { buildTransactionGraph } from '../cycle/graph.ts';
import { renderCyclePicture } from '../cycle/picture.ts';
import { lossOf } from '../loss/loss.ts';
import { renderLossPicture } from '../loss/picture.ts';
import { renderDecisiveDiagram } from '../messages/diagram.ts';
import { renderNodeRows, renderNodesPicture } from '../nodes/picture.ts';
import { renderRaftLogs } from '../raft/logs.ts';
import type { ReportContext } from '../sentence/context.ts';
import { chooseAnomalyScale } from '../sentence/precision.ts';
import { isImportedHistory, type TrialData } from '../trial-data.ts';

/** Returns the anomaly's pictures, the most informative first. */
export function renderProofPictures(context: ReportContext, anomaly: Anomaly): Markup[] {
  const loss = lossOf(context.data, anomaly);
  const cycle = renderCycleFigure(context, anomaly);
  // A cycle needs no second picture: bars cannot show a transaction's steps, and the table gives the times.
  if (cycle !== null) return [cycle];
  const pictures =
    anomaly.core.length === 0
      ? [renderRaftFigure(context, anomaly), renderNodesFigure(context, anomaly)]
      : [loss && renderFigure(renderLossPicture(context.data, anomaly, loss)), renderCoreFigure(context, anomaly)];
  return pictures.filter((picture) => picture !== null);
}

function renderFigure(picture: Content, caption: Content = null): Markup {
  return html`<figure>${picture}${caption === null ? null : html`<figcaption>${caption}</figcaption>`}</figure>`;
}

/** The style sheet shows the one that fits the screen. */
const renderResponsive = (wide: Markup, narrow: Markup): Markup =>
  html`<div class="wide-only">${wide}</div><div class="narrow-only">${narrow}</div>`;

function renderCycleFigure(context: ReportContext, anomaly: Anomaly): Markup | null {
  const graph = buildTransactionGraph(context, anomaly);
  if (graph === null) return null;
  const isCycle = graph.arrows.length > 1;
  const aside =
    isCycle && graph.boxes.length > graph.arrows.length ? ' Those without arrows show the order of the writes.' : '';
  const caption = `Each box is a transaction.${isCycle ? ' Each must have run before the one that its arrow points to, which is impossible in a circle.' : ''}${aside}`;
  const cycle = renderResponsive(renderCyclePicture(graph, 'row'), renderCyclePicture(graph, 'column'));
  return renderFigure([cycle, renderCycleFaults(context, anomaly)], caption);
}

function renderRaftFigure(context: ReportContext, anomaly: Anomaly): Markup | null {
  const logs = renderRaftLogs(anomaly);
  const diagram = renderDecisiveDiagram(context);
  const caption = [
    logs && 'Each entry of a log shows its term, and is filled if the node had committed it.',
    diagram &&
      'Among the messages, a thick line is a leader, a grey band a stopped node, and an amber band another fault.',
  ];
  return (
    (logs ?? diagram) &&
    renderFigure(html`<div class="raft-proof">${logs}${diagram}</div>`, caption.filter(Boolean).join(' '))
  );
}

function renderNodesFigure({ data, spans }: ReportContext, anomaly: Anomaly): Markup | null {
  const picture = renderNodesPicture(data, anomaly, spans);
  const caption = 'The nodes and the roles that they reported. The red line marks the anomaly.';
  return picture && renderFigure(renderResponsive(picture, renderNodeRows(data, anomaly, spans)), caption);
}

function renderCoreFigure(context: ReportContext, anomaly: Anomaly): Markup | null {
  const core = selectShownCore(context.byIndex, anomaly);
  const picture = renderCorePicture(context.data, anomaly, core, context.spans, true);
  if (picture === null) return null;
  const summary =
    core.operations.length < core.total
      ? `${core.operations.length} of ${core.total} operations that no order explains, nearest to the anomaly`
      : `The ${core.total === 1 ? 'operation' : pluralize(core.total, 'operation')} that no order explains`;
  return renderFigure(
    renderResponsive(picture, renderCoreRows(context, anomaly, core)),
    renderCollapsed(summary, renderLegend(context.data, core, anomaly)),
  );
}

function renderLegend(data: TrialData, { operations }: ShownCore, anomaly: Anomaly): Markup {
  const { confirmedBy, culprit } = anomaly;
  const since = `in ${unitNameOf(chooseAnomalyScale(data, anomaly))} since ${isImportedHistory(data.trial) ? 'the start of the record' : 'the trial began'}`;
  const inFile =
    data.timeless === true
      ? 'by the positions of these events in the file, which has no times'
      : 'in the times of the file';
  const sentences = [
    confirmedBy !== null && `Confirmed by ${CONFIRMATIONS[confirmedBy] ?? truncate(confirmedBy, 40)}.`,
    `A bar runs from the call to the answer, ${data.timeless === true || data.notation?.clock !== undefined ? inFile : since}.`,
    hasAxisBreak(operations) && 'Long waits are shortened; // marks such a break in the time axis.',
    findPrecedenceArrows(operations).length > 0 && 'An arrow means “ended before the other began”.',
    operations.some(({ f }) => f === 'cas') && '“cas” is a compare-and-set.',
    operations.some((operation) => /\bnil\b/.test(formatOperationLabel(operation))) && '“nil” means no value.',
  ];
  const kinds = new Set<string>(
    operations.map(({ completedAt, outcome }) => (completedAt === null ? 'info' : outcome)),
  );
  if (operations.some(({ index }) => index === culprit)) kinds.add('culprit');
  const legendItems = Object.entries(BAR_MEANINGS).map(([kind, meaning]) =>
    kinds.has(kind) ? html`<span class="key ${kind}">${meaning}</span> ` : null,
  );
  return html`${sentences.filter(Boolean).join(' ')} <span class="bar-keys">${legendItems}</span>`;
}

/** Plain descriptions of the methods that can confirm an anomaly. */
const CONFIRMATIONS: { readonly [method: string]: string } = {
  enumeration: 'trying every possible order',
  'textbook search': 'a second, simpler search',
};

const BAR_MEANINGS = {
  ok: 'ok',
  fail: 'fail ✗: did not happen',
  info: 'info ?: may have happened',
  culprit: 'the impossible answer',
};
