/**
 * The table of field names. In every format, an event or operation is a record of these fields. Name matching ignores
 * case, colons, spaces, dashes and underscores, so `client_id`, `:client-id` and `ClientId` are equivalent.
 */

import type { Json } from '../../operation.ts';
import { NS_PER_UNIT } from '../builder/time/units.ts';

// biome-ignore format: a table
export const FIELDS = [
  'process', 'type', 'f', 'key', 'value', 'time', 'invokedAt', 'completedAt', 'duration',
  'outcome', 'result', 'expected', 'error', 'failed', 'message', 'final', 'node', 'index',
  'found', 'absent', 'swapped',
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
  failed:
    'timeout timedout cancelled canceled aborted rejected refused dropped expired lost iserror haserror haderror ' +
    'unknown uncertain indeterminate ambiguous indoubt',
  found: 'exists present',
  absent: 'notfound',
  swapped: 'acquired granted matched',
  invokedAt: timed('start started begin began invoke invoked invocation call'),
  completedAt: timed('end ended finish finished return returned complete completed'),
  duration: 'latency elapsed took',
  outcome: 'status success succeeded ok statuscode httpstatus responsecode',
  message: 'msg',
  result: 'output response answer ret returnvalue valueread readvalue',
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
  result: 'got read reply',
};

export function normalised(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '');
}

const UNIT = [...NS_PER_UNIT.keys()].join('|');
/** Matches a unit suffix in a field name: `start_ms`, `latency (s)`, and `endNs` once its words are apart. */
const WITH_UNIT = new RegExp(`^(.*?)[\\s_.([-]+(${UNIT})[)\\]]?$`, 'i');
/** Without a separator, it is a unit only behind a known name: `startms`, but not `begins`. */
const WITH_JOINED_UNIT = /^(.*)([numµμ]s)$/i;
/** `--columns duration=latency:ms` gives a unit that the name lacks. */
const WITH_TOLD_UNIT = new RegExp(`^(.+):(${UNIT})$`);
/** The rank of a name in `--columns`. */
export const TOLD = -1;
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

const REMEMBERED_MAX = 10_000;

/** Resolves the field names of one file, taking `--columns` into account. A name means the same wherever it stands. */
export class FieldNames {
  readonly #told = new Map<string, Meaning>();
  /** The fields that no other name than the one in `--columns` may match. */
  readonly #taken = new Set<number>();
  /** The names in `--columns` that have not occurred yet. */
  readonly #missing = new Map<string, string>();
  readonly #meanings = new Map<string, Meaning | null>();
  /** The names in `--columns` that may lead into an object, such as `meta.gave_up`, as normalised steps. */
  readonly paths: { readonly name: string; readonly steps: readonly string[]; readonly meaning: Meaning }[] = [];

  constructor(columns: Columns) {
    for (const [field, given] of Object.entries(columns)) {
      const place = F[field as Field];
      const [, name = given, told = ''] = (TIMES.has(place) && WITH_TOLD_UNIT.exec(given)) || [];
      const unit = TIMES.has(place) ? (NS_PER_UNIT.get(told) ?? splitUnit(name)?.unit) : undefined;
      const meaning = { place, rank: TOLD, unit };
      const steps = name.split('.').map(normalised);
      this.#told.set(normalised(name), meaning);
      if (normalised(name) !== 'none') this.#missing.set(normalised(name), name);
      if (steps.length > 1) this.paths.push({ name, steps, meaning });
      // A file may have several marks of failure, and `result=output.text` still needs the rest of `output`.
      const isInOwnField = steps.length > 1 && KNOWN.get(steps[0] as string)?.place === place;
      if (name === 'none' || (place !== F.failed && !isInOwnField)) this.#taken.add(place);
    }
  }

  meaningOf(name: string): Meaning | null {
    const known = this.#meanings.get(name);
    if (known !== undefined) return known;
    const meaning = this.#lookUp(name);
    if (this.#meanings.size < REMEMBERED_MAX) this.#meanings.set(name, meaning);
    return meaning;
  }

  #lookUp(name: string): Meaning | null {
    if (name.startsWith('ordeal/')) return name in F ? { place: F[name as Field], rank: 0 } : null;
    const plain = normalised(name);
    this.#missing.delete(plain);
    const told = this.#told.get(plain);
    if (told !== undefined) return told;
    const meaning = KNOWN.get(plain) ?? timeWithUnit(name);
    return meaning === undefined || this.#taken.has(meaning.place) ? null : meaning;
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

  /**
   * Whether an object with these names is an operation or an event. A description of a test may look like one, but has
   * no client.
   */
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

function splitUnit(name: string): { readonly base: string; readonly unit: number | undefined } | undefined {
  const apart = WITH_UNIT.exec(name.replace(/([a-z\d])([A-Z])/g, '$1 $2'));
  const [, base = '', unit = ''] = apart ?? WITH_JOINED_UNIT.exec(name) ?? [];
  return apart || likelyMeaning(base) ? { base, unit: NS_PER_UNIT.get(unit.toLowerCase()) } : undefined;
}

function timeWithUnit(name: string): Meaning | undefined {
  const { base = '', unit } = splitUnit(name) ?? {};
  const { place, rank = 0 } = KNOWN.get(normalised(base)) ?? {};
  return place === undefined || unit === undefined || !TIMES.has(place) ? undefined : { place, rank: rank + 0.5, unit };
}

export interface Column extends Meaning {
  /** For an unread field, this is its path. */
  readonly name: string;
  /** With the object that it stands in: `output.error`. */
  readonly path: string;
  /** Its position among the record's values. */
  readonly at: number;
  /** Whether the name is neither the field's own nor given by --columns. */
  readonly isAlias: boolean;
  /** Whether it is named like `ok` or `success`, and so holds a yes or a no. */
  readonly isFlag: boolean;
  /** Whether its cells stay unparsed. */
  readonly isText: boolean;
}
