/** Merges the records of a stored trial into one log. Lines, operations and messages are never all in memory. */

import { kindOf } from '../../checker/explain/kinds.ts';
import type { Store } from '../../history/store/store.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import {
  anomalyEntry,
  answerEntry,
  callEntry,
  ENTRY_KINDS,
  type EntryKind,
  entryText,
  faultEntries,
  inTimeOrder,
  type LogEntry,
  lineEntry,
  messageEntry,
  nodeColumnWidth,
  nodeEntries,
} from '../../reports/log/entries.ts';
import { filtered, type LogFilter } from '../../reports/log/filter.ts';
import { bufferingHint } from '../../reports/log/silent-nodes.ts';
import { periodsOf } from '../../reports/trial/faults/periods.ts';
import { InputError, unknownName } from '../input-error.ts';
import { asVerdict } from '../stored.ts';

export interface LogQuery extends LogFilter {
  readonly fromNs?: number;
  readonly toNs?: number;
}

export interface TrialLog {
  /** Pieces of whole lines. Do not write to the store while reading them. */
  readonly text: Iterable<string>;
  /** Why lines may be missing. */
  readonly hint: string | null;
}

/** Messages would drown everything else. */
export const USUAL_KINDS: readonly EntryKind[] = ENTRY_KINDS.filter((kind) => kind !== 'message');
const PIECE_CHARS = 64 * 1024;

/** Throws InputError for a node that the trial does not have. */
export function readTrialLog(store: Store, trial: TrialRow, query: LogQuery = {}): TrialLog {
  const { id } = trial;
  const { kinds = USUAL_KINDS, fromNs = -Infinity, toNs = Infinity } = query;
  const nodeEvents = store.readNodeEvents(id);
  const records = store.readInTimeOrder(id, fromNs, toNs);
  const heard = records.loggingNodes();
  const nodes = [...new Set([...trial.nodes, ...nodeEvents.map(({ node }) => node), ...heard])];
  const unknown = query.nodes?.find((node) => !nodes.includes(node));
  if (unknown !== undefined) throw new InputError(unknownName('node', unknown, nodes));

  const anomalies = asVerdict(trial.verdict)?.anomalies ?? [];
  const within = (entries: readonly LogEntry[]) => entries.filter(({ at }) => at >= fromNs && at <= toNs).values();
  function* streamed<T>(kind: EntryKind, rows: () => Iterable<T>, entryOf: (row: T) => LogEntry) {
    if (kinds.includes(kind)) for (const row of rows()) yield entryOf(row);
  }
  // In the simulator, a cause and its effect often have the same time, so causes come first.
  const entries = merged([
    within(faultEntries(periodsOf({ trial, nodeEvents, faults: store.readFaults(id) }))),
    streamed('client', records.calls, callEntry),
    streamed('message', records.messages, messageEntry),
    within(nodeEntries(nodeEvents)),
    streamed('log', records.lines, lineEntry),
    streamed('client', records.answers, answerEntry),
    within(inTimeOrder(anomalies).map((one) => anomalyEntry({ ...one, title: kindOf(one).title }))),
  ]);
  const ofAsked = nodeEvents.filter(({ node }) => query.nodes?.includes(node) ?? true);
  return {
    text: inPieces(filtered(entries, { ...query, kinds }, trial.system), nodeColumnWidth(nodes)),
    hint: bufferingHint(ofAsked, new Set(heard)),
  };
}

/** Each source is in order of time. At equal times, the earlier source goes first. */
function* merged(sources: readonly Iterator<LogEntry, unknown>[]): Generator<LogEntry> {
  const nextOf = (source: Iterator<LogEntry, unknown>): LogEntry | null => {
    const next = source.next();
    return next.done ? null : next.value;
  };
  try {
    const heads = sources.map((source) => ({ source, entry: nextOf(source) }));
    for (;;) {
      const first = heads.reduce((a, b) => ((b.entry?.at ?? Infinity) < (a.entry?.at ?? Infinity) ? b : a));
      if (first.entry === null) return;
      yield first.entry;
      first.entry = nextOf(first.source);
    }
  } finally {
    // A store cannot close while a query is open.
    for (const source of sources) source.return?.();
  }
}

function* inPieces(entries: Iterable<LogEntry>, nodeWidth: number): Generator<string> {
  let piece = '';
  for (const entry of entries) {
    piece += entryText(entry, nodeWidth);
    if (piece.length < PIECE_CHARS) continue;
    yield piece;
    piece = '';
  }
  if (piece !== '') yield piece;
}
