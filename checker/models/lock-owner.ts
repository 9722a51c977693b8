/** Defines "the same owner" for every model of a lock or a lease. */

import type { Operation } from '../../history/operation.ts';
import { toCanonicalJson } from '../porcupine-ts/src/value.ts';

/** Can be compared with `===`, and shown to the user. */
export type LockOwner = string | number;

/** The value of an acquire or a release names its owner. Without a value, the process is the owner. */
export function ownerOf({ value, process }: Operation): LockOwner {
  const owner = value ?? process;
  return typeof owner === 'string' || typeof owner === 'number' ? owner : toCanonicalJson(owner);
}
