/**
 * Maps the field names in a history file to Ordeal's fields. In every format, an event or operation is a record of
 * FIELDS. Name matching ignores case, colons, spaces, dashes and underscores, so `client_id`, `:client-id` and
 * `ClientId` are equivalent. To accept another name, add it to SYNONYMS.
 */

import type { Json } from '../../operation.ts';
import { NS_PER_UNIT } from '../builder/time/units.ts';
import * as FIELD from './slots.ts';

/** The fields that only Ordeal's exports have. Their slots follow the others. */
const OWN_FIELDS = ['key', 'value', 'result', 'index', 'process', 'outcome', 'error', 'judging', 'f'] as const;
export type RecordField = keyof typeof FIELD | `ordeal/${(typeof OWN_FIELDS)[number]}`;
/** By slot. */
export const FIELDS = [
  ...Object.entries(FIELD)
    .toSorted((a, b) => a[1] - b[1])
    .map(([field]) => field),
  ...OWN_FIELDS.map((field) => `ordeal/${field}`),
] as readonly RecordField[];
export const slotOfField = (field: RecordField): number => FIELDS.indexOf(field);
export const UNKNOWN_SLOT = -1;

/** Maps fields to their names in a file. */
export type Columns = { readonly [field in RecordField]?: string };

/** An event or operation as read from a file. Missing fields are undefined. */
export type EventRecord = (Json | undefined)[];

/** Generates the variants of a timestamp's name: startTime, t_start, started_at. */
const expandTimeNames = (words: string): string =>
  words
    .split(' ')
    .flatMap((word) => ['', 'time', 'ts', 'at', 'timestamp'].flatMap((end) => [`${word}${end}`, `t${word}${end}`]))
    .join(' ');

/** Aliases of each field, used if a record has no field with the canonical name. The earlier one wins. */
const SYNONYMS: { readonly [field in RecordField]?: string } = {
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
  invokedAt: expandTimeNames('start started begin began invoke invoked invocation call'),
  completedAt: expandTimeNames('end ended finish finished return returned complete completed'),
  duration: 'latency elapsed took',
  outcome: 'status success succeeded ok statuscode httpstatus responsecode',
  message: 'msg',
  result: 'output response answer ret returnvalue valueread readvalue',
  expected: 'old expect',
};

/** Ambiguous names. They are only suggested to the user, never applied automatically. */
const GUESSES: { readonly [field in RecordField]?: string } = {
  process: 'consumer producer user session connection conn actor agent caller who pid',
  f: 'request verb type name call query',
  key: 'item object account id resource row record name path field variable slot bucket',
  value: 'qty quantity amount data payload content body new number count price balance text message',
  invokedAt: `${expandTimeNames('sent request requested')} from time timestamp t0`,
  completedAt: `${expandTimeNames('received done response responded answered acked')} to until t1`,
  result: 'got read reply',
};

export function normaliseName(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '');
}

const UNIT = [...NS_PER_UNIT.keys()].join('|');
/** Matches a unit suffix in a field name: `start_ms`, `latency (s)`, and `endNs` once its words are apart. */
const WITH_UNIT = new RegExp(`^(.*?)[\\s_.([-]+(${UNIT})[)\\]]?$`, 'i');
/** Without a separator, it is a unit only behind a known name: `startms`, but not `begins`. */
const WITH_JOINED_UNIT = /^(.*)([numµμ]s)$/i;
/** `--columns duration=latency:ms` gives a unit that the name lacks. */
const WITH_DECLARED_UNIT = new RegExp(`^(.+):(${UNIT})$`);
/** The rank of a name in `--columns`. */
export const DECLARED_RANK = -1;
const TIME_SLOTS: ReadonlySet<number | undefined> = new Set([
  FIELD.time,
  FIELD.invokedAt,
  FIELD.completedAt,
  FIELD.duration,
]);

/**
 * The field that a name stands for. Of two names for one field, the one with the lower rank is read: -1 for a name in
 * `--columns`, 0 for the canonical name, from 1 for synonyms and from 1000 for guesses. A unit suffix adds 0.5.
 */
export interface FieldMatch {
  readonly slot: number;
  readonly rank: number;
  /** Nanoseconds in the unit that the name of a time ends in. */
  readonly unit?: number | undefined;
}

const rankNames = (names: Columns, firstRank: number): [string, FieldMatch][] =>
  Object.entries(names).flatMap(([field, list]) =>
    list
      .split(' ')
      .map((name, at): [string, FieldMatch] => [
        name,
        { slot: slotOfField(field as RecordField), rank: firstRank + at },
      ]),
  );
const CANONICAL_NAMES = Object.fromEntries(
  FIELDS.filter((field) => !field.includes('/')).map((field) => [field, normaliseName(field)]),
);
const KNOWN_NAMES = new Map([...rankNames(SYNONYMS, 1), ...rankNames(CANONICAL_NAMES, 0)]);
const GUESSED_NAMES = new Map(rankNames(GUESSES, 1000));

/** The field that a name may stand for, if only as a guess. */
export const guessField = (name: string): FieldMatch | undefined =>
  KNOWN_NAMES.get(normaliseName(name)) ?? GUESSED_NAMES.get(normaliseName(name));

const CACHE_SIZE_MAX = 10_000;

/** Resolves the field names of one file, taking `--columns` into account. A name means the same wherever it stands. */
export class FieldNames {
  readonly #declared = new Map<string, FieldMatch>();
  /** The fields that no other name than the one in `--columns` may match. */
  readonly #taken = new Set<number>();
  /** The names in `--columns` that have not occurred yet. */
  readonly #missing = new Map<string, string>();
  readonly #cache = new Map<string, FieldMatch | null>();
  /**
   * The names in `--columns` that may lead into an object, such as `meta.gave_up`, split at the dots and normalised.
   */
  readonly paths: { readonly name: string; readonly segments: readonly string[]; readonly match: FieldMatch }[] = [];
  /** Whether a user's map reads the records, so that any name may matter. */
  readonly isMapped: boolean;

  constructor(columns: Columns, isMapped = false) {
    this.isMapped = isMapped;
    for (const [field, given] of Object.entries(columns)) {
      const slot = slotOfField(field as RecordField);
      const [, name = given, declared = ''] = (TIME_SLOTS.has(slot) && WITH_DECLARED_UNIT.exec(given)) || [];
      const unit = TIME_SLOTS.has(slot) ? (NS_PER_UNIT.get(declared) ?? splitUnit(name)?.unit) : undefined;
      const match: FieldMatch = { slot, rank: DECLARED_RANK, unit };
      const segments = name.split('.').map(normaliseName);
      this.#declared.set(normaliseName(name), match);
      if (normaliseName(name) !== 'none') this.#missing.set(normaliseName(name), name);
      if (segments.length > 1) this.paths.push({ name, segments, match });
      // A file may have several failure flags, and `result=output.text` still needs the rest of `output`.
      const isInOwnField = segments.length > 1 && KNOWN_NAMES.get(segments[0] as string)?.slot === slot;
      // After `value=request.value`, the `value` in a response is still the result.
      const isNestedValue = segments.length > 1 && slot === FIELD.value && segments.at(-1) === 'value';
      if (name === 'none' || (slot !== FIELD.failed && !isInOwnField && !isNestedValue)) this.#taken.add(slot);
    }
  }

  resolve(name: string): FieldMatch | null {
    const known = this.#cache.get(name);
    if (known !== undefined) return known;
    const match = this.#lookUp(name);
    if (this.#cache.size < CACHE_SIZE_MAX) this.#cache.set(name, match);
    return match;
  }

  #lookUp(name: string): FieldMatch | null {
    if (name.startsWith('ordeal/'))
      return FIELDS.includes(name as RecordField) ? { slot: slotOfField(name as RecordField), rank: 0 } : null;
    const normalised = normaliseName(name);
    this.#missing.delete(normalised);
    const declared = this.#declared.get(normalised);
    if (declared !== undefined) return declared;
    const match = KNOWN_NAMES.get(normalised) ?? matchTimeWithUnit(name);
    return match === undefined || this.#taken.has(match.slot) ? null : match;
  }

  slotOf(name: string): number {
    return this.resolve(name)?.slot ?? UNKNOWN_SLOT;
  }

  isField(name: string): boolean {
    return this.resolve(name) !== null;
  }

  get missing(): readonly string[] {
    return [...this.#missing.values()];
  }

  /**
   * Whether these names are enough for a record. It takes at least three, with any two of a function, a type and a
   * start. A duration with an end or a time counts as a start.
   */
  canFormRecord(names: readonly string[]): boolean {
    if (names.length < 3) return false;
    const has = this.#createSlotTest(names);
    const isTimed = has(FIELD.invokedAt) || (has(FIELD.duration) && has(FIELD.completedAt, FIELD.time));
    return (has(FIELD.f) && has(FIELD.type)) || (isTimed && has(FIELD.f, FIELD.type));
  }

  /**
   * Whether an object with these names is an operation or an event. A description of a test may look like one, but has
   * no client.
   */
  resemblesOperation(names: readonly string[]): 'surely' | 'perhaps' | 'no' {
    const has = this.#createSlotTest(names);
    if (!has(FIELD.invokedAt, FIELD.duration, FIELD.time, FIELD.type) || !has(FIELD.f, FIELD.type, FIELD.value))
      return 'no';
    return has(FIELD.process) ? 'surely' : has(FIELD.key, FIELD.value, FIELD.result) ? 'perhaps' : 'no';
  }

  #createSlotTest(names: readonly string[]): (...slots: number[]) => boolean {
    const found = new Set(names.map((name) => this.slotOf(name)));
    return (...slots) => slots.some((slot) => found.has(slot));
  }
}

function splitUnit(name: string): { readonly base: string; readonly unit: number | undefined } | undefined {
  const separated = WITH_UNIT.exec(name.replace(/([a-z\d])([A-Z])/g, '$1 $2'));
  const [, base = '', unit = ''] = separated ?? WITH_JOINED_UNIT.exec(name) ?? [];
  return separated || guessField(base) ? { base, unit: NS_PER_UNIT.get(unit.toLowerCase()) } : undefined;
}

function matchTimeWithUnit(name: string): FieldMatch | undefined {
  const { base = '', unit } = splitUnit(name) ?? {};
  const { slot, rank = 0 } = KNOWN_NAMES.get(normaliseName(base)) ?? {};
  return slot === undefined || unit === undefined || !TIME_SLOTS.has(slot)
    ? undefined
    : { slot, rank: rank + 0.5, unit };
}

/** A named value in a file's records, with the field that it fills. */
export interface FileColumn extends FieldMatch {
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
