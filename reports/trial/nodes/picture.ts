/**
 * A static picture of the nodes' roles around a point in time. Used for anomalies that have no operations to draw, such
 * as two leaders in one term.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { html, type Markup } from '../../escape.ts';
import { field } from '../../json-field.ts';
import { moment } from '../../times.ts';
import { shortened } from '../../wording.ts';
import { heightOfBands, renderFaultBands } from '../core/picture.ts';
import { faultPeriodsOf } from '../faults/periods.ts';
import { selectFaultsToDraw } from '../faults/selection.ts';
import { axisStrip, block, faultStrips, placingOf, strip, strips } from '../strips.ts';
import type { TrialData } from '../trial-data.ts';
import { type NodeSpan, nodeStateAt, roleWords } from './timeline.ts';

const WIDTH = 960;
const LEFT = 92;
const RIGHT = 20;
const ROW = 30;
const BAR = 18;
const LAST_FAULTS = 3;
const AXIS = 30;
const NODES_MAX = 16;
/** Time shown before and after the moment. */
const AROUND_NS = 1e9;
const AFTER = 0.12;
/** Average width of a character of the label font, in pixels. */
const CHARACTER = 6.9;

type Spans = ReadonlyMap<string, readonly NodeSpan[]>;

/** What both forms of the picture show. For a store that did not recover, it reaches back to the last faults. */
function sceneOf(data: TrialData, anomaly: Anomaly, spans: Spans) {
  const { healedAt, waitedNs, nodes: named, detail } = anomaly.facts;
  const at = typeof healedAt === 'number' ? healedAt + Number(waitedNs ?? 0) : anomaly.at;
  const last =
    typeof healedAt === 'number'
      ? faultPeriodsOf(data)
          .filter(({ bit }) => bit)
          .slice(-LAST_FAULTS)
      : [];
  const from = Math.max(0, Math.min(at, last[0]?.startedAt ?? at) - AROUND_NS);
  const end = Math.max(data.trial.durationNs, at);
  // If the trial ended at the anomaly, some room after it shows the states that the nodes had just reached.
  const to = Math.max(from + 1, Math.min(at + AROUND_NS, Math.max(end, at + (at - from) * AFTER)));
  const nodes = [...new Set([...data.trial.nodes, ...spans.keys()])].slice(0, NODES_MAX);
  const faults = selectFaultsToDraw(data, anomaly, from, to);
  const concerned = [named, field(detail ?? null, 'node')].flat();
  const spansOf = (node: string) =>
    (spans.get(node) ?? [])
      .map((span, place, all) => (place === all.length - 1 && concerned.includes(node) ? { ...span, to } : span))
      .filter((span) => span.to >= from && span.from <= to && span.to > span.from);
  return { at, from, to, nodes, faults, concerned, spansOf };
}

/** The same for a narrow screen. Each row says in words what its node was at the anomaly. */
export function nodeRows(data: TrialData, anomaly: Anomaly, spans: Spans): Markup {
  const { at, from, to, nodes, faults, concerned, spansOf } = sceneOf(data, anomaly, spans);
  const x = placingOf(from, to);
  const rows = nodes.map((node) => {
    const state = nodeStateAt(spans, node, at);
    const name = html`<b class="${concerned.includes(node) ? 'grave' : ''}">${shortened(node, 24)}</b>`;
    const words = html`${name} <small>${roleWords(state) || (state === null ? 'not known' : 'running')}</small>`;
    const bars = spansOf(node).map((span) => block(lookOf(span), x(span.from), x(span.to)));
    return strip(words, [bars, block('lost', x(at), x(at))], 12);
  });
  return strips('The nodes over time', [faultStrips(faults, x), rows, axisStrip(from, to)]);
}

/**
 * Draws roles and terms from a second before the anomaly to a second after. Returns null if no node state was recorded.
 */
export function nodesPicture(data: TrialData, anomaly: Anomaly, spans: Spans): Markup | null {
  if (spans.size === 0) return null;
  const { at, from, to, nodes, faults, concerned, spansOf } = sceneOf(data, anomaly, spans);
  const x = (time: number): number => LEFT + ((time - from) / (to - from)) * (WIDTH - LEFT - RIGHT);
  const top = 6 + heightOfBands(faults);
  const bottom = top + nodes.length * ROW;
  const height = bottom + AXIS;
  const here = x(at);
  const rows = nodes.map((node, i) => {
    const y = top + i * ROW;
    const bars = spansOf(node).map((span) =>
      bar(span, Math.max(x(span.from), LEFT), Math.min(x(span.to), WIDTH - RIGHT), y + 6),
    );
    return html`<text class="row-name${concerned.includes(node) ? ' concerned' : ''}" x="10" y="${y + 19}">${shortened(node, 11)}</text>${bars}`;
  });
  return html`<svg class="core nodes" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="img"
 aria-label="Roles and terms of ${nodes.length} nodes between ${moment(from)} and ${moment(to)}" xmlns="http://www.w3.org/2000/svg">
${renderFaultBands(faults, x, [from, to], bottom)}
${rows}
<line class="axis" x1="${LEFT}" x2="${WIDTH - RIGHT}" y1="${bottom + 4.5}" y2="${bottom + 4.5}"/>
<path class="moment" d="M${here.toFixed(1)} ${top} V${bottom + 8}"/>
${[from, at, to].map((time, i) => tick(time, x(time), i === 1 ? 'here' : '', bottom, here))}
</svg>`;
}

function lookOf({ up, paused, role }: NodeSpan): string {
  return !up || paused
    ? 'down'
    : (['leader', 'candidate', 'pre-candidate'].find((one) => one === role) ??
        (role === null ? 'starting' : 'follower'));
}

function bar(span: NodeSpan, x: number, end: number, y: number): Markup {
  const width = Math.max(1, end - x);
  const words = roleWords(span) || 'running';
  const text = words.length * CHARACTER + 10 <= width ? words : roleWords(span, true) || words;
  const name =
    text.length * CHARACTER + 10 <= width ? html`<text x="${(x + 6).toFixed(1)}" y="${y + 13}">${text}</text>` : null;
  return html`<g class="span ${lookOf(span)}"><title>${words}, ${moment(span.from)} to ${moment(span.to)}</title>
<rect x="${x.toFixed(1)}" y="${y}" width="${width.toFixed(1)}" height="${BAR}"/>${name}</g>`;
}

function tick(at: number, x: number, kind: string, bottom: number, here: number): Markup | null {
  // Drop the label at the end of the axis if it would collide with the anomaly's label.
  if (kind === '' && Math.abs(x - here) < 70) return null;
  const anchor = x < LEFT + 30 ? 'start' : x > WIDTH - RIGHT - 30 ? 'end' : 'middle';
  return html`<text class="tick-text ${kind}" x="${x.toFixed(1)}" y="${bottom + 21}" text-anchor="${anchor}">${moment(at)}</text>`;
}
