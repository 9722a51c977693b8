/**
 * What the parsers of history files produce, whatever the syntax: records of named values. dialect/ decides what the
 * names mean.
 */

import type { Json } from '../../operation.ts';
import type { Location } from '../location.ts';

export type Syntax = 'EDN' | 'JSON' | 'log' | 'rows' | 'log rows' | 'name=value' | 'table';

/** The names of a record's values. Records that look alike share one layout, so that each name is resolved once. */
export interface RecordLayout {
  readonly syntax: Syntax;
  readonly names: readonly string[];
  /** Whether the strings among the values have yet to be parsed. An empty cell is undefined. */
  readonly cells?: { readonly decimalComma: boolean };
  readonly isJson?: boolean;
}

export type RecordValues = readonly (Json | undefined)[];

export interface RecordSink {
  /** Whether any record so far was a client's event or operation. */
  readonly hasRecords: boolean;
  /** `values` may be overwritten after the call, and may be longer than the layout. */
  add(layout: RecordLayout, values: RecordValues, line: Location): void;
}

/** Jepsen's rows have no names, but always this order. */
export const rowLayout = (syntax: Syntax): RecordLayout => ({
  syntax,
  names: ['process', 'type', 'f', 'value', 'error'],
});
