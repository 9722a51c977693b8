/** Anomalies that can be detected without a graph ("faults"), each with a count and its first example. */

import type { Value } from './history.ts';
import { implies, type Level } from './levels.ts';

export type FaultName =
  | 'garbage-read'
  | 'duplicate-elements'
  | 'incompatible-order'
  | 'disordered-appends'
  | 'G1a'
  | 'dirty-update'
  | 'G1b'
  | 'future-read'
  | 'internal'
  | 'lost-update';

/** The weakest level that each fault breaks. */
export const BROKEN_BY_FAULTS: { readonly [name in FaultName]: Level } = {
  'garbage-read': 'read-uncommitted',
  'duplicate-elements': 'read-uncommitted',
  'incompatible-order': 'read-uncommitted',
  'disordered-appends': 'read-uncommitted',
  G1a: 'read-committed',
  'dirty-update': 'read-committed',
  G1b: 'read-committed',
  'future-read': 'read-committed',
  internal: 'read-atomic',
  'lost-update': 'parallel-snapshot-isolation',
};

export interface Fault {
  count: number;
  /** The steps that prove it, the offending step first. */
  readonly steps: readonly number[];
  /** The value that was read but never written. */
  readonly value?: Value;
}

export class Faults {
  readonly byName = new Map<FaultName, Fault>();

  /** Records a read of a value that was never written. */
  noteGarbage(value: Value, findStep: () => number): void {
    const fault = this.byName.get('garbage-read');
    if (fault === undefined) this.byName.set('garbage-read', { count: 1, steps: [findStep()], value });
    else fault.count++;
  }

  /** A step of -1 means unknown and is omitted. */
  note(name: FaultName, ...steps: number[]): void {
    const fault = this.byName.get(name);
    if (fault === undefined) this.byName.set(name, { count: 1, steps: steps.filter((step) => step >= 0) });
    else fault.count++;
  }

  /** Whether the versions of a key contradict each other. If so, no level holds and any cycles would be arbitrary. */
  get breakEverything(): boolean {
    return this.breaks('read-uncommitted');
  }

  breaks(level: Level): boolean {
    return [...this.byName.keys()].some((name) => implies(level, BROKEN_BY_FAULTS[name]));
  }

  has(name: FaultName): boolean {
    return this.byName.has(name);
  }
}
