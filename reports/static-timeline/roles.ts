/** Draws a node's states over time as a strip: its role and term, or that it was down or paused. */

import type { NodeSpan } from '../../diagnosis/nodes/timeline.ts';
import { joinWithAnd, pluralize, truncate } from '../../runtime/text.ts';
import { html, type Markup } from '../escape.ts';
import { measureText } from '../text-layout.ts';
import { formatTimeRange, type TimeScale } from '../times.ts';
import { describeNodeState, listStateLabels } from '../trial/nodes/describe.ts';
import type { Extent, TimeAxis } from './layout.ts';
import { renderBox, renderText, type Slice } from './shapes.ts';

const HEIGHT = 18;
/** So many states in a row, each narrower than this, are drawn as one. Endless elections have thousands. */
const RUN_LENGTH_MIN = 12;
const NARROW_PIXELS = 20;
const LEADER_PIXELS_MIN = 3;

type PlacedSpan = NodeSpan & Extent;

export function drawRoles(spans: readonly NodeSpan[], axis: TimeAxis, scale: TimeScale): Slice {
  const placed = spans.map((span) => ({
    ...span,
    left: axis.x(span.from),
    right: span === spans.at(-1) ? axis.right : axis.x(span.to),
  }));
  const content = groupNarrowSpans(placed).map((run) =>
    run.length < RUN_LENGTH_MIN ? run.map((span) => renderSpan(span, scale)) : renderRun(run),
  );
  return { height: spans.length === 0 ? 0 : HEIGHT, content };
}

function groupNarrowSpans(spans: readonly PlacedSpan[]): PlacedSpan[][] {
  const isNarrow = (span?: PlacedSpan): boolean =>
    span !== undefined && span.right - span.left < (span.role === 'leader' ? LEADER_PIXELS_MIN : NARROW_PIXELS);
  const runs: PlacedSpan[][] = [];
  for (const span of spans) {
    const run = runs.at(-1);
    if (run !== undefined && isNarrow(span) && isNarrow(run[0])) run.push(span);
    else runs.push([span]);
  }
  return runs;
}

function renderSpan(span: PlacedSpan, scale: TimeScale): Markup {
  const labels = listStateLabels(span);
  return renderState(styleOf(span), span, `${labels[0]}, ${formatTimeRange(span.from, span.to, scale)}`, labels);
}

function renderRun(run: readonly PlacedSpan[]): Markup {
  const count = pluralize(run.length - 1, 'change');
  const text = `${count}: ${truncate(joinWithAnd([...new Set(run.map(({ gap, ...span }) => describeRole({ ...span, ...gap?.before })))]), 100)}`;
  return renderState('unreported', { left: run[0]?.left ?? 0, right: run.at(-1)?.right ?? 0 }, text, [text, count]);
}

/** Shows the first of the wordings that fits. */
function renderState(style: string, extent: Extent, title: string, wordings: readonly string[]): Markup {
  const text = wordings.find((wording) => wording !== '' && measureText(wording) + 6 <= extent.right - extent.left);
  const label = text === undefined ? null : renderText('', extent.left + 4, 13, text);
  return html`<g class="role ${style}"><title>${title}</title>${renderBox('', extent, 0, HEIGHT)}${label}</g>`;
}

const describeRole = (span: NodeSpan): string =>
  span.paused ? 'paused' : describeNodeState({ ...span, leader: null, term: null }) || 'running';

function styleOf({ up, paused, role }: NodeSpan): string {
  if (!up || paused) return 'down';
  if (role === null) return 'unreported';
  return ['leader', 'candidate'].find((name) => role.endsWith(name)) ?? 'follower';
}
