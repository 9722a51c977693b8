/**
 * The table of field names. In every format, an event or operation is a record of these fields. Name matching ignores case, colons, spaces,
 * dashes and underscores, so `client_id`, `:client-id` and `ClientId` are equivalent.
 */

import type { Json } from '../../operation.ts';
import { UNITS } from '../builder/time-text.ts';

// biome-ignore format: a table
export const FIELDS = [
  'process', 'type', 'f', 'key', 'value', 'time', 'invokedAt', 'completedAt', 'duration',
  'outcome', 'result', 'expected', 'error', 'failed', 'message', 'final', 'node', 'index',
  'ordeal/key', 'ordeal/value', 'ordeal/result', 'ordeal/index', 'ordeal/process', 'ordeal/outcome', 'ordeal/error', 'ordeal/judging',
  'ordeal/f',
] as const;
export type Field = (typeof FIELDS)[number];
/** The index ("place") of each field in a record. */
export const F = Object.fromEntries(FIELDS.map((field, place) => [field, place])) as {
  readonly [field in Field]: number;
};
export const UNKNOWN = -1;

/** Maps fields to their names in a file. */
export type Columns = { readonly [field in Field]?: string };

/** An event or operation as read from a file. Missing fields are undefined. */
export type EventRecord = (Json | undefined)[];

/** Generates the variants of a timestamp's name: startTime, t_start, started_at. */
const timed = (words: string): string =>
  words
    .split(' ')
    .flatMap((word) => ['', 'time', 'ts', 'at', 'timestamp'].flatMap((end) => [`${word}${end}`, `t${word}${end}`]))
    .join(' ');

/** Aliases of each field, used if a record has no field with the canonical name. The earlier one wins. */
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

/** What a name stands for. Of two names for one field, the one with the lower rank is read. */
export interface Meaning {
  readonly place: number;
  readonly rank: number;
  /** Nanoseconds in the unit that the name of a time ends in. */
  readonly unit?: number | undefined;
}

const meanings = (names: Columns, firstRank: number): [string, Meaning][] =>
  Object.entries(names).flatMap(([field, list]) =>
    list.split(' ').map((name, at): [string, Meaning] => [name, { place: F[field as Field], rank: firstRank + at }]),
  );
const OWN_NAMES = Object.fromEntries(
  FIELDS.filter((field) => !field.includes('/')).map((one) => [one, normalised(one)]),
);
const KNOWN = new Map([...meanings(SYNONYMS, 1), ...meanings(OWN_NAMES, 0)]);
const GUESSED = new Map(meanings(GUESSES, 1000));

/** The field that a name may stand for, if only as a guess. */
export const likelyMeaning = (name: string): Meaning | undefined =>
  KNOWN.get(normalised(name)) ?? GUESSED.get(normalised(name));

/** Resolves the field names of one file, taking `--columns` into account. A name means the same wherever it stands. */
export class FieldNames {
  readonly #told: ReadonlyMap<string, Meaning>;
  readonly #taken: ReadonlySet<number>;
  /** The names in `--columns` that have not occurred yet. */
  readonly #missing: Map<string, string>;

  constructor(columns: Columns) {
    const given = Object.entries(columns);
    this.#told = new Map(given.map(([field, name]) => [normalised(name), { place: F[field as Field], rank: 0 }]));
    this.#missing = new Map(given.map(([, name]) => [normalised(name), name]));
    this.#missing.delete('none');
    this.#taken = new Set(given.map(([field]) => F[field as Field]));
  }

  meaningOf(name: string): Meaning | null {
    if (name.startsWith('ordeal/')) return name in F ? { place: F[name as Field], rank: 0 } : null;
    const plain = normalised(name);
    this.#missing.delete(plain);
    const told = this.#told.get(plain);
    const meaning = told ?? KNOWN.get(plain) ?? timeWithUnit(name);
    // If --columns maps a name to a field, no other name may match that field.
    return meaning === undefined || (told === undefined && this.#taken.has(meaning.place)) ? null : meaning;
  }

  placeOf(name: string): number {
    return this.meaningOf(name)?.place ?? UNKNOWN;
  }

  isField(name: string): boolean {
    return this.meaningOf(name) !== null;
  }

  get missing(): readonly string[] {
    return [...this.#missing.values()];
  }

  /** Whether these names are enough for a record: they must include a function, and a type or a time. */
  makeRecords(names: readonly string[]): boolean {
    if (names.length < 3) return false;
    const has = this.#among(names);
    const isTimed = has(F.invokedAt) || (has(F.duration) && has(F.completedAt, F.time));
    return (has(F.f) && has(F.type)) || (isTimed && has(F.f, F.type));
  }

  /** Whether an object with these names is an operation or an event. A description of a test may look like one, but has no client. */
  describeOperation(names: readonly string[]): 'surely' | 'perhaps' | 'no' {
    const has = this.#among(names);
    if (!has(F.invokedAt, F.duration, F.time, F.type) || !has(F.f, F.type, F.value)) return 'no';
    return has(F.process) ? 'surely' : has(F.key, F.value, F.result) ? 'perhaps' : 'no';
  }

  #among(names: readonly string[]): (...places: number[]) => boolean {
    const found = new Set(names.map((name) => this.placeOf(name)));
    return (...places) => places.some((place) => found.has(place));
  }
}

function timeWithUnit(name: string): Meaning | undefined {
  const [, base = '', short, long] = WITH_UNIT.exec(name) ?? [];
  const { place, rank = 0 } = KNOWN.get(normalised(base)) ?? {};
  const unit = UNITS.get((short ?? long ?? '').toLowerCase());
  return place === undefined || unit === undefined || !TIMES.has(place) ? undefined : { place, rank: rank + 0.5, unit };
}
