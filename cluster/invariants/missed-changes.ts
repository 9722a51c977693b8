/**
 * Finds the committed changes that a stale read missed, and the value that it should have returned. current-reads.ts
 * adds them to its report of the violation.
 */

import type { Json } from '../../history/operation.ts';
import type { KvCommand } from '../kv/command.ts';
import type { LoggedCommand } from '../kv/machine.ts';
import { KvStore } from '../kv/store.ts';
import type { ObservedReplica } from './observed-replica.ts';

export interface MissedChange {
  readonly index: number;
  readonly command: KvCommand;
}

export interface MissedChanges {
  /**
   * The missed changes, in log order. Excludes commands that left the key unchanged, such as a failed compare-and-set.
   */
  readonly changes: readonly MissedChange[];
  /** The read's result had it seen all the changes. */
  readonly wouldBe: Json;
}

/**
 * Replays the entries in (from, to] on the value that a get of `key` returned. Returns null if that is impossible,
 * because no running node still holds one of the entries, or one is a transaction, which may depend on other keys.
 */
export function findMissedChanges(
  nodes: readonly ObservedReplica[],
  key: string,
  answer: Json,
  from: number,
  to: number,
): MissedChanges | null {
  const store = new KvStore();
  if (answer !== null) store.execute({ f: 'put', key, value: answer });
  const changes: MissedChange[] = [];
  const applied = new Set<string>();
  for (let index = from + 1; index <= to; index++) {
    const entry = findCommittedEntry(nodes, index);
    if (entry === null) return null;
    const logged = entry.kind === 'command' ? (entry.data as unknown as LoggedCommand) : null;
    if (logged === null || logged.op !== 'run') continue;
    const { command, session, sequence } = logged;
    if (command.f === 'txn') return null;
    // A command that was sent twice is in the log twice, and takes effect once.
    const commandId = `${session} ${sequence}`;
    if (command.key !== key || applied.has(commandId)) continue;
    applied.add(commandId);
    const before = JSON.stringify(store.get(key));
    store.execute(command);
    if (JSON.stringify(store.get(key)) !== before) changes.push({ index, command });
  }
  return { changes, wouldBe: store.get(key) };
}

function findCommittedEntry(nodes: readonly ObservedReplica[], index: number) {
  for (const { replica, view } of nodes) {
    if (replica === null || view.commit < index) continue;
    const entry = view.entryAt(index);
    if (entry !== null) return entry;
  }
  return null;
}
