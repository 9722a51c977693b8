/** The timeline: one axis of time for faults, nodes, messages and clients, with a map of the whole trial above it. */

import { axisScale, gap, moment, stretch } from '../../times.ts';
import { count, plural } from '../../wording.ts';
import { drawCaptions } from '../captions.ts';
import { element } from '../element.ts';
import { type Model, scaleWithin, WINDOW_MOMENTS } from '../model.ts';
import { onSchemeChange, type Palette, readPalette } from '../palette.ts';
import { found } from '../search.ts';
import { drawBars, type Emphasis, emphasisOf, rasterLane } from './draw-clients.ts';
import { drawDensity } from './draw-density.ts';
import { drawOrderLine, drawOrderPoints, drawStates, isTooDense } from './draw-order.ts';
import {
  drawFaultRow,
  drawFaultShadows,
  drawMessages,
  drawNodeRow,
  drawRivalries,
  type MessageView,
  messagesInView,
} from './draw-system.ts';
import { drawGutter } from './gutter.ts';
import { hitAt } from './hit.ts';
import { AXIS, gutterOf, type Layout, layoutOf, RIGHT, type Row, rowAt } from './layout.ts';
import { TrialMap } from './map.ts';
import { drawText, FONT, FONT_BOLD, type Patterns, type Pen, patternsOf, widthOf } from './pen.ts';
import { listenToPointer } from './pointer.ts';
import { TickRaster } from './tick-raster.ts';
import { ticks } from './ticks.ts';
import type { Selection, View } from './view.ts';

export class Timeline {
  readonly #model: Model;
  readonly #view: View;
  readonly #canvas: HTMLCanvasElement;
  readonly #context: CanvasRenderingContext2D;
  readonly #scroll: HTMLElement;
  /**
   * This element is as tall as all rows together, and scrolls. The canvas stays fixed and covers only the visible part.
   */
  readonly #sheet: HTMLElement;
  readonly #raster = new TickRaster();
  readonly #map: TrialMap;
  readonly #window: HTMLElement;
  readonly #note: HTMLElement;
  #layout: Layout;
  #palette: Palette;
  #patterns: Patterns;
  #emphasis: Emphasis;
  #messages: MessageView = { positions: [], tooMany: false };
  #frame = 0;
  #width = 800;
  #height = 400;
  #left = gutterOf(this.#width);

  constructor(root: HTMLElement, model: Model, view: View) {
    this.#model = model;
    this.#view = view;
    this.#canvas = element('canvas', {
      tabindex: '0',
      role: 'application',
      'aria-roledescription': 'timeline',
      'aria-label':
        'Timeline of the trial. Keys: a and d move, w and s zoom, comma and full stop step through operations, ' +
        'e goes to the next anomaly, question mark lists all keys. The table of operations below shows the same data.',
    });
    this.#context = this.#canvas.getContext('2d') as CanvasRenderingContext2D;
    this.#sheet = element('div', { class: 'timeline-sheet' }, this.#canvas);
    this.#scroll = element('div', { class: 'timeline-scroll' }, this.#sheet);
    this.#window = element('output', { class: 'window' });
    this.#note = element('p', { class: 'note' });
    this.#palette = readPalette();
    this.#patterns = patternsOf(this.#context, this.#palette);
    this.#raster.recolour(this.#palette);
    this.#map = new TrialMap(model, view);
    root.append(this.#map.element, this.#window, this.#scroll, this.#note);
    this.#layout = layoutOf(model, view.state);
    this.#emphasis = this.#emphasisNow();
    this.#listen();
    this.#resize();
  }

  focus(): void {
    this.#canvas.focus({ preventScroll: true });
  }

  #emphasisNow(): Emphasis {
    const { search, key } = this.#view.state;
    return emphasisOf(this.#model, found(this.#model, search), key);
  }

  #listen(): void {
    this.#view.listen((state, before) => {
      if (state.key !== before.key || state.anomaly !== before.anomaly || state.showsOrder !== before.showsOrder) {
        this.#layout = layoutOf(this.#model, state);
        this.#resize();
      }
      if (state.search !== before.search || state.key !== before.key) this.#emphasis = this.#emphasisNow();
      if (state.selected !== before.selected) this.#bringIntoSight();
      this.#drawSoon();
    });
    new ResizeObserver(() => this.#resize()).observe(this.#scroll);
    this.#scroll.addEventListener('scroll', () => this.#drawSoon());
    onSchemeChange(() => {
      this.#palette = readPalette();
      this.#patterns = patternsOf(this.#context, this.#palette);
      this.#raster.recolour(this.#palette);
      this.#drawSoon();
    });
    listenToPointer(this.#canvas, this.#view, {
      top: () => this.#top(),
      left: () => this.#left,
      timeWidth: () => this.#timeWidth(),
      timeAt: (x) => this.#timeAt(x),
      hit: (x, y) => this.#hit(x, y),
      click: (x, y) => this.#click(x, y),
    });
  }

  #hit(x: number, y: number): Selection | null {
    return hitAt(this.#layout, this.#messages, this.#pen(), x, y);
  }

  /** A click on a letter zooms in on its bar. Any other click only selects. */
  #click(x: number, y: number): void {
    const hit = this.#hit(x, y);
    const isCaption = hit?.kind === 'op' && rowAt(this.#layout, y)?.kind === 'captions';
    const operation = isCaption ? this.#model.byIndex.get(hit.index) : undefined;
    if (operation === undefined) this.#view.select(hit);
    else this.#view.showOperation(operation);
  }

  #timeWidth(): number {
    return this.#width - this.#left - RIGHT;
  }

  #timeAt(x: number): number {
    const { from, to } = this.#view.state;
    return from + ((x - this.#left) / this.#timeWidth()) * (to - from);
  }

  #pen(): Pen {
    const { from, to } = this.#view.state;
    const scale = this.#timeWidth() / (to - from);
    return {
      context: this.#context,
      model: this.#model,
      state: this.#view.state,
      palette: this.#palette,
      left: this.#left,
      width: this.#width - RIGHT,
      x: (at) => this.#left + (at - from) * scale,
      ...this.#patterns,
    };
  }

  /** Scrolls the rows so that a selected operation's client can be seen. */
  #bringIntoSight(): void {
    const { selected } = this.#view.state;
    if (selected?.kind !== 'op') return;
    const lane = this.#model.laneOf.get(this.#model.byIndex.get(selected.index)?.process ?? -1);
    const row = this.#layout.laneRows.get(lane ?? -1);
    if (row === undefined) return;
    const { scrollTop, clientHeight } = this.#scroll;
    if (row.y < scrollTop + AXIS || row.y + row.height > scrollTop + clientHeight)
      this.#scroll.scrollTop = row.y - clientHeight / 2;
  }

  #resize(): void {
    this.#sheet.style.height = `${this.#layout.height}px`;
    this.#width = Math.max(320, this.#scroll.clientWidth);
    this.#left = gutterOf(this.#width);
    this.#height = Math.max(1, Math.min(this.#layout.height, this.#scroll.clientHeight));
    const ratio = window.devicePixelRatio || 1;
    this.#canvas.width = Math.round(this.#width * ratio);
    this.#canvas.height = Math.round(this.#height * ratio);
    this.#canvas.style.width = `${this.#width}px`;
    this.#canvas.style.height = `${this.#height}px`;
    this.#raster.resize(this.#timeWidth(), this.#height, ratio);
    this.#draw();
  }

  /** How far the rows are scrolled, in whole pixels. */
  #top(): number {
    return Math.round(Math.max(0, Math.min(this.#scroll.scrollTop, this.#layout.height - this.#height)));
  }

  #drawSoon(): void {
    if (this.#frame !== 0) return;
    this.#frame = requestAnimationFrame(() => {
      this.#frame = 0;
      this.#draw();
    });
  }

  #draw(): void {
    const pen = this.#pen();
    const { context, palette, state } = pen;
    const { height } = this.#layout;
    const ratio = window.devicePixelRatio || 1;
    context.setTransform(ratio, 0, 0, ratio, 0, -this.#top() * ratio);
    context.fillStyle = palette.surface;
    context.fillRect(0, this.#top(), this.#width, this.#height);
    this.#messages = messagesInView(pen);
    context.save();
    context.beginPath();
    context.rect(this.#left, 0, this.#timeWidth() + RIGHT, height);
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
    drawGutter(pen, this.#rowsInSight(), this.#top(), this.#height);
    this.#drawAxis(pen);
    this.#map.draw(palette);
    this.#tell(pen);
  }

  #drawGrid(pen: Pen): void {
    const { context, palette, state } = pen;
    context.fillStyle = palette.line;
    for (const at of ticks(state.from, state.to, this.#timeWidth()).at)
      context.fillRect(Math.round(pen.x(at)), 0, 1, this.#layout.height);
    for (const { kind, y, height } of this.#rowsInSight())
      if (kind !== 'heading' && kind !== 'captions') context.fillRect(0, y + height - 0.5, pen.width, 0.5);
  }

  #drawRows(pen: Pen): void {
    const top = this.#top();
    drawMessages(pen, this.#layout.nodeRows, this.#messages);
    const { proof, order } = this.#layout;
    const points = order === null || isTooDense(pen, order) ? null : order;
    if (points !== null) drawOrderLine(pen, this.#layout, points);
    this.#raster.begin();
    const bars: (() => void)[] = [];
    for (const row of this.#rowsInSight()) {
      if (row.kind === 'node') drawNodeRow(pen, row);
      else if (row.kind === 'faults') drawFaultRow(pen, row);
      else if (row.kind === 'states') drawStates(pen, row, row.order);
      else if (row.kind === 'captions') drawCaptions(pen, row, this.#emphasis.culprits);
      else if (row.kind === 'density') drawDensity(pen, row);
      else if (row.kind === 'heading' && row.ofNodes) drawRivalries(pen, row.y);
      else if (row.kind === 'lane') {
        const lane = this.#model.lanes[row.lane];
        if (lane === undefined) continue;
        const wide = rasterLane(pen, row, lane, this.#emphasis, this.#raster, top);
        if (wide.length > 0) bars.push(() => drawBars(pen, row, wide, this.#emphasis, proof));
      }
    }
    this.#raster.draw(pen.context, this.#left, top);
    for (const draw of bars) draw();
    if (points !== null) drawOrderPoints(pen, this.#layout, points);
  }

  #rowsInSight(): readonly Row[] {
    const top = this.#top();
    return this.#layout.rows.filter((row) => row.y + row.height >= top && row.y <= top + this.#height);
  }

  #drawAnomalies(pen: Pen): void {
    const { context, palette, state } = pen;
    context.fillStyle = palette.bad;
    for (const anomaly of this.#model.page.anomalies) {
      if (anomaly.at < state.from || anomaly.at > state.to) continue;
      const x = Math.round(pen.x(anomaly.at));
      context.globalAlpha = 0.8;
      context.fillRect(x, AXIS - 6, 1.5, this.#layout.height);
      context.globalAlpha = 1;
    }
  }

  /** The axis stays in sight while the rows scroll under it. */
  #drawAxis(pen: Pen): void {
    const { context, palette, state } = pen;
    const top = this.#top();
    context.fillStyle = palette.surface;
    context.fillRect(0, top, this.#width, AXIS - 2);
    context.fillStyle = palette.line;
    context.fillRect(0, top + AXIS - 3, this.#width, 1);
    context.font = FONT;
    context.fillStyle = palette.muted;
    const { at, step } = ticks(state.from, state.to, this.#timeWidth());
    const marked = axisScale(this.#model.scale, step);
    let free = this.#left;
    for (const tick of at) {
      const text = moment(tick, marked);
      const left = pen.x(tick) + 3;
      const width = widthOf(context, text);
      // Large timestamps may be too wide to fit between two ticks.
      if (left < free || left + width > this.#width) continue;
      drawText(context, text, left, top + 14);
      free = left + width + 8;
    }
    context.font = FONT_BOLD;
    for (const anomaly of this.#model.page.anomalies) {
      if (anomaly.at < state.from || anomaly.at > state.to) continue;
      const x = pen.x(anomaly.at);
      context.fillStyle = palette.bad;
      context.beginPath();
      context.moveTo(x - 4, top + AXIS - 8);
      context.lineTo(x + 5.5, top + AXIS - 8);
      context.lineTo(x + 0.75, top + AXIS - 1);
      context.fill();
    }
    if (state.cursor === null) return;
    const text = moment(state.cursor, scaleWithin(this.#model, state, this.#timeWidth()));
    const width = widthOf(context, text);
    const x = Math.min(this.#width - width - 8, Math.max(this.#left, pen.x(state.cursor) - width / 2));
    context.fillStyle = palette.ink;
    context.fillRect(x - 4, top + 2, width + 8, 16);
    context.fillStyle = palette.surface;
    drawText(context, text, x, top + 14);
  }

  #tell(pen: Pen): void {
    const { from, to, key } = this.#view.state;
    const { page } = this.#model;
    const length = gap(to - from, page.scale);
    this.#window.textContent = `${stretch(from, to, scaleWithin(this.#model, { from, to }, WINDOW_MOMENTS))} (${length})`;
    const notes: string[] = [];
    const { totals, sampledKeys, operations, messages } = page;
    const { order } = this.#layout;
    const hidden = [
      this.#messages.tooMany && 'messages',
      order !== null && isTooDense(pen, order) && 'the order',
    ].filter(Boolean);
    if (hidden.length > 0) notes.push(`Zoom in to see ${hidden.join(' and ')}`);
    if (key === null && page.orders.some((one) => one.key !== null))
      notes.push('Choose a key to see the order that the checker found');
    if (operations.length < totals.operations) {
      const keys =
        sampledKeys === null ? '' : `: all those of ${count(sampledKeys.shown)} of ${plural(sampledKeys.total, 'key')}`;
      notes.push(`Showing ${plural(operations.length, 'operation')} of ${count(totals.operations)}${keys}`);
      if (page.anomalies.length > 0) notes.push('Failing keys and operations near anomalies have priority');
      notes.push('The map and the row “all operations” count every one');
    }
    if (messages.length < totals.messages) {
      const which = page.anomalies.length === 0 ? '' : ', those nearest to anomalies';
      notes.push(`${count(messages.length)} of ${count(totals.messages)} messages are kept${which}`);
    }
    const text = notes.length === 0 ? '' : `${notes.join('. ')}.`;
    if (this.#note.textContent !== text) this.#note.textContent = text;
  }
}
