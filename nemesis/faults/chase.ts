/**
 * Chase: attacks the current leader at a chosen moment and heals the previous leader at the same time. Bugs in
 * replicated logs show when leadership changes while something is half done: an entry is on only one follower, only the
 * leader knows of a membership change, a snapshot or a leadership transfer is in progress (figure 8 of the Raft paper
 * takes four such steps). Faults on a timer rarely hit these moments, so this fault polls the cluster and waits for
 * them.
 *
 * Its parameters are a random list of hops, each with a moment, an admin request and a strike. The schedule therefore
 * records what was done and can be shrunk hop by hop.
 */

import { z } from 'zod';
import { cutsLink, type Strike, strikesOf } from '../../history/strikes.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { type Draw, pick, shuffle } from '../../seed/draw.ts';
import type { AdminOrder, NodeStatus } from '../../world/operator.ts';
import { allLinks, type NodeId, requireControl } from '../../world/world.ts';
import { askNode } from '../admin.ts';
import type { Fault, NemesisContext } from '../fault.ts';
import { difference } from '../links.ts';
import { currentLeader, forEachOf } from '../targets/targets.ts';
import { changeVoters } from '../targets/voters.ts';
import { drawHops, type Hop, hopSchema } from './chase-hops.ts';
import { provesKill } from './kill.ts';
import { provesPause } from './pause.ts';

const schema = z.object({
  /** Permutation of all nodes, used to choose the leader's side of a partition, transfer targets and members. */
  order: z.array(z.string()),
  /** Polling interval while the awaited moment may be imminent. */
  lookNs: z.number().int().min(10_000),
  /** Run in order, wrapping around after the last. */
  hops: z.array(hopSchema).min(1).max(32),
});

/** Polling interval while there is no leader to strike, in a world that reports elections. */
const IDLE_LOOK_NS = 20 * MS;
/** Polling interval while waiting for a lagging member; that state lasts longer than the other moments. */
const LASTING_LOOK_NS = 2 * MS;
const SPARED_NS = 20 * MS;
/** Most leaders that have lost their majority step down within this time. */
const STAYED_NS = 200 * MS;
const ORDER_TIMEOUT_NS = 2_000 * MS;
const RESTORE_TIMEOUT_NS = 15_000 * MS;
const ELECTION_ROLES = ['leader', 'follower', 'candidate'];
const NO_STATUS: NodeStatus = { role: 'running', term: 0, voters: [], firstIndex: 0, lastIndex: 0, commitIndex: 0 };

export const chase: Fault = {
  name: 'chase',
  summary: 'the current leader is cut off, killed or paused at a critical moment; the previous leader recovers',
  needs: ['links', 'kill', 'pause'],
  asked: schema,
  followsCluster: true,
  draw: (draw: Draw, which, nodes) => ({
    order: shuffle(draw, which, nodes),
    lookNs: pick(draw(which, 100, 0), [MS / 5, MS / 5, MS]),
    hops: drawHops(draw, which),
  }),
  begin(context, asked, done) {
    const { order, lookNs, hops: drawn } = schema.parse(asked);
    const hops = drawn.map((hop): Hop => (takesOrder(context, hop.order) ? hop : { ...hop, order: 'none' }));
    context.links.counts(allLinks(context.world.nodes), (before) => {
      const running = new Chase(context, order, hops, lookNs);
      done({
        targets: order,
        summary: 'attacks on the leader',
        evidence: { hops: hops.length },
        watch: (changed) =>
          running.watch((struck) =>
            changed({ evidence: { struck }, tookEffect: struck.some(({ proved }) => proved !== false) }),
          ),
        heal: (healed) =>
          running.end((struck) =>
            context.links.counts(allLinks(context.world.nodes), (after) => {
              const { dropped } = difference(after, before);
              // The process state proves a kill or a pause; dropped messages prove a partition. Shrinking may leave
              // only requests.
              const tookEffect = hops.every(({ strike }) => strike === 'spare')
                ? running.wasObeyed
                : struck.some(({ proved }) => proved ?? dropped > 0);
              healed({ evidence: { struck, dropped }, tookEffect });
            }),
          ),
      });
    });
  },
};

/** The plain faults that are proved to have taken effect within a chase; none for any other fault. */
export function faultsOfChase(fault: FaultRecord): string[] {
  const { dropped = 0 } = (fault.effect as { whileItLasted?: { dropped?: number } } | null)?.whileItLasted ?? {};
  return strikesOf(fault).flatMap(({ strike, proved }) =>
    proved ? strike : proved === null && dropped > 0 ? 'partition' : [],
  );
}

function takesOrder({ operator }: NemesisContext, order: Hop['order']): boolean {
  if (order === 'none') return true;
  return operator.abilities.includes(order === 'add' || order === 'remove' ? 'membership' : order);
}

/** How to heal a leader that was struck. */
interface Victim {
  readonly release: (done: () => void) => void;
  /** Waits for the witness of a user's hook, if there is one. That takes time, so one proved strike is enough. */
  readonly verify: (done: () => void) => void;
}

class Chase {
  /** Whether the cluster has accepted an admin request. */
  wasObeyed = false;
  readonly #context: NemesisContext;
  readonly #order: readonly NodeId[];
  readonly #hops: readonly Hop[];
  readonly #lookNs: number;
  readonly #struck: Strike[] = [];
  #changed: (struck: Strike[]) => void = () => {};
  #hop = 0;
  /** The leader being watched, identified by node and term. */
  #watched: { readonly node: NodeId; readonly term: number; readonly since: number; readonly commit: number } | null =
    null;
  /** The most recently attacked leader. `commit` holds its commit index if it was still leader some time afterwards. */
  #last: { readonly node: NodeId; readonly term: number; readonly at: number; commit: number | null } | null = null;
  #victim: Victim | null = null;
  /** The number of strikes and heals in progress. */
  #underWay = 0;
  #whenIdle: (() => void) | null = null;
  /** The node named in the latest request to add a member. */
  #newcomer: NodeId | null = null;
  /** Whether the membership must be restored at the end. */
  #membersAsked = false;
  #over = false;
  /** Cancels the next poll; null while a hop is running. */
  #cancelLook: (() => void) | null = null;
  #awaitsElection = false;

  constructor(context: NemesisContext, order: readonly NodeId[], hops: readonly Hop[], lookNs: number) {
    this.#context = context;
    this.#order = order;
    this.#hops = hops;
    this.#lookNs = lookNs;
    this.#look();
  }

  /** Calls `changed` whenever a strike begins or ends. */
  watch(changed: (struck: Strike[]) => void): void {
    this.#changed = changed;
  }

  /** Ends the chase: heals the last victim and restores the membership. `done` receives the strikes. */
  end(done: (struck: Strike[]) => void): void {
    this.#over = true;
    this.#whenIdle = () => {
      const finish = (): void => done(this.#struck);
      const restore = (): void => {
        if (!this.#membersAsked) {
          finish();
          return;
        }
        const { world, lostNodes, founders } = this.#context;
        changeVoters(this.#context, lostNodes.restored(world, founders), RESTORE_TIMEOUT_NS, ({ accepted }) => {
          lostNodes.end(accepted);
          finish();
        });
      };
      const last = this.#victim;
      this.#victim = null;
      if (last === null) restore();
      else last.release(restore);
    };
    this.#checkIdle();
  }

  #checkIdle(): void {
    if (this.#underWay > 0 || this.#whenIdle === null) return;
    const then = this.#whenIdle;
    this.#whenIdle = null;
    then();
  }

  readonly #stepDone = (): void => {
    this.#underWay--;
    this.#checkIdle();
  };

  /** Polls the cluster. Only one hop runs at a time. */
  #look(): void {
    if (this.#over) return;
    this.#cancelLook = null;
    const { world, operator } = this.#context;
    const hop = this.#hops[this.#hop % this.#hops.length] as Hop;
    const leader = currentLeader(this.#context) ?? this.#standIn(hop);
    const status = leader === null ? null : (operator.status(leader) ?? NO_STATUS);
    const now = world.clock.now();
    const near = leader !== null && status !== null && this.#mayBeStruck(leader, status, hop, now);
    if (near) {
      if (this.#watched?.node !== leader || this.#watched.term !== status.term)
        this.#watched = { node: leader, term: status.term, since: now, commit: status.commitIndex };
      const { since, commit } = this.#watched;
      const hasCome = this.#momentOf(hop, leader, status, commit);
      if (hasCome || now - since >= hop.patienceNs) {
        this.#hop++;
        // A leader that is spared may be struck by the next hop.
        if (hop.strike === 'spare') this.#watched = null;
        else this.#last = { node: leader, term: status.term, at: now, commit: null };
        this.#carryOut(hop, leader, status, hasCome && status !== NO_STATUS);
        return;
      }
    }
    this.#lookLater(near, hop);
  }

  /** In a system that names no leaders, the nodes are attacked in turn. */
  #standIn({ turn }: Hop): NodeId | null {
    const { world, operator } = this.#context;
    if (takesOrder(this.#context, 'add')) return null;
    if (world.nodes.some((node) => ELECTION_ROLES.includes(operator.status(node)?.role ?? ''))) return null;
    return this.#inTurn(turn + this.#hop).find((node) => world.view(node).state === 'running') ?? null;
  }

  /**
   * Schedules the next poll. `near` means that a strike may be imminent. Otherwise we mostly just wait for an election.
   */
  #lookLater(near: boolean, { moment }: Hop): void {
    const { world } = this.#context;
    const waits = !near && world.whenElected !== undefined;
    const leastNs = waits ? IDLE_LOOK_NS : moment === 'behind' || moment === 'members' ? LASTING_LOOK_NS : 0;
    this.#cancelLook = world.clock.after(Math.max(leastNs, this.#lookNs), this.#lookAgain);
    if (!waits || this.#awaitsElection) return;
    this.#awaitsElection = true;
    world.whenElected?.(() => {
      this.#awaitsElection = false;
      if (this.#cancelLook === null) return;
      this.#cancelLook();
      this.#look();
    });
  }

  readonly #lookAgain = (): void => this.#look();

  /**
   * A leader may be struck once per term. It may be struck again if it evidently still has a majority, because it keeps
   * committing or stays leader for long. Leaders are identified by both node and term, because a bug may produce two
   * leaders in one term.
   */
  #mayBeStruck(leader: NodeId, { term, commitIndex }: NodeStatus, { patienceNs, lagNs }: Hop, now: number): boolean {
    const last = this.#last;
    if (last === null || term > last.term || (term > 0 && term === last.term && leader !== last.node)) return true;
    const since = now - last.at - lagNs;
    if (term < last.term || since < patienceNs) return false;
    last.commit ??= commitIndex;
    return commitIndex > last.commit || since >= 2 * patienceNs + STAYED_NS;
  }

  #momentOf(hop: Hop, leader: NodeId, status: NodeStatus, commitBefore: number): boolean {
    const { world, operator } = this.#context;
    /** Whether any running member other than the leader has a status that satisfies `reports`. */
    const someMember = (reports: (other: NodeStatus) => boolean): boolean =>
      world.nodes.some((node) => {
        if (node === leader || !status.voters.includes(node) || world.view(node).state !== 'running') return false;
        const other = operator.status(node);
        return other !== null && reports(other);
      });
    switch (hop.moment) {
      case 'elected':
        return true;
      case 'appended':
        return status.lastIndex > status.commitIndex;
      case 'committed':
        return status.commitIndex > commitBefore;
      case 'settled':
        return status.commitIndex > 0 && status.lastIndex === status.commitIndex;
      case 'members':
        return someMember(({ voters }) => voters.length > 0 && voters.join() !== status.voters.join());
      case 'behind':
        return someMember(({ commitIndex }) => commitIndex < status.firstIndex - 1);
    }
  }

  #carryOut(hop: Hop, leader: NodeId, status: NodeStatus, hasCome: boolean): void {
    const { world } = this.#context;
    this.#give(hop, leader, status);
    this.#underWay++;
    world.clock.after(hop.lagNs, () => {
      const before = this.#victim;
      this.#victim = null;
      this.#strike(hop, leader, hasCome, (victim) => {
        this.#victim = victim;
        const next = (): void => {
          // Leave a spared leader alone for a while, unless the next hop has to catch its membership change in
          // progress.
          const changing = hop.order === 'add' || hop.order === 'remove';
          world.clock.after(
            hop.strike === 'spare' && !changing ? Math.max(hop.patienceNs, SPARED_NS) : this.#lookNs,
            () => this.#look(),
          );
          this.#stepDone();
        };
        const isProved = this.#struck.some(({ proved }) => proved !== false);
        const verified = victim === null || isProved ? next : () => victim.verify(next);
        if (before === null) verified();
        else before.release(verified);
      });
    });
  }

  /** Sends the hop's admin request. The cluster may accept or refuse it. */
  #give({ order, turn }: Hop, leader: NodeId, { voters }: NodeStatus): void {
    const { world, lostNodes } = this.#context;
    const inTurn = this.#inTurn(turn);
    const ask = (wanted: AdminOrder): void => {
      this.#underWay++;
      askNode(this.#context, leader, wanted, ORDER_TIMEOUT_NS, ({ accepted }) => {
        this.wasObeyed ||= accepted;
        this.#stepDone();
      });
    };
    switch (order) {
      case 'none':
        return;
      case 'compact':
        ask({ order: 'compact' });
        return;
      case 'transfer': {
        const heir = inTurn.find((node) => node !== leader && voters.includes(node));
        if (heir !== undefined) ask({ order: 'transfer', to: heir });
        return;
      }
      case 'add':
      case 'remove': {
        const sound = lostNodes.sound(inTurn);
        const outside = order === 'add' ? sound.find((candidate) => !voters.includes(candidate)) : undefined;
        // If all nodes are already members, remove one, so that there is a node to add next time.
        const adding = outside !== undefined;
        const leaving = sound.find((candidate) => voters.includes(candidate) && candidate !== leader);
        const node = adding || voters.length === 1 ? outside : leaving;
        // Only one fault at a time may change the membership (lost-nodes.ts).
        if (node === undefined || (!this.#membersAsked && !lostNodes.begin())) return;
        this.#membersAsked = true;
        if (adding) this.#newcomer = node;
        const wanted = adding ? [...voters, node] : voters.filter((voter) => voter !== node);
        const asked = (): void => ask({ order: 'voters', voters: wanted });
        if (adding && ['killed', 'exited'].includes(world.view(node).state))
          requireControl(world, 'crashes').restart(node, asked);
        else asked();
      }
    }
  }

  #strike(hop: Hop, leader: NodeId, hasCome: boolean, done: (victim: Victim | null) => void): void {
    const { world, lostNodes } = this.#context;
    const { strike } = hop;
    const since = world.clock.now();
    const noted = (release: Victim['release'], proved: boolean | null, side: readonly NodeId[] = []): Victim => {
      const moment = hasCome ? hop.moment : null;
      const record = { node: leader, strike, at: world.clock.now(), proved, endedAt: null, moment, side };
      const place = this.#struck.length;
      const note = (latest: Strike): void => {
        this.#struck[place] = latest;
        this.#changed([...this.#struck]);
      };
      note(record);
      return {
        verify: (then) => {
          if (world.witness === undefined || proved) return then();
          world.witness.effectOf(
            strike === 'kill' || strike === 'pause' ? strike : 'cut',
            [leader],
            since,
            (effect) => {
              record.proved = effect.noEffect === null;
              then();
            },
          );
        },
        release: (then) =>
          release(() => {
            note({ ...record, endedAt: world.clock.now() });
            then();
          }),
      };
    };
    switch (strike) {
      case 'spare':
        done(null);
        return;
      case 'kill':
        requireControl(world, 'crashes').kill(leader, (evidence) =>
          done(noted((then) => lostNodes.restart(world, [leader], then), provesKill(evidence))),
        );
        return;
      case 'pause':
        requireControl(world, 'pauses').pause(leader, (evidence) =>
          done(noted((then) => requireControl(world, 'pauses').resume(leader, then), provesPause(evidence))),
        );
        return;
      default: {
        const side = strike === 'deafen' || strike === 'mute' ? [leader] : this.#sideOf(leader, hop);
        const blocked = allLinks(world.nodes).filter(({ from, to }) => cutsLink(strike, side, from, to));
        const id = this.#context.links.add(
          blocked.map((link) => ({ ...link, rule: { drop: true } })),
          () => {
            const victim = noted((then) => this.#context.links.remove(id, then), world.witness ? false : null, side);
            if (strike !== 'bounce') done(victim);
            else {
              const beyond = blocked.filter(({ from }) => from === leader).map(({ to }) => to);
              this.#bounce(beyond, () => done(victim));
            }
          },
        );
      }
    }
  }

  /** Kills the followers among these nodes and restarts them at once. */
  #bounce(among: readonly NodeId[], done: () => void): void {
    const { world, operator, lostNodes } = this.#context;
    const followers = lostNodes
      .sound(among)
      .filter((node) => world.view(node).state === 'running' && operator.status(node)?.role === 'follower');
    forEachOf(followers, requireControl(world, 'crashes').kill, () => {
      const down = lostNodes.sound(followers).filter((node) => world.view(node).state === 'killed');
      // The chase continues without waiting for the restarts.
      this.#underWay++;
      forEachOf(down, requireControl(world, 'crashes').restart, this.#stepDone);
      done();
    });
  }

  /** The leader, and the nodes that keep it company in a partition. */
  #sideOf(leader: NodeId, { company, turn }: Hop): NodeId[] {
    const others = this.#inTurn(turn).filter((node) => node !== leader);
    // Prefer the new member if this leader added it, since it knows most about the change. For any other leader, pick
    // it last.
    const members = this.#context.operator.status(leader)?.voters ?? [];
    const newcomers = others.filter((node) => node === this.#newcomer);
    const rest = others.filter((node) => node !== this.#newcomer);
    const near = newcomers.some((node) => members.includes(node)) ? [...newcomers, ...rest] : [...rest, ...newcomers];
    return [leader, ...near.slice(0, company)];
  }

  #inTurn(turn: number): readonly NodeId[] {
    const { nodes } = this.#context.world;
    const known = this.#order.filter((node) => nodes.includes(node));
    const first = turn % Math.max(1, known.length);
    return [...known.slice(first), ...known.slice(0, first)];
  }
}
