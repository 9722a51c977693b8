/** A trial's log tells all its records as lines of one form. `ordeal logs`, the report and its script share this. */

import { ended, type Operation } from '../../history/operation.ts';
import type { LogLine, MessageRecord, NodeEvent } from '../../history/trial-records.ts';
import { oneLine, visible } from '../../runtime/visible.ts';
import { field, textField } from '../json-field.ts';
import { duration } from '../times.ts';
import { showsNoEffect } from '../trial/faults/words.ts';
import { contentOf, fateOf, timeOf } from '../trial/messages/content.ts';
import { offsetOf } from '../trial/nodes/timeline.ts';
import type { PageAnomaly, PageFault } from '../trial/page-data/page-data.ts';
import { asked, client, isRead, keyWords, shortened } from '../wording.ts';

export const ENTRY_KINDS = ['log', 'client', 'fault', 'node', 'message', 'anomaly'] as const;
export type EntryKind = (typeof ENTRY_KINDS)[number];

export interface LogEntry {
  readonly at: number;
  readonly kind: EntryKind;
  /** Null if it concerns the whole system. */
  readonly node: string | null;
  readonly text: string;
  /** The keys of an operation or an anomaly. */
  readonly keys?: readonly string[];
  /** The sender of a message. */
  readonly from?: string;
  /** The node's process starts. */
  readonly isStart?: boolean;
}

/** A node's first lines usually say what it has recovered. */
export const LINES_AFTER_START = 3;
const RESULT_CHARS_MAX = 300;
/** The nodes' own events say when these faults end. */
const STOPS = ['kill', 'power', 'pause'];

export const inTimeOrder = <T extends { readonly at: number }>(items: readonly T[]): T[] =>
  items.toSorted((a, b) => a.at - b.at);

export function lineEntry({ at, node, level, text }: LogLine): LogEntry {
  return { at, kind: 'log', node, text: level === 'info' ? text : `[${level}] ${text}` };
}

export function keysOf({ f, key, value }: Operation): string[] {
  const steps = f === 'txn' && Array.isArray(value) ? value.filter(Array.isArray) : [];
  return [...(key === null ? [] : [key]), ...steps.map(([, stepKey]) => String(stepKey))];
}

export function callEntry(operation: Operation): LogEntry {
  return clientEntry(operation, operation.invokedAt, `calls ${asked(operation)}`);
}

export function answerEntry(operation: Operation): LogEntry {
  const { outcome, result, error } = operation;
  const hasResult = outcome === 'ok' && (result !== null || isRead(operation));
  const answer = hasResult ? ` → ${shortened(JSON.stringify(result), RESULT_CHARS_MAX)}` : '';
  const why = error === null ? '' : ` (${shortened(error, RESULT_CHARS_MAX)})`;
  return clientEntry(operation, ended(operation), `${outcome}: ${asked(operation)}${answer}${why}`);
}

function clientEntry(operation: Operation, at: number, text: string): LogEntry {
  return { at, kind: 'client', node: operation.node, text: `${client(operation)} ${text}`, keys: keysOf(operation) };
}

/** A message stands where it arrived, and a lost one where it was sent. */
export function messageEntry(message: MessageRecord): LogEntry {
  const { from, to, type, arrivedAt } = message;
  const fate = arrivedAt === null ? `, ${fateOf(message)}` : '';
  const text = `${from} → ${to}${fate}: ${type} ${JSON.stringify(contentOf(message))}`;
  return { at: timeOf(message), kind: 'message', node: to, from, text };
}

export function anomalyEntry({ at, title, key }: Pick<PageAnomaly, 'at' | 'title' | 'key'>): LogEntry {
  const entry = { at, kind: 'anomaly', node: null, text: title } as const;
  return key === null ? entry : { ...entry, text: `${title} (${keyWords(key)})`, keys: key.split(', ') };
}

export function faultEntries(periods: readonly PageFault[]): LogEntry[] {
  const entry = (at: number, text: string): LogEntry => ({ at, kind: 'fault', node: null, text });
  const entries = periods.flatMap((period) => {
    const { kind, startedAt, endedAt, words } = period;
    if (endedAt === null) return [entry(startedAt, words)];
    const effect = showsNoEffect(period) ? ' (no effect seen)' : '';
    const start = entry(startedAt, `${words}, for ${duration(endedAt - startedAt)}${effect}`);
    return STOPS.includes(kind) ? [start] : [start, entry(endedAt, `end of the ${words}`)];
  });
  return inTimeOrder(entries);
}

/** Leaves out a status or a clock that has not changed. */
export function nodeEntries(events: readonly NodeEvent[]): LogEntry[] {
  const statuses = new Map<string, string>();
  const offsets = new Map<string, number>();
  return inTimeOrder(events).flatMap((event): LogEntry[] => {
    const { at, node, kind, role } = event;
    const text = eventWords(event);
    if (kind === 'status' && (role === null || statuses.get(node) === text)) return [];
    if (kind === 'clock' && (offsets.get(node) ?? 0) === clockOffset(event)) return [];
    if (kind === 'status' || kind === 'started') statuses.set(node, text);
    if (kind === 'clock') offsets.set(node, clockOffset(event));
    return [{ at, kind: 'node', node, text, isStart: kind === 'started' }];
  });
}

const clockOffset = (event: NodeEvent): number => Math.round(offsetOf(event) ?? 0);

function eventWords(event: NodeEvent): string {
  const { kind, role, term, detail } = event;
  switch (kind) {
    case 'status':
      return term === null ? `is ${role}` : `is ${role} in term ${term}`;
    case 'exited': {
      const code = field(detail, 'code');
      const how = textField(detail, 'signal') ?? (typeof code === 'number' ? `exit code ${code}` : code);
      const exited = typeof how === 'string' ? `exited (${how})` : 'exited';
      const dependency = textField(detail, 'faultedDependency');
      return dependency ? `${exited} after a fault on ${dependency}, and will be started again` : exited;
    }
    case 'clock': {
      const offset = clockOffset(event);
      return offset === 0
        ? 'clock is on time'
        : `clock is ${duration(Math.abs(offset))} ${offset > 0 ? 'ahead' : 'behind'}`;
    }
    default:
      return kind;
  }
}

/** Seconds, to the microsecond. */
export const timeColumn = (at: number): string => (at / 1e9).toFixed(6).padStart(10);

export const nodeColumnWidth = (nodes: readonly string[]): number => Math.max(2, ...nodes.map(({ length }) => length));

/** Each line of a text gets the columns, so that it survives `grep` and cannot pass for another entry. */
export function entryText({ at, kind, node, text }: LogEntry, nodeWidth: number): string {
  const columns = `${timeColumn(at)}  ${oneLine(node ?? '-').padEnd(nodeWidth)}  ${kind.padEnd(7)}  `;
  return `${columns}${visible(text).split('\n').join(`\n${columns}`)}\n`;
}
