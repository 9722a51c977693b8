/**
 * The table of field names. In every format, an event or operation is a record of these fields. Name matching ignores case, colons, spaces,
 * dashes and underscores, so `client_id`, `:client-id` and `ClientId` are equivalent.
 */

import type { Json } from '../operation.ts';
import { saysFailed } from './event.ts';
import { HistoryError } from './format.ts';
import { UNITS } from './times.ts';

/** The index ("place") of each field in a record. */
export const F = {
  process: 0,
  type: 1,
  f: 2,
  key: 3,
  value: 4,
  time: 5,
  error: 6,
  node: 7,
  index: 8,
  invokedAt: 9,
  completedAt: 10,
  outcome: 11,
  result: 12,
  expected: 13,
  'ordeal/key': 14,
  'ordeal/value': 15,
  'ordeal/result': 16,
  'ordeal/index': 17,
  'ordeal/process': 18,
  'ordeal/outcome': 19,
  'ordeal/error': 20,
  duration: 21,
  failed: 22,
  message: 23,
  'ordeal/judging': 24,
} as const;
export type Field = keyof typeof F;
export const FIELD_COUNT = Object.keys(F).length;

/** An event or operation as read from a file. Missing fields are undefined. */
export type EventRecord = (Json | undefined)[];

/** Generates the variants of a timestamp's name: startTime, t_start, started_at. */
const timed = (words: string): string =>
  words
    .split(' ')
    .flatMap((word) => ['', 'time', 'ts', 'at', 'timestamp'].flatMap((end) => [`${word}${end}`, `t${word}${end}`]))
    .join(' ');

/** Aliases of each field, used if the file has no field with the canonical name. */
const SYNONYMS: { readonly [field in Field]?: string } = {
  process: 'client vu clientid clientname thread threadid threadname worker workerid proc procid processid goroutine',
  type: 'eventtype kind phase event',
  f: 'op operation optype opname operationtype operationname function fn func method action command cmd',
  key: 'k register reg path',
  value: 'val v arg args argument arguments input new newvalue valuewritten writtenvalue body',
  time: 'timestamp ts at',
  error: 'err exception failure errormessage errmsg',
  failed: 'timeout timedout cancelled canceled aborted rejected refused dropped expired lost iserror haserror haderror',
  invokedAt: timed('start started begin began invoke invoked invocation call'),
  completedAt: timed('end ended finish finished return returned complete completed'),
  duration: 'latency elapsed took',
  outcome: 'status success succeeded ok statuscode httpstatus responsecode',
  message: 'msg',
  result: 'output response answer ret returnvalue valueread readvalue acquired granted swapped matched',
  expected: 'old expect',
};

/** Ambiguous names. They are only suggested to the user, never applied automatically. */
const GUESSES: { readonly [field in Field]?: string } = {
  process: 'consumer producer user session connection conn actor agent caller who pid',
  f: 'request verb type name call query',
  key: 'item object account id resource row record name path field variable slot bucket',
  value: 'qty quantity amount data payload content body new number count price balance text message',
  invokedAt: `${timed('sent request requested')} from time timestamp t0`,
  completedAt: `${timed('received done response responded answered acked')} to until t1`,
  result: 'found got read reply',
};

export function normalised(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '');
}

/** Matches a unit suffix in a field name: `start_ms`, `endNs`, `latency (s)`. */
const WITH_UNIT = /^(.*?)(?:[\s_.([-]*(ns|us|[µμ]s|ms)|[\s_.([-]+(s|secs?|seconds|millis|milliseconds))[)\]]?$/i;
const TIMES: ReadonlySet<number | undefined> = new Set([F.time, F.invokedAt, F.completedAt, F.duration]);

const index = (names: { readonly [field in Field]?: string }): ReadonlyMap<string, number> =>
  new Map(Object.entries(names).flatMap(([field, list]) => list.split(' ').map((name) => [name, F[field as Field]])));
const synonyms = index(SYNONYMS);
const proper: ReadonlyMap<string, number> = new Map(
  Object.entries(F).flatMap(([field, place]) => (field.startsWith('ordeal/') ? [] : [[normalised(field), place]])),
);
const guesses = index(GUESSES);

/** Added to a field's place to mark that it was matched by an alias. */
export const OTHER_NAME = 64;
export const UNKNOWN = -1;

/** Whether an alias may still fill this place. Given `timedOut: false, cancelled: true`, the true value wins. */
export const isVacant = (record: EventRecord, place: number): boolean =>
  record[place] === undefined || (place === F.failed && !saysFailed(record[place]));

/** Resolves the field names of one file, taking `--columns` into account. */
export class FieldNames {
  readonly #places = new Map<string, number>();
  readonly #told: ReadonlyMap<string, number>;
  /** The aliases that were matched, in file order. */
  readonly #used = new Map<string, Field>();
  /** Nanoseconds per unit for each time field whose name gives a unit. */
  readonly #units = new Map<number, number>();

  /** The parts of `--columns` whose name has not occurred yet. */
  readonly #missing: Map<string, string>;

  constructor(columns: Columns = {}) {
    this.#missing = new Map(Object.values(columns).map((name) => [normalised(name), name]));
    this.#missing.delete('none');
    this.#told = new Map(Object.entries(columns).map(([field, name]) => [normalised(name), F[field as Field]]));
  }

  /** The place of the named field, plus OTHER_NAME if the name is an alias. UNKNOWN if the name matches no field. */
  placeOf(name: string): number {
    const known = this.#places.get(name);
    if (known !== undefined) return known;
    const place = this.#find(name);
    if (place >= OTHER_NAME) this.#used.set(name, FIELDS[place - OTHER_NAME] as Field);
    this.#places.set(name, place);
    return place;
  }

  #find(name: string): number {
    if (name.startsWith('ordeal/')) return F[name as Field] ?? UNKNOWN;
    const plain = normalised(name);
    const told = this.#told.get(plain);
    this.#missing.delete(plain);
    if (told !== undefined) return told;
    const own = proper.get(plain);
    const place = own ?? synonyms.get(plain) ?? this.#timed(name);
    // If --columns maps a name to a field, no other name may match that field.
    if (place === undefined || [...this.#told.values()].includes(place)) return UNKNOWN;
    return own ?? place + OTHER_NAME;
  }

  #timed(name: string): number | undefined {
    const [, base = '', short, long] = WITH_UNIT.exec(name) ?? [];
    const place = proper.get(normalised(base)) ?? synonyms.get(normalised(base));
    if (!TIMES.has(place)) return undefined;
    this.#units.set(place as number, UNITS.get((short ?? long ?? '').toLowerCase()) as number);
    return place;
  }

  /** The names in `--columns` that the file does not have. */
  get missing(): readonly string[] {
    return [...this.#missing.values()];
  }

  /** Nanoseconds per unit of this time field. Falls back to the unit of the start or end time. */
  unitOf(place: number): number | undefined {
    return this.#units.get(place) ?? this.#units.get(F.invokedAt) ?? this.#units.get(F.completedAt);
  }

  /** The file's name for a field. */
  nameOf(place: number): string {
    return [...this.#places].find(([, own]) => own % OTHER_NAME === place)?.[0] ?? (FIELDS[place] as string);
  }

  /** Whether these names are enough for a record: they must include a function, and a type or a time. */
  makeRecords(names: readonly string[]): boolean {
    const places = new Set(names.map((name) => this.#find(name) % OTHER_NAME));
    const isTimed =
      places.has(F.invokedAt) || (places.has(F.duration) && (places.has(F.completedAt) || places.has(F.time)));
    const isEvent = places.has(F.f) && places.has(F.type);
    return names.length > 2 && (isEvent || (isTimed && (places.has(F.f) || places.has(F.type))));
  }

  makeRecord(name: string): boolean {
    return this.#find(name) !== UNKNOWN;
  }

  /** Whether a nested object has a function field, which marks it as a wrapped event. */
  tellsFunction(object: Json): boolean {
    return object !== null && Object.keys(object).some((name) => this.#find(name) % OTHER_NAME === F.f);
  }

  /** Copies the known fields of a nested object into the record. */
  addFields(record: EventRecord, object: Json): void {
    for (const [name, value] of Object.entries(object as object)) {
      const place = this.#find(name) % OTHER_NAME;
      if (place >= 0) record[place] = value as Json;
    }
  }

  /** Flattens an object in an aliased function, argument or result field, such as `"args": {"value": 2}` or Porcupine's `Input`. */
  unpack(record: EventRecord, others: number): void {
    for (const place of [F.f, F.value, F.result]) {
      const given = record[place];
      if ((others & (1 << place)) === 0 || typeof given !== 'object' || given === null || Array.isArray(given))
        continue;
      const inner = Object.entries(given).map(([name, value]) => [this.#find(name) % OTHER_NAME, value] as const);
      if (inner.some(([own]) => own === UNKNOWN)) continue;
      // A checker's report also has nested events, but they are not part of the history.
      if (place === F.f && inner.some(([own]) => own === F.type)) continue;
      record[place] = undefined;
      for (const name of Object.keys(given))
        if (!this.#places.has(name) && this.#find(name) % OTHER_NAME === F.f) this.placeOf(name);
      for (const [own, value] of inner) record[place === F.result && own === F.value ? F.result : own] ??= value;
    }
  }

  /** The aliases that were used for the fields in this mask. */
  others(mask: number): string[] {
    return [...this.#used]
      .filter(([, field]) => (mask & (1 << F[field])) !== 0)
      .map(([name, field]) => `${name} as ${field}`);
  }
}

const FIELDS = Object.keys(F) as readonly Field[];

/** Maps fields to their names in a file. */
export type Columns = { readonly [field in Field]?: string };

/** Short field names that --columns accepts. */
const SHORT: ReadonlyMap<string, Field> = new Map([
  ['start', 'invokedAt'],
  ['end', 'completedAt'],
]);

/** Parses `process=client,f=op,key=item`. Throws HistoryError for an unknown field. */
export function parseColumns(text: string): Columns {
  const fields = FIELDS.filter((field) => !field.startsWith('ordeal/'));
  const columns: { [field in Field]?: string } = {};
  for (const part of text.split(',')) {
    const [given = '', ...name] = part.split('=').map((word) => word.trim());
    const field = SHORT.get(given) ?? fields.find((one) => one === given);
    if (field === undefined || name.length !== 1 || name[0] === '')
      throw new HistoryError(
        `"${part}" names no column; expected for example f=op, with one of ${[...SHORT.keys(), ...fields.filter((one) => ![...SHORT.values()].includes(one))].join(', ')}`,
      );
    columns[field] = name[0] as string;
  }
  return columns;
}

/** Formats a --columns option that is safe in any shell. Dropping special characters is harmless, because matching ignores them. */
export function columnsOption(names: Iterable<readonly [field: string, name: string]>): string {
  const pairs = [...names]
    .map(([field, name]) => `${field}=${name.replace(/[^\p{L}\p{N}_.:-]+/gu, ' ').trim()}`)
    .join(',');
  return `--columns ${pairs.includes(' ') ? `"${pairs}"` : pairs}`;
}

/** Suggests a --columns option for these names; null if they cannot describe an operation. */
export function proposedColumns(names: readonly string[]): string | null {
  const found = new Map<number, string>();
  const taken = new Set<string>();
  for (const table of [proper, synonyms, guesses])
    for (const name of names) {
      const place = table.get(normalised(name));
      if (place === undefined || place === F.message || found.has(place) || taken.has(name)) continue;
      found.set(place, name);
      taken.add(name);
    }
  if (!found.has(F.f) || !(found.has(F.invokedAt) || found.has(F.type))) return null;
  const shortOf = (field: Field): string => [...SHORT].find(([, long]) => long === field)?.[0] ?? field;
  return columnsOption(
    [...found].sort(([a], [b]) => a - b).map(([place, name]) => [shortOf(FIELDS[place] as Field), name] as const),
  );
}
