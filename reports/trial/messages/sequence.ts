/**
 * Draws a sequence diagram, with a vertical lane for each node. Each row draws its own slice of the lanes beside
 * ordinary text, so the text wraps on a phone, can be searched and read aloud, and needs no script.
 */

import { LANES_MAX } from '../../../diagnosis/focus.ts';
import { nodeStateAt, type ReportedNodeState } from '../../../diagnosis/nodes/timeline.ts';
import { html, type Markup } from '../../escape.ts';
import { formatTime, type TimeScale } from '../../times.ts';
import { sortNodeNames } from '../nodes/describe.ts';
import { termClassOf } from '../raft/logs.ts';
import type { ReportContext } from '../sentence/context.ts';
import { DISK_OFFSET, locateLane, renderLaneNames } from './lane-names.ts';
import { type DiagramArrow, type DiagramRow, selectDiagramFaults } from './rows.ts';

interface SequenceLayout {
  readonly lanes: readonly string[];
  /** The lanes that have a disk beside them. */
  readonly disks?: readonly string[];
  readonly scale?: TimeScale;
}

/** A row links to this much of the timeline on each side. */
const LINK_MARGIN_NS = 30e6;
/** The y of a row's arrow or mark, level with its first line of text. */
const MARK_Y = 14;
/** A cluster of up to this many nodes is drawn whole. */
const UNCROWDED_LANES_MAX = 5;

/** The `involved` nodes, and in a small cluster the others too. */
export function chooseLanes({ data: { trial } }: ReportContext, involved: readonly string[]): readonly string[] {
  return sortNodeNames(
    [...new Set([...involved, ...(trial.nodes.length <= UNCROWDED_LANES_MAX ? trial.nodes : [])])].slice(0, LANES_MAX),
  );
}

export function renderSequence(context: ReportContext, layout: SequenceLayout, rows: readonly DiagramRow[]): Markup {
  const { lanes, disks = [], scale } = layout;
  const { size, names } = renderLaneNames(lanes, disks);
  const items = rows.map((row, position) => {
    const window = [Math.max(0, row.at - LINK_MARGIN_NS), row.at + LINK_MARGIN_NS].map((ns) => (ns / 1e9).toFixed(4));
    const when = html`<a class="when" href="#t=${window.join()}" title="show it in the timeline">${formatTime(row.at, scale)}</a>`;
    const lines = html`<span class="lanes"><svg aria-hidden="true">${renderLaneSlice(context, layout, row, rows[position - 1] ?? row)}</svg></span>`;
    return html`<li class="is-${row.kind}">${when}${lines}<div class="what">${row.caption}</div></li>\n`;
  });
  return html`<div class="sequence${disks.length > 0 ? ' with-disks' : ''} ${size}">${names}<ol>${items}</ol></div>`;
}

/** Above the row's mark, the lines continue those of the row before. */
function renderLaneSlice(
  context: ReportContext,
  { lanes, disks = [] }: SequenceLayout,
  row: DiagramRow,
  previousRow: DiagramRow,
): Markup {
  const x = (lane: number): string => locateLane(lane, lanes.length);
  const laneStylesAt = (at: number): string[] => {
    // The reversed interval selects faults that began by `at` and ended strictly after it. A fault without targets
    // affects all lanes.
    const faulted = selectDiagramFaults(context, at + 1, at).flatMap(({ targets }) =>
      targets.length > 0 ? targets : lanes,
    );
    return lanes.map((node) => laneStyleOf(nodeStateAt(context.spans, node, at), faulted.includes(node)));
  };
  const above = laneStylesAt(previousRow.statesAt ?? previousRow.at);
  const lines = laneStylesAt(row.statesAt ?? row.at).map((style, lane) => {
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
  const diskLines = disks
    .map((node) => x(lanes.indexOf(node) + DISK_OFFSET))
    .map((diskX) => html`<line class="disk" x1="${diskX}" x2="${diskX}" y1="0" y2="100%"/>`);
  return html`${lines}${diskLines}${marks}${row.arrow === undefined ? null : renderArrow(row.arrow, lanes, x)}`;
}

/** The classes of a node's band, if it has one, and of its line, separated by a comma. */
function laneStyleOf(state: ReportedNodeState | null, isFaulted: boolean): string {
  if (state?.up === false) return 'stopped';
  const band = state?.paused ? 'stopped,' : isFaulted ? 'faulted,' : '';
  return `${band}${termClassOf(state?.term ?? null)}${state?.role === 'leader' ? ' leads' : ''}`;
}

/** A message that did not arrive ends short of its receiver. */
function renderArrow(arrow: DiagramArrow, lanes: readonly string[], x: (lane: number) => string): Markup {
  const from = lanes.indexOf(arrow.from);
  const to = arrow.to === null ? from + DISK_OFFSET : lanes.indexOf(arrow.to);
  const direction = to < from ? -1 : 1;
  const isUndelivered = arrow.end === 'lost' || arrow.end === 'pending' || arrow.end === 'held';
  const end = x(isUndelivered && arrow.to !== null ? to - 0.35 * direction : to);
  const line = html`<line x1="${x(from)}" x2="${end}" y1="${MARK_Y}" y2="${MARK_Y}"/>`;
  const tip = html`<svg x="${end}" y="${MARK_Y}">${renderArrowTip(arrow, direction)}</svg>`;
  return html`<g class="${termClassOf(arrow.term ?? null)}${isUndelivered ? ' undelivered' : ''}">${line}${tip}</g>`;
}

function renderArrowTip({ end }: DiagramArrow, direction: number): Markup {
  if (end === 'lost') return html`<path class="cross" d="M-4-4 4 4M-4 4 4-4"/>`;
  if (end === 'held') return html`<path class="barrier" d="M0-7v14"/>`;
  if (end === 'synced') return html`<path class="synced" d="M-3-3h6v6h-6z"/>`;
  return html`<path class="arrowhead" d="M${-2 * direction} 0l${-8 * direction} -4v8z"/>`;
}
