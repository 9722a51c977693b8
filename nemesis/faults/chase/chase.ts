/**
 * Chase: attacks the current leader at a chosen moment and heals the previous leader at the same time. Bugs in
 * replicated logs show when leadership changes while something is half done: an entry is on only one follower, only the
 * leader knows of a membership change, a snapshot or a leadership transfer is in progress (figure 8 of the Raft paper
 * takes four such steps). Faults on a timer rarely hit these moments, so this fault polls the cluster and waits for
 * them.
 *
 * Its parameters are a random list of hops (hops.ts), so a schedule can be shrunk hop by hop. A hop waits at most
 * `patienceNs` for the leader to reach a state (`moment`), sends it an admin request (`hop.order`), and `lagNs` later
 * injects a fault (`strike`). The strike 'spare' injects none, and all others but 'kill' and 'pause' block links.
 * `hop.turn` rotates the list from which the hop picks further nodes.
 */

import { z } from 'zod';
import { cutsLink, type Strike, strikesOf } from '../../../history/strikes.ts';
import { MS } from '../../../history/time-units.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { type Draw, pick, shuffle } from '../../../runtime/draw.ts';
import type { AdminOrder, NodeStatus } from '../../../world/operator.ts';
import { allLinks, type NodeId, requireControl } from '../../../world/world.ts';
import { askNode } from '../../admin.ts';
import type { Fault, NemesisContext } from '../../fault.ts';
import { discountIfBypassed, subtractCounts } from '../../links.ts';
import { currentLeader, mapConcurrently } from '../../targets/targets.ts';
import { changeVoters } from '../../targets/voters.ts';
import { BUILT_IN_TRAITS } from '../../traits.ts';
import { provesKill } from '../kill.ts';
import { provesPause } from '../pause.ts';
import { CHASE_DRAW_KEY, drawHops, type Hop, hopSchema } from './hops.ts';

const schema = z.object({
  /** Permutation of all nodes, used to choose the leader's side of a partition, transfer targets and members. */
  order: z.array(z.string()),
  /** Polling interval while the awaited moment may be imminent. */
  lookNs: z.number().int().min(10_000),
  /** Run in order, wrapping around after the last. */
  hops: z.array(hopSchema).min(1).max(32),
});

/** Polling interval while there is no leader to strike, in a world that reports elections. */
const IDLE_POLL_NS = 20 * MS;
/** Polling interval while waiting for a lagging member; that state lasts longer than the other moments. */
const SLOW_POLL_NS = 2 * MS;
const SPARED_WAIT_MIN_NS = 20 * MS;
/** Most leaders that have lost their majority step down within this time. */
const STEP_DOWN_NS = 200 * MS;
const ADMIN_TIMEOUT_NS = 2_000 * MS;
const RESTORE_TIMEOUT_NS = 15_000 * MS;
const ELECTION_ROLES = ['leader', 'follower', 'candidate'];
const NO_STATUS: NodeStatus = { role: 'running', term: 0, voters: [], firstIndex: 0, lastIndex: 0, commitIndex: 0 };

export const chase: Fault = {
  name: 'chase',
  summary: 'the current leader is cut off, killed or paused at a critical moment; the previous leader recovers',
  traits: BUILT_IN_TRAITS.chase,
  needs: ['links', 'kill', 'pause'],
  paramsSchema: schema,
  hookRetryParams: {
    lookNs: 10 * MS,
    hops: [{ moment: 'elected', patienceNs: 500 * MS, order: 'none', lagNs: 0, strike: 'kill', company: 0, turn: 0 }],
  },
  draw: (draw: Draw, occurrence, nodes) => ({
    order: shuffle(draw, occurrence, nodes),
    lookNs: pick(draw(occurrence, CHASE_DRAW_KEY, 0), [MS / 5, MS / 5, MS]),
    hops: drawHops(draw, occurrence),
  }),
  begin(context, params, done) {
    const { order, lookNs, hops: drawn } = schema.parse(params);
    const hops = drawn.map((hop): Hop => (supportsAdminRequest(context, hop.order) ? hop : { ...hop, order: 'none' }));
    context.links.counts(allLinks(context.world.nodes), (before) => {
      const running = new Chase(context, order, hops, lookNs);
      done({
        targets: order,
        summary: 'attacks on the leader',
        evidence: { hops: hops.length },
        watch: (onChange) =>
          running.watch((struck) =>
            onChange({ evidence: { struck }, tookEffect: struck.some(({ proved }) => proved !== false) }),
          ),
        heal: (onHealed) =>
          running.end((struck) =>
            context.links.counts(allLinks(context.world.nodes), (after) => {
              const traffic = subtractCounts(after, before);
              const { dropped } = traffic;
              // The process state proves a kill or a pause; dropped messages prove a partition. Shrinking may leave
              // only requests.
              const tookEffect = hops.every(({ strike }) => strike === 'spare')
                ? running.wasRequestAccepted
                : struck.some(({ proved }) => proved ?? dropped > 0);
              onHealed(discountIfBypassed(traffic, { evidence: { struck, dropped }, tookEffect }));
            }),
          ),
      });
    });
  },
};

/** The plain faults that are proved to have taken effect within a chase; none for any other fault. */
export function listProvedChaseFaults(fault: FaultRecord): string[] {
  const { dropped = 0 } = fault.evidence;
  return strikesOf(fault).flatMap(({ strike, proved }) => {
    if (proved) return strike;
    // A strike on links has no proof of its own.
    const isLinkStrike = proved === null;
    return isLinkStrike && dropped > 0 ? 'partition' : [];
  });
}

function supportsAdminRequest({ operator }: NemesisContext, request: Hop['order']): boolean {
  if (request === 'none') return true;
  return operator.abilities.includes(request === 'add' || request === 'remove' ? 'membership' : request);
}

/** How to heal a leader that was struck. */
interface Victim {
  readonly release: (done: () => void) => void;
  /**
   * On an external cluster, waits for proof that the user's hook took effect. That takes time, so one proved strike is
   * enough.
   */
  readonly verify: (done: () => void) => void;
}

class Chase {
  /** Whether the cluster has accepted an admin request. */
  wasRequestAccepted = false;
  readonly #context: NemesisContext;
  readonly #nodeOrder: readonly NodeId[];
  readonly #hops: readonly Hop[];
  readonly #pollNs: number;
  readonly #strikes: Strike[] = [];
  #onChange: (struck: Strike[]) => void = () => {};
  #hopCount = 0;
  /** The leader being watched, identified by node and term. */
  #watched: { readonly node: NodeId; readonly term: number; readonly since: number; readonly commit: number } | null =
    null;
  /** The most recently attacked leader. `commit` holds its commit index if it was still leader some time afterwards. */
  #lastStruck: { readonly node: NodeId; readonly term: number; readonly at: number; commit: number | null } | null =
    null;
  #victim: Victim | null = null;
  /** The number of strikes and heals in progress. */
  #pendingSteps = 0;
  #whenIdle: (() => void) | null = null;
  /** The node named in the latest request to add a member. */
  #newcomer: NodeId | null = null;
  /** Whether the membership must be restored at the end. */
  #mustRestoreMembers = false;
  #isOver = false;
  /** Cancels the next poll; null while a hop is running. */
  #cancelPoll: (() => void) | null = null;
  #awaitsElection = false;

  constructor(context: NemesisContext, order: readonly NodeId[], hops: readonly Hop[], lookNs: number) {
    this.#context = context;
    this.#nodeOrder = order;
    this.#hops = hops;
    this.#pollNs = lookNs;
    this.#poll();
  }

  /** Calls `onChange` whenever a strike begins or ends. */
  watch(onChange: (struck: Strike[]) => void): void {
    this.#onChange = onChange;
  }

  /** Ends the chase: heals the last victim and restores the membership. `done` receives the strikes. */
  end(done: (struck: Strike[]) => void): void {
    this.#isOver = true;
    this.#whenIdle = () => {
      const finish = (): void => done(this.#strikes);
      const restore = (): void => {
        if (!this.#mustRestoreMembers) {
          finish();
          return;
        }
        const { world, lostNodes, initialMembers } = this.#context;
        changeVoters(
          this.#context,
          lostNodes.votersToRestore(world, initialMembers),
          RESTORE_TIMEOUT_NS,
          ({ accepted }) => {
            lostNodes.endChange(accepted);
            finish();
          },
        );
      };
      const last = this.#victim;
      this.#victim = null;
      if (last === null) restore();
      else last.release(restore);
    };
    this.#checkIdle();
  }

  #checkIdle(): void {
    if (this.#pendingSteps > 0 || this.#whenIdle === null) return;
    const then = this.#whenIdle;
    this.#whenIdle = null;
    then();
  }

  readonly #stepDone = (): void => {
    this.#pendingSteps--;
    this.#checkIdle();
  };

  /** Polls the cluster. Only one hop runs at a time. */
  #poll(): void {
    if (this.#isOver) return;
    this.#cancelPoll = null;
    const { world, operator } = this.#context;
    const hop = this.#hops[this.#hopCount % this.#hops.length] as Hop;
    const leader = currentLeader(this.#context) ?? this.#pickLeaderlessTarget(hop);
    const status = leader === null ? null : (operator.status(leader) ?? NO_STATUS);
    const now = world.clock.now();
    const isStrikeNear = leader !== null && status !== null && this.#mayBeStruck(leader, status, hop, now);
    if (isStrikeNear) {
      if (this.#watched?.node !== leader || this.#watched.term !== status.term)
        this.#watched = { node: leader, term: status.term, since: now, commit: status.commitIndex };
      const { since, commit } = this.#watched;
      const isMomentReached = this.#isAtMoment(hop, leader, status, commit);
      if (isMomentReached || now - since >= hop.patienceNs) {
        this.#hopCount++;
        // A leader that is spared may be struck by the next hop.
        if (hop.strike === 'spare') this.#watched = null;
        else this.#lastStruck = { node: leader, term: status.term, at: now, commit: null };
        this.#runHop(hop, leader, status, isMomentReached && status !== NO_STATUS);
        return;
      }
    }
    this.#schedulePoll(isStrikeNear, hop);
  }

  /** In a system that names no leaders, the nodes are attacked in turn. */
  #pickLeaderlessTarget({ turn }: Hop): NodeId | null {
    const { world, operator } = this.#context;
    if (supportsAdminRequest(this.#context, 'add')) return null;
    if (world.nodes.some((node) => ELECTION_ROLES.includes(operator.status(node)?.role ?? ''))) return null;
    return this.#rotateNodes(turn + this.#hopCount).find((node) => world.view(node).state === 'running') ?? null;
  }

  /** Polls often if a strike may be imminent. Otherwise it mostly just waits for an election. */
  #schedulePoll(isStrikeNear: boolean, { moment }: Hop): void {
    const { world } = this.#context;
    const isIdle = !isStrikeNear && world.whenElected !== undefined;
    const intervalMinNs = isIdle ? IDLE_POLL_NS : moment === 'behind' || moment === 'members' ? SLOW_POLL_NS : 0;
    this.#cancelPoll = world.clock.after(Math.max(intervalMinNs, this.#pollNs), this.#pollAgain);
    if (!isIdle || this.#awaitsElection) return;
    this.#awaitsElection = true;
    world.whenElected?.(() => {
      this.#awaitsElection = false;
      if (this.#cancelPoll === null) return;
      this.#cancelPoll();
      this.#poll();
    });
  }

  readonly #pollAgain = (): void => this.#poll();

  /**
   * A leader may be struck once per term. It may be struck again if it evidently still has a majority, because it keeps
   * committing or stays leader for long. Leaders are identified by both node and term, because a bug may produce two
   * leaders in one term.
   */
  #mayBeStruck(leader: NodeId, { term, commitIndex }: NodeStatus, { patienceNs, lagNs }: Hop, now: number): boolean {
    const last = this.#lastStruck;
    if (last === null || term > last.term || (term > 0 && term === last.term && leader !== last.node)) return true;
    const elapsedNs = now - last.at - lagNs;
    if (term < last.term || elapsedNs < patienceNs) return false;
    last.commit ??= commitIndex;
    return commitIndex > last.commit || elapsedNs >= 2 * patienceNs + STEP_DOWN_NS;
  }

  #isAtMoment(hop: Hop, leader: NodeId, status: NodeStatus, commitBefore: number): boolean {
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

  #runHop(hop: Hop, leader: NodeId, status: NodeStatus, isMomentReached: boolean): void {
    const { world } = this.#context;
    this.#sendAdminRequest(hop, leader, status);
    this.#pendingSteps++;
    world.clock.after(hop.lagNs, () => {
      const previousVictim = this.#victim;
      this.#victim = null;
      this.#strike(hop, leader, isMomentReached, (victim) => {
        this.#victim = victim;
        const next = (): void => {
          // Leave a spared leader alone for a while, unless the next hop has to catch its membership change in
          // progress.
          const changing = hop.order === 'add' || hop.order === 'remove';
          world.clock.after(
            hop.strike === 'spare' && !changing ? Math.max(hop.patienceNs, SPARED_WAIT_MIN_NS) : this.#pollNs,
            () => this.#poll(),
          );
          this.#stepDone();
        };
        const isProved = this.#strikes.some(({ proved }) => proved !== false);
        const verifyAndContinue = victim === null || isProved ? next : () => victim.verify(next);
        if (previousVictim === null) verifyAndContinue();
        else previousVictim.release(verifyAndContinue);
      });
    });
  }

  /** Sends the hop's admin request. The cluster may accept or refuse it. */
  #sendAdminRequest({ order: request, turn }: Hop, leader: NodeId, { voters }: NodeStatus): void {
    const { world, lostNodes } = this.#context;
    const rotated = this.#rotateNodes(turn);
    const ask = (wanted: AdminOrder): void => {
      this.#pendingSteps++;
      askNode(this.#context, leader, wanted, ADMIN_TIMEOUT_NS, ({ accepted }) => {
        this.wasRequestAccepted ||= accepted;
        this.#stepDone();
      });
    };
    switch (request) {
      case 'none':
        return;
      case 'compact':
        ask({ order: 'compact' });
        return;
      case 'transfer': {
        const successor = rotated.find((node) => node !== leader && voters.includes(node));
        if (successor !== undefined) ask({ order: 'transfer', to: successor });
        return;
      }
      case 'add':
      case 'remove': {
        const usable = lostNodes.excludeLost(rotated);
        const outside = request === 'add' ? usable.find((candidate) => !voters.includes(candidate)) : undefined;
        // If all nodes are already members, remove one, so that there is a node to add next time.
        const adding = outside !== undefined;
        const leaving = usable.find((candidate) => voters.includes(candidate) && candidate !== leader);
        const node = adding || voters.length === 1 ? outside : leaving;
        // Only one fault at a time may change the membership (lost-nodes.ts).
        if (node === undefined || (!this.#mustRestoreMembers && !lostNodes.tryBeginChange())) return;
        this.#mustRestoreMembers = true;
        if (adding) this.#newcomer = node;
        const wanted = adding ? [...voters, node] : voters.filter((voter) => voter !== node);
        const requestChange = (): void => ask({ order: 'voters', voters: wanted });
        if (adding && ['killed', 'exited'].includes(world.view(node).state))
          requireControl(world, 'crashes').restart(node, requestChange);
        else requestChange();
      }
    }
  }

  #strike(hop: Hop, leader: NodeId, isMomentReached: boolean, done: (victim: Victim | null) => void): void {
    const { world, lostNodes } = this.#context;
    const { strike } = hop;
    const since = world.clock.now();
    // `proved` is null for a partition, which the count of dropped messages proves when the chase ends.
    const recordStrike = (release: Victim['release'], proved: boolean | null, side: readonly NodeId[] = []): Victim => {
      const moment = isMomentReached ? hop.moment : null;
      const record = { node: leader, strike, at: world.clock.now(), proved, endedAt: null, moment, side };
      const index = this.#strikes.length;
      const updateRecord = (latest: Strike): void => {
        this.#strikes[index] = latest;
        this.#onChange([...this.#strikes]);
      };
      updateRecord(record);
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
            updateRecord({ ...record, endedAt: world.clock.now() });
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
          done(recordStrike((then) => lostNodes.restart(world, [leader], then), provesKill(evidence))),
        );
        return;
      case 'pause':
        requireControl(world, 'pauses').pause(leader, (evidence) =>
          done(recordStrike((then) => requireControl(world, 'pauses').resume(leader, then), provesPause(evidence))),
        );
        return;
      default: {
        const side = strike === 'deafen' || strike === 'mute' ? [leader] : this.#chooseLeaderSide(leader, hop);
        const blocked = allLinks(world.nodes).filter(({ from, to }) => cutsLink(strike, side, from, to));
        const id = this.#context.links.add(
          blocked.map((link) => ({ ...link, rule: { drop: true } })),
          () => {
            const victim = recordStrike(
              (then) => this.#context.links.remove(id, then),
              world.witness ? false : null,
              side,
            );
            if (strike !== 'bounce') done(victim);
            else {
              const cutOff = blocked.filter(({ from }) => from === leader).map(({ to }) => to);
              this.#bounce(cutOff, () => done(victim));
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
      .excludeLost(among)
      .filter((node) => world.view(node).state === 'running' && operator.status(node)?.role === 'follower');
    mapConcurrently(followers, requireControl(world, 'crashes').kill, () => {
      const down = lostNodes.excludeLost(followers).filter((node) => world.view(node).state === 'killed');
      // The chase continues without waiting for the restarts.
      this.#pendingSteps++;
      mapConcurrently(down, requireControl(world, 'crashes').restart, this.#stepDone);
      done();
    });
  }

  /** The leader, and the `company` nodes that stay on its side of a partition. */
  #chooseLeaderSide(leader: NodeId, { company, turn }: Hop): NodeId[] {
    const others = this.#rotateNodes(turn).filter((node) => node !== leader);
    // Prefer the new member if this leader added it, since it knows most about the change. For any other leader, pick
    // it last.
    const members = this.#context.operator.status(leader)?.voters ?? [];
    const newcomers = others.filter((node) => node === this.#newcomer);
    const rest = others.filter((node) => node !== this.#newcomer);
    const candidates = newcomers.some((node) => members.includes(node))
      ? [...newcomers, ...rest]
      : [...rest, ...newcomers];
    return [leader, ...candidates.slice(0, company)];
  }

  #rotateNodes(turn: number): readonly NodeId[] {
    const { nodes } = this.#context.world;
    const known = this.#nodeOrder.filter((node) => nodes.includes(node));
    const first = turn % Math.max(1, known.length);
    return [...known.slice(first), ...known.slice(0, first)];
  }
}
