/**
 * The watch on a node's connections (connection-watch.pl) holds some calls for a moment. A signal can then interrupt
 * one that Linux never would, such as a `connect` that does not block. A node that ends for that has not failed.
 */

import { because, type Reason } from '../../../history/reasons/reason.ts';
import type { NodeId } from '../../world.ts';

const INTERRUPTED = /interrupted system call|\bEINTR\b|InterruptedError|kind: Interrupted/i;
const HELD_CALL = /connect|bind|listen|send/i;

/** Null unless a watched node's last lines name both the error and such a call. */
export function explainInterruptedCall(node: NodeId, lastLines: readonly string[]): Reason | null {
  const line = lastLines.findLast((text) => INTERRUPTED.test(text));
  if (line === undefined || !lastLines.some((text) => HELD_CALL.test(text))) return null;
  return because('call-interrupted', { node, output: line.trim() });
}
