/**
 * Tracks which records and fields of a history file were used, ignored, or read under an assumption. The reader turns
 * this into notes for the user, so that nothing is dropped silently.
 */

import { formatNames } from '../lists.ts';
import type { Dialect } from './dialect/dialect.ts';
import { FIELDS, type FileColumn, type RecordField } from './dialect/field-names.ts';
import type { RecordFields } from './dialect/fields.ts';
import { formatLocation } from './location.ts';

export const OTHER_LINES = 'lines that are not events';
export const INVOCATIONS_WITHOUT_PROCESS = 'invocations without a process';

/** Occurrences, keyed by their description. */
type Counts = Map<string, { count: number; readonly firstLine: number }>;

/** What the reader understood of a file. */
export interface ParseSummary extends Dialect {
  /** The file's names for each field that it has. */
  readonly fields: { readonly [field in RecordField]?: readonly string[] };
  readonly ignoredFields: readonly string[];
  /** Suggests a `--columns` flag, if an ignored field may name the client. */
  readonly clientHint: string | null;
  /** The number of records that became part of an operation. All others are counted in `ignored`. */
  readonly used: number;
  readonly ignored: readonly { readonly what: string; readonly count: number; readonly firstLine: number }[];
}

export class ReadAudit {
  readonly ignored: Counts = new Map();
  readonly #assumed: Counts = new Map();
  readonly #usedColumns = new Map<string, FileColumn>();
  readonly #ignoredFields = new Set<string>();
  clientHint: string | null = null;
  used = 0;
  /** The name of the id that pairs events, once their clients have not sufficed for that. */
  pairedBy: string | null = null;
  /** Whether `--columns` takes outcomes from this field, so that it does not count as ignored. */
  readonly isMarked: (name: string) => boolean;

  constructor(isMarked: ReadAudit['isMarked'] = () => false) {
    this.isMarked = isMarked;
  }

  /** @param what a plural: "events of the nemesis" */
  ignore(what: string, line: number): void {
    increment(this.ignored, what, line);
  }

  /** Counts a record that was read, but under an assumption. */
  assume(what: string, line: number): void {
    increment(this.#assumed, what, line);
  }

  /** The note on an assumption, if it was made. */
  formatNote(what: string, counts = this.#assumed, verb = ''): string | undefined {
    const found = counts.get(what);
    return found && `${what}${verb}: ${found.count}, the first on ${formatLocation(found.firstLine)}`;
  }

  noteColumns(fields: RecordFields): void {
    const { plan } = fields;
    if (plan.isSeen) return;
    plan.isSeen = true;
    this.clientHint ??= fields.clientHint();
    for (const column of [...plan.primary, ...plan.secondary])
      this.#usedColumns.set(`${column.slot} ${column.name}`, column);
    for (const { name } of plan.unknown) if (name !== '' && !this.isMarked(name)) this.#ignoredFields.add(name);
  }

  /** For a field that had no meaning at first. */
  noteAdopted(name: string): void {
    this.#ignoredFields.delete(name);
  }

  #listIgnoredFields(): string[] {
    return [...this.#ignoredFields].filter((name) => name !== this.pairedBy);
  }

  summarize(dialect: Dialect): ParseSummary {
    const fields: { [field: string]: string[] } = {};
    for (const { slot, name } of this.#usedColumns.values())
      fields[`${FIELDS[slot]}`] = [...(fields[`${FIELDS[slot]}`] ?? []), name];
    const ignored = [...this.ignored].map(([what, { count, firstLine }]) => ({
      what,
      count,
      firstLine: Math.floor(firstLine),
    }));
    const { clientHint, used } = this;
    return { ...dialect, fields, ignoredFields: this.#listIgnoredFields(), clientHint, used, ignored };
  }

  notes(isTable: boolean): string[] {
    const aliases = [...this.#usedColumns.values()].flatMap((column) =>
      column.isAlias ? `${column.name} as ${FIELDS[column.slot]}` : [],
    );
    const ignoredFields = this.#listIgnoredFields();
    return [
      ...[...this.#assumed.keys()].map((what) => this.formatNote(what)),
      this.pairedBy && `invocations and completions were paired by "${this.pairedBy}"`,
      aliases.length > 0 && `fields were mapped: ${aliases.join(', ')}`,
      describeIgnoredFields(ignoredFields, isTable),
      ...[...this.ignored.keys()].map((what) => this.formatNote(what, this.ignored, ' were ignored')),
    ].flatMap((note) => note || []);
  }
}

/** Empty if there are none. */
export function describeIgnoredFields(names: readonly string[], isTable: boolean): string {
  const list = formatNames(names);
  return list && `${isTable ? 'columns' : 'fields'} were ignored: ${list}`;
}

function increment(counts: Counts, what: string, firstLine: number): void {
  const found = counts.get(what);
  if (found === undefined) counts.set(what, { count: 1, firstLine });
  else found.count++;
}
