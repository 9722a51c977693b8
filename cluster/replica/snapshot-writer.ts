/**
 * Writes local (compaction) and received snapshots, one at a time, in arrival order. A queued local snapshot is dropped
 * if a received one has superseded it, so the snapshot on disk never regresses.
 */

import type { Disk } from '../../world/host.ts';
import type { Snapshot, SnapshotMeta } from '../raft/ready.ts';
import type { ReplicaRules } from './rules.ts';
import { encodeSnapshot, SNAPSHOT_FILE } from './snapshot-file.ts';

interface QueuedSnapshot {
  readonly snapshot: Snapshot;
  readonly done: (written: boolean) => void;
}

export class SnapshotWriter {
  readonly #disk: Disk;
  readonly #rules: ReplicaRules;
  readonly #queue: QueuedSnapshot[] = [];
  #writing = false;
  #durable: SnapshotMeta | null;
  #durableBytes: number;

  constructor(disk: Disk, rules: ReplicaRules, durable: SnapshotMeta | null, durableBytes: number) {
    this.#disk = disk;
    this.#rules = rules;
    this.#durable = durable;
    this.#durableBytes = durableBytes;
  }

  get busy(): boolean {
    return this.#writing;
  }

  /** Metadata of the snapshot on disk; null while there is none. */
  get durable(): SnapshotMeta | null {
    return this.#durable;
  }

  /** Size of the snapshot on disk. */
  get durableBytes(): number {
    return this.#durableBytes;
  }

  /** Calls `done(true)` when the snapshot is durable, `done(false)` if it was out of date before its turn came. */
  write(snapshot: Snapshot, done: (written: boolean) => void): void {
    this.#queue.push({ snapshot, done });
    this.#writeNext();
  }

  #writeNext(): void {
    while (!this.#writing) {
      const next = this.#queue.shift();
      if (next === undefined) return;
      const { snapshot, done } = next;
      if (!this.#rules.snapshotStillNeeded(snapshot.index, this.#durable?.index ?? 0)) {
        done(false);
        continue;
      }
      const bytes = encodeSnapshot(snapshot);
      this.#writing = true;
      this.#disk.replace(SNAPSHOT_FILE, bytes, () => {
        this.#writing = false;
        const { index, term, membership } = snapshot;
        this.#durable = { index, term, membership };
        this.#durableBytes = bytes.length;
        done(true);
        this.#writeNext();
      });
    }
  }
}
