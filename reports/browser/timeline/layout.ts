/** Positions the timeline's rows: faults, nodes with their messages, then clients. Heights are in CSS pixels. */

import { isAboutKey } from '../../../history/declarations/keys-and-values.ts';
import type { Operation } from '../../../history/operation.ts';
import { formatCount } from '../../../runtime/text.ts';
import { measureText } from '../../text-layout.ts';
import { formatKeyName } from '../../wording.ts';
import { findTimedOrder, type TimedOrder } from '../linearization-points.ts';
import type { TimelineModel } from '../model.ts';
import type { ViewState } from './view.ts';

/** The width of the column of row labels. It grows with the nodes' names, which wrap if it can grow no further. */
export function gutterWidthOf({ nodes }: TimelineModel, width: number): number {
  const needed = Math.max(0, ...nodes.map((node) => measureText(node))) + 10;
  return Math.max(width < 560 ? 72 : 118, Math.min(needed, Math.round(width * GUTTER_SHARE_MAX)));
}

const GUTTER_SHARE_MAX = 0.38;
export const RIGHT_MARGIN = 8;
export const AXIS_HEIGHT = 24;
const HEADING_HEIGHT = 22;
const FAULT_ROW_HEIGHT = 22;
const NODE_ROW_HEIGHT = 36;
const DENSITY_ROW_HEIGHT = 40;
/** The height of a row whose bars can hold a label. */
const LABELLED_ROW_HEIGHT = 22;
const BOTTOM_MARGIN = 8;

export type TimelineRow = { readonly y: number; readonly height: number } & (
  | { readonly kind: 'heading'; readonly text: string; readonly ofNodes?: true }
  | { readonly kind: 'faults'; readonly fault: string }
  | { readonly kind: 'node'; readonly node: string }
  | { readonly kind: 'density' }
  | { readonly kind: 'states'; readonly order: TimedOrder }
  /** The proof's operations in the lane below, in order of time. */
  | { readonly kind: 'captions'; readonly operations: readonly Operation[] }
  | { readonly kind: 'lane'; readonly lane: number }
);

export interface TimelineLayout {
  readonly rows: readonly TimelineRow[];
  /** The y of the middle of each node's row. */
  readonly nodeRows: ReadonlyMap<string, number>;
  readonly laneRows: ReadonlyMap<number, TimelineRow>;
  /** The operations that have a caption. */
  readonly proof: ReadonlySet<Operation>;
  /** The linearization order to draw, or null. */
  readonly order: TimedOrder | null;
  readonly height: number;
}

type RowContent = TimelineRow extends infer R ? (R extends TimelineRow ? Omit<R, 'y' | 'height'> : never) : never;

/** Clients that used the focused key come first. Among those, clients in a proof go on top. */
export function layOutTimeline(model: TimelineModel, { key, anomaly, showsOrder }: ViewState): TimelineLayout {
  const rows: TimelineRow[] = [];
  let y = AXIS_HEIGHT;
  const addRow = (height: number, content: RowContent): void => {
    rows.push({ ...content, y, height } as TimelineRow);
    y += height;
  };
  if (model.faultKinds.length > 0) {
    addRow(HEADING_HEIGHT, { kind: 'heading', text: 'faults' });
    for (const fault of model.faultKinds) addRow(FAULT_ROW_HEIGHT, { kind: 'faults', fault });
  }
  if (model.spans.size > 0) {
    addRow(HEADING_HEIGHT, { kind: 'heading', text: 'nodes', ofNodes: true });
    for (const node of model.nodes) addRow(NODE_ROW_HEIGHT, { kind: 'node', node });
  }
  const { density, operations, totals } = model.page;
  if (density !== null && operations.length < totals.operations) {
    addRow(HEADING_HEIGHT, {
      kind: 'heading',
      text: `all ${formatCount(totals.operations)} operations, by end time`,
    });
    addRow(DENSITY_ROW_HEIGHT, { kind: 'density' });
  }
  const order = showsOrder ? findTimedOrder(model, key) : null;
  if (order !== null) {
    addRow(HEADING_HEIGHT, {
      kind: 'heading',
      text: `the ${order.stuck === null ? '' : 'longest '}order that the checker found`,
    });
    addRow(LABELLED_ROW_HEIGHT, { kind: 'states', order });
  }
  const proof = findProofOperations(model, anomaly);
  const captions = Map.groupBy(proof, ({ process }) => model.laneOf.get(process));
  const addLanes = (text: string, lanes: readonly number[], height: number): void => {
    if (lanes.length > 0) addRow(HEADING_HEIGHT, { kind: 'heading', text });
    for (const lane of lanes.toSorted((a, b) => Number(captions.has(b)) - Number(captions.has(a)))) {
      const operations = captions.get(lane);
      if (operations !== undefined) addRow(LABELLED_ROW_HEIGHT, { kind: 'captions', operations });
      addRow(operations === undefined ? height : LABELLED_ROW_HEIGHT, { kind: 'lane', lane });
    }
  };
  const allLanes = model.lanes.map((_, lane) => lane);
  const lanesUsingKey = allLanes.filter(
    (lane) => key !== null && model.lanes[lane]?.operations.some((operation) => isAboutKey(operation, key)),
  );
  const otherLanes = allLanes.filter((lane) => !lanesUsingKey.includes(lane));
  addLanes(`clients that used ${formatKeyName(key)}`, lanesUsingKey, LABELLED_ROW_HEIGHT);
  addLanes(lanesUsingKey.length > 0 ? 'other clients' : 'clients', otherLanes, laneHeight(allLanes.length));
  const nodeRows = new Map(rows.flatMap((row) => (row.kind === 'node' ? [[row.node, row.y + row.height / 2]] : [])));
  const laneRows = new Map(rows.flatMap((row) => (row.kind === 'lane' ? [[row.lane, row]] : [])));
  return { rows, nodeRows, laneRows, proof: new Set(proof), order, height: y + BOTTOM_MARGIN };
}

/** The operations that the report's proof names by a letter, and the core of the anomaly that was shown last. */
function findProofOperations({ page, byIndex }: TimelineModel, anomaly: number): readonly Operation[] {
  const indexes = new Set([...page.letters, ...(page.anomalies[anomaly]?.core ?? [])]);
  return [...indexes].flatMap((index) => byIndex.get(index) ?? []).sort((a, b) => a.invokedAt - b.invokedAt);
}

function laneHeight(lanes: number): number {
  if (lanes <= 16) return LABELLED_ROW_HEIGHT;
  return lanes <= 64 ? 14 : 9;
}

export function rowAt(layout: TimelineLayout, y: number): TimelineRow | null {
  return layout.rows.find((row) => row.y <= y && y < row.y + row.height) ?? null;
}
