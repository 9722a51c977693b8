/** Turns the operations of a whole file into a history: settles their times, clients and order, and notes what was unusual. */

import { type FileClock, timeInFile } from '../../notation.ts';
import type { GrowingOperation, Operation } from '../../operation.ts';
import { type Convention, conventionsOf, renamingNote } from '../dialect/conventions.ts';
import { isOfEvents } from '../dialect/dialect.ts';
import { bareName } from '../dialect/words.ts';
import { excerpt, HistoryError, type ParsedHistory } from '../format.ts';
import type { Builder } from './builder.ts';
import { compareResults } from './contradictions.ts';
import { clientsAtWork } from './one-at-a-time.ts';
import type { OperationList } from './operation-list.ts';

/** What the reader knows about the file's fields. */
export interface Names {
  readonly client: string;
  readonly clientHint: string | null;
  /** Whether plain numbers count nanoseconds. */
  readonly inNanoseconds: boolean;
}

export function finish(builder: Builder, names: Names): ParsedHistory {
  const { list, dialect } = builder;
  const clients = list.numberClients();
  const operations = list.operations.slice();
  const { clock, notes: ofTimes } = builder.times.clock.settle(operations, names.inNanoseconds);
  const ordered = builder.order(operations);
  const lineOf = linesByIndex(list);
  const reused = refuseOverlap(operations, lineOf, names.client, clients, clock);
  const { used, renamed } = settleFunctions(list);
  const conventions = dialect.records.startsWith('own') ? [] : conventionsOf(operations, used, isOfEvents(dialect));
  for (const convention of conventions) if (!convention.renames) applyTo(operations, convention);
  // What a result may be depends on the file's own name for the function.
  const unused = compareResults(list, dialect);
  const some = (positions: readonly number[], has: string, have: string, what: string): string[] => {
    const [first, { length }] = [positions[0] ?? 0, positions];
    const where = `(the first, ${list.operations[first]?.f}, on line ${list.answers.at(first)})`;
    return length === 0
      ? []
      : [`${length} ${length === 1 ? `operation ${has}` : `operations ${have}`} ${what} ${where}`];
  };
  const [field, nothing] = isOfEvents(dialect) ? [':value', 'nil'] : ['"result"', 'null'];
  const [untold] = some(list.untold, 'has', 'have', `no ${field} that says what was found, taken as ${nothing}`);
  const isAnonymous = list.unnamed.length > 0 && list.unnamed.length === operations.length;
  const [unnamed] = isAnonymous ? ['the file names no clients'] : some(list.unnamed, 'has', 'have', 'no client');
  const notes = [
    ...ordered.notes,
    ...ofTimes,
    ...(reused === 0
      ? []
      : [
          `${reused} ${reused === 1 ? 'operation was' : 'operations were'} invoked by a process after one of unknown outcome (info), which retires a process`,
        ]),
    ...[untold ?? [], (isAnonymous ? undefined : unnamed) ?? []].flat(),
    ...(renamed.length === 0 ? [] : [renamingNote(renamed)]),
    ...(list.hasRenamedTransactions ? [TRANSACTIONS_NOTE] : []),
    ...conventions.map(({ note }) => note),
    ...some(unused, 'was', 'were', 'completed with a different value: the invoked value is used'),
    ...some(
      dialect.records === 'own events' ? [] : withoutKey(list.operations),
      'has',
      'have',
      'no "key", unlike others: assigned to one separate object',
    ),
  ];
  for (const convention of conventions) if (convention.renames) applyTo(operations, convention);
  const cure = names.clientHint ?? 'name the field of the client with --columns process=…';
  const traits = { ...ordered.traits, ...(untold && { untold }), ...(unnamed && { unnamed: `${unnamed}; ${cure}` }) };
  return {
    operations,
    notes,
    lineOf,
    notation: { traits, clients, ...(clock && { clock }), ...(isAnonymous && { anonymous: true }) },
  };
}

export const TRANSACTIONS_NOTE =
  'operations whose values are lists of micro-operations are read as transactions (txn), whatever they are called';

function applyTo(operations: readonly GrowingOperation[], { apply }: Convention): void {
  for (const operation of operations) if (operation.f !== 'txn') apply(operation);
}

/** Next to these, poll reads a log and takes nothing out of it. */
const OF_LOGS = ['send', 'append', 'assign', 'subscribe', 'txn'];

function settleFunctions({ functions, operations, hasRenamedTransactions }: OperationList): {
  used: Set<string>;
  renamed: [string, string][];
} {
  const names = new Map([...functions].map(([spelled, name]) => [bareName(String(spelled)), name]));
  if (names.has('poll') && OF_LOGS.some((f) => names.has(f))) {
    names.set('poll', 'poll');
    for (const operation of operations) if (operation.f === 'dequeue') operation.f = 'poll';
  }
  const used = new Set(hasRenamedTransactions ? operations.map(({ f }) => f) : names.values());
  return { used, renamed: [...names].filter(([bare, name]) => bare !== name) };
}

/** An operation's index need not be its position in the file. */
function linesByIndex({ operations, lines }: OperationList): ParsedHistory['lineOf'] {
  let positions: ReadonlyMap<number, number> | undefined;
  return (index) => {
    if (operations[index]?.index === index) return lines.at(index) ?? null;
    positions ??= new Map(operations.map((one, at) => [one.index, at]));
    return lines.at(positions.get(index) ?? lines.length) ?? null;
  };
}

/** Returns how many operations a process invoked after one of unknown outcome. */
function refuseOverlap(
  operations: readonly Operation[],
  lineOf: ParsedHistory['lineOf'],
  client: string,
  names: { readonly [process: string]: string },
  clock: FileClock | undefined,
): number {
  const { overlap, reused } = clientsAtWork(operations);
  if (overlap === null) return reused;
  const [before, after] = overlap.map((at) => operations[at]) as [Operation, Operation];
  const at = (time: number): string => (clock === undefined ? String(time) : timeInFile(time, clock));
  throw new HistoryError(
    `${client} ${names[after.process] ?? after.process} invokes ${excerpt(after.f)} at ${at(after.invokedAt)} while its ${excerpt(before.f)} of line ` +
      `${lineOf(before.index)} is open until ${at(Number(before.completedAt))}; expected one operation at a time per ${client}`,
    lineOf(after.index),
  );
}

/** Models treat all operations without a key as acting on one separate object. */
function withoutKey(operations: readonly Operation[]): number[] {
  const isBare = ({ f, key, outcome }: Operation): boolean => key === null && f !== 'txn' && outcome !== 'fail';
  if (!operations.some(isBare) || !operations.some(({ f, key }) => key !== null && f !== 'txn')) return [];
  return operations.flatMap((one, at) => (isBare(one) ? at : []));
}
