/** Shows the few log lines that belong to a selected operation, or to a node at some time. */

import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { LogLine } from '../../history/trial-records.ts';
import { listNamedKeys } from '../log/entries.ts';
import { firstOf, type SimilarLines, toExcerptRow } from '../log/excerpt-row.ts';
import { createWordMatcher, toWireKeys } from '../log/filter.ts';
import { findNearestLines } from '../log/nearest.ts';
import { countSimilarLines, templateOf } from '../log/repeats.ts';
import type { PageData } from '../trial/page-data/page-data.ts';
import { createElement } from './element.ts';

export interface LogFocus {
  readonly node: string | null;
  readonly from: number;
  readonly to: number;
  readonly keys?: readonly string[];
}

const AROUND_NS = 500e6;
const ROWS_MAX = 12;
const KEY_ROWS_MAX = 4;
const NEAREST_ROWS_MAX = 6;

export function createOperationLog(page: PageData, operation: Operation): HTMLElement | null {
  const { node, invokedAt } = operation;
  return createNodeLog(page, { node, from: invokedAt, to: endTimeOf(operation), keys: listNamedKeys(operation) });
}

/** Shows any node's lines that name a key or are nearest, and the rarest lines of `node`. Null if there are none. */
export function createNodeLog({ logs, trial }: PageData, { node, from, to, keys = [] }: LogFocus): HTMLElement | null {
  const distance = ({ at }: LogLine): number => Math.max(0, from - at, at - to);
  const namesKey = createWordMatcher(toWireKeys(keys, trial.system));
  const nearby = logs.filter((line) => distance(line) <= AROUND_NS);
  const keyLines = nearby.filter(({ text }) => namesKey(text)).sort((a, b) => distance(a) - distance(b));
  const nearest = findNearestLines(nearby, to, NEAREST_ROWS_MAX, ({ text }) => !namesKey(text));
  const nodeLines = nearby.filter((line) => line.node === node && !namesKey(line.text) && !nearest.includes(line));
  const frequency = (lines: SimilarLines): number => countSimilarLines(logs, firstOf(lines));
  const rarestFirst = [...Map.groupBy(nodeLines, templateOf).values()].sort(
    (a, b) => frequency(a) - frequency(b) || distance(firstOf(a)) - distance(firstOf(b)),
  );
  const singleLines = [...keyLines.slice(0, KEY_ROWS_MAX), ...nearest];
  const rows = [...singleLines.map((line) => [line]), ...rarestFirst]
    .slice(0, ROWS_MAX)
    .sort((a, b) => nearby.indexOf(firstOf(a)) - nearby.indexOf(firstOf(b)));
  return rows.length === 0 ? null : createElement('div', { class: 'excerpt entries' }, ...rows.map(createRow));
}

function createRow(lines: SimilarLines): HTMLElement {
  const { time, node, message, note, raw } = toExcerptRow(lines);
  const summary = createElement('summary', {}, `${time}  ${node}  ${message}  `, createElement('small', {}, note));
  return createElement('details', {}, summary, createElement('samp', {}, raw));
}
