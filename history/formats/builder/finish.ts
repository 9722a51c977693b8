/** Turns the operations of a whole file into a history: settles their clients, times and order. */

import { formatFileTime } from '../../notation.ts';
import type { MutableOperation, Operation } from '../../operation.ts';
import type { Reading } from '../account.ts';
import { advisingClient, advisingColumns } from '../dialect/columns.ts';
import { isOfEvents } from '../dialect/dialect.ts';
import { bareName } from '../dialect/words.ts';
import { excerpt, HistoryError } from '../format.ts';
import type { Builder } from './builder.ts';
import { compareResults } from './contradictions.ts';
import { clientsAtWork } from './one-at-a-time.ts';
import { settleReplies } from './replies/settle.ts';

const NO_CLIENT = 'operations with no client, taken as clients of their own';

export function finish(builder: Builder, reading: Reading) {
  const { fields, syntax, records, clientHint } = reading;
  const { account } = builder;
  const clients = numberClients(builder);
  const operations = builder.operations.slice();
  for (const one of operations) if (Number.isNaN(one.completedAt)) one.completedAt = null;
  settleReplies(builder, reading);
  const hasJepsensTime = isOfEvents({ records }) && syntax !== 'table' && (fields.time?.[0] ?? 'time') === 'time';
  const inNanoseconds = builder.timeless || hasJepsensTime || /^(?:own|etcd) /.test(records);
  const { clock, notes } = builder.times.clock.settle(operations, inNanoseconds);
  const order = builder.order(operations, notes);
  const lineOf = linesByIndex(builder);
  const { overlap, reused } = clientsAtWork(operations);
  if (overlap !== null) {
    const [before, after] = overlap.map((at) => operations[at]) as [Operation, Operation];
    const at = (time: number | null): string => (clock === undefined ? `${time}` : formatFileTime(Number(time), clock));
    const client = fields.process?.[0] ?? 'process';
    const what = `${client} ${clients[after.process] ?? after.process} invokes ${excerpt(after.f)} at ${at(after.invokedAt)}`;
    const open = `its ${excerpt(before.f)} of line ${lineOf(before.index)} is open until ${at(before.completedAt)}`;
    const error = new HistoryError(
      `${what} while ${open}; expected one operation at a time per ${client}`,
      lineOf(after.index),
    );
    if (records !== 'operations') throw error;
    advisingClient(error, reading.ignoredFields);
    throw advisingColumns(error, `; if "${client}" does not tell the clients apart, pass`, [['process', 'none']]);
  }
  if (reused > 0) notes.push(`operations that a process invoked after an unknown outcome, which retires it: ${reused}`);
  notes.push(...compareResults(builder));
  if (records !== 'own events' && builder.keyed > 0 && builder.keyed < operations.length) countKeyless(builder);
  const nameless = builder.unnumbered.get(undefined) ?? [];
  const anonymous = nameless.length > 0 && nameless.length === operations.length;
  if (!anonymous) for (const at of nameless) account.assume(NO_CLIENT, builder.lines.at(at) as number);
  const lack = anonymous ? 'the file names no clients' : `line ${builder.lines.at(nameless[0] ?? 0)} names no client`;
  const unnamed = `${lack}; ${clientHint ?? 'name the field of the client with --columns process=…'}`;
  const untold = account.noteOn(builder.untold);
  const traits = { ...order, ...(untold && { untold }), ...(nameless.length > 0 && { unnamed }) };
  const notation = { traits, clients, ...(clock && { clock }), ...(anonymous && { anonymous }) };
  const functions = new Map([...builder.functions].map(([spelled, name]) => [bareName(String(spelled)), name]));
  return { operations, notes, lineOf, notation, functions };
}

/**
 * Named clients get the numbers above all others, and each operation without a client gets one. Returns the names by
 * number.
 */
function numberClients({ operations, unnumbered }: Builder): { [process: string]: string } {
  const names: { [process: string]: string } = {};
  let last = unnumbered.size === 0 ? 0 : operations.reduce((most, { process }) => Math.max(most, process), -1);
  for (const [name, positions] of unnumbered) {
    if (name !== undefined) names[++last] = name;
    for (const at of positions) (operations[at] as MutableOperation).process = name === undefined ? ++last : last;
  }
  return names;
}

/** An operation's index need not be its position in the file. */
function linesByIndex({ operations, lines }: Builder): (index: number) => number | null {
  let positions: ReadonlyMap<number, number> | undefined;
  return (index) => {
    if (operations[index]?.index === index) return lines.at(index) ?? null;
    positions ??= new Map(operations.map((one, at) => [one.index, at]));
    return lines.at(positions.get(index) ?? lines.length) ?? null;
  };
}

function countKeyless({ operations, answers, account }: Builder): void {
  const isBare = ({ f, key, outcome }: Operation): boolean => key === null && f !== 'txn' && outcome !== 'fail';
  if (!operations.some(({ f, key }) => key !== null && f !== 'txn')) return;
  const what = 'operations with no key, unlike others, taken to act on one separate object';
  for (const [at, operation] of operations.entries())
    if (isBare(operation)) account.assume(what, answers.at(at) as number);
}
