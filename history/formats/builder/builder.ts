/** Builds operations from records, strictly by their dialect. A record that does not fit is refused with its line. */

import type { FileTraits } from '../../notation.ts';
import type { GrowingOperation, Json } from '../../operation.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import type { Kind } from '../dialect/kinds.ts';
import { argumentIn, hasKeys, type Shape } from '../dialect/shapes.ts';
import { HistoryError, shortJson } from '../format.ts';
import type { Ignored } from '../ignored.ts';
import { OperationList } from './operation-list.ts';
import { Times } from './times.ts';

export abstract class Builder {
  readonly dialect: Dialect;
  readonly list = new OperationList();
  readonly times: Times;
  protected readonly fields: Fields;
  protected readonly ignored: Ignored;

  constructor(dialect: Dialect, fields: Fields, ignored: Ignored) {
    this.dialect = dialect;
    this.fields = fields;
    this.ignored = ignored;
    this.times = new Times(fields);
  }

  /** Takes the record that `fields` holds. Returns the position of its operation, or -1 if the record was counted as ignored. */
  abstract add(kind: Kind, line: number): number;

  /** Puts all operations in their order, once their times are in nanoseconds. */
  abstract order(operations: GrowingOperation[]): { readonly notes: string[]; readonly traits: FileTraits };

  protected argumentIn(f: string, given: Json, line: number): Json {
    const argument = argumentIn(this.dialect.shape, f, given);
    if (argument === undefined) throw this.misfit(`:${f} has the value ${shortJson(given)}`, line);
    return argument;
  }

  /** The key in its own field, or in the value. */
  protected keyIn(given: Json, line: number): string | null {
    const key = this.fields.record[F.key] ?? null;
    if (!hasKeys(this.dialect.shape)) return key === null ? null : this.list.keys.nameOf(key);
    if (key !== null) throw this.misfit(`there is a field "${this.fields.nameOf(F.key)}"`, line);
    return this.list.keys.nameOf((given as readonly Json[])[0] as Json);
  }

  protected misfit(what: string, line: number): HistoryError {
    return new HistoryError(`${what}, but ${expectedOf(this.dialect.shape)}`, line);
  }
}

function expectedOf({ packing, versions }: Shape): string {
  if (packing === 'plain') return 'every value in this file needs a [version value] pair';
  if (packing !== 'tuple')
    return `every value in this file needs a list of ${packing === 'arguments' ? '' : 'the key and the '}arguments`;
  return `every value in this file needs a [key ${versions ? '[version value]' : 'value'}] tuple; if it has no keys, pass --no-tuples`;
}
