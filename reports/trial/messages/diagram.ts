/**
 * The diagram of the messages that matter. Each row draws its own slice of the nodes' lines beside ordinary text, so the text wraps on a
 * phone, can be searched and read aloud, and needs no script.
 */

import type { MessageRecord } from '../../../history/trial-records.ts';
import { html, type Markup } from '../../escape.ts';
import { moment } from '../../times.ts';
import { count, plural, shortened } from '../../wording.ts';
import type { Context } from '../first-screen.ts';
import { inOrder, type NodeState, nodeStateAt } from '../nodes/timeline.ts';
import { chooseMessages, LANES_MAX } from './choose.ts';
import { isUnderWay, termOf } from './content.ts';
import { type Focus, focusOf } from './focus.ts';
import { faultsShown, type Row, rowsOf, termClass } from './rows.ts';

const FEW = 14;
const MORE = 60;
/** The height of a row's arrow or mark, level with its first line of text. */
const Y = 14;
/** With more lines than this, their names stand upright on a phone. */
const ROOMY_LANES = 5;

/** Null if no message was recorded. */
export function messageDiagram(context: Context): Markup | null {
  const { data } = context;
  if (data.messages.length === 0) return null;
  const focus = focusOf(data);
  const [few = [], more = []] = [FEW, MORE].map((max) => chooseMessages(data.messages, data.nodeEvents, focus, max));
  if (few.length === 0)
    return data.trial.world === 'processes'
      ? html`<p class="sequence-key">No message from before this violation was kept. A long trial keeps only its latest messages; <code>--fail-fast</code> ends it in time.</p>`
      : null;
  const hasTerms = few.some((message) => termOf(message) !== null);
  return html`<section id="messages" aria-labelledby="messages-title"><h2 id="messages-title">${focus.anomaly === null ? 'A sample of the messages' : 'The messages that led to it'}</h2>
<p class="sequence-key">${count(few.length)} of ${plural(data.messageTotal ?? data.messages.length, 'recorded message')}, each at its arrival. Time runs down, not to scale.${focus.clues.length > 0 ? ' Those that broke a rule of Raft are marked, and stand where they were sent.' : ''}${hasTerms ? ' Colours are terms.' : ''}${focus.elections.length > 0 ? ' A thick line is a leader.' : ''} A grey band is a node that is down or paused; an amber band is another fault.</p>
${diagram(context, focus, few)}
${more.length > few.length ? html`<details><summary>Show ${more.length} messages</summary>${diagram(context, focus, more)}</details>` : null}
</section>`;
}

function diagram(context: Context, focus: Focus, messages: readonly MessageRecord[]): Markup {
  const { nodes } = context.data.trial;
  const involved = [...messages.flatMap(({ from, to }) => [from, to]), ...focus.nodes];
  const lanes = inOrder([...new Set([...involved, ...(nodes.length <= ROOMY_LANES ? nodes : [])])].slice(0, LANES_MAX));
  const isCrowded = lanes.length > ROOMY_LANES || lanes.some(({ length }) => length > 3);
  const rows = rowsOf(context, focus, messages, lanes).map(
    (row, at, all) =>
      html`<li class="is-${row.kind}"><span class="when">${moment(row.at)}</span><span class="lanes"><svg aria-hidden="true">${slice(context, lanes, row, all[at - 1] ?? row)}</svg></span><span class="what">${row.words}</span></li>\n`,
  );
  return html`<div class="sequence"><div class="names${isCrowded ? ' crowded' : ''}" aria-hidden="true"><span class="lanes">${lanes.map((lane) => html`<b>${shortened(lane, 8)}</b>`)}</span></div><ol>${rows}</ol></div>`;
}

/** Above the row's mark, the lines continue those of the row before. */
function slice(context: Context, lanes: readonly string[], row: Row, before: Row): Markup {
  const x = (lane: number): string => `${(((lane + 0.5) * 100) / lanes.length).toFixed(1)}%`;
  const looksAt = (at: number): string[] => {
    const faulted = faultsShown(context, at + 1, at).flatMap(({ targets }) => (targets.length > 0 ? targets : lanes));
    return lanes.map((node) => lookOf(nodeStateAt(context.spans, node, at), faulted.includes(node)));
  };
  const above = looksAt(before.at);
  const lines = looksAt(row.at).map((look, lane) => {
    const piece = (classes: string, y1: number, y2: number | string): Markup[] =>
      classes
        .split(',')
        .map((name) => html`<line class="${name}" x1="${x(lane)}" x2="${x(lane)}" y1="${y1}" y2="${y2}"/>`);
    return look === above[lane] ? piece(look, 0, '100%') : [piece(above[lane] ?? look, 0, Y), piece(look, Y, '100%')];
  });
  const marks = lanes.map((node, lane) =>
    row.nodes.includes(node) ? html`<circle cx="${x(lane)}" cy="${Y}" r="${row.kind === 'log' ? 3 : 5}"/>` : null,
  );
  return html`${lines}${marks}${row.message === undefined ? null : arrow(row.message, lanes, x)}`;
}

/** The classes of a node's band, if it has one, and of its line, separated by a comma. */
function lookOf(state: NodeState | null, isFaulted: boolean): string {
  if (state?.up === false) return 'stopped';
  const band = state?.paused ? 'stopped,' : isFaulted ? 'faulted,' : '';
  return `${band}${termClass(state?.term ?? null)}${state?.role === 'leader' ? ' leads' : ''}`;
}

/** A lost message ends in a cross, short of its receiver. */
function arrow(message: MessageRecord, lanes: readonly string[], x: (lane: number) => string): Markup {
  const [from, to] = [lanes.indexOf(message.from), lanes.indexOf(message.to)];
  const direction = to < from ? -1 : 1;
  const isLost = message.arrivedAt === null;
  const end = x(isLost ? to - 0.35 * direction : to);
  const isCrossed = isLost && !isUnderWay(message);
  const head = isCrossed ? 'M-4-4 4 4M-4 4 4-4' : `M${-2 * direction} 0l${-8 * direction} -4v8z`;
  return html`<g class="${termClass(termOf(message))}${isLost ? ' undelivered' : ''}"><line x1="${x(from)}" x2="${end}" y1="${Y}" y2="${Y}"/><svg x="${end}" y="${Y}"><path class="${isCrossed ? 'cross' : 'arrowhead'}" d="${head}"/></svg></g>`;
}
