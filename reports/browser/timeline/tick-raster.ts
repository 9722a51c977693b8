/**
 * Draws operations that are too short for a bar directly as pixels. With 100,000 in view, one rectangle each would take
 * tens of thousands of drawing commands per frame. Instead, we compute three rows of pixels per lane and repeat them to
 * fill its height. The cost is then the same however many operations share a pixel.
 */

import type { Palette } from '../palette.ts';

/** A tick sets the bit at its outcome's index in OUTCOMES. Dimmed ticks add this offset to the index. */
const DIMMED_BIT_OFFSET = 3;
const OK_BIT = 0;
const FAIL_BIT = 1;
const INFO_BIT = 2;
/** Three outcomes, each full or dimmed, make six bits. */
const BIT_COMBINATIONS = 64;
/** Width of a tick, in CSS pixels. */
const TICK_WIDTH = 1.6;
const DIM_ALPHA = 0.3;

/** One array for each horizontal stripe of a lane. */
type Stripes = readonly [edge: Uint32Array, upper: Uint32Array, lower: Uint32Array];

const createStripes = (length: number): Stripes => [
  new Uint32Array(length),
  new Uint32Array(length),
  new Uint32Array(length),
];

export class TickRaster {
  readonly #canvas = document.createElement('canvas');
  readonly #context = this.#canvas.getContext('2d', { willReadFrequently: true }) as CanvasRenderingContext2D;
  #image = new ImageData(1, 1);
  #pixels = new Uint32Array(1);
  #columnBits = new Uint8Array(1);
  #rows = createStripes(1);
  /**
   * Maps each combination of bits to a pixel colour. A lane's edges, upper half and lower half each have their own
   * table.
   */
  #colourTables = createStripes(BIT_COMBINATIONS);
  #pixelRatio = 1;
  #hasPixels = false;

  /** Size in CSS pixels. */
  resize(width: number, height: number, ratio: number): void {
    const w = Math.max(1, Math.round(width * ratio));
    const h = Math.max(1, Math.round(height * ratio));
    this.#pixelRatio = ratio;
    if (this.#canvas.width === w && this.#canvas.height === h) return;
    this.#canvas.width = w;
    this.#canvas.height = h;
    this.#image = new ImageData(w, h);
    this.#pixels = new Uint32Array(this.#image.data.buffer);
    this.#columnBits = new Uint8Array(w);
    this.#rows = createStripes(w);
  }

  /** Ticks are short for fail, tall for info and medium for ok, so that they differ without colour. */
  recolour(palette: Palette): void {
    const ok = { bit: OK_BIT, ...this.#pixelsOf(palette.ok) };
    const fail = { bit: FAIL_BIT, ...this.#pixelsOf(palette.fail) };
    const info = { bit: INFO_BIT, ...this.#pixelsOf(palette.info) };
    // Where ticks share a pixel, a full one beats a dimmed one, and then the first of `outcomes` wins.
    const buildTable = (outcomes: readonly (Shades & { readonly bit: number })[]): Uint32Array => {
      const table = new Uint32Array(BIT_COMBINATIONS);
      for (let bits = 1; bits < BIT_COMBINATIONS; bits++) {
        const focused = outcomes.find(({ bit }) => (bits & (1 << bit)) !== 0);
        const dimmed = outcomes.find(({ bit }) => (bits & (1 << (bit + DIMMED_BIT_OFFSET))) !== 0);
        table[bits] = focused?.full ?? dimmed?.dim ?? 0;
      }
      return table;
    };
    this.#colourTables = [buildTable([info]), buildTable([info, ok]), buildTable([fail, info, ok])];
  }

  beginFrame(): void {
    if (this.#hasPixels) this.#pixels.fill(0);
    this.#hasPixels = false;
    this.#columnBits.fill(0);
  }

  /** Adds a tick to the current lane. `x` and `width` are in CSS pixels. */
  addTick(x: number, width: number, outcome: number, focused: boolean): void {
    const bit = 1 << (focused ? outcome : outcome + DIMMED_BIT_OFFSET);
    const ratio = this.#pixelRatio;
    const first = Math.max(0, Math.round(x * ratio));
    const end = Math.min(
      this.#columnBits.length,
      Math.max(first + Math.round(TICK_WIDTH * ratio), Math.round((x + width) * ratio)),
    );
    for (let column = first; column < end; column++)
      this.#columnBits[column] = (this.#columnBits[column] as number) | bit;
  }

  /** Fills a lane's rows with the ticks marked since the previous lane; `y` and `height` are in CSS pixels. */
  flushLane(y: number, height: number): void {
    const columns = this.#columnBits;
    const width = columns.length;
    const [edge, upper, lower] = this.#rows;
    const [edgeTable, upperTable, lowerTable] = this.#colourTables;
    for (let x = 0; x < width; x++) {
      const bits = columns[x] as number;
      edge[x] = edgeTable[bits] as number;
      upper[x] = upperTable[bits] as number;
      lower[x] = lowerTable[bits] as number;
    }
    columns.fill(0);
    this.#hasPixels = true;
    const rows = this.#pixels.length / width;
    const toPixelRow = (css: number): number => Math.min(rows, Math.max(0, Math.round(css * this.#pixelRatio)));
    const copy = (row: Uint32Array, from: number, to: number): void => {
      for (let line = toPixelRow(from); line < toPixelRow(to); line++) this.#pixels.set(row, line * width);
    };
    copy(edge, y + 1, y + 3);
    copy(upper, y + 3, y + height / 2);
    copy(lower, y + height / 2, y + height - 3);
    copy(edge, y + height - 3, y + height - 1);
  }

  /** Copies the raster onto a canvas at (left, top), pixel for pixel. */
  draw(context: CanvasRenderingContext2D, left: number, top: number): void {
    if (!this.#hasPixels) return;
    this.#context.putImageData(this.#image, 0, 0);
    const { width, height } = this.#canvas;
    context.imageSmoothingEnabled = false;
    context.drawImage(this.#canvas, left, top, width / this.#pixelRatio, height / this.#pixelRatio);
  }

  /** Converts a CSS colour in any notation to pixel values. */
  #pixelsOf(colour: string): Shades {
    const dot = document.createElement('canvas');
    dot.width = 1;
    dot.height = 1;
    const context = dot.getContext('2d', { willReadFrequently: true });
    if (context === null) return { full: 0, dim: 0 };
    context.fillStyle = colour;
    context.fillRect(0, 0, 1, 1);
    const { data } = context.getImageData(0, 0, 1, 1);
    const dimmed = new Uint8ClampedArray(data);
    dimmed[3] = 255 * DIM_ALPHA;
    return {
      full: new Uint32Array(data.buffer)[0] as number,
      dim: new Uint32Array(dimmed.buffer)[0] as number,
    };
  }
}

interface Shades {
  readonly full: number;
  readonly dim: number;
}
