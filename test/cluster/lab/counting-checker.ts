/** Checks the invariants, and also measures traffic and log sizes. */

import { InvariantChecker } from '../../../cluster/invariants/checker.ts';
import type { AppendEntriesReply } from '../../../cluster/raft/messages.ts';
import type { RaftFrame } from '../../../cluster/raft/types.ts';
import { SNAPSHOT_FILE } from '../../../cluster/replica/snapshot-file.ts';
import { frameBytes } from '../../../world/simulator/message-transport.ts';
import type { SimulatedNode } from '../../../world/simulator/node.ts';

export class CountingChecker extends InvariantChecker {
  requests = 0;
  rejections = 0;
  bytes = 0;
  measuresBytes = false;
  logBytesMax = 0;

  override onSend(from: SimulatedNode, to: SimulatedNode, frame: RaftFrame): void {
    if (!frame.type.endsWith('-reply')) this.requests++;
    if (frame.type === 'append-reply' && !(frame as AppendEntriesReply).accepted) this.rejections++;
    if (this.measuresBytes) this.bytes += frameBytes(frame);
    super.onSend(from, to, frame);
  }

  override onDurable(node: SimulatedNode, file: string): void {
    this.logBytesMax = Math.max(this.logBytesMax, logBytes(node));
    super.onDurable(node, file);
  }
}

function logBytes(node: SimulatedNode): number {
  return node.files.totalBytes - node.files.lengths(SNAPSHOT_FILE).length;
}
