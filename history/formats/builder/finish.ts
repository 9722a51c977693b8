/**
 * The last step of reading one history file. Numbers the clients, resolves ambiguous outcomes, converts the times,
 * orders the operations, and throws HistoryError if a client has two operations open at once.
 */

import { recordedEndOf } from '../../declarations/keys-and-values.ts';
import { formatFileTime } from '../../notation.ts';
import type { Operation } from '../../operation.ts';
import { addClientAdvice, addColumnsAdvice } from '../dialect/columns.ts';
import { isEventDialect } from '../dialect/dialect.ts';
import { bareName } from '../dialect/vocabulary.ts';
import { createLocators } from '../file-history.ts';
import { excerpt, HistoryError } from '../format.ts';
import { formatLocation } from '../location.ts';
import type { ParseSummary } from '../read-audit.ts';
import type { HistoryBuilder } from './builder.ts';
import { checkProcessesAreSequential } from './sequential-processes.ts';

const NO_CLIENT_NOTE = 'operations with no client, taken as clients of their own';

/** `parseSummary` describes the file: its syntax, its kind of records, and its own names for each field. */
export function finishHistory(builder: HistoryBuilder, parseSummary: ParseSummary) {
  const { fields, syntax, records, clientHint } = parseSummary;
  const { audit } = builder;
  const clients = numberClients(builder);
  const valueNotes = builder.calls.finish(parseSummary);
  const inFileOrder = builder.history.refresh();
  const hasJepsensTime = isEventDialect({ records }) && syntax !== 'table' && (fields.time?.[0] ?? 'time') === 'time';
  const isFromOrdealOrEtcd = /^(?:own|etcd) /.test(records);
  const inNanoseconds = builder.timeless || hasJepsensTime || isFromOrdealOrEtcd;
  const { clock, notes } = builder.times.clock.convertToNanoseconds(inFileOrder, inNanoseconds);
  const { operations, ...orderTraits } = builder.order(inFileOrder, notes);
  const locationOf = createLocationLookup(builder);
  const { overlap, reused } = checkProcessesAreSequential(operations);
  if (overlap !== null) {
    const before = operations.at(overlap.earlier);
    const after = operations.at(overlap.later);
    const formatTime = (time: number | null): string =>
      clock === undefined ? `${time}` : formatFileTime(Number(time), clock);
    const client = fields.process?.[0] ?? 'process';
    const what = `${client} ${clients[after.process] ?? after.process} invokes ${excerpt(after.f)} at ${formatTime(after.invokedAt)}`;
    const open = `its ${excerpt(before.f)} of ${formatLocation(locationOf(before.index))} is open until ${formatTime(before.completedAt)}`;
    const error = new HistoryError(
      `${what} while ${open}; expected one operation at a time per ${client}`,
      locationOf(after.index),
    );
    if (records !== 'operations') throw error;
    addClientAdvice(error, parseSummary.ignoredFields);
    throw addColumnsAdvice(error, `; if "${client}" does not tell the clients apart, pass`, [['process', 'none']]);
  }
  if (reused > 0) notes.push(`operations that a process invoked after an unknown outcome, which retires it: ${reused}`);
  notes.push(...valueNotes);
  if (records !== 'own events' && builder.keyedCount > 0 && builder.keyedCount < operations.length)
    noteKeylessOperations(builder);
  const withoutClient = builder.unnumbered.get(undefined) ?? [];
  const anonymous = withoutClient.length > 0 && withoutClient.length === operations.length;
  if (!anonymous)
    for (const at of withoutClient) audit.assume(NO_CLIENT_NOTE, builder.invocationLines.at(at) as number);
  const problem = anonymous
    ? 'the file names no clients'
    : `${formatLocation(builder.invocationLines.at(withoutClient[0] ?? 0))} names no client`;
  const missingClientNote = `${problem}; ${clientHint ?? 'name the field of the client with --columns process=…'}`;
  const missingResultNote = audit.formatNote(builder.missingResultNote);
  const traits = {
    ...orderTraits,
    ...(missingResultNote && { untold: missingResultNote }),
    ...(withoutClient.length > 0 && { unnamed: missingClientNote }),
  };
  const notation = { traits, clients, ...(clock && { clock }), ...(anonymous && { anonymous }) };
  const functions = new Map([...builder.functions].map(([spelled, name]) => [bareName(String(spelled)), name]));
  const { echoes, clearedBlanks } = builder;
  return { operations, notes, ...createLocators(locationOf), notation, functions, echoes, clearedBlanks };
}

/**
 * Named clients get the numbers above all others, and each operation without a client gets one. Returns the names by
 * number.
 */
function numberClients({ history, unnumbered }: HistoryBuilder): { [process: string]: string } {
  const names: { [process: string]: string } = {};
  if (unnumbered.size === 0) return names;
  let last = history
    .refresh()
    .process.subarray(0, history.length)
    .reduce((most, process) => Math.max(most, process), -1);
  for (const [name, positions] of unnumbered) {
    if (name !== undefined) names[++last] = name;
    for (const at of positions) history.update('process', at, name === undefined ? ++last : last);
  }
  return names;
}

/** An operation's index need not be its position in the file. */
function createLocationLookup({ history, invocationLines }: HistoryBuilder): (index: number) => number | null {
  let positions: ReadonlyMap<number, number> | undefined;
  return (index) => {
    if (index >= 0 && index < history.length && history.at(index).index === index)
      return invocationLines.at(index) ?? null;
    positions ??= new Map(history.objects.map((operation, at) => [operation.index, at]));
    return invocationLines.at(positions.get(index) ?? invocationLines.length) ?? null;
  };
}

function noteKeylessOperations({ history, completionLines, audit }: HistoryBuilder): void {
  const operations = history.objects;
  // A range without a key begins at the store's first key.
  const isKeyless = (call: Operation): boolean =>
    call.key === null && call.f !== 'txn' && call.outcome !== 'fail' && recordedEndOf(call) === undefined;
  if (!operations.some(({ f, key }) => key !== null && f !== 'txn')) return;
  const what = 'operations with no key, unlike others, taken to act on one separate object';
  for (const [at, operation] of operations.entries())
    if (isKeyless(operation)) audit.assume(what, completionLines.at(at) as number);
}
