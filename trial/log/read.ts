/** Merges the records of a stored trial into one log. Lines and messages are never all in memory. */

import { findFaultPeriods } from '../../diagnosis/faults/find-periods.ts';
import { CLIENT_NODE, IO_EVENT_KINDS, type IoRecord } from '../../history/io-events.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import {
  type EntryKind,
  formatEntry,
  formatEntryAsJson,
  nodeColumnWidth,
  sortByTime,
  type TrialLogEntry,
  toAnomalyEntry,
  toCompletionEntry,
  toFaultEntries,
  toInvocationEntry,
  toLineEntry,
  toMessageEntry,
  toNodeEntries,
} from '../../reports/log/entries.ts';
import { filterEntries, type LogFilter, toWireKeys } from '../../reports/log/filter.ts';
import { toIoEntry } from '../../reports/log/io-entries.ts';
import { describeOmissions } from '../../reports/log/io-text.ts';
import { selectKeyStory } from '../../reports/log/key-story.ts';
import { toReadableEntries } from '../../reports/log/repeats.ts';
import { describeSilentNodes } from '../../reports/log/silent-nodes.ts';
import { describeMissingStacks, toCrashEntries } from '../../reports/log/stack-text.ts';
import { searchEntries } from '../../reports/log/text-search.ts';
import { anomalyTitleOf } from '../../reports/trial/sentence/anomaly-sentence.ts';
import { listByteForms } from '../../runtime/byte-forms.ts';
import { describeUnknownName, InputError } from '../input-error.ts';
import { asVerdict } from '../stored.ts';
import { loadTrialHistory } from '../trial-report.ts';

export interface LogQuery extends LogFilter {
  readonly fromNs?: number;
  readonly toNs?: number;
  readonly showsStacks?: boolean | undefined;
  /** Shows structured lines by level and message, and folds repeats. */
  readonly isReadable?: boolean;
  /** Keeps only the entries that contain this. */
  readonly text?: string | undefined;
  /** With `keys`, leaves out most of the context. */
  readonly isKeyStory?: boolean;
  readonly asJson?: boolean | undefined;
}

export interface TrialLog {
  /** Chunks of whole lines. Do not write to the database while reading them. */
  readonly text: Iterable<string>;
  /** Why lines may be missing. */
  readonly hint: string | null;
}

/** Messages and I/O events would drown everything else. */
export const DEFAULT_ENTRY_KINDS: readonly EntryKind[] = ['log', 'client', 'fault', 'node', 'anomaly'];
const CHUNK_CHARS = 64 * 1024;
const NO_EVENTS_HINT =
  'This trial has no recorded events. Only servers in the simulator have them, and `ordeal repro` records them.';
const NO_STACKS_HINT =
  'No event has a stack. Go programs have one at each event, and C, C++ and Rust at those that the report of a violation shows.';
const NO_MESSAGES_HINT = 'Add --events to see what simulated servers sent and received.';

/** Throws InputError for a node that the trial does not have. */
export function readTrialLog(database: ResultsDatabase, trial: TrialRow, query: LogQuery = {}): TrialLog {
  const { id } = trial;
  const { kinds = DEFAULT_ENTRY_KINDS, fromNs = -Infinity, toNs = Infinity } = query;
  const nodeEvents = database.readNodeEvents(id);
  const records = database.readInTimeOrder(id, fromNs, toNs);
  const loggingNodes = records.loggingNodes();
  const wantsIo = IO_EVENT_KINDS.some((kind) => kinds.includes(kind));
  const io = wantsIo ? database.readIoRecord(id) : undefined;
  const clients = io === undefined ? [] : [CLIENT_NODE];
  const nodes = [...new Set([...trial.nodes, ...nodeEvents.map(({ node }) => node), ...loggingNodes, ...clients])];
  const unknown = query.nodes?.find((node) => !nodes.includes(node));
  if (unknown !== undefined) throw new InputError(describeUnknownName('node', unknown, nodes));

  const filterByTime = (entries: readonly TrialLogEntry[]) =>
    entries.filter(({ at }) => at >= fromNs && at <= toNs).values();
  function* streamEntries<T>(kind: EntryKind, rows: () => Iterable<T>, entryOf: (row: T) => TrialLogEntry) {
    if (kinds.includes(kind)) for (const row of rows()) yield entryOf(row);
  }
  // In the simulator, a cause and its effect often have the same time, so causes come first.
  const entries = mergeByTime([
    filterByTime(toFaultEntries(findFaultPeriods({ trial, nodeEvents, faults: database.readFaults(id) }))),
    streamEntries('client', records.invocations, toInvocationEntry),
    streamEntries('message', records.messages, toMessageEntry),
    filterByTime(toIoEntries(io, query)),
    filterByTime(query.showsStacks && io ? toCrashEntries(io) : []),
    filterByTime(toNodeEntries(nodeEvents)),
    streamEntries('log', records.lines, toLineEntry),
    streamEntries('client', records.completions, toCompletionEntry),
    filterByTime(kinds.includes('anomaly') ? readAnomalyEntries(database, trial) : []),
  ]);
  const selectedNodeEvents = nodeEvents.filter(({ node }) => query.nodes?.includes(node) ?? true);
  const nodeWidth = nodeColumnWidth(nodes);
  const format = query.asJson ? formatEntryAsJson : (entry: TrialLogEntry) => formatEntry(entry, nodeWidth);
  const hints = [
    describeSilentNodes(selectedNodeEvents, new Set(loggingNodes)),
    wantsIo && (io === undefined ? NO_EVENTS_HINT : describeOmissions(io)),
    query.showsStacks &&
      io &&
      (describeMissingStacks(io) ?? (io.events.every(({ stack }) => !stack) && NO_STACKS_HINT)),
    !wantsIo && kinds.includes('message') && trial.provenance.simulated === 'servers' && NO_MESSAGES_HINT,
  ];
  const matches = searchEntries(filterEntries(entries, { ...query, kinds }, trial.system), query.text ?? '');
  const shown =
    query.isKeyStory && query.keys ? selectKeyStory(matches, toWireKeys(query.keys, trial.system)) : matches;
  return {
    text: formatInChunks(query.isReadable ? toReadableEntries(shown) : shown, format),
    hint: hints.filter(Boolean).join(' ') || null,
  };
}

/** An anomaly's name depends on the whole history, which is loaded only if there is one. */
function readAnomalyEntries(database: ResultsDatabase, trial: TrialRow): TrialLogEntry[] {
  if (!asVerdict(trial.verdict)?.anomalies.length) return [];
  const data = loadTrialHistory(database, trial);
  return sortByTime(data.verdict.anomalies).map((anomaly) =>
    toAnomalyEntry({ ...anomaly, title: anomalyTitleOf(data, anomaly) }),
  );
}

function toIoEntries(io: IoRecord | undefined, { text, keys = [], showsStacks = false }: LogQuery): TrialLogEntry[] {
  const soughtBytes = (text === undefined ? keys : [text]).flatMap(listByteForms);
  return sortByTime(io?.events ?? []).map((event) => toIoEntry(event, { showsStacks, soughtBytes }));
}

/** Each source is in order of time. At equal times, the earlier source goes first. */
function* mergeByTime(sources: readonly Iterator<TrialLogEntry, unknown>[]): Generator<TrialLogEntry> {
  const nextOf = (source: Iterator<TrialLogEntry, unknown>): TrialLogEntry | null => {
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
    // The database cannot close while a query is open.
    for (const source of sources) source.return?.();
  }
}

function* formatInChunks(
  entries: Iterable<TrialLogEntry>,
  format: (entry: TrialLogEntry) => string,
): Generator<string> {
  let chunk = '';
  for (const entry of entries) {
    chunk += format(entry);
    if (chunk.length < CHUNK_CHARS) continue;
    yield chunk;
    chunk = '';
  }
  if (chunk !== '') yield chunk;
}
