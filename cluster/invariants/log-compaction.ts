/**
 * The invariant "log cut": a node must compact its log once the applied entries far exceed the snapshot threshold. A
 * log that is never compacted eventually fills the disk, but no trial runs long enough to show that.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator.
 */

import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../world/simulator/state.ts';
import type { RaftProtocol } from '../replica/host.ts';
import { SNAPSHOT_FILE } from '../replica/snapshot-file.ts';
import type { Invariant, InvariantContext } from './invariant.ts';

/** A log is oversized if it exceeds both the snapshot threshold and the last snapshot's size by this factor. */
const OVERSIZE_FACTOR = 8;
/** How long a log may stay oversized. This is ample time to compact. */
const OVERSIZE_NS_MAX = 300_000_000;
/** A low estimate of an entry's size. */
const ENTRY_BYTES = 60;

export function logIsCompacted(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const { settings, disk } = simulator.options;
  const thresholdBytes = settings.snapshotThresholdBytes;
  /** For each node, when its log became too long. */
  const oversizedSince = context.nodes.map(() => Number.POSITIVE_INFINITY);
  /** For each node, where its log began when it last applied entries. */
  const baseIndexes = context.nodes.map(() => 0);
  return {
    applied({ id, node, view, durable }) {
      const { index, files, diskFault } = node;
      // Restart the timer on compaction. Otherwise a node that catches up twice would seem to have had a long log all
      // along.
      if (durable.baseIndex > (baseIndexes[index] as number)) oversizedSince[index] = Number.POSITIVE_INFINITY;
      baseIndexes[index] = durable.baseIndex;
      const entries = view.applied - durable.baseIndex;
      const scaledLogBytes = (entries * ENTRY_BYTES) / OVERSIZE_FACTOR;
      const isOversized = scaledLogBytes > thresholdBytes && scaledLogBytes > files.lengths(SNAPSHOT_FILE).length;
      // A slow or faulty disk excuses any delay.
      if (!isOversized || disk.slowSyncPpm > 0 || diskFault.disk !== 'healthy') {
        oversizedSince[index] = Number.POSITIVE_INFINITY;
        return;
      }
      oversizedSince[index] = Math.min(oversizedSince[index] as number, simulator.now);
      const lastFaultAt = simulator.conditions.nodeDisturbedAt[index] as number;
      const countedSince = Math.max(oversizedSince[index] as number, lastFaultAt);
      if (simulator.now - countedSince <= OVERSIZE_NS_MAX) return;
      context.reportViolation(
        'log cut',
        `${id} has not compacted its log, which still holds ${entries} applied entries`,
        [id],
        {
          applied: view.applied,
          baseIndex: durable.baseIndex,
          snapshotThresholdBytes: thresholdBytes,
        },
      );
    },
  };
}
