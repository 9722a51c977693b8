import type { DataEncoding } from './encoding.ts';
import type { StoreLimits } from './limits.ts';

export interface BulkResult {
  /** The acknowledged writes and deletes. */
  written: number;
  deleted: number;
  /** How many keys had a wrong answer. */
  wrong: number;
  /** How many written keys the last check did not read. Undefined before that check. */
  unchecked?: number;
  /** A call that kept failing for the whole recovery time while the keys were loaded. */
  failure?: string;
}

/** What a run with shapes has sent and found so far. It is filled in as the run goes, because that may end early. */
export interface ShapeFindings {
  readonly encoding: DataEncoding;
  bulk?: BulkResult;
  /** Set by the preflight of shapes, once the client has worked with plain data. */
  limits?: StoreLimits;
  /** In that preflight, the store stopped taking plain writes too. It may be stuck in a checkpoint. */
  isStuck?: boolean;
  /** There, it has not taken every bulk key. From then on it need only serve the keys that it has. */
  mayBeFull?: boolean;
  /** There, a call went wrong in a way that is no refusal, and that the final reads will not show. */
  trouble?: string;
  /** That preflight is finding out whether the store and its client take any text. */
  isTryingText?: boolean;
}
