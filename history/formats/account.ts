/** Keeps account of what became of each record and each field, so that nothing is dropped in silence. */

import type { Dialect } from './dialect/dialect.ts';
import { type Column, FIELDS, type Field } from './dialect/field-names.ts';
import type { Fields } from './dialect/fields.ts';

export const OTHER_LINES = 'lines that are not events';
export const UNOWNED = 'invocations without a process';
const NAMES_MAX = 8;

/** How often something occurred, by what it is. */
type Counts = Map<string, { count: number; readonly firstLine: number }>;

/** What the reader understood of a file. */
export interface Reading extends Dialect {
  /** The file's names for each field that it has. */
  readonly fields: { readonly [field in Field]?: readonly string[] };
  readonly ignoredFields: readonly string[];
  /** The flag for an ignored field that may name the client. */
  readonly clientHint: string | null;
  /** The number of records that became part of an operation. All others are counted in `ignored`. */
  readonly used: number;
  readonly ignored: readonly { readonly what: string; readonly count: number; readonly firstLine: number }[];
}

export class Account {
  readonly ignored: Counts = new Map();
  readonly #assumed: Counts = new Map();
  readonly #read = new Map<string, Column>();
  readonly #unread = new Set<string>();
  clientHint: string | null = null;
  used = 0;
  /** Whether the user has named marks in a field, so that it is read after all. */
  readonly isMarked: (name: string) => boolean;

  constructor(isMarked: Account['isMarked'] = () => false) {
    this.isMarked = isMarked;
  }

  /** @param what a plural: "events of the nemesis" */
  ignore(what: string, line: number): void {
    count(this.ignored, what, line);
  }

  /** Counts a record that was read, but under an assumption. */
  assume(what: string, line: number): void {
    count(this.#assumed, what, line);
  }

  /** The note on an assumption, if it was made. */
  noteOn(what: string, counts = this.#assumed, verb = ''): string | undefined {
    const found = counts.get(what);
    return found && `${what}${verb}: ${found.count}, the first on line ${found.firstLine}`;
  }

  see(fields: Fields): void {
    const { plan } = fields;
    if (plan.isSeen) return;
    plan.isSeen = true;
    this.clientHint ??= fields.clientHint();
    for (const column of [...plan.first, ...plan.further]) this.#read.set(`${column.place} ${column.name}`, column);
    for (const { name } of plan.unknown) if (name !== '' && !this.isMarked(name)) this.#unread.add(name);
  }

  reading(dialect: Dialect): Reading {
    const fields: { [field: string]: string[] } = {};
    for (const { place, name } of this.#read.values())
      fields[`${FIELDS[place]}`] = [...(fields[`${FIELDS[place]}`] ?? []), name];
    const ignored = [...this.ignored].map(([what, counted]) => ({ what, ...counted }));
    const { clientHint, used } = this;
    return { ...dialect, fields, ignoredFields: [...this.#unread], clientHint, used, ignored };
  }

  notes(isTable: boolean): string[] {
    const aliases = [...this.#read.values()].flatMap((one) =>
      one.isAlias ? `${one.name} as ${FIELDS[one.place]}` : [],
    );
    const unread = [...this.#unread].slice(0, NAMES_MAX).join(', ') + (this.#unread.size > NAMES_MAX ? ', …' : '');
    return [
      ...[...this.#assumed.keys()].map((what) => this.noteOn(what)),
      aliases.length > 0 && `fields were mapped: ${aliases.join(', ')}`,
      unread && `${isTable ? 'columns' : 'fields'} were ignored: ${unread}`,
      ...[...this.ignored.keys()].map((what) => this.noteOn(what, this.ignored, ' were ignored')),
    ].flatMap((note) => note || []);
  }
}

function count(counts: Counts, what: string, firstLine: number): void {
  const found = counts.get(what);
  if (found === undefined) counts.set(what, { count: 1, firstLine });
  else found.count++;
}
