/**
 * Draws the timeline's rows about the system under test: faults, nodes with their roles, and the messages between them.
 */

import { showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import type { FaultPeriod } from '../../../diagnosis/faults/periods.ts';
import { clockOffsetOf } from '../../../diagnosis/nodes/timeline.ts';
import { countLeading } from '../../../history/lists.ts';
import type { MessageRecord, NodeEvent } from '../../../history/trial-records.ts';
import { mergeFaultLabels } from '../../fault-labels.ts';
import { formatDuration } from '../../times.ts';
import { faultNameOf } from '../../trial/faults/describe.ts';
import { listStateLabels } from '../../trial/nodes/describe.ts';
import { shadeFaults } from './fault-bands.ts';
import type { TimelineLayout, TimelineRow } from './layout.ts';
import { chooseFitting, drawOutlinedText, drawText, FONT, FONT_BOLD, measureText, type Pen } from './pen.ts';

/**
 * Messages need this many pixels each, on average, to be told apart. With less, the page asks the reader to zoom in.
 */
const MESSAGE_PIXELS = 5;
/** How far before the window to search for messages that are still in flight. */
const IN_FLIGHT_MAX_NS = 2e9;
/** Height of a node's bar, in pixels. */
const BAR_HEIGHT = 16;

/** Shades the background during each fault, so that a reader can see what happened while it was active. */
export function drawFaultShadows(pen: Pen, layout: TimelineLayout): void {
  const { context, model, palette } = pen;
  context.fillStyle = palette.fault;
  context.globalAlpha = 0.09;
  shadeFaults(context, model, pen.x, 0, layout.height);
  context.globalAlpha = 1;
}

/**
 * One row per kind of fault. A fault that took effect is filled; one that showed no effect is hatched, with a dashed
 * outline.
 */
export function drawFaultRow(pen: Pen, row: TimelineRow & { readonly kind: 'faults' }): void {
  const { context, model, state, palette } = pen;
  const bands = [...model.bands.entries()].filter(([, { kind }]) => kind === row.fault);
  const y = row.y + 2;
  const height = row.height - 5;
  for (const [band, fault] of bands) {
    const end = fault.endedAt ?? model.end;
    if (fault.startedAt > state.to || end < state.from) continue;
    const x = Math.max(pen.left - 2, pen.x(fault.startedAt));
    const width = Math.max(3, Math.min(pen.right + 2, pen.x(end)) - x);
    context.fillStyle = showsNoEffect(fault) ? pen.noEffectPattern : palette['fault-soft'];
    context.fillRect(x, y, width, height);
    const selected =
      state.selected?.kind === 'fault' &&
      state.selected.index === fault.index &&
      (state.selected.band ?? band) === band;
    context.strokeStyle = selected ? palette.focus : palette.fault;
    context.lineWidth = selected ? 2.5 : 1;
    context.setLineDash(showsNoEffect(fault) ? [4, 3] : []);
    context.strokeRect(x + 0.5, y + 0.5, width - 1, height - 1);
    context.setLineDash([]);
  }
  const inView = bands
    .map(([, fault]) => fault)
    .filter(({ startedAt, endedAt }) => startedAt <= state.to && (endedAt ?? model.end) >= state.from);
  const labels = mergeFaultLabels(inView);
  for (const [i, fault] of labels.entries()) {
    const x = Math.max(pen.left - 2, pen.x(fault.startedAt));
    const width = Math.min(pen.right + 2, pen.x(fault.endedAt ?? model.end)) - x;
    context.font = FONT;
    context.fillStyle = showsNoEffect(fault) ? palette.ink : palette['fault-ink'];
    // The next band is drawn over this one if they overlap.
    const maxTextWidth = Math.min(width, pen.x(labels[i + 1]?.startedAt ?? Number.POSITIVE_INFINITY) - x) - 10;
    const text = chooseFitting(context, listFaultLabels(fault), maxTextWidth);
    if (showsNoEffect(fault)) drawTextBackground(pen, text, x + 5, y + height / 2 + 4);
    drawText(context, text, x + 5, y + height / 2 + 4);
  }
}

/** The longest first. The row's label names the kind, so the nodes alone will do. */
function listFaultLabels(fault: FaultPeriod): string[] {
  const name = faultNameOf(fault);
  if (showsNoEffect(fault)) return [`${name} (no effect shown)`, 'no effect shown', 'no effect'];
  const { targets } = fault;
  return targets.length > 1 ? [name, targets.join(', '), `${targets.length} nodes`] : [name, ...targets];
}

/** Clears the hatching behind a text. */
function drawTextBackground({ context, palette }: Pen, text: string, x: number, baseline: number): void {
  if (text === '') return;
  const { fillStyle } = context;
  context.fillStyle = palette.surface;
  context.fillRect(x - 3, baseline - 10, measureText(context, text) + 6, 13);
  context.fillStyle = fillStyle;
}

export function drawNodeRow(pen: Pen, row: TimelineRow & { readonly kind: 'node' }): void {
  const { context, model, state, palette } = pen;
  const y = row.y + row.height / 2 - BAR_HEIGHT / 2;
  const height = BAR_HEIGHT;
  const spans = model.spans.get(row.node) ?? [];
  // In a system that reports roles, a node without a role has not reported one yet.
  const reportsRoles = spans.some(({ role, gap }) => role !== null || gap);
  for (let i = countLeading(spans, (span) => span.to < state.from); i < spans.length; i++) {
    const span = spans[i];
    if (span === undefined || span.from > state.to) break;
    const x = Math.max(pen.left, pen.x(span.from));
    const width = Math.max(1, Math.min(pen.right, pen.x(span.to)) - x);
    const isLeader = span.role === 'leader';
    const isCandidate = span.role === 'candidate' || span.role === 'pre-candidate';
    context.fillStyle = !span.up
      ? pen.downPattern
      : isLeader
        ? palette.leader
        : isCandidate
          ? palette.candidate
          : span.role === null && reportsRoles
            ? palette.sunk
            : palette.follower;
    context.fillRect(x, y, width, height);
    if (span.paused) {
      context.fillStyle = pen.downPattern;
      context.globalAlpha = 0.65;
      context.fillRect(x, y, width, height);
      context.globalAlpha = 1;
    }
    if (width > 1.5) {
      context.fillStyle = palette.surface;
      context.fillRect(x, y, 1, height);
    }
    context.font = isLeader ? FONT_BOLD : FONT;
    context.fillStyle = isLeader && !span.paused ? palette['leader-ink'] : palette.ink;
    const labels = reportsRoles || span.paused || !span.up ? listStateLabels(span) : [];
    const text = chooseFitting(context, labels, width - 10);
    if (span.paused || !span.up) drawTextBackground(pen, text, x + 5, y + 12);
    drawText(context, text, x + 5, y + 12);
  }
  drawNodeMarks(pen, row.node, y);
}

/** Draws small marks above a node's bar for starts, exits and clock changes. */
function drawNodeMarks(pen: Pen, node: string, y: number): void {
  const { context, model, state, palette } = pen;
  const events = model.events.get(node) ?? [];
  const inView = events.slice(
    countLeading(events, ({ at }) => at < state.from),
    countLeading(events, ({ at }) => at <= state.to),
  );
  const marks = inView.filter(({ kind }) => kind !== 'status' && kind !== 'serving');
  context.font = FONT;
  context.fillStyle = palette.ink;
  for (const [i, event] of marks.entries()) {
    const x = pen.x(event.at);
    if (event.kind === 'clock') {
      const maxTextWidth = Math.min(pen.right, pen.x(marks[i + 1]?.at ?? Number.POSITIVE_INFINITY) - 6) - x;
      const text = chooseFitting(context, [`◷ ${describeClockChange(event)}`, '◷'], maxTextWidth);
      if (text !== '') drawOutlinedText(pen, text, x - 4, y - 3);
      continue;
    }
    const pointsUp = event.kind === 'started' || event.kind === 'resumed';
    context.beginPath();
    context.moveTo(x - 4, y + (pointsUp ? -1 : -7));
    context.lineTo(x + 4, y + (pointsUp ? -1 : -7));
    context.lineTo(x, y + (pointsUp ? -7 : -1));
    context.fill();
  }
}

/** What a clock was set to, e.g. "+1.6 s" or "1.1 × speed". */
function describeClockChange(event: NodeEvent): string {
  const ratePpm = event.detail?.ratePpm ?? 0;
  if (ratePpm !== 0) return `${(1e6 + ratePpm) / 1e6} × speed`;
  const offsetNs = clockOffsetOf(event);
  if (offsetNs === null) return '';
  // On real processes, even an unskewed clock is measured a few microseconds off.
  return Math.abs(offsetNs) < 1e5 ? 'on time' : `${offsetNs > 0 ? '+' : ''}${formatDuration(offsetNs)}`;
}

/**
 * Marks periods in which several nodes claim to be leader. The mark is a line above the nodes, labelled with their
 * terms.
 */
export function drawConcurrentLeaders(pen: Pen, y: number): void {
  const { context, model, state, palette } = pen;
  let nextLabelX = pen.left;
  for (const overlap of model.leaderOverlaps) {
    if (overlap.to < state.from || overlap.from > state.to) continue;
    const x = Math.max(pen.left, pen.x(overlap.from));
    const width = Math.max(2, Math.min(pen.right, pen.x(overlap.to)) - x);
    context.fillStyle = palette.bad;
    context.fillRect(x, y + 17, width, 3);
    context.font = FONT_BOLD;
    if (width <= 60 || x < nextLabelX) continue;
    const labels = [`two leaders at once: ${overlap.description}`, 'two leaders at once', 'two leaders'];
    const text = chooseFitting(context, labels, pen.right - x - 4);
    drawOutlinedText(pen, text, x, y + 13);
    nextLabelX = x + measureText(context, text) + 8;
  }
}

export interface VisibleMessages {
  /** Indexes of the messages to draw: those that are in the window and match the filter. */
  readonly positions: readonly number[];
  readonly tooMany: boolean;
}

export function findVisibleMessages({ model, state, left, right }: Pen): VisibleMessages {
  const positions: number[] = [];
  const { messages } = model;
  for (
    let i = countLeading(messages, (message) => message.sentAt < state.from - IN_FLIGHT_MAX_NS);
    i < messages.length;
    i++
  ) {
    const message = messages[i];
    if (message === undefined || message.sentAt > state.to) break;
    if ((message.arrivedAt ?? message.sentAt) < state.from) continue;
    if (state.messageType !== '' && message.type !== state.messageType) continue;
    if (state.messageNode !== '' && message.from !== state.messageNode && message.to !== state.messageNode) continue;
    positions.push(i);
    if (positions.length > (right - left) / MESSAGE_PIXELS) return { positions: [], tooMany: true };
  }
  return { positions, tooMany: false };
}

/** Computes a message's line from the sender's bar to the receiver's. A lost message's line stops halfway. */
export function computeMessageLine(
  pen: Pick<Pen, 'x'>,
  message: MessageRecord,
  rows: ReadonlyMap<string, number>,
): Line | null {
  const from = rows.get(message.from);
  const to = rows.get(message.to);
  if (from === undefined || to === undefined) return null;
  const edge = to > from ? BAR_HEIGHT / 2 : -BAR_HEIGHT / 2;
  const x1 = pen.x(message.sentAt);
  const lost = message.arrivedAt === null;
  // A lost message has no arrival time, so give it the slope of a fast message.
  const x2 = lost ? x1 + 6 : pen.x(message.arrivedAt ?? message.sentAt);
  return [x1, from + edge, x2, lost ? (from + to) / 2 : to - edge];
}

/** Arrows from node to node. Lost messages end in a cross, delayed ones slant more, and duplicates arrive twice. */
export function drawMessages(pen: Pen, rows: ReadonlyMap<string, number>, view: VisibleMessages): void {
  const { context, model, state, palette } = pen;
  const selected = state.selected?.kind === 'message' ? state.selected.position : -1;
  const arrived = new Path2D();
  const lost = new Path2D();
  const crosses = new Path2D();
  // Use one path per style: stroking each arrow separately would dominate the frame time.
  for (const position of view.positions) {
    const message = model.messages[position];
    const line = message === undefined ? null : computeMessageLine(pen, message, rows);
    if (message === undefined || line === null || position === selected) continue;
    if (message.arrivedAt !== null) addArrow(arrived, line);
    else {
      addLine(lost, line);
      addCross(crosses, line);
    }
  }
  context.lineWidth = 1;
  context.globalAlpha = 0.55;
  context.strokeStyle = palette.muted;
  context.stroke(arrived);
  context.globalAlpha = 0.85;
  context.strokeStyle = palette.bad;
  context.stroke(crosses);
  context.setLineDash([3, 3]);
  context.stroke(lost);
  context.setLineDash([]);
  context.globalAlpha = 1;
  const selectedMessage = model.messages[selected];
  const line = selectedMessage === undefined ? null : computeMessageLine(pen, selectedMessage, rows);
  if (selectedMessage === undefined || line === null) return;
  const path = new Path2D();
  if (selectedMessage.arrivedAt !== null) addArrow(path, line);
  else {
    addLine(path, line);
    addCross(path, line);
  }
  context.lineWidth = 2.5;
  context.strokeStyle = palette.focus;
  context.stroke(path);
}

type Line = readonly [x1: number, y1: number, x2: number, y2: number];

function addLine(path: Path2D, [x1, y1, x2, y2]: Line): void {
  path.moveTo(x1, y1);
  path.lineTo(x2, y2);
}

function addArrow(path: Path2D, line: Line): void {
  const [, y1, x2, y2] = line;
  const barbDirection = y2 < y1 ? 1 : -1;
  addLine(path, line);
  path.moveTo(x2 - 3, y2 + 5 * barbDirection);
  path.lineTo(x2, y2);
  path.lineTo(x2 + 3, y2 + 5 * barbDirection);
}

function addCross(path: Path2D, [, , x2, y2]: Line): void {
  addLine(path, [x2 - 3.5, y2 - 3.5, x2 + 3.5, y2 + 3.5]);
  addLine(path, [x2 + 3.5, y2 - 3.5, x2 - 3.5, y2 + 3.5]);
}
