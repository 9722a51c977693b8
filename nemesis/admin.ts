/** The nemesis's admin requests: sent to the leader and retried until it accepts or time runs out. */

import type { AdminOrder } from '../world/operator.ts';
import type { NodeId } from '../world/world.ts';
import type { NemesisContext } from './fault.ts';
import { currentLeader } from './targets/targets.ts';

const ATTEMPT_NS = 2_000_000_000;
const CONFIRM_NS = 3_000_000_000;
const PAUSE_NS = 50_000_000;

export interface AdminAnswer {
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
  order: AdminOrder,
  timeoutNs: number,
  done: (answer: AdminAnswer) => void,
): void {
  const { clock } = context.world;
  const deadline = clock.now() + timeoutNs;
  let hint: NodeId | null = null;
  const attempt = (message: string): void => {
    const left = deadline - clock.now();
    if (left <= 0) {
      done({ accepted: false, node: null, message });
      return;
    }
    const running = context.world.nodes.find((node) => context.world.view(node).state === 'running');
    const node = hint ?? currentLeader(context) ?? running;
    const again = (why: string): void => void clock.after(PAUSE_NS, () => attempt(why));
    if (node === undefined) {
      again('no node is running');
      return;
    }
    askNode(context, node, order, Math.min(left, ATTEMPT_NS), (answer, leader) => {
      hint = leader;
      if (answer.accepted) done(answer);
      // An attempt that the deadline cut short says less than the refusal before it.
      else again(context.operator.usesHooks && clock.now() >= deadline ? message : answer.message);
    });
  };
  attempt('no time to ask');
}

/** Asks one node once. If the node refuses, `done` also receives its leader hint, if any. */
export function askNode(
  context: NemesisContext,
  node: NodeId,
  order: AdminOrder,
  timeoutNs: number,
  done: (answer: AdminAnswer, leader: NodeId | null) => void,
): void {
  context.operator.ask(node, order, timeoutNs, ({ accepted, message, leader }) =>
    done({ accepted, node, message }, leader),
  );
}

/**
 * A store's own acceptance proves an order, but a hook may accept one and do nothing. So this watches whether the
 * nodes' status `shows` the change. Call the result before healing: it gives the reason to doubt the order, or null.
 */
export function watchOrder(
  { world, operator }: NemesisContext,
  { accepted }: AdminAnswer,
  change: string,
  shows: () => boolean,
): (done: (doubt: { readonly noEffect: string } | null) => void) => void {
  if (!accepted || !operator.usesHooks) return (done) => done(null);
  const deadline = world.clock.now() + CONFIRM_NS;
  const doubt = { noEffect: `"admin" succeeded, but "status" never showed ${change}` };
  let wasShown = false;
  let conclude: (() => void) | null = null;
  const look = (): void => {
    wasShown ||= shows();
    if (conclude !== null && (wasShown || world.clock.now() >= deadline)) conclude();
    else world.clock.after(PAUSE_NS, look);
  };
  look();
  return (done) => {
    conclude = () => done(wasShown ? null : doubt);
  };
}
