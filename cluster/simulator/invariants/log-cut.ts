/**
 * Log cut: once a node has applied much more than its threshold for snapshots, a snapshot takes the place of what its log holds of that.
 * A log that is never cut fills the disk, which no trial lasts long enough to show.
 */

import { SNAPSHOT_FILE } from '../../replica/snapshot-file.ts';
import type { Core } from '../core.ts';
import type { CommittedHistory } from './committed-history.ts';
import type { Invariant, Shared } from './invariant.ts';

/** A log is cut when it reaches the threshold, or the size of the last snapshot: this many times that is too much, for longer than a disk needs. */
const FACTOR = 8;
const LONGEST_NS = 300_000_000;
/** Few entries take fewer bytes. */
const ENTRY_BYTES = 60;

export function logCut(shared: Shared, _history: CommittedHistory, core: Core): Invariant {
  const { replica, disk } = core.options;
  const threshold = replica.snapshotThresholdBytes;
  /** By node: since when its log is too long. */
  const since = shared.nodes.map(() => Number.POSITIVE_INFINITY);
  /** By node: where its log began when it last applied entries. */
  const bases = shared.nodes.map(() => 0);
  return {
    name: 'log cut',
    applied({ id, node, view, durable }) {
      const { index, files, diskFault } = node;
      // A node that catches up twice has a long log both times, although it cut it in between.
      if (durable.baseIndex > (bases[index] as number)) since[index] = Number.POSITIVE_INFINITY;
      bases[index] = durable.baseIndex;
      const entries = view.applied - durable.baseIndex;
      const share = (entries * ENTRY_BYTES) / FACTOR;
      const isLong = share > threshold && share > files.lengths(SNAPSHOT_FILE).length;
      if (!isLong || disk.slowSyncPpm > 0 || diskFault.disk !== 'healthy') {
        since[index] = Number.POSITIVE_INFINITY;
        return;
      }
      since[index] = Math.min(since[index] as number, core.now);
      const begun = Math.max(since[index] as number, core.conditions.nodeSince[index] as number);
      if (core.now - begun <= LONGEST_NS) return;
      shared.broken('log cut', `${id} still has ${entries} entries in its log that it has applied`, [id], {
        applied: view.applied,
        baseIndex: durable.baseIndex,
        snapshotThresholdBytes: threshold,
      });
    },
  };
}
