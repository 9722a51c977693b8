/**
 * Joins the history files of one run, such as a file for each client, into one history. Their times must come from one
 * clock.
 *
 * Besides its operations, each file has a `notation` (its clock and client names), a `reading` (the fields and value
 * shape that the reader detected), `unread` (the fields that it did not understand) and `judging` (checker settings
 * that `ordeal export` wrote into it). These are merged too.
 */

import { OperationColumns } from '../columns.ts';
import { hasKeys } from '../formats/dialect/shapes.ts';
import { requireOneNamespaceForEachKey } from '../formats/doubts/missing-fields.ts';
import { joinUnread } from '../formats/doubts/unread-fields.ts';
import { Echoes } from '../formats/echoes.ts';
import type { RawHistory } from '../formats/file-history.ts';
import { createLocators, findLocation } from '../formats/file-history.ts';
import { HistoryError, READ_LIMITS } from '../formats/format.ts';
import type { FileClock } from '../notation.ts';
import { type MutableOperation, type Operation, sortByInvocation } from '../operation.ts';
import { collectFunctionNames } from '../operation-names.ts';
import { joinClients } from './join-clients.ts';

export interface NamedHistory extends RawHistory {
  readonly path: string;
}

const UNITLESS_CLOCK: FileClock = { style: 'number', zero: '0', unitNs: null, zoneMinutes: 0 };
const ONE_CLIENT_NOTE =
  'a file that names no clients counts as one client; if a field names them, pass --columns process=…';

/** A file that names no clients counts as one client, unless an ignored field looks like a client id (`clientHint`). */
const isOneClient = ({ notation, reading }: RawHistory): boolean =>
  notation?.anonymous === true && !reading?.clientHint;

/** Throws HistoryError if times or keys can't be compared. */
export function joinHistories(all: readonly [NamedHistory, ...NamedHistory[]]): RawHistory {
  const files = all.filter(({ operations }) => operations.length > 0);
  requireConsistentKeys(files);
  restoreBlankAnswers(files);
  const clock = chooseCommonClock(files);
  const folder = commonFolder(all.map(({ path }) => path));
  const sources = new Map<MutableOperation, { readonly file: NamedHistory; readonly index: number }>();
  const copies = new Map<MutableOperation, MutableOperation>();
  const parts = files.map((file) => {
    if (sources.size + file.operations.length > READ_LIMITS.operationsMax / 2)
      throw new HistoryError(`the files have more than ${READ_LIMITS.operationsMax / 2} operations together`);
    const convertTime = createTimeConverter(file, clock ?? UNITLESS_CLOCK);
    const operations = file.operations.objects.map((operation) => {
      const { invokedAt, completedAt, index } = operation;
      const copy = {
        ...operation,
        invokedAt: convertTime(invokedAt),
        completedAt: completedAt === null ? null : convertTime(completedAt),
      };
      sources.set(copy, { file, index });
      copies.set(operation, copy);
      return copy;
    });
    return {
      path: file.path.slice(folder.length),
      notation: file.notation,
      isOneClient: isOneClient(file),
      operations,
    };
  });
  const clients = joinClients(parts);
  const operations = [...sources.keys()];
  sortByInvocation(operations);
  const traitsOfFiles = all.map(({ notation }) => notation?.traits ?? {});
  // `untold` warns of operations without a result, and `unnamed` of operations without a client.
  const fileLackingResults = all.find(({ notation }) => notation?.traits?.untold !== undefined);
  const fileLackingClients = all.find((file) => file.notation?.traits?.unnamed && !isOneClient(file));
  const traits = {
    ...(fileLackingClients && {
      unnamed: `${fileLackingClients.path}: ${fileLackingClients.notation?.traits?.unnamed}`,
    }),
    excerpt: traitsOfFiles.some(({ excerpt }) => excerpt),
    ...(fileLackingResults && { untold: `${fileLackingResults.path}: ${fileLackingResults.notation?.traits?.untold}` }),
  };
  const unread = joinUnread(
    all.flatMap((file) => (file.unread ? { ...file.unread, file: file.path.slice(folder.length) } : [])),
  );
  requireOneNamespaceForEachKey(unread.fields, unread.operations);
  const sourceOf = (index: number) => sources.get(operations[index] as MutableOperation);
  return {
    operations: OperationColumns.of(operations),
    format: (files[0] ?? all[0]).format,
    functions: new Map(all.flatMap(({ functions }) => [...functions])),
    ...(files[0]?.reading && { reading: files[0].reading }),
    unread,
    echoes: Echoes.join(
      files.flatMap(({ echoes }) => echoes ?? []),
      (operation) => copies.get(operation) ?? operation,
    ),
    answers: new Set(all.flatMap(({ answers }) => [...(answers ?? [])])),
    judging: all.find(({ judging }) => judging)?.judging ?? null,
    notes: [
      `${all.length} files were judged as one run; their times must come from one clock`,
      ...(files.some((file) => isOneClient(file) && file.reading?.ignoredFields.length) ? [ONE_CLIENT_NOTE] : []),
      ...clients.notes,
      ...mergeNotes(all),
    ],
    notation: { traits, clients: Object.fromEntries(clients.names.entries()), ...(clock && { clock }) },
    fileOf: (index) => sourceOf(index)?.file.path.slice(folder.length),
    ...createLocators((index) => {
      const source = sourceOf(index);
      return source ? findLocation(source.index, source.file) : null;
    }),
  };
}

/**
 * Throws if some files were read with keys in their values and others without keys. This happens when a client only
 * writes pairs, which then look like `[key value]` tuples.
 */
function requireConsistentKeys(files: readonly NamedHistory[]): void {
  const keyed = files.find(({ reading }) => reading && hasKeys(reading.shape));
  const plain = files.find(({ operations }) =>
    operations.objects.some(({ key, outcome }) => key === null && outcome === 'ok'),
  );
  if (keyed && plain)
    throw new HistoryError(`the values of ${keyed.path} seem to hold keys, and those of ${plain.path} do not`)
      .advising('; if all do, pass --tuples', { tuples: true })
      .advising('; if none do, pass --no-tuples', { tuples: false });
}

/** One client's answers may all be 0 or "". They are answers if the same function returns values in another file. */
function restoreBlankAnswers(files: readonly NamedHistory[]): void {
  for (const blank of new Set(files.flatMap(({ clearedBlanks }) => [...(clearedBlanks?.keys() ?? [])]))) {
    const isValue = ({ outcome, result }: Operation): boolean =>
      outcome === 'ok' && typeof result === typeof blank && result !== blank;
    const answering = collectFunctionNames(files.flatMap(({ operations }) => operations.objects.filter(isValue)));
    const calls = files.flatMap(({ clearedBlanks }) => clearedBlanks?.get(blank) ?? []);
    for (const call of calls) if (answering.has(call.f)) call.result ??= blank;
  }
}

/** Lists each note once. A note that only some files have is prefixed with the first of them. */
function mergeNotes(all: readonly NamedHistory[]): string[] {
  return [...new Set(all.flatMap(({ notes }) => notes))].map((note) => {
    const [first, ...others] = all.filter(({ notes }) => notes.includes(note));
    if (others.length === all.length - 1) return note;
    return `${first?.path}${others.length === 0 ? '' : ` and ${others.length} more`}: ${note}`;
  });
}

/** The folder that all paths share, which messages leave out. */
function commonFolder(paths: readonly string[]): string {
  let folder = paths[0]?.replace(/[^/]*$/, '') ?? '';
  while (!paths.every((path) => path.startsWith(folder))) folder = folder.replace(/[^/]*\/$/, '');
  return folder;
}

/** The clock that starts first, preferring those with a unit. */
function chooseCommonClock(files: readonly NamedHistory[]): FileClock | undefined {
  const clocks = files.flatMap(({ notation }) => notation?.clock ?? []);
  const withUnit = clocks.filter(({ unitNs }) => unitNs !== null);
  const first = (withUnit.length > 0 ? withUnit : clocks).sort((a, b) => Number(BigInt(a.zero) - BigInt(b.zero)))[0];
  const showsZone = clocks.some((clock) => clock.showsZone || clock.zoneMinutes !== first?.zoneMinutes);
  return first && { ...first, showsZone };
}

/** A file whose numbers have no unit is taken to use the unit of the others. */
function createTimeConverter({ path, notation }: NamedHistory, common: FileClock): (time: number) => number {
  if (notation?.traits?.timeless)
    throw new HistoryError(`${path}: has no times, so its operations can't be ordered among those of other files`);
  const { zero, unitNs, style } = notation?.clock ?? UNITLESS_CLOCK;
  const scale = unitNs === null ? BigInt(common.unitNs ?? 1) : 1n;
  return (time) => {
    const joined = Number((BigInt(zero) + BigInt(time)) * scale - BigInt(common.zero));
    if (!Number.isSafeInteger(joined) || (unitNs === null && style !== common.style))
      throw new HistoryError(
        `${path}: its times can't be compared with those of the other files; write all times the same way`,
      );
    return joined;
  };
}
