/**
 * Collects the anomalies that need no dependency graph, such as aborted reads. The passes over a history record them
 * here, and each kind keeps a count and its first example. A step is a read or write, by its index in the history.
 */

import type { Value } from '../history/history.ts';
import { isAtLeast, type Level, type LevelName } from '../levels/levels.ts';

export type NonCycleAnomalyName =
  | 'garbage-read'
  | 'premature-read'
  | 'duplicate-elements'
  | 'incompatible-order'
  | 'disordered-appends'
  | 'G1a'
  | 'dirty-update'
  | 'G1b'
  | 'future-read'
  | 'internal'
  | 'lost-update';

/** The weakest level that each anomaly breaks. */
export const WEAKEST_LEVEL_BROKEN_BY: { readonly [name in NonCycleAnomalyName]: LevelName } = {
  // A read returned a value that nobody wrote.
  'garbage-read': 'read-uncommitted',
  // A read returned a value whose writer began only after the reader had ended.
  'premature-read': 'strong-read-committed',
  // A list contains an element twice.
  'duplicate-elements': 'read-uncommitted',
  // Of two reads of a list, neither is a prefix of the other.
  'incompatible-order': 'read-uncommitted',
  // A list has the appends of one transaction out of order.
  'disordered-appends': 'read-uncommitted',
  // Aborted read.
  G1a: 'read-committed',
  // An append built on that of an aborted transaction.
  'dirty-update': 'read-committed',
  // Intermediate read.
  G1b: 'read-committed',
  // A transaction read a value that it wrote only later.
  'future-read': 'read-committed',
  // A read contradicts an earlier read or write of its own transaction.
  internal: 'read-atomic',
  // Two transactions read the same version of a key, and both wrote the key.
  'lost-update': 'parallel-snapshot-isolation',
};

export interface NonCycleAnomaly {
  count: number;
  /** The steps that prove it, the offending step first. */
  readonly steps: readonly number[];
  /** The value that was read but never written. */
  readonly value?: Value;
}

export class NonCycleAnomalies {
  readonly byName = new Map<NonCycleAnomalyName, NonCycleAnomaly>();

  /** Records a read of a value that was never written. */
  recordGarbageRead(value: Value, findStep: () => number): void {
    const anomaly = this.byName.get('garbage-read');
    if (anomaly === undefined) this.byName.set('garbage-read', { count: 1, steps: [findStep()], value });
    else anomaly.count++;
  }

  /** A step of -1 means unknown and is omitted. */
  record(name: NonCycleAnomalyName, ...steps: number[]): void {
    const anomaly = this.byName.get(name);
    if (anomaly === undefined) this.byName.set(name, { count: 1, steps: steps.filter((step) => step >= 0) });
    else anomaly.count++;
  }

  /** Whether the versions of a key contradict each other. If so, no level holds and any cycles would be arbitrary. */
  get breaksEveryLevel(): boolean {
    return this.breaks('read-uncommitted');
  }

  breaks(level: Level): boolean {
    return [...this.byName.keys()].some((name) => isAtLeast(level, WEAKEST_LEVEL_BROKEN_BY[name]));
  }

  has(name: NonCycleAnomalyName): boolean {
    return this.byName.has(name);
  }
}
