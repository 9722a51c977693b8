/** Measures the labels of a page in the browser. The code is in strings, because tests have no DOM types. */

import type { Page } from 'playwright-core';

interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

export interface Label extends Box {
  readonly text: string;
  /** Labels of the same picture must not overlap. */
  readonly picture: string;
  /** What it must stay within. */
  readonly frame: Box;
}

/** Run it before the page's own scripts. Each canvas then keeps the labels of its latest frame. */
export const RECORD_CANVAS_LABELS = `{
  const { prototype } = CanvasRenderingContext2D;
  const { fillRect, fillText, clearRect } = prototype;
  const forgetIfCovered = (draw) => function (x, y, width, height) {
    if (width >= this.canvas.clientWidth && height >= this.canvas.clientHeight) this.canvas.labels = [];
    draw.call(this, x, y, width, height);
  };
  prototype.fillRect = forgetIfCovered(fillRect);
  prototype.clearRect = forgetIfCovered(clearRect);
  prototype.fillText = function (text, x, y) {
    const size = this.measureText(text);
    const corners = [
      { x: x - size.actualBoundingBoxLeft, y: y - size.actualBoundingBoxAscent },
      { x: x + size.actualBoundingBoxRight, y: y + size.actualBoundingBoxDescent },
    ].map((corner) => this.getTransform().transformPoint(corner));
    const [left, right] = corners.map(({ x }) => x).sort((a, b) => a - b);
    const [top, bottom] = corners.map(({ y }) => y).sort((a, b) => a - b);
    if (text !== '') this.canvas.labels?.push({ text: String(text), left, right, top, bottom });
    fillText.call(this, text, x, y);
  };
}`;

const LIST_LABELS = `(() => {
  const boxOf = (element) => element.getBoundingClientRect().toJSON();
  const findVisible = (selector, root = document) => [...root.querySelectorAll(selector)].filter((one) => one.checkVisibility());
  // The box of a text has room for accents above and below, which may overlap.
  const shrink = (box) => ({ ...box, top: box.top + 2, bottom: box.bottom - 2 });
  const inPictures = findVisible('svg.core').flatMap((svg, position) =>
    [...svg.querySelectorAll('text')].filter(({ textContent }) => textContent !== '').map((text) => {
      const box = shrink(boxOf(text));
      const bar = text.parentNode.querySelector(':scope.role > rect, :scope > rect.block');
      const beginsInBar = bar !== null && box.left < boxOf(bar).right;
      return { ...box, text: text.textContent, picture: 'picture ' + position, frame: boxOf(beginsInBar ? bar : svg) };
    }),
  );
  const inDiagrams = findVisible('.sequence .names').flatMap((names, position) =>
    findVisible('.side-by-side b > *, .name-row b', names).map((name) => {
      const range = document.createRange();
      range.selectNodeContents(name);
      return { ...shrink(boxOf(range)), text: name.textContent || 'disk', picture: 'diagram ' + position, frame: boxOf(names) };
    }),
  );
  const onCanvases = findVisible('canvas').flatMap((canvas, position) => {
    // The timeline's rows scroll out of sight at the bottom.
    const frame = { left: 0, right: canvas.width, top: 0, bottom: canvas.closest('.timeline-scroll') ? 1e9 : canvas.height };
    return (canvas.labels ?? []).map((label) => ({ ...label, picture: 'canvas ' + position, frame }));
  });
  return [...inPictures, ...inDiagrams, ...onCanvases];
})()`;

export const listLabels = (page: Page): Promise<Label[]> => page.evaluate<Label[]>(LIST_LABELS);

/** Boxes are rounded to pixels. */
const TOLERANCE = 1;

/** One line for each label that spills out of its frame, and for each two that overlap. */
export function findLabelFaults(labels: readonly Label[]): string[] {
  const spills = ({ left, right, top, bottom, frame }: Label): boolean =>
    Math.max(frame.left - left, right - frame.right, frame.top - top, bottom - frame.bottom) > TOLERANCE;
  const overlap = (a: Label, b: Label): boolean =>
    a.picture === b.picture &&
    Math.min(a.right - b.left, b.right - a.left, a.bottom - b.top, b.bottom - a.top) > TOLERANCE;
  return labels.flatMap((label, position) => [
    ...(spills(label) ? [`${label.picture}: “${label.text}” spills`] : []),
    ...labels
      .slice(position + 1)
      .filter((other) => overlap(label, other))
      .map((other) => `${label.picture}: “${label.text}” overlaps “${other.text}”`),
  ]);
}
