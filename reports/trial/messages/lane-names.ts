/**
 * Names the lanes of a sequence diagram. Names that fit stand side by side above their lanes. Longer ones get a row
 * each, with a line that leads to the lane, so that no name is cut or turned.
 */

import { html, type Markup } from '../../escape.ts';
import { measureText } from '../../text-layout.ts';
import { formatNodeName } from '../nodes/describe.ts';

/** How far a disk is from its node, in lanes. The style sheet puts the icon at the same place. */
export const DISK_OFFSET = 0.45;
const DISK_ICON = html`<svg class="disk-icon" viewBox="0 0 12 14"><path d="M1 3a5 2 0 0 0 10 0a5 2 0 0 0-10 0v8a5 2 0 0 0 10 0v-8"/></svg>`;
const DISK_ICON_WIDTH = 12;
const GAP = 4;

/**
 * Classes of diagram.css, by the pixels that the lanes need for their names to stand side by side. `short` names fit a
 * phone, `medium` ones a desktop, and `long` ones a desktop with wider lanes.
 */
const SIZES = [
  { size: 'short', pixelsMax: 124 },
  { size: 'medium', pixelsMax: 245 },
  { size: 'long', pixelsMax: 400 },
] as const;

/** The x of a lane, whose number may have a fraction. */
export const locateLane = (lane: number, count: number): string => `${(((lane + 0.5) * 100) / count).toFixed(1)}%`;

/** `size` is a class for the whole diagram. */
export function renderLaneNames(
  lanes: readonly string[],
  disks: readonly string[],
): { readonly size: string; readonly names: Markup } {
  const pixels = lanes.length * measureLane(lanes, disks);
  const size = SIZES.find(({ pixelsMax }) => pixels <= pixelsMax)?.size ?? 'longest';
  const renderDisk = (lane: string): Markup | null => (disks.includes(lane) ? DISK_ICON : null);
  const sideBySide = html`<div class="side-by-side"><span class="lanes">${lanes.map((lane) => html`<b><span>${formatNodeName(lane)}</span>${renderDisk(lane)}</b>`)}</span></div>`;
  const rows = lanes.map((lane, position) => {
    const x = (at: number): string => locateLane(at, lanes.length);
    const begun = lanes.slice(0, position).map((_, at) => html`<line x1="${x(at)}" x2="${x(at)}" y1="0" y2="100%"/>`);
    const own = html`<line x1="${x(position)}" x2="${x(position)}" y1="8" y2="100%"/><line x1="${x(position)}" x2="100%" y1="8" y2="8"/>`;
    return html`<div class="name-row"><span class="lanes"><svg>${begun}${own}</svg></span><b>${formatNodeName(lane)}</b></div>`;
  });
  const names = html`<div class="names" aria-hidden="true">${size === 'longest' ? null : sideBySide}${size === 'short' ? null : rows}</div>`;
  return { size: `${size}-names`, names };
}

/** How wide a lane must be, so that no name touches its neighbour or a disk. */
function measureLane(lanes: readonly string[], disks: readonly string[]): number {
  const halves = lanes.map((lane) => measureText(formatNodeName(lane), 'bold') / 2);
  const toDisk = (half: number): number => half + GAP + DISK_ICON_WIDTH / 2;
  const widths = halves.flatMap((half, position) => {
    const next = halves[position + 1] ?? 0;
    const hasDisk = disks.includes(lanes[position] as string);
    return hasDisk ? [toDisk(half) / DISK_OFFSET, toDisk(next) / (1 - DISK_OFFSET)] : half + GAP + next;
  });
  // Only a phone has no room to the left of the first lane, and it shows no more than short names side by side.
  const [first = 0] = halves;
  return Math.max(...widths, Math.min(2 * first, (SIZES[0].pixelsMax + 1) / lanes.length));
}
