/**
 * Log cut: a node must compact its log once the applied entries far exceed the snapshot threshold. A log that is never
 * compacted eventually fills the disk, but no trial runs long enough to show that.
 */

import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../world/simulator/state.ts';
import type { RaftProtocol } from '../replica/host.ts';
import { SNAPSHOT_FILE } from '../replica/snapshot-file.ts';
import type { Invariant, Shared } from './invariant.ts';

/**
 * A log may exceed FACTOR times the snapshot threshold or last snapshot size only for LONGEST_NS, which is ample time
 * to compact.
 */
const FACTOR = 8;
const LONGEST_NS = 300_000_000;
/** A low estimate of an entry's size. */
const ENTRY_BYTES = 60;

export function logCut(shared: Shared, _history: CommittedHistory, core: SimulatorState<RaftProtocol>): Invariant {
  const { settings, disk } = core.options;
  const threshold = settings.snapshotThresholdBytes;
  /** For each node, when its log became too long. */
  const since = shared.nodes.map(() => Number.POSITIVE_INFINITY);
  /** For each node, where its log began when it last applied entries. */
  const bases = shared.nodes.map(() => 0);
  return {
    applied({ id, node, view, durable }) {
      const { index, files, diskFault } = node;
      // Restart the timer on compaction. Otherwise a node that catches up twice would seem to have had a long log all
      // along.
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
      shared.reportViolation(
        'log cut',
        `${id} has not compacted its log, which still holds ${entries} applied entries`,
        [id],
        {
          applied: view.applied,
          baseIndex: durable.baseIndex,
          snapshotThresholdBytes: threshold,
        },
      );
    },
  };
}
