/** Keeps account of what was read under which name, for the notes of a verdict and for `check --explain`. */

import type { Counted } from '../ignored.ts';
import { missingNote } from './columns.ts';
import type { Dialect } from './dialect.ts';
import { FIELDS, type Field } from './field-names.ts';
import type { Column, Fields, Plan } from './fields.ts';

/** What the reader understood of a file. */
export interface Reading extends Dialect {
  /** The file's names for each field that it has. */
  readonly fields: { readonly [field in Field]?: readonly string[] };
  readonly ignoredFields: readonly string[];
  /** The flag for an ignored field that may name the client. */
  readonly clientHint: string | null;
  /** The number of records that became part of an operation. All others are counted in `ignored`. */
  readonly used: number;
  readonly ignored: readonly Counted[];
}

export const TUPLES_NOTE = 'values are [key value] tuples of an independent test: judged by key';
const ETCD_NOTE =
  "read as a report of etcd's robustness tests; watches, compactions and reads of past revisions are not checked";
const NAMES_MAX = 8;

export class Account {
  readonly #plans = new WeakSet<Plan>();
  readonly #read = new Map<string, Column>();
  readonly #unread = new Set<string>();
  #last: Plan | null = null;
  #used = 0;
  clientHint: string | null = null;

  see(fields: Fields): void {
    const { plan } = fields;
    if (plan === this.#last) return;
    this.#last = plan;
    if (this.#plans.has(plan)) return;
    this.#plans.add(plan);
    this.clientHint ??= fields.clientHint();
    for (const column of [...plan.first, ...plan.further]) this.#read.set(`${column.place} ${column.name}`, column);
    for (const { name } of plan.unknown) if (name !== '') this.#unread.add(name);
  }

  count(fields: Fields): void {
    this.#used++;
    this.see(fields);
  }

  nameOf(place: number): string | undefined {
    return [...this.#read.values()].find((column) => column.place === place)?.name;
  }

  reading(dialect: Dialect, ignored: readonly Counted[]): Reading {
    const fields: { [field in Field]?: string[] } = {};
    for (const { place, name } of this.#read.values())
      fields[FIELDS[place] as Field] = [...(fields[FIELDS[place] as Field] ?? []), name];
    return {
      ...dialect,
      fields,
      ignoredFields: [...this.#unread],
      clientHint: this.clientHint,
      used: this.#used,
      ignored,
    };
  }

  /** @param missing the names in --columns that the file lacks */
  notes(
    { syntax, records, shape, tuples }: Dialect,
    tuplesAsked: boolean | undefined,
    missing: readonly string[],
  ): string[] {
    const aliases = [...this.#read.values()]
      .filter(({ isAlias }) => isAlias)
      .map(({ name, place }) => `${name} as ${FIELDS[place]}`);
    const unread = [...this.#unread];
    const notes = [
      records === 'etcd operations' && ETCD_NOTE,
      shape.packing === 'tuple' && TUPLES_NOTE,
      shape.packing.endsWith('arguments') &&
        'values are argument lists: the key (if reads have one), then the written value',
      shape.versions && 'values are [version value] pairs: only the values are judged',
      tuples === 'open' &&
        'values may be [key value] tuples of an independent test or plain pairs, and were read as pairs: --tuples reads them as tuples',
      tuplesAsked === true &&
        shape.packing !== 'tuple' &&
        '--tuples does not fit the file: its values were read as they are',
      aliases.length > 0 && `fields were mapped: ${aliases.join(', ')}`,
      ...missing.map(missingNote),
      unread.length > 0 &&
        `${syntax === 'table' ? 'columns' : 'fields'} were ignored: ${unread.slice(0, NAMES_MAX).join(', ')}${unread.length > NAMES_MAX ? ', …' : ''}`,
    ];
    return notes.filter((note) => note !== false);
  }
}
