/**
 * A static picture of the nodes' roles around a point in time. Used for anomalies that have no operations to draw, such
 * as two leaders in one term.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { html, type Markup } from '../../escape.ts';
import { fieldOf } from '../../json-field.ts';
import { formatTime } from '../../times.ts';
import { truncate } from '../../wording.ts';
import { heightOfBands, renderFaultBands } from '../core/picture.ts';
import { faultPeriodsOf } from '../faults/periods.ts';
import { selectFaultsToDraw } from '../faults/selection.ts';
import {
  createPercentScale,
  renderAxisStrip,
  renderBlock,
  renderFaultStrips,
  renderStrip,
  renderStrips,
} from '../strips.ts';
import type { TrialData } from '../trial-data.ts';
import { describeNodeState, type NodeSpan, nodeStateAt } from './timeline.ts';

const WIDTH = 960;
const LEFT_MARGIN = 92;
const RIGHT_MARGIN = 20;
const ROW_HEIGHT = 30;
const BAR_HEIGHT = 18;
const LAST_FAULTS = 3;
const AXIS_HEIGHT = 30;
const NODES_MAX = 16;
/** Time shown before and after the moment. */
const MARGIN_NS = 1e9;
const TRAILING_SHARE = 0.12;
/** Average width of a character of the label font, in pixels. */
const CHARACTER_WIDTH = 6.9;

type Spans = ReadonlyMap<string, readonly NodeSpan[]>;

/**
 * Gathers what the wide and the narrow picture both show. If the system did not recover, the window includes the last
 * faults.
 */
function buildScene(data: TrialData, anomaly: Anomaly, spans: Spans) {
  // `healedAt` is set if the system did not recover within `waitedNs` after the faults were healed.
  const { healedAt, waitedNs, nodes: named, detail } = anomaly.facts;
  const at = typeof healedAt === 'number' ? healedAt + Number(waitedNs ?? 0) : anomaly.at;
  const lastFaults =
    typeof healedAt === 'number'
      ? faultPeriodsOf(data)
          .filter(({ bit: tookEffect }) => tookEffect)
          .slice(-LAST_FAULTS)
      : [];
  const from = Math.max(0, Math.min(at, lastFaults[0]?.startedAt ?? at) - MARGIN_NS);
  const end = Math.max(data.trial.durationNs, at);
  // If the trial ended at the anomaly, extend the window a little, to show the states that the nodes had just reached.
  const to = Math.max(from + 1, Math.min(at + MARGIN_NS, Math.max(end, at + (at - from) * TRAILING_SHARE)));
  const nodes = [...new Set([...data.trial.nodes, ...spans.keys()])].slice(0, NODES_MAX);
  const faults = selectFaultsToDraw(data, anomaly, from, to);
  const involvedNodes = [named, fieldOf(detail ?? null, 'node')].flat();
  const spansOf = (node: string) =>
    (spans.get(node) ?? [])
      .map((span, position, all) =>
        position === all.length - 1 && involvedNodes.includes(node) ? { ...span, to } : span,
      )
      .filter((span) => span.to >= from && span.from <= to && span.to > span.from);
  return { at, from, to, nodes, faults, involvedNodes, spansOf };
}

/** Renders the picture for a narrow screen. Each row's label gives its node's state at the anomaly. */
export function renderNodeRows(data: TrialData, anomaly: Anomaly, spans: Spans): Markup {
  const { at, from, to, nodes, faults, involvedNodes, spansOf } = buildScene(data, anomaly, spans);
  const x = createPercentScale(from, to);
  const rows = nodes.map((node) => {
    const state = nodeStateAt(spans, node, at);
    const name = html`<b class="${involvedNodes.includes(node) ? 'grave' : ''}">${truncate(node, 24)}</b>`;
    const label = html`${name} <small>${describeNodeState(state) || (state === null ? 'not known' : 'running')}</small>`;
    const bars = spansOf(node).map((span) => renderBlock(spanStyleOf(span), x(span.from), x(span.to)));
    return renderStrip(label, [bars, renderBlock('lost', x(at), x(at))], 12);
  });
  return renderStrips('The nodes over time', [renderFaultStrips(faults, x), rows, renderAxisStrip(from, to)]);
}

/**
 * Draws roles and terms from a second before the anomaly to a second after. Returns null if no node state was recorded.
 */
export function renderNodesPicture(data: TrialData, anomaly: Anomaly, spans: Spans): Markup | null {
  if (spans.size === 0) return null;
  const { at, from, to, nodes, faults, involvedNodes, spansOf } = buildScene(data, anomaly, spans);
  const x = (time: number): number =>
    LEFT_MARGIN + ((time - from) / (to - from)) * (WIDTH - LEFT_MARGIN - RIGHT_MARGIN);
  const top = 6 + heightOfBands(faults);
  const bottom = top + nodes.length * ROW_HEIGHT;
  const height = bottom + AXIS_HEIGHT;
  const anomalyX = x(at);
  const rows = nodes.map((node, i) => {
    const y = top + i * ROW_HEIGHT;
    const bars = spansOf(node).map((span) =>
      renderSpan(span, Math.max(x(span.from), LEFT_MARGIN), Math.min(x(span.to), WIDTH - RIGHT_MARGIN), y + 6),
    );
    return html`<text class="row-name${involvedNodes.includes(node) ? ' concerned' : ''}" x="10" y="${y + 19}">${truncate(node, 11)}</text>${bars}`;
  });
  return html`<svg class="core nodes" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="img"
 aria-label="Roles and terms of ${nodes.length} nodes between ${formatTime(from)} and ${formatTime(to)}" xmlns="http://www.w3.org/2000/svg">
${renderFaultBands(faults, x, [from, to], bottom)}
${rows}
<line class="axis" x1="${LEFT_MARGIN}" x2="${WIDTH - RIGHT_MARGIN}" y1="${bottom + 4.5}" y2="${bottom + 4.5}"/>
<path class="moment" d="M${anomalyX.toFixed(1)} ${top} V${bottom + 8}"/>
${[from, at, to].map((time, i) => renderTick(time, x(time), i === 1 ? 'here' : '', bottom, anomalyX))}
</svg>`;
}

function spanStyleOf({ up, paused, role }: NodeSpan): string {
  return !up || paused
    ? 'down'
    : (['leader', 'candidate', 'pre-candidate'].find((name) => name === role) ??
        (role === null ? 'starting' : 'follower'));
}

function renderSpan(span: NodeSpan, x: number, end: number, y: number): Markup {
  const width = Math.max(1, end - x);
  const label = describeNodeState(span) || 'running';
  const text = label.length * CHARACTER_WIDTH + 10 <= width ? label : describeNodeState(span, true) || label;
  const name =
    text.length * CHARACTER_WIDTH + 10 <= width
      ? html`<text x="${(x + 6).toFixed(1)}" y="${y + 13}">${text}</text>`
      : null;
  return html`<g class="span ${spanStyleOf(span)}"><title>${label}, ${formatTime(span.from)} to ${formatTime(span.to)}</title>
<rect x="${x.toFixed(1)}" y="${y}" width="${width.toFixed(1)}" height="${BAR_HEIGHT}"/>${name}</g>`;
}

function renderTick(at: number, x: number, kind: string, bottom: number, anomalyX: number): Markup | null {
  // Drop the label at the end of the axis if it would collide with the anomaly's label.
  if (kind === '' && Math.abs(x - anomalyX) < 70) return null;
  const anchor = x < LEFT_MARGIN + 30 ? 'start' : x > WIDTH - RIGHT_MARGIN - 30 ? 'end' : 'middle';
  return html`<text class="tick-text ${kind}" x="${x.toFixed(1)}" y="${bottom + 21}" text-anchor="${anchor}">${formatTime(at)}</text>`;
}
