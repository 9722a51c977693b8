/**
 * The interactive timeline of a trial's report: faults, nodes, messages and clients on one time axis, with a minimap
 * above. This class owns the canvas and redraws it whenever the `View` changes; the draw-*.ts files paint the rows.
 */

import { formatCount, pluralize } from '../../../runtime/text.ts';
import { chooseAxisTicks } from '../../axis-ticks.ts';
import { chooseAxisScale, formatGap, formatTime, formatTimeRange } from '../../times.ts';
import { createElement } from '../element.ts';
import { chooseWindowScale, type TimelineModel, WINDOW_RESOLUTION } from '../model.ts';
import { onSchemeChange, type Palette, readPalette } from '../palette.ts';
import { findOperations, isSearching } from '../search.ts';
import { drawCaptions } from './draw-captions.ts';
import { computeEmphasis, drawBars, type Emphasis, rasterizeLane } from './draw-clients.ts';
import { drawDensity } from './draw-density.ts';
import { drawOrderLine, drawOrderPoints, drawStates, isTooDense } from './draw-order.ts';
import {
  drawConcurrentLeaders,
  drawFaultRow,
  drawFaultShadows,
  drawMessages,
  drawNodeRow,
  findVisibleMessages,
  type VisibleMessages,
} from './draw-system.ts';
import { drawGutter } from './gutter.ts';
import { hitTest } from './hit.ts';
import {
  AXIS_HEIGHT,
  gutterWidthOf,
  layOutTimeline,
  RIGHT_MARGIN,
  rowAt,
  type TimelineLayout,
  type TimelineRow,
} from './layout.ts';
import { Minimap } from './minimap.ts';
import { createPatterns, drawText, FONT, FONT_BOLD, measureText, type Patterns, type Pen } from './pen.ts';
import { listenToPointer } from './pointer.ts';
import { TickRaster } from './tick-raster.ts';
import type { Selection, View } from './view.ts';

export class TimelineCanvas {
  readonly #model: TimelineModel;
  readonly #view: View;
  readonly #canvas: HTMLCanvasElement;
  readonly #context: CanvasRenderingContext2D;
  readonly #scrollBox: HTMLElement;
  /**
   * This element is as tall as all rows together, and scrolls. The canvas stays fixed and covers only the visible part.
   */
  readonly #sheet: HTMLElement;
  readonly #raster = new TickRaster();
  readonly #minimap: Minimap;
  readonly #windowLabel: HTMLElement;
  readonly #note: HTMLElement;
  #layout: TimelineLayout;
  #palette: Palette;
  #patterns: Patterns;
  #emphasis: Emphasis;
  #messages: VisibleMessages = { positions: [], tooMany: false };
  #pendingFrame = 0;
  #width = 800;
  #height = 400;
  #gutterWidth = 0;

  constructor(root: HTMLElement, model: TimelineModel, view: View) {
    this.#model = model;
    this.#view = view;
    this.#canvas = createElement('canvas', {
      tabindex: '0',
      role: 'application',
      'aria-roledescription': 'timeline',
      'aria-label':
        'Timeline of the trial. Keys: a and d move, w and s zoom, comma and full stop step through operations, ' +
        'e goes to the next anomaly, question mark lists all keys. The table of operations below shows the same data.',
    });
    this.#context = this.#canvas.getContext('2d') as CanvasRenderingContext2D;
    this.#sheet = createElement('div', { class: 'timeline-sheet' }, this.#canvas);
    this.#scrollBox = createElement('div', { class: 'timeline-scroll' }, this.#sheet);
    this.#windowLabel = createElement('output', { class: 'window' });
    this.#note = createElement('p', { class: 'note' });
    this.#palette = readPalette();
    this.#patterns = createPatterns(this.#context, this.#palette);
    this.#raster.recolour(this.#palette);
    this.#minimap = new Minimap(model, view);
    root.append(this.#minimap.element, this.#windowLabel, this.#scrollBox, this.#note);
    this.#layout = layOutTimeline(model, view.state);
    this.#emphasis = this.#computeEmphasis();
    this.#addListeners();
    this.#resize();
  }

  focus(): void {
    this.#canvas.focus({ preventScroll: true });
  }

  #computeEmphasis(): Emphasis {
    const { state } = this.#view;
    return computeEmphasis(this.#model, isSearching(state) ? findOperations(this.#model, state) : null, state.key);
  }

  #addListeners(): void {
    this.#view.listen((state, before) => {
      if (state.key !== before.key || state.anomaly !== before.anomaly || state.showsOrder !== before.showsOrder) {
        this.#layout = layOutTimeline(this.#model, state);
        this.#resize();
      }
      if (state.search !== before.search || state.key !== before.key) this.#emphasis = this.#computeEmphasis();
      if (state.selected !== before.selected) this.#scrollToSelection();
      this.#scheduleDraw();
    });
    new ResizeObserver(() => this.#resize()).observe(this.#scrollBox);
    this.#scrollBox.addEventListener('scroll', () => this.#scheduleDraw());
    onSchemeChange(() => {
      this.#palette = readPalette();
      this.#patterns = createPatterns(this.#context, this.#palette);
      this.#raster.recolour(this.#palette);
      this.#scheduleDraw();
    });
    listenToPointer(this.#canvas, this.#view, {
      top: () => this.#scrollTop(),
      left: () => this.#gutterWidth,
      timeWidth: () => this.#plotWidth(),
      timeAt: (x) => this.#timeAt(x),
      hit: (x, y) => this.#hitTest(x, y),
      click: (x, y) => this.#onClick(x, y),
    });
  }

  #hitTest(x: number, y: number): Selection | null {
    return hitTest(this.#layout, this.#messages, this.#createPen(), x, y);
  }

  /** A click on a letter zooms in on its bar. Any other click only selects. */
  #onClick(x: number, y: number): void {
    const hit = this.#hitTest(x, y);
    const isCaption = hit?.kind === 'op' && rowAt(this.#layout, y)?.kind === 'captions';
    const operation = isCaption ? this.#model.byIndex.get(hit.index) : undefined;
    if (operation === undefined) this.#view.select(hit);
    else this.#view.showOperation(operation);
  }

  #plotWidth(): number {
    return this.#width - this.#gutterWidth - RIGHT_MARGIN;
  }

  #timeAt(x: number): number {
    const { from, to } = this.#view.state;
    return from + ((x - this.#gutterWidth) / this.#plotWidth()) * (to - from);
  }

  #createPen(): Pen {
    const { from, to } = this.#view.state;
    const pixelsPerNs = this.#plotWidth() / (to - from);
    return {
      context: this.#context,
      model: this.#model,
      state: this.#view.state,
      palette: this.#palette,
      left: this.#gutterWidth,
      right: this.#width - RIGHT_MARGIN,
      x: (at) => this.#gutterWidth + (at - from) * pixelsPerNs,
      ...this.#patterns,
    };
  }

  /** Scrolls the rows so that a selected operation's client can be seen. */
  #scrollToSelection(): void {
    const { selected } = this.#view.state;
    if (selected?.kind !== 'op') return;
    const lane = this.#model.laneOf.get(this.#model.byIndex.get(selected.index)?.process ?? -1);
    const row = this.#layout.laneRows.get(lane ?? -1);
    if (row === undefined) return;
    const { scrollTop, clientHeight } = this.#scrollBox;
    if (row.y < scrollTop + AXIS_HEIGHT || row.y + row.height > scrollTop + clientHeight)
      this.#scrollBox.scrollTop = row.y - clientHeight / 2;
  }

  #resize(): void {
    this.#sheet.style.height = `${this.#layout.height}px`;
    this.#width = Math.max(320, this.#scrollBox.clientWidth);
    this.#gutterWidth = gutterWidthOf(this.#model, this.#width);
    this.#height = Math.max(1, Math.min(this.#layout.height, this.#scrollBox.clientHeight));
    const ratio = window.devicePixelRatio || 1;
    this.#canvas.width = Math.round(this.#width * ratio);
    this.#canvas.height = Math.round(this.#height * ratio);
    this.#canvas.style.width = `${this.#width}px`;
    this.#canvas.style.height = `${this.#height}px`;
    this.#raster.resize(this.#plotWidth(), this.#height, ratio);
    this.#draw();
  }

  /** How far the rows are scrolled, in whole pixels. */
  #scrollTop(): number {
    return Math.round(Math.max(0, Math.min(this.#scrollBox.scrollTop, this.#layout.height - this.#height)));
  }

  #scheduleDraw(): void {
    if (this.#pendingFrame !== 0) return;
    this.#pendingFrame = requestAnimationFrame(() => {
      this.#pendingFrame = 0;
      this.#draw();
    });
  }

  #draw(): void {
    const pen = this.#createPen();
    const { context, palette, state } = pen;
    const { height } = this.#layout;
    const ratio = window.devicePixelRatio || 1;
    context.setTransform(ratio, 0, 0, ratio, 0, -this.#scrollTop() * ratio);
    context.fillStyle = palette.surface;
    context.fillRect(0, this.#scrollTop(), this.#width, this.#height);
    this.#messages = findVisibleMessages(pen);
    context.save();
    context.beginPath();
    context.rect(this.#gutterWidth, 0, this.#plotWidth() + RIGHT_MARGIN, height);
    context.clip();
    drawFaultShadows(pen, this.#layout);
    this.#drawGrid(pen);
    this.#drawAnomalies(pen);
    this.#drawRows(pen);
    if (state.cursor !== null) {
      context.strokeStyle = palette.muted;
      context.lineWidth = 1;
      context.beginPath();
      context.moveTo(Math.round(pen.x(state.cursor)) + 0.5, 0);
      context.lineTo(Math.round(pen.x(state.cursor)) + 0.5, height);
      context.stroke();
    }
    context.restore();
    drawGutter(pen, this.#visibleRows(), this.#scrollTop(), this.#height);
    this.#drawAxis(pen);
    this.#minimap.draw(palette);
    this.#updateNotes(pen);
  }

  #drawGrid(pen: Pen): void {
    const { context, palette, state } = pen;
    context.fillStyle = palette.line;
    for (const at of chooseAxisTicks(state.from, state.to, this.#plotWidth()).at)
      context.fillRect(Math.round(pen.x(at)), 0, 1, this.#layout.height);
    for (const { kind, y, height } of this.#visibleRows())
      if (kind !== 'heading' && kind !== 'captions') context.fillRect(0, y + height - 0.5, pen.right, 0.5);
  }

  #drawRows(pen: Pen): void {
    const top = this.#scrollTop();
    drawMessages(pen, this.#layout.nodeRows, this.#messages);
    const { proof, order } = this.#layout;
    const visibleOrder = order === null || isTooDense(pen, order) ? null : order;
    if (visibleOrder !== null) drawOrderLine(pen, this.#layout, visibleOrder);
    this.#raster.beginFrame();
    const deferredDraws: (() => void)[] = [];
    for (const row of this.#visibleRows()) {
      if (row.kind === 'node') drawNodeRow(pen, row);
      else if (row.kind === 'faults') drawFaultRow(pen, row);
      else if (row.kind === 'states') drawStates(pen, row, row.order);
      else if (row.kind === 'captions') drawCaptions(pen, row, this.#emphasis.culprits);
      else if (row.kind === 'density') drawDensity(pen, row);
      else if (row.kind === 'heading' && row.ofNodes) drawConcurrentLeaders(pen, row.y);
      else if (row.kind === 'lane') {
        const lane = this.#model.lanes[row.lane];
        if (lane === undefined) continue;
        const wideOperations = rasterizeLane(pen, row, lane, this.#emphasis, this.#raster, top);
        if (wideOperations.length > 0)
          deferredDraws.push(() => drawBars(pen, row, wideOperations, this.#emphasis, proof));
      }
    }
    this.#raster.draw(pen.context, this.#gutterWidth, top);
    for (const draw of deferredDraws) draw();
    if (visibleOrder !== null) drawOrderPoints(pen, this.#layout, visibleOrder);
  }

  #visibleRows(): readonly TimelineRow[] {
    const top = this.#scrollTop();
    return this.#layout.rows.filter((row) => row.y + row.height >= top && row.y <= top + this.#height);
  }

  #drawAnomalies(pen: Pen): void {
    const { context, palette, state } = pen;
    context.fillStyle = palette.bad;
    for (const anomaly of this.#model.page.anomalies) {
      if (anomaly.at < state.from || anomaly.at > state.to) continue;
      const x = Math.round(pen.x(anomaly.at));
      context.globalAlpha = 0.8;
      context.fillRect(x, AXIS_HEIGHT - 6, 1.5, this.#layout.height);
      context.globalAlpha = 1;
    }
  }

  /** The axis stays in sight while the rows scroll under it. */
  #drawAxis(pen: Pen): void {
    const { context, palette, state } = pen;
    const top = this.#scrollTop();
    context.fillStyle = palette.surface;
    context.fillRect(0, top, this.#width, AXIS_HEIGHT - 2);
    context.fillStyle = palette.line;
    context.fillRect(0, top + AXIS_HEIGHT - 3, this.#width, 1);
    context.font = FONT;
    context.fillStyle = palette.muted;
    const { at, step } = chooseAxisTicks(state.from, state.to, this.#plotWidth());
    const tickScale = chooseAxisScale(this.#model.scale, step);
    let nextLabelX = this.#gutterWidth;
    for (const tick of at) {
      const text = formatTime(tick, tickScale);
      const left = pen.x(tick) + 3;
      const width = measureText(context, text);
      // Large timestamps may be too wide to fit between two ticks.
      if (left < nextLabelX || left + width > this.#width) continue;
      drawText(context, text, left, top + 14);
      nextLabelX = left + width + 8;
    }
    context.font = FONT_BOLD;
    for (const anomaly of this.#model.page.anomalies) {
      if (anomaly.at < state.from || anomaly.at > state.to) continue;
      const x = pen.x(anomaly.at);
      context.fillStyle = palette.bad;
      context.beginPath();
      context.moveTo(x - 4, top + AXIS_HEIGHT - 8);
      context.lineTo(x + 5.5, top + AXIS_HEIGHT - 8);
      context.lineTo(x + 0.75, top + AXIS_HEIGHT - 1);
      context.fill();
    }
    if (state.cursor === null) return;
    const text = formatTime(state.cursor, chooseWindowScale(this.#model, state, this.#plotWidth()));
    const width = measureText(context, text);
    const x = Math.min(this.#width - width - 8, Math.max(this.#gutterWidth, pen.x(state.cursor) - width / 2));
    context.fillStyle = palette.ink;
    context.fillRect(x - 4, top + 2, width + 8, 16);
    context.fillStyle = palette.surface;
    drawText(context, text, x, top + 14);
  }

  #updateNotes(pen: Pen): void {
    const { from, to, key } = this.#view.state;
    const { page } = this.#model;
    const length = formatGap(to - from, page.scale);
    this.#windowLabel.textContent = `${formatTimeRange(from, to, chooseWindowScale(this.#model, { from, to }, WINDOW_RESOLUTION))} (${length})`;
    const notes: string[] = [];
    const { totals, sampledKeys, operations, messages } = page;
    const { order } = this.#layout;
    const hidden = [
      this.#messages.tooMany && 'messages',
      order !== null && isTooDense(pen, order) && 'the order',
    ].filter(Boolean);
    if (hidden.length > 0) notes.push(`Zoom in to see ${hidden.join(' and ')}`);
    if (key !== null && this.#model.keys.length > 1) notes.push('Pale bars are calls on other keys');
    if (key === null && page.orders.some((keyOrder) => keyOrder.key !== null))
      notes.push('Choose a key to see the order that the checker found');
    if (operations.length < totals.operations) {
      const keys =
        sampledKeys === null
          ? ''
          : `: all those of ${formatCount(sampledKeys.shown)} of ${pluralize(sampledKeys.total, 'key')}`;
      notes.push(`Showing ${pluralize(operations.length, 'operation')} of ${formatCount(totals.operations)}${keys}`);
      if (page.anomalies.length > 0) notes.push('Failing keys and operations near anomalies have priority');
      notes.push('The map and the row “all operations” count every one');
    }
    if (messages.length < totals.messages) {
      const which = page.anomalies.length === 0 ? '' : ', those nearest to anomalies';
      notes.push(`${formatCount(messages.length)} of ${formatCount(totals.messages)} messages are kept${which}`);
    }
    const text = notes.length === 0 ? '' : `${notes.join('. ')}.`;
    if (this.#note.textContent !== text) this.#note.textContent = text;
  }
}
