/**
 * Renders the sequence diagram of the messages that led to a violation, with a vertical lane for each node. Each row
 * draws its own slice of the lanes beside ordinary text, so the text wraps on a phone, can be searched and read aloud,
 * and needs no script.
 */

import type { MessageRecord } from '../../../history/trial-records.ts';
import { traitsOf } from '../../../world/traits.ts';
import { html, type Markup } from '../../escape.ts';
import { renderCollapsed, renderParagraph, renderSection } from '../../parts.ts';
import { formatTime } from '../../times.ts';
import { formatCount, pluralize, truncate } from '../../wording.ts';
import { nodeStateAt, type ReportedNodeState, sortNodeNames } from '../nodes/timeline.ts';
import { termClassOf } from '../raft/logs.ts';
import type { ReportContext } from '../sentence/context.ts';
import { chooseDecisive, chooseMessages, LANES_MAX } from './choose.ts';
import { isStillInFlight, termOf } from './content.ts';
import { findDecisiveMessages } from './decisive.ts';
import { chooseDiagramFocus, type DiagramFocus } from './focus.ts';
import { buildDiagramRows, type DiagramRow, selectDiagramFaults } from './rows.ts';

const DECISIVE_MESSAGES_MAX = 4;
/** Besides messages, the short diagram has at most this many rows. */
const EVENT_ROWS_MAX = 4;
/** A row links to this much of the timeline on each side. */
const LINK_MARGIN_NS = 30e6;
const INITIAL_MESSAGES_MAX = 14;
const EXPANDED_MESSAGES_MAX = 60;
/** The y of a row's arrow or mark, level with its first line of text. */
const MARK_Y = 14;
/** With more lanes than this, their names are written vertically on a phone. */
const UNCROWDED_LANES_MAX = 5;

/** Null if no message was recorded. */
export function renderMessageDiagram(context: ReportContext): Markup | null {
  const { data } = context;
  if (data.messages.length === 0) return null;
  const focus = chooseDiagramFocus(data);
  const decisive = findDecisiveMessages(data, focus);
  const [initial = [], expanded = []] = [INITIAL_MESSAGES_MAX, EXPANDED_MESSAGES_MAX].map((max) =>
    chooseMessages(data.messages, data.nodeEvents, focus, max, [...decisive.keys()]),
  );
  if (initial.length === 0)
    return data.trial.world !== null && !traitsOf(data.trial).isDeterministic
      ? renderParagraph(NONE_KEPT, 'sequence-key')
      : null;
  const legend = [
    `${formatCount(initial.length)} of ${pluralize(data.messageTotal ?? data.messages.length, 'recorded message')}, each at its arrival.`,
    'Time runs down, not to scale.',
    focus.clues.length > 0 && 'Those that broke a rule of Raft are marked, and stand where they were sent.',
    initial.some((message) => termOf(message) !== null) && 'Colours are terms.',
    focus.elections.length > 0 && 'A thick line is a leader.',
    'A grey band is a node that is down or paused; an amber band is another fault.',
  ];
  const renderMessages = (messages: readonly MessageRecord[]): Markup => {
    const lanes = chooseLanes(context, focus, messages);
    return renderDiagram(context, lanes, buildDiagramRows(context, focus, messages, lanes, decisive));
  };
  const body = [
    renderParagraph(legend.filter(Boolean).join(' '), 'sequence-key'),
    renderMessages(initial),
    expanded.length > initial.length
      ? renderCollapsed(`Show ${expanded.length} messages`, renderMessages(expanded))
      : null,
  ];
  return renderSection(
    focus.anomaly === null ? 'A sample of the messages' : 'The messages that led to it',
    body,
    'messages',
  );
}

const NONE_KEPT = html`No message from before this violation was kept.
A long trial keeps only its latest messages; <code>--fail-fast</code> ends it in time.`;

/** Only the messages that decided a broken rule of Raft, and the latest events among them. Null if there are none. */
export function renderDecisiveDiagram(context: ReportContext): Markup | null {
  const focus = chooseDiagramFocus(context.data);
  const decisive = findDecisiveMessages(context.data, focus);
  if (decisive.size === 0) return null;
  const messages = chooseDecisive(context.data.messages, [...decisive.keys()], DECISIVE_MESSAGES_MAX);
  const lanes = chooseLanes(context, focus, messages);
  const rows = buildDiagramRows(context, focus, messages, lanes, decisive);
  const isEvent = ({ kind }: DiagramRow): boolean => kind === 'state' || kind === 'fault';
  const events = rows.filter(isEvent).slice(-EVENT_ROWS_MAX);
  return renderDiagram(
    context,
    lanes,
    rows.filter((row) => row.message !== undefined || events.includes(row)),
  );
}

function chooseLanes(
  { data: { trial } }: ReportContext,
  focus: DiagramFocus,
  messages: readonly MessageRecord[],
): readonly string[] {
  const involved = [...messages.flatMap(({ from, to }) => [from, to]), ...focus.nodes];
  return sortNodeNames(
    [...new Set([...involved, ...(trial.nodes.length <= UNCROWDED_LANES_MAX ? trial.nodes : [])])].slice(0, LANES_MAX),
  );
}

function renderDiagram(context: ReportContext, lanes: readonly string[], rows: readonly DiagramRow[]): Markup {
  const isCrowded = lanes.length > UNCROWDED_LANES_MAX || lanes.some(({ length }) => length > 3);
  const names = html`<span class="lanes">${lanes.map((lane) => html`<b>${truncate(lane, 8)}</b>`)}</span>`;
  const items = rows.map((row, position) => {
    const window = [Math.max(0, row.at - LINK_MARGIN_NS), row.at + LINK_MARGIN_NS].map((ns) => (ns / 1e9).toFixed(4));
    const when = html`<a class="when" href="#t=${window.join()}" title="show it in the timeline">${formatTime(row.at)}</a>`;
    const lines = html`<span class="lanes"><svg aria-hidden="true">${renderLaneSlice(context, lanes, row, rows[position - 1] ?? row)}</svg></span>`;
    return html`<li class="is-${row.kind}">${when}${lines}<span class="what">${row.caption}</span></li>\n`;
  });
  return html`<div class="sequence"><div class="names${isCrowded ? ' crowded' : ''}" aria-hidden="true">${names}</div><ol>${items}</ol></div>`;
}

/** Above the row's mark, the lines continue those of the row before. */
function renderLaneSlice(
  context: ReportContext,
  lanes: readonly string[],
  row: DiagramRow,
  previousRow: DiagramRow,
): Markup {
  const x = (lane: number): string => `${(((lane + 0.5) * 100) / lanes.length).toFixed(1)}%`;
  const laneStylesAt = (at: number): string[] => {
    // The reversed interval selects faults that began by `at` and ended strictly after it. A fault without targets
    // affects all lanes.
    const faulted = selectDiagramFaults(context, at + 1, at).flatMap(({ targets }) =>
      targets.length > 0 ? targets : lanes,
    );
    return lanes.map((node) => laneStyleOf(nodeStateAt(context.spans, node, at), faulted.includes(node)));
  };
  const above = laneStylesAt(previousRow.at);
  const lines = laneStylesAt(row.at).map((style, lane) => {
    const renderSegment = (classes: string, y1: number, y2: number | string): Markup[] =>
      classes
        .split(',')
        .map((name) => html`<line class="${name}" x1="${x(lane)}" x2="${x(lane)}" y1="${y1}" y2="${y2}"/>`);
    return style === above[lane]
      ? renderSegment(style, 0, '100%')
      : [renderSegment(above[lane] ?? style, 0, MARK_Y), renderSegment(style, MARK_Y, '100%')];
  });
  const marks = lanes.map((node, lane) =>
    row.nodes.includes(node) ? html`<circle cx="${x(lane)}" cy="${MARK_Y}" r="${row.kind === 'log' ? 3 : 5}"/>` : null,
  );
  return html`${lines}${marks}${row.message === undefined ? null : renderArrow(row.message, lanes, x)}`;
}

/** The classes of a node's band, if it has one, and of its line, separated by a comma. */
function laneStyleOf(state: ReportedNodeState | null, isFaulted: boolean): string {
  if (state?.up === false) return 'stopped';
  const band = state?.paused ? 'stopped,' : isFaulted ? 'faulted,' : '';
  return `${band}${termClassOf(state?.term ?? null)}${state?.role === 'leader' ? ' leads' : ''}`;
}

/** A lost message ends in a cross, short of its receiver. */
function renderArrow(message: MessageRecord, lanes: readonly string[], x: (lane: number) => string): Markup {
  const from = lanes.indexOf(message.from);
  const to = lanes.indexOf(message.to);
  const direction = to < from ? -1 : 1;
  const isLost = message.arrivedAt === null;
  const end = x(isLost ? to - 0.35 * direction : to);
  const isCrossed = isLost && !isStillInFlight(message);
  const head = isCrossed ? 'M-4-4 4 4M-4 4 4-4' : `M${-2 * direction} 0l${-8 * direction} -4v8z`;
  const line = html`<line x1="${x(from)}" x2="${end}" y1="${MARK_Y}" y2="${MARK_Y}"/>`;
  const tip = html`<svg x="${end}" y="${MARK_Y}"><path class="${isCrossed ? 'cross' : 'arrowhead'}" d="${head}"/></svg>`;
  return html`<g class="${termClassOf(termOf(message))}${isLost ? ' undelivered' : ''}">${line}${tip}</g>`;
}
