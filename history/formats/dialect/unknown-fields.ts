/** Unknown fields are ignored unless one appears to hold the key or the value, because a verdict without that field would be meaningless. */

import type { Json, Operation } from '../../operation.ts';
import { findsSomething, isRead, putsValue } from '../../operation-names.ts';
import { HistoryError } from '../format.ts';
import { columnsOption } from './columns.ts';
import { type Columns, normalised } from './field-names.ts';
import type { Fields } from './fields.ts';
import { isStatus, outcomeOf } from './words.ts';

/** Fields that vary between operations but are not keys. */
const HARMLESS =
  /^(?:node|host|server|session|user|thread|worker|link|level|logger|message|msg|debug|latency|duration|elapsed|uuid|traceid|consumer|producer|comment|note|remark|attempt|retr|status)/;

export const isHarmless = (name: string): boolean => HARMLESS.test(normalised(name));

interface Sightings {
  /** The field's value at invocation and at completion, by the operation's position in the file. */
  readonly asked: (Json | undefined)[];
  readonly answered: (Json | undefined)[];
}

/** Stands for any list or object, which would take too much memory. */
const COMPOUND: Json = [];
const kept = (value: Json = null): Json => (typeof value === 'object' && value !== null ? COMPOUND : value);

export class UnknownFields {
  /** Null for a harmless field. */
  readonly #fields = new Map<string, Sightings | null>();

  /** Assigns the unknown fields of a record to an operation's invocation, its completion, or both. */
  see({ plan, values }: Fields, position: number, invokes: boolean, answers: boolean): void {
    for (const { name, at } of plan.unknown) {
      if (!this.#fields.has(name)) this.#fields.set(name, isHarmless(name) ? null : { asked: [], answered: [] });
      const sightings = this.#fields.get(name);
      if (sightings && invokes) sightings.asked[position] = kept(values[at]);
      if (sightings && answers) sightings.answered[position] = kept(values[at]);
    }
  }

  /** Throws HistoryError if the operations lack a key, value, result or outcome and an unknown field appears to hold it. */
  refuse(inFile: readonly Operation[], columns: Columns, clientHint: string | null): void {
    const fields = [...this.#fields].flatMap(([name, sightings]) => (sightings ? [{ name, ...sightings }] : []));
    if (fields.length === 0) return;
    const isSilent = ({ value, result }: Operation): boolean => value === null && (result === null || isStatus(result));
    /** The positions of some operations, if none of them has a value. */
    const silent = (is: (one: Operation) => boolean): number[] =>
      inFile.every((one) => !is(one) || isSilent(one)) ? inFile.flatMap((one, at) => (is(one) ? at : [])) : [];
    const writes = silent(({ f }) => columns.value === undefined && putsValue(f));
    const reads = silent(({ f, outcome }) => columns.result === undefined && outcome === 'ok' && findsSomething(f));
    const written = new Set(
      reads.length === 0 ? [] : inFile.map(({ f, value }) => (putsValue(f) ? kept(value) : null)),
    );
    const allOk = columns.outcome === undefined && inFile.every((operation) => operation.outcome === 'ok');
    const isOutcome = (found: Json | undefined): boolean => typeof found === 'string' && outcomeOf(found) !== undefined;
    const outcome = fields.find(
      ({ answered }) => allOk && inFile.every((_, at) => isOutcome(answered[at])) && new Set(answered).size > 1,
    );
    const keyless = columns.key === undefined && inFile.every(({ key, f }) => key === null && f !== 'txn');
    const keys = keyless ? fields.filter((field) => looksLikeKey(field, inFile)) : [];
    const others = [...fields.filter((field) => !keys.includes(field)), ...keys];
    const value = others.find(({ asked }) => writes.length > 0 && writes.every((at) => (asked[at] ?? null) !== null));
    const result = others.find(({ answered }) => {
      const found = reads.map((at) => answered[at] ?? null);
      return found.length > 0 && (!found.includes(null) || found.some((one) => one !== null && written.has(one)));
    });
    const key = keys.find((field) => field !== value && field !== result && field !== outcome);
    const told = Object.entries({ key, value, result: result === value ? undefined : result, outcome });
    const unread = told.flatMap(([field, found]) => (found === undefined ? [] : [[field, found.name] as const]));
    if (unread.length === 0) return;
    const names = unread.map(([field, name]) => `:${name} looks like the ${field}`).join(', and ');
    throw new HistoryError(
      `${MISSING[unread[0]?.[0] ?? '']}, and the unknown field ${names}: read it with ${columnsOption(unread)}, ` +
        `or ignore it with ${columnsOption(unread.map(([field]) => [field, 'none']))}${clientHint ? `; ${clientHint}` : ''}`,
    );
  }
}

const MISSING: { readonly [field: string]: string } = {
  key: 'operations have no key',
  value: 'no operation has a written value',
  result: 'no operation has a result',
  outcome: 'no operation has an outcome',
};

function looksLikeKey({ asked, answered }: Sightings, operations: readonly Operation[]): boolean {
  if (!operations.some(({ f }) => isRead(f) || f === 'write' || f === 'put')) return false;
  const values = new Set<Json>();
  for (let at = 0; at < operations.length; at++) {
    const value = asked[at] ?? null;
    if (typeof value === 'boolean' || typeof value === 'object' || (answered[at] ?? value) !== value) return false;
    values.add(value);
  }
  return values.size > 1 && values.size < operations.length;
}
