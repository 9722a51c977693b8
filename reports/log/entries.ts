/**
 * Converts a trial's records (log lines, operations, messages, faults, node events, anomalies) to log entries of one
 * form, so that they can be merged by time. `ordeal logs`, the report and its script all use this.
 */

import { showsNoEffect } from '../../diagnosis/faults/nearby.ts';
import { type FaultPeriod, isStall } from '../../diagnosis/faults/periods.ts';
import { clockOffsetOf } from '../../diagnosis/nodes/timeline.ts';
import { listArgumentKeys } from '../../history/declarations/keys-and-values.ts';
import { isPlainRead } from '../../history/declarations/questions.ts';
import { IO_EVENT_KINDS, type IoEvent } from '../../history/io-events.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { LogLine, MessageRecord, NodeEvent } from '../../history/trial-records.ts';
import { escapeInvisible, escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { truncate } from '../../runtime/text.ts';
import { formatDuration } from '../times.ts';
import { faultNameOf } from '../trial/faults/describe.ts';
import { contentOf, describeUndelivered, timeOf } from '../trial/messages/content.ts';
import type { PageAnomaly } from '../trial/page-data/page-data.ts';
import { describeKey, describeRequest, formatClient, formatResultJson } from '../wording.ts';
import { prefixLevel } from './structured.ts';

export const ENTRY_KINDS = ['log', 'client', 'fault', 'node', 'message', 'anomaly', ...IO_EVENT_KINDS] as const;
export type EntryKind = (typeof ENTRY_KINDS)[number];

export interface TrialLogEntry {
  readonly at: number;
  readonly kind: EntryKind;
  /** Null if it concerns the whole system. */
  readonly node: string | null;
  readonly text: string;
  /** The keys of an operation or an anomaly. */
  readonly keys?: readonly string[];
  /** The sender of a message. */
  readonly from?: string;
  /** True for the entry that records the start of the node's process. */
  readonly isStart?: boolean;
  /** True if the node reports that it leads. */
  readonly isLeader?: boolean;
  /** For the start of a fault, when it ends. */
  readonly endsAt?: number;
  readonly operationIndex?: number;
  /** The log line as it was recorded. */
  readonly line?: LogLine;
  /** The whole I/O event, of whose bytes `text` may show only a part. */
  readonly event?: IoEvent;
}

/** How many lines to keep after a node starts, since they usually say what it has recovered. */
export const LINES_AFTER_START = 3;
const RESULT_CHARS_MAX = 300;

export const sortByTime = <T extends { readonly at: number }>(items: readonly T[]): T[] =>
  items.toSorted((a, b) => a.at - b.at);

export function toLineEntry(line: LogLine): TrialLogEntry {
  return { at: line.at, kind: 'log', node: line.node, text: prefixLevel(line.level, line.text), line };
}

/** The operation's key, and those in its argument. */
export const listNamedKeys = (operation: Operation): string[] => [
  ...(operation.key === null ? [] : [operation.key]),
  ...listArgumentKeys(operation),
];

export function toInvocationEntry(operation: Operation): TrialLogEntry {
  return toClientEntry(operation, operation.invokedAt, `calls ${describeRequest(operation)}`);
}

export function toCompletionEntry(operation: Operation): TrialLogEntry {
  const { outcome, result, error } = operation;
  const hasResult = outcome === 'ok' && (result !== null || isPlainRead(operation));
  const answer = hasResult ? ` → ${truncate(formatResultJson(result), RESULT_CHARS_MAX)}` : '';
  const errorNote = error === null ? '' : ` (${truncate(error, RESULT_CHARS_MAX)})`;
  return toClientEntry(
    operation,
    endTimeOf(operation),
    `${outcome}: ${describeRequest(operation)}${answer}${errorNote}`,
  );
}

function toClientEntry(operation: Operation, at: number, text: string): TrialLogEntry {
  return {
    at,
    kind: 'client',
    node: operation.node,
    text: `${formatClient(operation)} ${text}`,
    keys: listNamedKeys(operation),
    operationIndex: operation.index,
  };
}

/** A message is logged at the time it arrived, or, if it was lost, at the time it was sent. */
export function toMessageEntry(message: MessageRecord): TrialLogEntry {
  const { from, to, type, arrivedAt } = message;
  const fate = arrivedAt === null ? `, ${describeUndelivered(message)}` : '';
  const text = `${from} → ${to}${fate}: ${type} ${JSON.stringify(contentOf(message))}`;
  return { at: timeOf(message), kind: 'message', node: to, from, text };
}

export function toAnomalyEntry({ at, title, key }: Pick<PageAnomaly, 'at' | 'title' | 'key'>): TrialLogEntry {
  const entry = { at, kind: 'anomaly', node: null, text: title } as const;
  return key === null ? entry : { ...entry, text: `${title} (${describeKey(key)})`, keys: key.split(', ') };
}

export function toFaultEntries(periods: readonly FaultPeriod[]): TrialLogEntry[] {
  const entry = (at: number, text: string): TrialLogEntry => ({ at, kind: 'fault', node: null, text });
  const entries = periods.flatMap((period) => {
    const { startedAt, endedAt } = period;
    const description = faultNameOf(period);
    if (endedAt === null) return [{ ...entry(startedAt, description), endsAt: Infinity }];
    const effect = showsNoEffect(period) ? ' (no effect seen)' : '';
    const start = {
      ...entry(startedAt, `${description}, for ${formatDuration(endedAt - startedAt)}${effect}`),
      endsAt: endedAt,
    };
    // The nodes' own events show when a stop, or the stall before it, ends.
    const endsInNodeEvent = isStall(period) || period.traits.processes !== null;
    return endsInNodeEvent ? [start] : [start, entry(endedAt, `end of the ${description}`)];
  });
  return sortByTime(entries);
}

/** Leaves out a status or a clock that has not changed. */
export function toNodeEntries(events: readonly NodeEvent[]): TrialLogEntry[] {
  const statuses = new Map<string, string>();
  const offsets = new Map<string, number>();
  return sortByTime(events).flatMap((event): TrialLogEntry[] => {
    const { at, node, kind, role } = event;
    const text = describeNodeEvent(event);
    if (kind === 'status' && (role === null || statuses.get(node) === text)) return [];
    if (kind === 'clock' && (offsets.get(node) ?? 0) === clockOffsetNs(event)) return [];
    if (kind === 'status' || kind === 'started') statuses.set(node, text);
    if (kind === 'clock') offsets.set(node, clockOffsetNs(event));
    return [
      { at, kind: 'node', node, text, isStart: kind === 'started', isLeader: kind === 'status' && role === 'leader' },
    ];
  });
}

const clockOffsetNs = (event: NodeEvent): number => Math.round(clockOffsetOf(event) ?? 0);

function describeNodeEvent(event: NodeEvent): string {
  const { kind, role, term, detail } = event;
  switch (kind) {
    case 'status':
      return term === null ? `is ${role}` : `is ${role} in term ${term}`;
    case 'exited': {
      const { code, signal, faultedDependency: dependency, lostPower } = detail ?? {};
      if (lostPower !== undefined) return `exited (${lostPower ? 'power cut' : 'killed'} by the simulator)`;
      const exitReason = signal ?? (typeof code === 'number' ? `exit code ${code}` : code);
      const exited = typeof exitReason === 'string' ? `exited (${exitReason})` : 'exited';
      if (detail?.closed) return `${exited} after SIGTERM`;
      return dependency ? `${exited} after a fault on ${dependency}, and will be started again` : exited;
    }
    case 'clock': {
      const offset = clockOffsetNs(event);
      return offset === 0
        ? 'clock is on time'
        : `clock is ${formatDuration(Math.abs(offset))} ${offset > 0 ? 'ahead' : 'behind'}`;
    }
    default:
      return kind;
  }
}

/** Seconds, to the microsecond. */
export const formatTimeColumn = (at: number): string => (at / 1e9).toFixed(6).padStart(10);

export const nodeColumnWidth = (nodes: readonly string[]): number => Math.max(2, ...nodes.map(({ length }) => length));

/**
 * Formats an entry. Every line of a multi-line text repeats the columns, so that `grep` keeps its context and the line
 * cannot be mistaken for another entry.
 */
export function formatEntry({ at, kind, node, text }: TrialLogEntry, nodeWidth: number): string {
  const columns = `${formatTimeColumn(at)}  ${escapeToOneLine(node ?? '-').padEnd(nodeWidth)}  ${kind.padEnd(8)} `;
  return `${columns}${escapeInvisible(text).split('\n').join(`\n${columns}`)}\n`;
}

/** One line of JSON. An I/O event adds all its fields. */
export function formatEntryAsJson({ at, kind, node, text, event }: TrialLogEntry): string {
  // Schema: logs
  return `${escapeInvisible(JSON.stringify({ at, kind, node, text, ...event }))}\n`;
}
