/** The picture directly under a violation's sentence. Each kind of proof has its own. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { type Content, html, type Markup } from '../../escape.ts';
import { folded } from '../../parts.ts';
import { unitWords } from '../../times.ts';
import { label, plural, shortened } from '../../wording.ts';
import { isCut, orderArrows } from '../core/layout.ts';
import { corePicture } from '../core/picture.ts';
import { coreRows } from '../core/rows.ts';
import { type Core, coreOf } from '../core/selection.ts';
import { cycleFaults } from '../cycle/faults.ts';
import { graphOf } from '../cycle/graph.ts';
import { cyclePicture } from '../cycle/picture.ts';
import { lossOf } from '../loss/loss.ts';
import { lossPicture } from '../loss/picture.ts';
import { decisiveDiagram } from '../messages/diagram.ts';
import { nodeRows, nodesPicture } from '../nodes/picture.ts';
import { logsPicture } from '../raft/logs.ts';
import type { Context } from '../sentence/context.ts';
import { scaleFor } from '../sentence/precision.ts';
import type { TrialData } from '../trial-data.ts';

/** The anomaly's pictures, the most telling first. */
export function picturesOf(context: Context, anomaly: Anomaly): Markup[] {
  const loss = lossOf(context.data, anomaly);
  const cycle = cycleFigure(context, anomaly);
  // Bars have no room for the steps of transactions, and the table has their times.
  if (cycle !== null) return [cycle];
  const pictures =
    anomaly.core.length === 0
      ? [raftFigure(context, anomaly), nodesFigure(context, anomaly)]
      : [loss && figure(lossPicture(context.data, anomaly, loss)), coreFigure(context, anomaly)];
  return pictures.filter((picture) => picture !== null);
}

function figure(picture: Content, caption: Content = null): Markup {
  return html`<figure>${picture}${caption === null ? null : html`<figcaption>${caption}</figcaption>`}</figure>`;
}

/** The style sheet shows the one that fits the screen. */
const either = (wide: Markup, narrow: Markup): Markup =>
  html`<div class="wide-only">${wide}</div><div class="narrow-only">${narrow}</div>`;

function cycleFigure(context: Context, anomaly: Anomaly): Markup | null {
  const graph = graphOf(context, anomaly);
  if (graph === null) return null;
  const isCycle = graph.arrows.length > 1;
  const aside =
    isCycle && graph.boxes.length > graph.arrows.length ? ' Those without arrows show the order of the writes.' : '';
  const caption = `Each box is a transaction.${isCycle ? ' Each must have run before the one that its arrow points to, which is impossible in a circle.' : ''}${aside}`;
  const cycle = either(cyclePicture(graph, 'row'), cyclePicture(graph, 'column'));
  return figure([cycle, cycleFaults(context, anomaly)], caption);
}

function raftFigure(context: Context, anomaly: Anomaly): Markup | null {
  const logs = logsPicture(anomaly);
  const diagram = decisiveDiagram(context);
  const caption = [
    logs && 'Each entry of a log shows its term, and is filled if the node had committed it.',
    diagram &&
      'Among the messages, a thick line is a leader, a grey band a stopped node, and an amber band another fault.',
  ];
  return (
    (logs ?? diagram) &&
    figure(html`<div class="raft-proof">${logs}${diagram}</div>`, caption.filter(Boolean).join(' '))
  );
}

function nodesFigure({ data, spans }: Context, anomaly: Anomaly): Markup | null {
  const picture = nodesPicture(data, anomaly, spans);
  const caption = 'The nodes and the roles that they reported. The red line marks the anomaly.';
  return picture && figure(either(picture, nodeRows(data, anomaly, spans)), caption);
}

function coreFigure(context: Context, anomaly: Anomaly): Markup | null {
  const core = coreOf(context.byIndex, anomaly);
  const picture = corePicture(context.data, anomaly, core, context.spans, true);
  if (picture === null) return null;
  const size =
    core.operations.length < core.total
      ? `${core.operations.length} of ${core.total} operations that no order explains, nearest to the anomaly`
      : `The ${core.total === 1 ? 'operation' : plural(core.total, 'operation')} that no order explains`;
  return figure(either(picture, coreRows(context, anomaly, core)), folded(size, legend(context.data, core, anomaly)));
}

function legend(data: TrialData, { operations }: Core, anomaly: Anomaly): Markup {
  const { confirmedBy, culprit } = anomaly;
  const since = `in ${unitWords(scaleFor(data, anomaly))} since ${data.trial.world === null ? 'the start of the record' : 'the trial began'}`;
  const inFile =
    data.timeless === true
      ? 'by the positions of these events in the file, which has no times'
      : 'in the times of the file';
  const sentences = [
    confirmedBy !== null && `Confirmed by ${CONFIRMATIONS[confirmedBy] ?? shortened(confirmedBy, 40)}.`,
    `A bar runs from the call to the answer, ${data.timeless === true || data.notation?.clock !== undefined ? inFile : since}.`,
    isCut(operations) && 'Long waits are shortened; // marks such a break in the time axis.',
    orderArrows(operations).length > 0 && 'An arrow means “ended before the other began”.',
    operations.some(({ f }) => f === 'cas') && '“cas” is a compare-and-set.',
    operations.some((one) => /\bnil\b/.test(label(one))) && '“nil” means no value.',
  ];
  const kinds = new Set<string>(
    operations.map(({ completedAt, outcome }) => (completedAt === null ? 'info' : outcome)),
  );
  if (operations.some(({ index }) => index === culprit)) kinds.add('culprit');
  const keys = Object.entries(BAR_MEANINGS).map(([kind, meaning]) =>
    kinds.has(kind) ? html`<span class="key ${kind}">${meaning}</span> ` : null,
  );
  return html`${sentences.filter(Boolean).join(' ')} <span class="bar-keys">${keys}</span>`;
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
