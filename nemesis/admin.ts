/**
 * Sends the administrative requests of faults (membership change, leadership transfer, compaction) to the cluster, and
 * confirms that they were carried out.
 */

import type { AdminOrder } from '../world/operator.ts';
import type { NodeId } from '../world/world.ts';
import type { NemesisContext } from './fault.ts';
import { currentLeader } from './targets/targets.ts';

const ATTEMPT_TIMEOUT_NS = 2_000_000_000;
const CONFIRM_TIMEOUT_NS = 3_000_000_000;
const RETRY_INTERVAL_NS = 50_000_000;

export interface AdminResult {
  readonly accepted: boolean;
  /** The node that answered. */
  readonly node: NodeId | null;
  readonly message: string;
}

/**
 * Retries a request until the leader accepts it or `timeoutNs` passes. If no leader is known, asks any running node.
 */
export function askLeader(
  context: NemesisContext,
  request: AdminOrder,
  timeoutNs: number,
  done: (answer: AdminResult) => void,
  firstAsked?: NodeId,
): void {
  const { clock } = context.world;
  const deadline = clock.now() + timeoutNs;
  let leaderHint = firstAsked ?? null;
  const attempt = (message: string): void => {
    const remainingNs = deadline - clock.now();
    if (remainingNs <= 0) {
      done({ accepted: false, node: null, message });
      return;
    }
    const running = context.world.nodes.find((node) => context.world.view(node).state === 'running');
    const node = leaderHint ?? currentLeader(context) ?? running;
    const retry = (why: string): void => void clock.after(RETRY_INTERVAL_NS, () => attempt(why));
    if (node === undefined) {
      retry('no node is running');
      return;
    }
    askNode(context, node, request, Math.min(remainingNs, ATTEMPT_TIMEOUT_NS), (answer, leader) => {
      leaderHint = leader;
      if (answer.accepted) done(answer);
      // If the deadline cut a user's hook short, keep the previous refusal, which explains more than a timeout.
      else retry(context.operator.usesHooks && clock.now() >= deadline ? message : answer.message);
    });
  };
  attempt('no time to ask');
}

/** Asks one node once. If the node refuses, `done` also receives its leader hint, if any. */
export function askNode(
  context: NemesisContext,
  node: NodeId,
  request: AdminOrder,
  timeoutNs: number,
  done: (answer: AdminResult, leader: NodeId | null) => void,
): void {
  // What goes wrong in a handover or a change of members mostly needs a write in flight.
  const relax = request.order === 'compact' ? undefined : context.hurryClients?.(timeoutNs);
  context.operator.ask(node, request, timeoutNs, ({ accepted, message, leader }) => {
    relax?.();
    done({ accepted, node, message }, leader);
  });
}

/**
 * A store's own acceptance proves that a request took effect, but a user's `admin` hook may accept one and do nothing.
 * For hooks, this polls `isVisible`. Call the returned function before healing: it yields null if the change was seen,
 * and otherwise the reason why the fault does not count.
 */
export function watchAdminChange(
  { world, operator }: NemesisContext,
  { accepted }: AdminResult,
  change: string,
  isVisible: () => boolean,
): (done: (unconfirmed: { readonly noEffect: string } | null) => void) => void {
  if (!accepted || !operator.usesHooks) return (done) => done(null);
  const deadline = world.clock.now() + CONFIRM_TIMEOUT_NS;
  const unconfirmed = { noEffect: `"admin" succeeded, but "status" never showed ${change}` };
  let wasVisible = false;
  let conclude: (() => void) | null = null;
  const poll = (): void => {
    wasVisible ||= isVisible();
    if (conclude !== null && (wasVisible || world.clock.now() >= deadline)) conclude();
    else world.clock.after(RETRY_INTERVAL_NS, poll);
  };
  poll();
  return (done) => {
    conclude = () => done(wasVisible ? null : unconfirmed);
  };
}
