/**
 * Chooses the pictures below a violation's headline. Lanes tell the story of every anomaly but a cycle of transactions,
 * which has a graph. Raft logs and a histogram of many losses are added where they show more.
 */

import { diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { isCompareAndSet } from '../../../history/declarations/questions.ts';
import { html, type Markup } from '../../escape.ts';
import { renderParagraph, renderResponsive } from '../../parts.ts';
import { renderTimeline } from '../../static-timeline/picture.ts';
import type { StaticTimeline } from '../../static-timeline/timeline.ts';
import { selectShownCore } from '../core/selection.ts';
import { buildTransactionGraph, type TransactionGraph } from '../cycle/graph.ts';
import { renderCyclePicture } from '../cycle/picture.ts';
import { buildStory } from '../lanes/story.ts';
import { describeLossCount } from '../loss/describe.ts';
import { renderLossHistogram } from '../loss/histogram.ts';
import { renderRaftLogs } from '../raft/logs.ts';
import type { SentenceContext } from '../sentence/context.ts';
import { describePowerLoss } from '../sentence/power-loss.ts';
import { buildHeadline } from '../sentence/verdict.ts';
import { renderMomentOfAnswer } from './moment.ts';

/** Renders the proof's pictures, and below them the evidence that the headline omits. */
export function renderProofSection(context: SentenceContext): Markup {
  const { data, anomaly } = context;
  const { loss } = diagnoseAnomaly(data, anomaly);
  const sentences = [
    ...(loss !== null && loss.count > 1 ? [describeLossCount(loss)] : []),
    ...buildHeadline(data).details,
    ...describePowerLoss(data),
  ];
  const circumstances = renderParagraph(sentences.join(' '), 'circumstances');
  return html`<section class="proof" aria-label="The proof">${renderProofPictures(context)}${circumstances}${renderMomentOfAnswer(context)}</section>`;
}

export function renderProofPictures(context: SentenceContext): Markup {
  const { data, anomaly } = context;
  const graph = buildTransactionGraph(context, anomaly);
  const story = buildStory(context);
  const figures = [
    graph && renderCycleFigure(graph),
    // A graph has no time axis on which to show faults.
    graph === null || story.bands.length > 0 ? renderLanesFigure(context, story) : null,
    html`<div id="proof-details"></div>`,
    renderRaftLogs(context.cause ?? anomaly),
    renderLossHistogram(data, anomaly),
  ];
  return html`${figures}`;
}

const renderFigure = (picture: Markup | null, caption: Markup | string): Markup | null =>
  picture && html`<figure>${picture}<figcaption>${caption}</figcaption></figure>`;

function renderCycleFigure(graph: TransactionGraph): Markup | null {
  const isCycle = graph.arrows.length > 1;
  const aside =
    isCycle && graph.boxes.length > graph.arrows.length ? ' Those without arrows show the order of the writes.' : '';
  const caption = `Each box is a transaction.${isCycle ? ' Each must have run before the one that its arrow points to, which is impossible in a cycle.' : ''}${aside}`;
  return renderFigure(renderResponsive(renderCyclePicture(graph, 'row'), renderCyclePicture(graph, 'column')), caption);
}

function renderLanesFigure({ data, anomaly }: SentenceContext, story: StaticTimeline): Markup | null {
  const { operations, total } = selectShownCore(data, anomaly);
  const marks = story.lanes.flatMap((lane) => lane.marks ?? []).filter(({ operation }) => operation !== undefined);
  const sentences = [
    operations.length < total && `${operations.length} of ${total} operations of the proof, nearest to the anomaly.`,
    data.timeless === true
      ? 'The axis has the positions of these events in the file, which has no times.'
      : 'Time is not to scale.',
    story.lanes.some(({ spans }) => spans?.some(({ role }) => role?.endsWith('candidate'))) &&
      'A yellow role is a candidate.',
    story.lanes.some(({ spans }) => spans?.some(({ gap }) => gap)) &&
      'A dotted role is unknown; “→” joins the polls around it.',
    marks.length > 0 && 'A bar runs from the call to the answer.',
    marks.some(({ operation }) => operation && isCompareAndSet(operation)) && '“cas” is a compare-and-set.',
  ];
  const hint = marks.length === 0 ? null : html` <span class="js-only">Click an operation for its details.</span>`;
  return renderFigure(renderTimeline(story), html`${sentences.filter(Boolean).join(' ')}${hint}`);
}
