/**
 * Changes a cluster's membership with the `admin` functions of a user's system file, for the faults `membership` and
 * `wipe`. A function that returns may have done nothing, and one that throws may have worked, so a node counts as added
 * only once the leader's status lists it.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import type { AdminOrder } from '../../world/operator.ts';
import { type Evidence, type NodeAction, type NodeId, requireControl } from '../../world/world.ts';
import { isNotDone } from './client/call-outcome.ts';
import type { NodeControl, RejoiningNodes } from './started-nodes.ts';
import type { AnySystem, Node } from './system.ts';

/** How long a function that hangs holds up the next attempt. */
const ATTEMPT_TIMEOUT_MS = 12_000;
const CONFIRM_TIMEOUT_MS = 1500;
const POLL_INTERVAL_MS = 100;
/** A removal that timed out may still take effect, and a deposed leader may list a node for a moment. */
const STAYED_MS = 1500;
/** Keeps hurried requests in order. */
const HURRIED_GAP_MS = 20;

type WantedMembers = Omit<Extract<AdminOrder, { order: 'voters' }>, 'order'>;

interface ClusterAccess {
  readonly world: NodeControl;
  /** The nodes that were wiped and are not members again yet, each with the members that it will join. */
  readonly joins: RejoiningNodes;
  node(id: NodeId): Node;
  /** Queries the node now, because its last polled status may be older than the last change. */
  membersSeenBy(node: Node): Promise<readonly NodeId[]>;
}

/** How far a node has got on its way into the cluster. */
interface JoinProgress {
  /** `admin.add` has succeeded, or was not needed. */
  isAdded?: true;
  /** The emptied node has restarted, and `joinStep` has succeeded. */
  hasJoined?: true;
  /** Why it is not a member yet. */
  problem: string;
}

export class MemberChanges {
  /** The nodes that were ever asked to leave or join. The user's functions may have given them new data. */
  readonly changedNodes = new Set<NodeId>();
  readonly #system: AnySystem;
  readonly #access: ClusterAccess;
  /** The nodes whose removal was asked for. No other node is ever emptied, whatever a status says. */
  readonly #removedNodes = new Set<NodeId>();
  /** Those of them that are wanted again and were never seen to leave, each with the time since it has been listed. */
  readonly #listedSince = new Map<NodeId, number | null>();
  readonly #pendingJoins = new Map<NodeId, JoinProgress>();
  #hasAdded = false;
  #lastAttempt: Promise<unknown> = Promise.resolve();

  constructor(system: AnySystem, access: ClusterAccess) {
    this.#system = system;
    this.#access = access;
  }

  /**
   * Makes `voters` the members. Attempts run one at a time. An attempt stops early once `isWanted` is false, because
   * the next may ask for other members.
   */
  change(leader: Node, wanted: WantedMembers, isWanted: () => boolean): Promise<void> {
    const changing = this.#lastAttempt.then(() =>
      isWanted()
        ? withTimeout(this.#change(leader, wanted, isWanted), ATTEMPT_TIMEOUT_MS, 'no answer in time')
        : undefined,
    );
    this.#lastAttempt = changing.catch(() => {});
    return changing;
  }

  /** Completes the pending joins of the nodes that a leader lists as members. */
  onMembersReported(members: readonly NodeId[]): void {
    const { world, joins } = this.#access;
    for (const [id, { hasJoined }] of this.#pendingJoins) {
      const isStarted = joins.has(id) ? hasJoined && world.view(id).state === 'running' : true;
      if (!members.includes(id) || !isStarted) continue;
      for (const pending of [this.#pendingJoins, this.#removedNodes, joins]) pending.delete(id);
      world.allowExit?.(id, false);
      this.#hasAdded = true;
    }
    this.#forgetFailedRemovals(members);
  }

  /** A node whose removal came to nothing is an ordinary member again: it may not exit, and is not emptied. */
  #forgetFailedRemovals(members: readonly NodeId[]): void {
    const now = performance.now();
    for (const [id, since] of this.#listedSince) {
      const isListed = members.includes(id) && !this.#pendingJoins.has(id);
      this.#listedSince.set(id, isListed ? (since ?? now) : null);
      if (!isListed || now - (since ?? now) < STAYED_MS) continue;
      for (const pending of [this.#listedSince, this.#removedNodes]) pending.delete(id);
      this.#access.world.allowExit?.(id, false);
    }
  }

  /**
   * Says why a node that should have become a member has not, or returns null. Once any addition has worked, only nodes
   * that were emptied are reported.
   */
  describeUnfinishedJoin(): string | null {
    const first = [...this.#pendingJoins].find(([id]) => !this.#hasAdded || this.#access.joins.has(id));
    if (first === undefined) return null;
    const [id, { problem }] = first;
    return `${id} did not become a member (${problem})`;
  }

  async #change(leader: Node, { voters, isHurried }: WantedMembers, isWanted: () => boolean): Promise<void> {
    const { world, node, membersSeenBy } = this.#access;
    const initialMembers = await membersSeenBy(leader);
    if (initialMembers.length === 0) throw new Error(`the status of ${leader.id} names no members`);
    const unknownMember = initialMembers.find((id) => !world.nodes.includes(id));
    if (unknownMember !== undefined)
      throw new Error(
        `the status of ${leader.id} names the member "${unknownMember}", but the nodes are ${world.nodes.join(', ')}`,
      );
    this.onMembersReported(initialMembers);
    const staying = voters.filter((id) => initialMembers.includes(id) && this.#removedNodes.has(id));
    for (const id of isHurried ? [] : staying) this.#listedSince.set(id, performance.now());
    let members = initialMembers;
    // A hurried request goes to a node that may be out of date, whose word must never get another node emptied.
    const joining = isHurried ? [] : voters.filter((id) => !initialMembers.includes(id) || this.#pendingJoins.has(id));
    for (const id of joining) {
      if (!isWanted()) return;
      const progress = this.#pendingJoins.get(id) ?? { problem: 'adding it took too long' };
      this.#pendingJoins.set(id, progress);
      this.changedNodes.add(id);
      try {
        await this.#add(leader, node(id), members, progress);
        members = await this.#awaitMembership(leader, id);
      } catch (error) {
        progress.problem = messageOf(error);
        throw error;
      }
    }
    // The leader goes last, because it can remove no other node after it has removed itself.
    const leaving = initialMembers
      .filter((id) => !voters.includes(id))
      .sort((a, b) => Number(a === leader.id) - Number(b === leader.id));
    const removals: Promise<void>[] = [];
    for (const id of leaving) {
      if (!isWanted()) break;
      const removal = this.#remove(leader, node(id));
      removals.push(removal);
      await (isHurried ? Promise.race([removal.catch(() => {}), sleep(HURRIED_GAP_MS)]) : removal);
    }
    // No later attempt may begin while a request is under way.
    if (isHurried) await Promise.allSettled(removals).then(() => Promise.all(removals));
  }

  /** The node may exit before the request returns, so it may do so from the request on, unless that is refused. */
  async #remove(leader: Node, leaving: Node): Promise<void> {
    const { world } = this.#access;
    const { admin } = this.#system;
    const { id } = leaving;
    if (admin?.remove === undefined) return;
    const wasRequested = this.#removedNodes.has(id);
    this.#removedNodes.add(id);
    this.#listedSince.delete(id);
    this.changedNodes.add(id);
    world.allowExit?.(id, true);
    try {
      await admin.remove(leader, leaving);
    } catch (error) {
      if (isNotDone(error) && !wasRequested) {
        this.#removedNodes.delete(id);
        world.allowExit?.(id, false);
      }
      throw error;
    }
  }

  async #add(leader: Node, joining: Node, members: readonly NodeId[], progress: JoinProgress): Promise<void> {
    const { world, joins } = this.#access;
    const { admin } = this.#system;
    const { id } = joining;
    const runAction = (action: NodeAction) => new Promise<Evidence>((done) => action(id, done));
    // Wipe the node before adding it: as a member it could vote, and it must not forget a vote.
    if (admin?.startsEmpty && this.#removedNodes.has(id)) {
      joins.set(
        id,
        world.nodes.filter((other) => other === id || members.includes(other)),
      );
      await runAction(requireControl(world, 'crashes').kill);
      if ((await runAction(requireControl(world, 'wipe'))).wiped !== true)
        throw new Error('its directory could not be emptied');
      this.#removedNodes.delete(id);
    }
    try {
      if (!members.includes(id)) await admin?.add?.(leader, joining);
      progress.isAdded = true;
    } catch (error) {
      // Some stores refuse a second request, but list a member only once it has started.
      if (!progress.isAdded) throw error;
    }
    if (!joins.has(id) || progress.hasJoined) return;
    const { served: becameReady, reason } = await runAction(requireControl(world, 'crashes').restart);
    // Without a reason, it was already starting again after the last failure.
    if (becameReady !== true) throw new Error(reason === undefined ? progress.problem : `it ${reason}`);
    await this.#system.joinStep?.(joining, leader);
    progress.hasJoined = true;
  }

  async #awaitMembership(leader: Node, id: NodeId): Promise<readonly NodeId[]> {
    for (const deadline = performance.now() + CONFIRM_TIMEOUT_MS; ; await sleep(POLL_INTERVAL_MS)) {
      const members = await this.#access.membersSeenBy(leader);
      this.onMembersReported(members);
      if (!this.#pendingJoins.has(id)) return members.includes(id) ? members : [...members, id];
      if (performance.now() > deadline)
        throw new Error('"admin" succeeded, but "status" does not show it as a running member');
    }
  }
}
