/** The minimap shows operation counts over the whole trial. Dragging its frame moves the timeline's window. */

import { createElement } from '../element.ts';
import type { TimelineModel } from '../model.ts';
import type { Palette } from '../palette.ts';
import { shadeFaults } from './fault-bands.ts';
import { gutterWidthOf, RIGHT_MARGIN } from './layout.ts';
import { drawText, FONT } from './pen.ts';
import type { View } from './view.ts';

const HEIGHT = 58;

export class Minimap {
  readonly element: HTMLCanvasElement;
  readonly #model: TimelineModel;
  readonly #view: View;
  readonly #backdrop = document.createElement('canvas');
  #backdropPalette: Palette | null = null;

  constructor(model: TimelineModel, view: View) {
    this.#model = model;
    this.#view = view;
    this.element = createElement('canvas', {
      class: 'map',
      role: 'img',
      'aria-label': 'Map of the whole trial; a frame marks the part shown in the timeline',
    });
    // During a drag, the distance from the window's start to the pointer.
    let dragOffsetNs: number | null = null;
    const timeAt = (event: PointerEvent): number => {
      const box = this.element.getBoundingClientRect();
      const gutter = gutterWidthOf(model, box.width);
      return ((event.clientX - box.left - gutter) / (box.width - gutter - RIGHT_MARGIN)) * model.end;
    };
    const move = (event: PointerEvent): void => {
      if (dragOffsetNs === null) return;
      const { from, to } = view.state;
      const start = timeAt(event) - dragOffsetNs;
      view.setWindow(start, start + (to - from));
    };
    this.element.addEventListener('pointerdown', (event) => {
      const { from, to } = view.state;
      const pointerTime = timeAt(event);
      dragOffsetNs = pointerTime >= from && pointerTime <= to ? pointerTime - from : (to - from) / 2;
      this.element.setPointerCapture(event.pointerId);
      move(event);
    });
    this.element.addEventListener('pointermove', move);
    this.element.addEventListener('pointerup', () => {
      dragOffsetNs = null;
    });
  }

  draw(palette: Palette): void {
    const width = Math.max(320, this.element.parentElement?.clientWidth ?? 800);
    const ratio = window.devicePixelRatio || 1;
    const pixelWidth = Math.round(width * ratio);
    const pixelHeight = Math.round(HEIGHT * ratio);
    if (this.element.width !== pixelWidth) {
      this.element.width = pixelWidth;
      this.element.height = pixelHeight;
      this.element.style.width = `${width}px`;
      this.element.style.height = `${HEIGHT}px`;
    }
    const context = this.element.getContext('2d');
    if (context === null) return;
    const backdrop = this.#backdrop;
    if (backdrop.width !== pixelWidth || this.#backdropPalette !== palette) {
      backdrop.width = pixelWidth;
      backdrop.height = pixelHeight;
      this.#backdropPalette = palette;
      const backdropContext = backdrop.getContext('2d');
      if (backdropContext === null) return;
      backdropContext.setTransform(ratio, 0, 0, ratio, 0, 0);
      this.#drawBackdrop(backdropContext, palette, width);
    }
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.drawImage(backdrop, 0, 0, width, HEIGHT);
    const { from, to } = this.#view.state;
    if (to - from >= this.#model.end) return;
    const gutter = gutterWidthOf(this.#model, width);
    const scale = (width - gutter - RIGHT_MARGIN) / this.#model.end;
    const left = gutter + from * scale;
    const right = gutter + to * scale;
    context.fillStyle = palette.surface;
    context.globalAlpha = 0.6;
    context.fillRect(gutter, 0, left - gutter, HEIGHT);
    context.fillRect(right, 0, width - RIGHT_MARGIN - right, HEIGHT);
    context.globalAlpha = 1;
    context.strokeStyle = palette.ink;
    context.lineWidth = 1.5;
    context.strokeRect(left, 0.75, Math.max(3, right - left), HEIGHT - 1.5);
  }

  /** Draws the static part: everything except the window's frame. */
  #drawBackdrop(context: CanvasRenderingContext2D, palette: Palette, width: number): void {
    context.fillStyle = palette.surface;
    context.fillRect(0, 0, width, HEIGHT);
    const { series, anomalies } = this.#model.page;
    const gutter = gutterWidthOf(this.#model, width);
    const x = (time: number): number => gutter + (time * (width - gutter - RIGHT_MARGIN)) / this.#model.end;
    context.fillStyle = palette.fault;
    shadeFaults(context, this.#model, x, 2, 5);
    const peak = Math.max(1, ...series.ok.map((n, i) => n + (series.fail[i] ?? 0) + (series.info[i] ?? 0)));
    series.ok.forEach((ok, i) => {
      let y = HEIGHT - 4;
      const left = x(i * series.binNs);
      const barWidth = Math.max(0.5, Math.min(width - RIGHT_MARGIN, x((i + 1) * series.binNs)) - left - 0.4);
      for (const [amount, colour] of [
        [ok, palette.ok],
        [series.info[i] ?? 0, palette.info],
        [series.fail[i] ?? 0, palette.fail],
      ] as const) {
        if (amount === 0) continue;
        const barHeight = Math.max(1, (amount / peak) * (HEIGHT - 16));
        y -= barHeight;
        context.fillStyle = colour;
        context.fillRect(left, y, barWidth, barHeight);
      }
    });
    context.fillStyle = palette.bad;
    for (const anomaly of anomalies) context.fillRect(x(anomaly.at) - 1, 0, 2, HEIGHT);
    context.font = FONT;
    context.fillStyle = palette.muted;
    drawText(context, 'whole trial', 6, HEIGHT / 2 + 4);
  }
}
