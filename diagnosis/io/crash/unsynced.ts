/**
 * Finds the changes that a program had not synced, by the rules of POSIX: data and sizes need a sync of the file, and
 * names a sync of the folder. What a power cut really undid is known only from each event's `lost`.
 */

import { posix } from 'node:path';
import type { StorageEvent, SyncEvent } from '../../../history/io-events.ts';

const NAME_CHANGES: readonly StorageEvent['kind'][] = ['create', 'rename', 'link', 'remove'];

export const changesName = ({ kind }: StorageEvent): boolean => NAME_CHANGES.includes(kind);

/** Takes the calls of one node, with none left out. Data of files that have lost all their names does not count. */
export function findUnsynced(calls: readonly StorageEvent[]): Set<StorageEvent> {
  /** What a sync of each file or folder would cover. Hard links share one list. */
  const pending = new Map<string, StorageEvent[]>();
  const pendingAt = (path: string): StorageEvent[] => {
    const list = pending.getOrInsert(path, []);
    return list;
  };
  for (const call of sortByEnd(calls)) {
    const { kind, file } = call;
    const to = 'to' in call ? call.to : file;
    if (kind === 'sync' && file === '*') pending.clear();
    else if (kind === 'sync') removeSynced(pendingAt(file), call);
    else if (kind === 'create' || kind === 'remove') pending.delete(file);
    else if (kind === 'link') pending.set(to, pendingAt(file));
    else if (kind === 'rename') movePaths(pending, file, to);
    else if (kind !== 'open' && kind !== 'stat') pendingAt(file).push(call);
    if (changesName(call)) pendingAt(posix.dirname(to === '..' ? file : to)).push(call);
    // Syncs outside the data folder are not seen.
    pending.delete('..');
  }
  return new Set([...pending.values()].flat());
}

/** The sync of a write with O_DSYNC covers no other write. */
function removeSynced(pending: StorageEvent[], { ofWrite }: SyncEvent): void {
  const left =
    ofWrite === undefined ? [] : pending.filter(({ kind, number }) => kind === 'write' && number !== ofWrite);
  pending.splice(0, pending.length, ...left);
}

/** The successful calls, in the order in which they took effect. */
function sortByEnd(calls: readonly StorageEvent[]): StorageEvent[] {
  return calls
    .flatMap((call) => (call.end === null || call.end.error !== undefined ? [] : { call, ...call.end }))
    .sort((a, b) => a.after - b.after || a.at - b.at)
    .map(({ call }) => call);
}

function movePaths(pending: Map<string, StorageEvent[]>, from: string, to: string): void {
  const moved = [...pending].filter(([path]) => path === from || path.startsWith(`${from}/`));
  pending.delete(to);
  for (const [path, calls] of moved) {
    pending.delete(path);
    pending.set(to + path.slice(from.length), calls);
  }
}
