/** Positions the timeline's rows: faults, nodes with their messages, then clients. Heights are in CSS pixels. */

import { groupBy } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { count, keyName } from '../../wording.ts';
import type { Model } from '../model.ts';
import { orderOf, type TimedOrder } from '../order.ts';
import type { ViewState } from './view.ts';

/** The width of the rows' names. A phone cannot spare much. */
export const gutterOf = (width: number): number => (width < 560 ? 72 : 118);
/** The margin at the right. */
export const RIGHT = 8;
export const AXIS = 24;
const HEADING = 22;
const FAULT = 22;
const NODE = 34;
const DENSITY = 40;
/** The height of a row whose bars can hold a label. */
const LABELLED = 22;
const FOOT = 8;

export type Row = { readonly y: number; readonly height: number } & (
  | { readonly kind: 'heading'; readonly text: string; readonly ofNodes?: true }
  | { readonly kind: 'faults'; readonly fault: string }
  | { readonly kind: 'node'; readonly node: string }
  | { readonly kind: 'density' }
  | { readonly kind: 'states'; readonly order: TimedOrder }
  /** The proof's operations in the lane below, in order of time. */
  | { readonly kind: 'captions'; readonly operations: readonly Operation[] }
  | { readonly kind: 'lane'; readonly lane: number }
);

export interface Layout {
  readonly rows: readonly Row[];
  /** The y of the middle of each node's row. */
  readonly nodeRows: ReadonlyMap<string, number>;
  readonly laneRows: ReadonlyMap<number, Row>;
  /** The operations that have a caption. */
  readonly proof: ReadonlySet<Operation>;
  /** Null if none is drawn. */
  readonly order: TimedOrder | null;
  readonly height: number;
}

type RowPart = Row extends infer R ? (R extends Row ? Omit<R, 'y' | 'height'> : never) : never;

/** Clients that used the focused key come first. Among those, clients in a proof go on top. */
export function layoutOf(model: Model, { key, anomaly, showsOrder }: ViewState): Layout {
  const rows: Row[] = [];
  let y = AXIS;
  const add = (height: number, part: RowPart): void => {
    rows.push({ ...part, y, height } as Row);
    y += height;
  };
  if (model.faultKinds.length > 0) {
    add(HEADING, { kind: 'heading', text: 'faults' });
    for (const fault of model.faultKinds) add(FAULT, { kind: 'faults', fault });
  }
  if (model.spans.size > 0) {
    add(HEADING, { kind: 'heading', text: 'nodes', ofNodes: true });
    for (const node of model.nodes) add(NODE, { kind: 'node', node });
  }
  const { density, operations, totals } = model.page;
  if (density !== null && operations.length < totals.operations) {
    add(HEADING, {
      kind: 'heading',
      text: `all ${count(totals.operations)} operations, by end time`,
    });
    add(DENSITY, { kind: 'density' });
  }
  const order = showsOrder ? orderOf(model, key) : null;
  if (order !== null) {
    add(HEADING, {
      kind: 'heading',
      text: `the ${order.stuck === null ? '' : 'longest '}order that the checker found`,
    });
    add(LABELLED, { kind: 'states', order });
  }
  const proof = proofOf(model, anomaly);
  const captions = groupBy(proof, ({ process }) => model.laneOf.get(process));
  const addLanes = (text: string, lanes: readonly number[], height: number): void => {
    if (lanes.length > 0) add(HEADING, { kind: 'heading', text });
    for (const lane of lanes.toSorted((a, b) => Number(captions.has(b)) - Number(captions.has(a)))) {
      const operations = captions.get(lane);
      if (operations !== undefined) add(LABELLED, { kind: 'captions', operations });
      add(operations === undefined ? height : LABELLED, { kind: 'lane', lane });
    }
  };
  const all = model.lanes.map((_, lane) => lane);
  const users = all.filter((lane) => key !== null && model.lanes[lane]?.operations.some((one) => one.key === key));
  const others = all.filter((lane) => !users.includes(lane));
  addLanes(`clients that used ${keyName(key)}`, users, LABELLED);
  addLanes(users.length > 0 ? 'other clients' : 'clients', others, laneHeight(all.length));
  const nodeRows = new Map(rows.flatMap((row) => (row.kind === 'node' ? [[row.node, row.y + row.height / 2]] : [])));
  const laneRows = new Map(rows.flatMap((row) => (row.kind === 'lane' ? [[row.lane, row]] : [])));
  return { rows, nodeRows, laneRows, proof: new Set(proof), order, height: y + FOOT };
}

/** The operations that have a letter, and those of the anomaly that was shown last. */
function proofOf({ page, byIndex }: Model, anomaly: number): readonly Operation[] {
  const indexes = new Set([...page.letters, ...(page.anomalies[anomaly]?.core ?? [])]);
  return [...indexes].flatMap((index) => byIndex.get(index) ?? []).sort((a, b) => a.invokedAt - b.invokedAt);
}

function laneHeight(lanes: number): number {
  if (lanes <= 16) return LABELLED;
  return lanes <= 64 ? 14 : 9;
}

export function rowAt(layout: Layout, y: number): Row | null {
  return layout.rows.find((row) => row.y <= y && y < row.y + row.height) ?? null;
}
