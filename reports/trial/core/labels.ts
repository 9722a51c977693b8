/**
 * Places the labels in the picture of an anomaly, where each operation is a bar. The search is greedy: each label tries
 * a few positions around its bar and takes the cheapest, paying for distance, for omitted text, and for covering labels
 * or arrows.
 */

/** A bar in pixels. */
export interface Bar {
  readonly x: number;
  readonly end: number;
  readonly y: number;
}

/** An arrow between two bars, as the four [x, y] points of a cubic Bézier curve. */
export type Curve = readonly (readonly [number, number])[];

export interface BoundingBox {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** The pixel widths of a label's full and short forms. The short form leaves out the times. */
export interface LabelSize {
  readonly bar: Bar;
  readonly full: number;
  readonly short: number;
}

/** A 'full' label includes the times, a 'short' one omits them, and 'letter' shows only the operation's letter. */
export type LabelForm = 'full' | 'short' | 'letter';

export interface PlacedLabel {
  readonly x: number;
  readonly baseline: number;
  readonly form: LabelForm;
}

export const BAR_HEIGHT = 18;
const LABEL_HEIGHT = 15;
const LETTER_WIDTH = 17;
/** Points sampled on each arrow to detect collisions. */
const CURVE_SAMPLES = 40;
/** Placement costs, which weigh collisions against distance from the bar. */
const COST_OVER_LABEL = 60;
const COST_OVER_ARROW = 6;
const FORM_COSTS: { readonly [form in LabelForm]: number } = { full: 0, short: 9, letter: 40 };
const COST_SHIFTED = 3;
const COST_BELOW = 1;
const COST_ON_BAR = 4;
/** The cost of placing a letter next to another bar in its row, where it would seem to label the wrong bar. */
const COST_NEAR_OTHER_BAR = 20;

/** Returns a curve from the end of bar `a` to the start of bar `b`. */
export function buildArrowCurve(a: Bar, b: Bar): Curve {
  const y1 = a.y + BAR_HEIGHT / 2;
  const y2 = b.y + BAR_HEIGHT / 2;
  const x2 = b.x - 1;
  const bend = Math.max(10, Math.min(60, (x2 - a.end) / 2));
  return [
    [a.end, y1],
    [a.end + bend, y1],
    [x2 - bend, y2],
    [x2, y2],
  ];
}

/**
 * Places each label above or below its bar, within left..right. The label at `priorityIndex` is placed first, with its
 * text. Next come the other labels' letters, so that no text can cover them. Their texts are then added wherever they
 * fit. If the text fits nowhere, only the letter is drawn, on the bar itself if necessary.
 */
export function placeLabels(
  labels: readonly LabelSize[],
  curves: readonly Curve[],
  obstacles: readonly BoundingBox[],
  left: number,
  right: number,
  priorityIndex = -1,
): readonly PlacedLabel[] {
  const arrowPoints = curves.flatMap(sampleCurve);
  const fixedBoxes: readonly BoundingBox[] = [...obstacles, ...labels.map(({ bar }) => boxOf(bar))];
  const placed = new Map<number, Placement>();
  const findCheapest = (form: LabelForm, index: number, best: Placement | null): Placement | null => {
    const label = labels[index] as LabelSize;
    const others = [...placed].filter(([other]) => other !== index).map(([, { box }]) => box);
    for (const candidate of generateCandidates(form, label, left, right)) {
      const overlaps = [...(candidate.isOnBar ? others : [...fixedBoxes, ...others])].filter((other) =>
        isOverlapping(candidate.box, other),
      ).length;
      if (overlaps > 0 && form !== 'letter') continue;
      const letterX = candidate.x + LETTER_WIDTH / 2;
      const isNearOtherBar = labels.some(
        ({ bar }) => bar !== label.bar && bar.y === label.bar.y && bar.x < letterX && letterX < bar.end,
      );
      const cost =
        candidate.cost +
        (isNearOtherBar ? COST_NEAR_OTHER_BAR : 0) +
        overlaps * COST_OVER_LABEL +
        arrowPoints.filter((point) => isInside(point, candidate.box)).length * COST_OVER_ARROW;
      if (best === null || cost < best.cost) best = { ...candidate, cost };
    }
    return best;
  };
  const findCheapestWithText = (index: number, best: Placement | null): Placement | null =>
    findCheapest('short', index, findCheapest('full', index, best));
  const order = labels
    .map((_, index) => index)
    .sort((a, b) => Number(b === priorityIndex) - Number(a === priorityIndex) || a - b);
  for (const index of order) {
    const letter = findCheapest('letter', index, null);
    if (letter === null) throw new Error('a letter has at least one place');
    placed.set(index, index === priorityIndex ? (findCheapestWithText(index, null) ?? letter) : letter);
  }
  for (const index of order) placed.set(index, findCheapestWithText(index, placed.get(index) ?? null) as Placement);
  return labels.map((_, index) => {
    const { x, baseline, form } = placed.get(index) as Placement;
    return { x, baseline, form };
  });
}

interface Placement extends PlacedLabel {
  readonly box: BoundingBox;
  readonly cost: number;
  readonly isOnBar: boolean;
}

function* generateCandidates(
  form: LabelForm,
  { bar, full, short }: LabelSize,
  left: number,
  right: number,
): Generator<Placement> {
  const width = form === 'full' ? full : form === 'short' ? short : LETTER_WIDTH;
  const rightmost = Math.max(left, right - width);
  const buildPlacement = (start: number, baseline: number, cost: number, isOnBar: boolean): Placement => {
    const x = Math.min(Math.max(start, left), rightmost);
    const box = { x, y: baseline - LABEL_HEIGHT + 3, width, height: LABEL_HEIGHT };
    const shiftCost = x === bar.x || isOnBar ? 0 : COST_SHIFTED + Math.abs(x - bar.x) / 100;
    return { form, x, baseline, box, isOnBar, cost: cost + FORM_COSTS[form] + shiftCost };
  };
  for (const start of [bar.x, bar.end - width, bar.end + 8, bar.x - width - 8]) {
    yield buildPlacement(start, bar.y - 6, 0, false);
    yield buildPlacement(start, bar.y + BAR_HEIGHT + 13, COST_BELOW, false);
  }
  const middle = bar.x + (bar.end - bar.x - width) / 2;
  if (form === 'letter' && bar.end - bar.x > width)
    yield buildPlacement(middle, bar.y + BAR_HEIGHT / 2 + 4, COST_ON_BAR, true);
}

function boxOf({ x, end, y }: Bar): BoundingBox {
  return { x, y, width: end - x, height: BAR_HEIGHT };
}

function isOverlapping(a: BoundingBox, b: BoundingBox): boolean {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
}

function isInside([x, y]: readonly [number, number], box: BoundingBox): boolean {
  return x > box.x - 2 && x < box.x + box.width + 2 && y > box.y - 1 && y < box.y + box.height + 1;
}

function sampleCurve(curve: Curve): (readonly [number, number])[] {
  const [a, b, c, d] = curve as readonly [Curve[0], Curve[0], Curve[0], Curve[0]];
  if (a === undefined || b === undefined || c === undefined || d === undefined) return [];
  return Array.from({ length: CURVE_SAMPLES + 1 }, (_, i) => {
    const t = i / CURVE_SAMPLES;
    const coordinate = (n: 0 | 1): number =>
      (1 - t) ** 3 * a[n] + 3 * (1 - t) ** 2 * t * b[n] + 3 * (1 - t) * t ** 2 * c[n] + t ** 3 * d[n];
    return [coordinate(0), coordinate(1)] as const;
  });
}
