/**
 * Shows the timeline's window and cursor over a chart. They are DOM elements, so moving them does not redraw the chart.
 */

import type { Chart } from 'chart.js';
import { createElement } from './element.ts';
import type { ViewState } from './timeline/view.ts';

export class ChartOverlay {
  readonly #frame = createElement('div', { class: 'chart-window', hidden: '' });
  readonly #cursor = createElement('div', { class: 'chart-cursor', hidden: '' });

  constructor(box: HTMLElement) {
    box.append(this.#frame, this.#cursor);
  }

  /** Positions the window and the cursor over a chart that is already drawn. */
  update({ chartArea, scales }: Pick<Chart, 'chartArea' | 'scales'>, { from, to, cursor }: ViewState): void {
    const { x } = scales;
    if (x === undefined) return;
    // Hide the frame when the window covers the whole trial: it would look like a data line at the chart's top.
    this.#frame.hidden = (to - from) / 1e9 >= x.max;
    const left = x.getPixelForValue(from / 1e9);
    this.#frame.style.left = `${left}px`;
    this.#frame.style.width = `${Math.max(2, x.getPixelForValue(to / 1e9) - left)}px`;
    for (const part of [this.#frame, this.#cursor]) {
      part.style.top = `${chartArea.top}px`;
      part.style.height = `${chartArea.height}px`;
    }
    this.#cursor.hidden = cursor === null;
    if (cursor !== null) this.#cursor.style.left = `${x.getPixelForValue(cursor / 1e9)}px`;
  }
}
