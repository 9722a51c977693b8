import type { DataEncoding } from './encoding.ts';

export interface BulkResult {
  /** The acknowledged writes and deletes. */
  written: number;
  deleted: number;
  /** How many keys had a wrong answer. */
  wrong: number;
  /** How many keys the store was too slow to take. */
  unwritten?: number;
  /** How many written keys the last check did not read. Undefined before that check. */
  unchecked?: number;
}

/** What a run with shapes has sent and found so far. It is filled in as the run goes, because that may end early. */
export interface ShapeFindings {
  readonly encoding: DataEncoding;
  bulk?: BulkResult;
}
