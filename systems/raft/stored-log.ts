/** Reads what a node of the built-in cluster has on a real disk, without changing it. The node may be up or down. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rulesFor } from '../../cluster/bugs/catalogue.ts';
import { KvMachine, type LoggedCommand } from '../../cluster/kv/machine.ts';
import { membersOf } from '../../cluster/raft/membership.ts';
import { type RecoveredLog, type Recovery, recoverLog } from '../../cluster/replica/log-recovery.ts';
import type { Json } from '../../history/operation.ts';
import type { NodeId } from '../../world/world.ts';

export type { LoggedCommand, RecoveredLog };

/** `home` holds one directory per node. */
export function readLog(home: string, node: NodeId): Recovery {
  const directory = join(home, node);
  const list = (): string[] => (existsSync(directory) ? readdirSync(directory) : []);
  const read = (name: string): Uint8Array | null => {
    try {
      return readFileSync(join(directory, name));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
      throw error;
    }
  };
  const readOnly = { list, read, truncate() {}, append() {}, sync() {}, replace() {}, remove() {} };
  for (;;) {
    const filesBefore = list().join();
    const recovery = recoverLog(readOnly, node, rulesFor([]).replica);
    // A running node may have compacted its log meanwhile.
    if (list().join() === filesBefore) return recovery;
  }
}

/** The most up-to-date log, as elections compare them. It holds every committed entry. */
export function findNewestLog(home: string, nodes: readonly NodeId[]): RecoveredLog | undefined {
  const lastEntryOf = ({ entries, base }: RecoveredLog) => entries.at(-1) ?? base;
  return nodes
    .map((node) => readLog(home, node))
    .filter((log) => log.kind === 'recovered')
    .sort((a, b) => lastEntryOf(b).term - lastEntryOf(a).term || lastEntryOf(b).index - lastEntryOf(a).index)[0];
}

/** The keys and values after the whole log has been applied. */
export function replayValues({ snapshotData, entries }: RecoveredLog): readonly (readonly [string, Json])[] {
  const machine = new KvMachine();
  if (snapshotData !== null) machine.restore(snapshotData);
  for (const entry of entries)
    if (entry.kind === 'command') machine.apply(entry.index, entry.data as unknown as LoggedCommand);
  return JSON.parse(machine.serialize()).values;
}

/** The log's latest members, and the nodes that an election may need as long as that membership is not committed. */
export function findMembers(log: RecoveredLog | undefined, initialMembers: readonly NodeId[]) {
  let latest = log?.base.index ? membersOf(log.base.membership) : initialMembers;
  let needed = latest;
  for (const entry of log?.entries ?? []) {
    if (entry.kind !== 'membership') continue;
    const members = membersOf(entry.membership);
    needed = entry.index <= (log?.hardState.commit ?? 0) ? members : [...new Set([...latest, ...members])];
    latest = members;
  }
  return { latest: [...latest].sort(), needed };
}
