/** What every syntax yields: records of named values. The syntax does not know what they mean. */

import type { Json } from '../../operation.ts';

export type Syntax = 'EDN' | 'JSON' | 'log' | 'rows' | 'log rows' | 'name=value' | 'table';

/** The names of a record's values. Records that look alike share one layout, so that each name is resolved once. */
export interface Layout {
  readonly syntax: Syntax;
  readonly names: readonly string[];
  /** Whether the values are text that has yet to be parsed. An empty cell is undefined. */
  readonly cells?: { readonly decimalComma: boolean };
  readonly isJson?: boolean;
}

export type Values = readonly (Json | undefined)[];

export interface RecordSink {
  /** Whether a client's record was among those so far. */
  readonly begun: boolean;
  /** `values` may be overwritten after the call, and may be longer than the layout. */
  add(layout: Layout, values: Values, line: number): void;
}

/** Jepsen's rows have no names, but always this order. */
export const rowLayout = (syntax: Syntax): Layout => ({ syntax, names: ['process', 'type', 'f', 'value', 'error'] });
