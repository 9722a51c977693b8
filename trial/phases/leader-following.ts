/**
 * Moves clients to a node that serves them. Where only the leader does, most operations would otherwise be refused.
 *
 * One client stays on each node, so a deposed leader is still asked, and a new one is noticed. The others leave their
 * initial node only while it refuses, so they stay spread over a store whose followers forward. Only answers decide:
 * the store need not report its leader.
 */

import { isObservedMismatch, toRecordedCompletion } from '../../checker/models/mismatch.ts';
import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import type { Completion, Invocation } from '../../history/operation.ts';
import type { NodeId } from '../../world/world.ts';
import { systemOf } from '../spec/definitions.ts';
import type { TrialClient, TrialContext } from './clients.ts';

/** A node that has served is left after this many failures in a row. Fewer may be conflicts between transactions. */
const FAILURES_MAX = 3;

/**
 * A move closes the client's connection, which may hold a lock, or the state of a user's workload. And if a store
 * promises to be available, avoiding the nodes that refuse would hide a violation.
 */
export function mayFollowLeader({ spec, workload: { traits } }: TrialContext): boolean {
  const promisesAvailability = systemOf(spec).guarantees?.availability !== undefined;
  return spec.followLeader === true && traits.expiry === null && !traits.hasOwnRules && !promisesAvailability;
}

export class LeaderFollowing {
  readonly #nodes: readonly NodeId[];
  /** For each node that was asked, how many more failures it is allowed. At 0, it counts as refusing. */
  readonly #failuresLeft = { reads: new Map<NodeId, number>(), changes: new Map<NodeId, number>() };

  constructor(nodes: readonly NodeId[]) {
    this.#nodes = nodes;
  }

  /** `node` is the one that the client is connected to, even if another gave the answer. */
  onAnswer(node: NodeId, invocation: Invocation, answer: Completion): void {
    const { reads, changes } = this.#failuresLeft;
    const isRead = isReadOnlyOperation(invocation);
    // A compare-and-set that does not match is no refusal, but even a read-only replica may answer it.
    if (isObservedMismatch({ f: invocation.f, ...toRecordedCompletion(invocation.f, answer) })) return;
    if (answer.outcome === 'ok') {
      (isRead ? reads : changes).set(node, FAILURES_MAX);
      return;
    }
    // Readers stay where reads time out: a node that is cut off or paused may yet give a stale answer.
    for (const failuresLeft of isRead && answer.outcome === 'fail' ? [reads, changes] : [changes])
      failuresLeft.set(node, Math.max(0, (failuresLeft.get(node) ?? 0) - 1));
  }

  /** The node for a client's next operation. While no node serves, the clients spread out to find the next leader. */
  chooseNode({ number, home }: Pick<TrialClient, 'number' | 'home'>, onlyReads: boolean): NodeId {
    const nodes = this.#nodes;
    const failuresLeft = this.#failuresLeft[onlyReads ? 'reads' : 'changes'];
    const initialNode = nodes[number % nodes.length] as NodeId;
    if (number < nodes.length || failuresLeft.get(initialNode) !== 0) return initialNode;
    return [home, ...nodes].find((node) => (failuresLeft.get(node) ?? 0) > 0) ?? initialNode;
  }
}
