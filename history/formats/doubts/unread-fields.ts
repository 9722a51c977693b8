/**
 * Collects the values of the fields that the history reader does not understand, by operation. Once the whole file is
 * read, missing-fields.ts and unknown-words.ts refuse it if such a field may hold data or an outcome.
 */

import { OperationColumns } from '../../columns.ts';
import { isRecord, type Json, type Operation } from '../../operation.ts';
import type { RecordFields } from '../dialect/fields.ts';
import * as FIELD from '../dialect/slots.ts';
import { parseBoolean } from '../dialect/vocabulary.ts';
import type { Location } from '../location.ts';
import { matchesFieldName, visitNested } from './marks.ts';

export interface UnreadField {
  readonly name: string;
  /** The field's value at invocation and at completion, by the operation's position. One list for whole operations. */
  readonly atInvocation: (Json | undefined)[];
  readonly atCompletion: (Json | undefined)[];
  /** Set once the whole run has shown what the field means, and its values are part of the operations. */
  isAdopted?: boolean;
}

/** What the reader did not understand, by the positions in `operations`. */
export interface UnreadData {
  readonly operations: OperationColumns;
  readonly fields: readonly UnreadField[];
  readonly errors: readonly UnknownError[];
  locationAt(position: number): { readonly line: Location; readonly file?: string };
}

/** The first call of a function that failed with an error which may be an answer, such as "ErrGone". */
export interface UnknownError {
  readonly field: string;
  readonly value: Json;
  readonly word: string;
  readonly f: string;
  readonly position: number;
}

/** False for the placeholders that harnesses record for a missing value: null, false, "", 0, -1 and []. */
export function hasContent(value: Json = null): boolean {
  if (typeof value === 'object') return value !== null && (!Array.isArray(value) || value.length > 0);
  return Boolean(value) && value !== -1;
}

export function findPositions(
  operations: readonly Operation[],
  matches: (operation: Operation, at: number) => boolean,
): number[] {
  const positions: number[] = [];
  for (let at = 0; at < operations.length; at++) if (matches(operations[at] as Operation, at)) positions.push(at);
  return positions;
}

/**
 * The last word of a name that tells where or how a request ran. A name that is missing here is judged by its values.
 */
const METADATA_WORD =
  /^(?:node|host|hostname|server|replica|peer|leader|follower|endpoint|addr|address|conn|connection|port|dc|zone|region|session|user|thread|worker|consumer|producer|link|logger|lat|latency|duration|elapsed|rtt|uuid|nonce|trace|span|term|epoch|ballot|attempts?|tries|retry|retries|retried|redirects|redirected|redelivered)(?:id)?$|^(?:request|req|rpc|op)id$/;
const SUFFIX = /^(?:id|name|count|number|no|[num]?s)$/;

export const splitIntoWords = (name: string): string[] =>
  name
    .replace(/(\p{Ll})(\p{Lu})/gu, '$1 $2')
    .toLowerCase()
    .match(/[\p{L}\p{N}]+/gu) ?? [];

function isMetadataName(name: string): boolean {
  const [last = '', before = ''] = splitIntoWords(name).reverse();
  // "wrong_leader" reports a failure.
  if (/^(?:no|not|wrong|stale|lost|needs|should|must)$/.test(before)) return false;
  return [last, ...(SUFFIX.test(last) ? [before, before + last] : [])].some((word) => METADATA_WORD.test(word));
}

/** The last words of the names of ordinary columns. */
const ORDINARY_NAME =
  /^(?:id|seq|index|size|bytes|len|length|shard|partition|ttl|[num]s|debug|tag|label|(?:note|comment|remark)s?)$/;

export const isOrdinaryName = (name: string): boolean => ORDINARY_NAME.test(splitIntoWords(name).at(-1) ?? '');

const DATA_WORD =
  /^(?:ver(?:sion)?|rev(?:ision)?|etag|prev(?:ious)?|old|replaced|existed|deleted|removed|current|actual|expected|if)$/;

/** Whether the name suggests an argument or an answer. A pass names such a field if it was not read. */
export const isDataName = (name: string): boolean => splitIntoWords(name).some((word) => DATA_WORD.test(word));

const INSIDE_ARGUMENTS = /(?:^|\.):?(?:input|args|arguments|params)\./i;

/** Whether the field stands among a call's arguments, or is set on invocations and never changed by a completion. */
export function isRequestField({ name, atInvocation, atCompletion }: UnreadField): boolean {
  if (INSIDE_ARGUMENTS.test(name)) return true;
  // A record of a whole operation does not show when a field was set.
  if (atInvocation === atCompletion) return false;
  // A blank on an invocation may be a placeholder for the outcome, such as `"swapped": false`.
  return (
    atInvocation.some(hasContent) &&
    atCompletion.every((value, at) => (value ?? null) === null || value === atInvocation[at])
  );
}

const OBJECT: Json = {};
const LIST: Json = [null];
const EMPTY_LIST: Json = [];

/** Replaces a list or an object by a placeholder, to save memory. A list of objects counts as an object. */
function collapseValue(value: Json = null): Json {
  if (typeof value !== 'object' || value === null) return value;
  return !Array.isArray(value) || isRecord(value[0]) ? OBJECT : value.length === 0 ? EMPTY_LIST : LIST;
}

/** An object whose names are data would add fields without end. */
const NESTED_MAX = 200;

export class UnreadFieldCollector {
  /** Null for a field that cannot matter. */
  readonly #fields = new Map<string, UnreadField | null>();
  readonly #ignored: readonly string[];

  constructor(ignored: readonly string[]) {
    this.#ignored = ignored;
  }

  get fields(): UnreadField[] {
    return [...this.#fields.values()].filter((field) => field !== null);
  }

  forget(name: string): void {
    this.#fields.set(name, null);
  }

  /**
   * Assigns the unread fields of a record to an operation's invocation, its completion, or both.
   * @param isThorough whether to look into objects too
   */
  observe(
    fields: RecordFields,
    position: number,
    isInvocation: boolean,
    isCompletion: boolean,
    isThorough: boolean,
  ): void {
    const { plan, values } = fields;
    for (const { name, at } of plan.unknown) {
      const value = values[at];
      if (this.#keep(name, value, position, isInvocation, isCompletion) && isThorough && typeof value === 'object')
        this.#keepNested(name, value, position, isInvocation, isCompletion);
    }
    if (!isThorough || !isCompletion) return;
    // These fields are known, but only some of their words are read.
    const { [FIELD.failed]: failed, [FIELD.type]: type, [FIELD.f]: f } = fields.record;
    if (typeof failed === 'string' && parseBoolean(failed) === undefined)
      this.#keep(fields.nameOf(FIELD.failed), failed, position, isInvocation, true);
    if (isInvocation && type !== undefined && f !== undefined)
      this.#keep(fields.nameOf(FIELD.type), type, position, true, true);
  }

  #keepNested(name: string, object: Json, position: number, isInvocation: boolean, isCompletion: boolean): void {
    visitNested(name, object, (path, value) => {
      if (this.#fields.size < NESTED_MAX || this.#fields.has(path))
        this.#keep(path, value, position, isInvocation, isCompletion);
    });
  }

  #keep(
    name: string,
    value: Json | undefined,
    position: number,
    isInvocation: boolean,
    isCompletion: boolean,
  ): boolean {
    let field = this.#fields.get(name);
    if (field === undefined) {
      const atInvocation: Json[] = [];
      const isIgnored =
        name === '' || isMetadataName(name) || this.#ignored.some((ignoredName) => matchesFieldName(name, ignoredName));
      field = isIgnored ? null : { name, atInvocation, atCompletion: isInvocation && isCompletion ? atInvocation : [] };
      this.#fields.set(name, field);
    }
    if (field === null) return false;
    if (isInvocation) field.atInvocation[position] = collapseValue(value);
    if (isCompletion) field.atCompletion[position] = collapseValue(value);
    return true;
  }
}

/** Puts the files of a run one after another. */
export function joinUnread(files: readonly (UnreadData & { readonly file: string })[]): UnreadData {
  let count = 0;
  const parts = files.map((part) => {
    count += part.operations.length;
    return { ...part, start: count - part.operations.length };
  });
  const joinField = (name: string): UnreadField => {
    const inParts = parts.map(({ fields }) => fields.find((field) => field.name === name));
    const values = (when: 'atInvocation' | 'atCompletion') =>
      parts.flatMap(({ operations }, part) => operations.objects.map((_, at) => inParts[part]?.[when][at]));
    const atCompletion = values('atCompletion');
    const isOnWholeOperations = inParts.some((field) => field && field.atInvocation === field.atCompletion);
    return { name, atInvocation: isOnWholeOperations ? atCompletion : values('atInvocation'), atCompletion };
  };
  return {
    operations: OperationColumns.of(parts.flatMap(({ operations }) => operations.objects)),
    fields: [...new Set(parts.flatMap(({ fields }) => fields.map(({ name }) => name)))].map(joinField),
    errors: parts.flatMap(({ errors, start }) => errors.map((one) => ({ ...one, position: start + one.position }))),
    locationAt(position) {
      const { file, start, locationAt } = parts.findLast((part) => part.start <= position) as (typeof parts)[number];
      return { ...locationAt(position - start), file };
    },
  };
}
