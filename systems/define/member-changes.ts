/**
 * Adds and removes members with a user's `admin` functions. A function that returns may have done nothing, and one that
 * throws may have worked, so only the nodes' status says that a member is back.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { withTimeout } from '../../runtime/with-timeout.ts';
import { type Evidence, type NodeAction, type NodeId, requireControl } from '../../world/world.ts';
import type { Joins, NodeControl } from './started-nodes.ts';
import type { AnySystem, Node } from './system.ts';

/** How long a function that hangs holds up the next attempt. */
const TURN_MS = 12_000;
const CONFIRM_MS = 1500;
const PAUSE_MS = 100;

interface Access {
  readonly world: NodeControl;
  readonly joins: Joins;
  node(id: NodeId): Node;
  /** Asks afresh: the last status may be older than the last change. */
  membersSeenBy(node: Node): Promise<readonly NodeId[]>;
}

/** How far a node has got on its way into the cluster. */
interface Arrival {
  isAdded?: true;
  hasJoined?: true;
  problem: string;
}

export class MemberChanges {
  readonly #system: AnySystem;
  readonly #access: Access;
  /** The nodes whose removal was asked for. No other node is ever emptied, whatever a status says. */
  readonly #dismissed = new Set<NodeId>();
  readonly #arrivals = new Map<NodeId, Arrival>();
  #hasAdded = false;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(system: AnySystem, access: Access) {
    this.#system = system;
    this.#access = access;
  }

  /** Attempts take turns. One ends early once nobody waits for it, because the next may want other members. */
  change(leader: Node, voters: readonly NodeId[], isWanted: () => boolean): Promise<void> {
    const changing = this.#turn.then(() =>
      isWanted() ? withTimeout(this.#change(leader, voters, isWanted), TURN_MS, 'no answer in time') : undefined,
    );
    this.#turn = changing.catch(() => {});
    return changing;
  }

  /** Takes note of the members that a leader reports. */
  seen(members: readonly NodeId[]): void {
    const { world, joins } = this.#access;
    for (const [id, { hasJoined }] of this.#arrivals) {
      const isStarted = joins.has(id) ? hasJoined && world.view(id).state === 'running' : true;
      if (!members.includes(id) || !isStarted) continue;
      for (const pending of [this.#arrivals, this.#dismissed, joins]) pending.delete(id);
      world.allowExit?.(id, false);
      this.#hasAdded = true;
    }
  }

  /**
   * Why a node that should have become a member has not. Null if there is none, or if only a function that has worked
   * before is left to do it.
   */
  unfinished(): string | null {
    const first = [...this.#arrivals].find(([id]) => !this.#hasAdded || this.#access.joins.has(id));
    return first === undefined ? null : `${first[0]} did not become a member (${first[1].problem})`;
  }

  async #change(leader: Node, voters: readonly NodeId[], isWanted: () => boolean): Promise<void> {
    const { world, node, membersSeenBy } = this.#access;
    const before = await membersSeenBy(leader);
    if (before.length === 0) throw new Error(`the status of ${leader.id} names no members`);
    const stranger = before.find((id) => !world.nodes.includes(id));
    if (stranger !== undefined)
      throw new Error(
        `the status of ${leader.id} names the member "${stranger}", but the nodes are ${world.nodes.join(', ')}`,
      );
    this.seen(before);
    let members = before;
    for (const id of voters.filter((voter) => !before.includes(voter) || this.#arrivals.has(voter))) {
      if (!isWanted()) return;
      const arrival = this.#arrivals.get(id) ?? { problem: 'adding it took too long' };
      this.#arrivals.set(id, arrival);
      try {
        await this.#add(leader, node(id), members, arrival);
        members = await this.#confirm(leader, id);
      } catch (error) {
        arrival.problem = messageOf(error);
        throw error;
      }
    }
    // A node that has removed itself can remove no other.
    const leaving = before
      .filter((id) => !voters.includes(id))
      .sort((a, b) => Number(a === leader.id) - Number(b === leader.id));
    for (const id of leaving) {
      if (!isWanted()) return;
      this.#dismissed.add(id);
      world.allowExit?.(id, true);
      await this.#system.admin?.remove?.(leader, node(id));
    }
  }

  async #add(leader: Node, joining: Node, members: readonly NodeId[], arrival: Arrival): Promise<void> {
    const { world, joins } = this.#access;
    const { admin } = this.#system;
    const { id } = joining;
    const act = (action: NodeAction) => new Promise<Evidence>((done) => action(id, done));
    // Emptied before it is added: as a member it could vote, and must not forget that.
    if (admin?.startsEmpty && this.#dismissed.has(id)) {
      joins.set(
        id,
        world.nodes.filter((one) => one === id || members.includes(one)),
      );
      await act(requireControl(world, 'crashes').kill);
      if ((await act(requireControl(world, 'wipe'))).wiped !== true)
        throw new Error('its directory could not be emptied');
      this.#dismissed.delete(id);
    }
    try {
      if (!members.includes(id)) await admin?.add?.(leader, joining);
      arrival.isAdded = true;
    } catch (error) {
      // Some stores refuse a second request, but list a member only once it has started.
      if (!arrival.isAdded) throw error;
    }
    if (!joins.has(id) || arrival.hasJoined) return;
    const { served, reason } = await act(requireControl(world, 'crashes').restart);
    // Without a reason, it was already starting again after the last failure.
    if (served !== true) throw new Error(reason === undefined ? arrival.problem : `it ${reason}`);
    await this.#system.joinStep?.(joining, leader);
    arrival.hasJoined = true;
  }

  async #confirm(leader: Node, id: NodeId): Promise<readonly NodeId[]> {
    for (const deadline = performance.now() + CONFIRM_MS; ; await sleep(PAUSE_MS)) {
      const members = await this.#access.membersSeenBy(leader);
      this.seen(members);
      if (!this.#arrivals.has(id)) return members.includes(id) ? members : [...members, id];
      if (performance.now() > deadline)
        throw new Error('"admin" succeeded, but "status" does not show it as a running member');
    }
  }
}
