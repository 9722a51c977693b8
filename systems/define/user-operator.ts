/**
 * Adapts the `status` and `admin` functions of a user's system file to `Operator`, through which the nemesis finds
 * leaders and requests membership changes, leadership transfers and compactions. It polls each running node's status,
 * and records each change of role or term.
 *
 * This code is itself simulated, so small edits change the traces of stored trials: another reading of a clock, another
 * function in a poll (V8 reads the clock to compile it), or another #private name (which shifts `Math.random`'s seed).
 */

import { because } from '../../history/reasons/reason.ts';
import { MS } from '../../history/time-units.ts';
import { STATUS_POLL_INTERVAL_MS } from '../../history/trial-records.ts';
import { IS_AGENT } from '../../runtime/is-agent.ts';
import { describeUserValue, isResponse, messageOf } from '../../runtime/user-code/user-results.ts';
import type {
  AdminAbility,
  AdminOrder,
  NodeStatus,
  Operator,
  PolledStatus,
  PollSummary,
} from '../../world/operator.ts';
import { type NodeId, requireNode, type WorldObserver } from '../../world/world.ts';
import type { SystemObserver } from '../running-system.ts';
import { readResponseBody } from './client/call-outcome.ts';
import { isUserCodeBug, NoStatusError } from './client/client-mistakes.ts';
import { MemberChanges } from './member-changes.ts';
import { findRoleFunction } from './roles.ts';
import type { NodeControl, RejoiningNodes } from './started-nodes.ts';
import type { AnySystem, Node, NodeReport } from './system.ts';
import { createTermPollFilter } from './term-polls.ts';

/** A node that does not answer within this time is asked again. */
const STATUS_TIMEOUT_MS = 2000;

export function listAdminAbilities({ admin, status, client }: AnySystem): AdminAbility[] {
  // A client program says only at its start whether it answers `status`.
  const hasStatus = status !== undefined || typeof client === 'object';
  const abilities: AdminAbility[] = [];
  // Choosing a node to add or remove requires the leader's member list, which comes from `status`.
  if (admin?.remove !== undefined && (admin.add !== undefined || admin.startsEmpty) && hasStatus)
    abilities.push('membership');
  if (admin?.transfer !== undefined && hasStatus) abilities.push('transfer');
  if (admin?.compact !== undefined) abilities.push('compact');
  return abilities;
}

export class UserOperator implements Operator {
  readonly usesHooks = true;
  readonly abilities: readonly AdminAbility[];
  /** Called whenever a node's cached status may have changed. */
  onChange = (): void => {};
  readonly #system: AnySystem;
  readonly #world: NodeControl;
  readonly #nodes: ReadonlyMap<NodeId, Node>;
  readonly #statuses = new Map<NodeId, NodeStatus>();
  /** Each node's recorded changes, with the times at which the polls were sent that repeated them. */
  private readonly repeats = new Map<NodeId, { readonly status: PolledStatus; readonly timesMs: number[] }[]>();
  /** The nodes for which `status` has ever answered. */
  readonly nodesWithStatus = new Set<NodeId>();
  readonly #shards = new Map<NodeId, string>();
  /** The groups in which some node has led. */
  readonly #groupsWithLeader = new Set<string>();
  readonly #observer: WorldObserver;
  readonly #onTermPolled: ReturnType<typeof createTermPollFilter>;
  readonly #members: MemberChanges;
  /** What was wrong with the latest status, as long as none has had a role. Null once one has. */
  #statusProblem: string | null | undefined;
  #timer: NodeJS.Timeout | null;
  private readonly pollAll: () => void;

  constructor(
    system: AnySystem,
    world: NodeControl,
    nodes: readonly Node[],
    observer: WorldObserver & Pick<SystemObserver, 'termPolled'>,
    abilities = listAdminAbilities(system),
    joins: RejoiningNodes = new Map(),
  ) {
    this.abilities = abilities;
    this.#observer = observer;
    this.#onTermPolled = createTermPollFilter(world.clock, (poll) => observer.termPolled?.(poll));
    this.#system = system;
    this.#world = world;
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
    this.#members = new MemberChanges(system, {
      world,
      joins,
      node: (id) => this.#node(id),
      membersSeenBy: async (node) => (await this.#fetchReport(node))?.members ?? [],
    });
    const reporting = nodes.filter((node) => this.#findStatusFunction(node) !== undefined);
    const pendingSinceMs = new Map<NodeId, number>();
    const pollAll = (): void => {
      for (const node of reporting) {
        const { state } = world.view(node.id);
        if (state !== 'running' && state !== 'paused') this.#statuses.delete(node.id);
        if (state !== 'running' || Date.now() - (pendingSinceMs.get(node.id) ?? 0) < STATUS_TIMEOUT_MS) continue;
        const askedAtMs = Date.now();
        pendingSinceMs.set(node.id, askedAtMs);
        void this.#pollStatus(node, askedAtMs).finally(() => {
          pendingSinceMs.delete(node.id);
          this.onChange();
        });
      }
      this.onChange();
    };
    this.pollAll = pollAll;
    this.#timer = reporting.length === 0 ? null : setInterval(pollAll, STATUS_POLL_INTERVAL_MS).unref();
  }

  pollEvery(intervalMs: number): void {
    if (this.#timer === null) return;
    clearInterval(this.#timer);
    this.#timer = setInterval(this.pollAll, intervalMs).unref();
    this.pollAll();
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
  }

  finishPolls(timeoutNs: number, done: (summary: PollSummary) => void): void {
    this.stop();
    // Rounded up, so that no poll seems later than it was.
    const nowMs = IS_AGENT ? Date.now() + 1 : performance.now();
    const repeats = [...this.repeats.values()].flat().map(({ status, timesMs }) => ({
      status,
      askedAgoNs: timesMs.map((timeMs) => Math.ceil((nowMs - timeMs) * MS)),
    }));
    const final: PolledStatus[] = [];
    const polls = [...this.#nodes.values()].map(async (node) => {
      const report = this.#world.view(node.id).state === 'running' ? await this.#fetchReport(node) : undefined;
      if (typeof report?.role !== 'string') return;
      const term = Number.isSafeInteger(report.term) ? Number(report.term) : null;
      final.push({ node: node.id, role: report.role, term, group: this.groupOf(node.id) });
    });
    const timeout = new Promise<void>((resolve) => this.#world.clock.after(timeoutNs, resolve));
    void Promise.race([Promise.allSettled(polls), timeout]).then(() => done({ repeats, final }));
  }

  /** Ends the trial if `status` has answered, but never with a role. No fault or rule has then known a leader. */
  requireStatus(): void {
    if (typeof this.#statusProblem === 'string' && this.#timer !== null) this.#fail(this.#statusProblem);
  }

  status(node: NodeId): NodeStatus | null {
    return this.#statuses.get(node) ?? null;
  }

  unfinishedChange(): string | null {
    return this.#members.describeUnfinishedJoin();
  }

  /** Names the node's replication group by its role and shard. Each group has a leader of its own. */
  groupOf(id: NodeId): string {
    return [this.#node(id).role, this.#shards.get(id)].filter(Boolean).join(' ');
  }

  /**
   * A node with a role counts only once its group has had a leader, because roles that never lead may share the
   * system's `status`.
   */
  mayLead(id: NodeId): boolean {
    const node = this.#node(id);
    return (
      this.#findStatusFunction(node) !== undefined && (node.role === '' || this.#groupsWithLeader.has(this.groupOf(id)))
    );
  }

  ask(id: NodeId, request: AdminOrder, timeoutNs: number, done: Parameters<Operator['ask']>[3]): void {
    let isPending = true;
    const answer = (accepted: boolean, message: string): void => {
      if (!isPending) return;
      isPending = false;
      cancelTimer();
      done({ accepted, message, leader: null });
    };
    const cancelTimer = this.#world.clock.after(timeoutNs, () => answer(false, 'no answer in time'));
    this.#executeAdminRequest(id, request, () => isPending).then(
      () => answer(true, 'accepted'),
      (error: unknown) => answer(false, messageOf(error)),
    );
  }

  async #pollStatus(node: Node, askedAtMs: number): Promise<void> {
    // A real wall clock may jump. The agent's never does.
    const steadyMs = IS_AGENT ? askedAtMs : performance.now();
    try {
      const report = await this.#fetchReport(node);
      if (typeof report?.role === 'string') this.#statusProblem = null;
      else if (report !== null && this.#statusProblem !== null)
        this.#statusProblem = `it returned ${describeUserValue(report)}, not a status such as { role: 'leader', term: 3 }`;
      const isStopped = this.#timer === null;
      if (report === undefined || report === null || isStopped || this.#world.view(node.id).state !== 'running') return;
      this.nodesWithStatus.add(node.id);
      const { role, term = 0, members = [] } = report;
      if (
        this.#system.raft &&
        (typeof role !== 'string' || (/^leader$/i.test(role) && !Number.isSafeInteger(report.term)))
      ) {
        this.#fail('with "raft: true", it must return a "role", and for a leader an integer "term"');
        return;
      }
      if (report.shard !== undefined && report.shard !== null) this.#shards.set(node.id, `shard ${report.shard}`);
      const group = this.groupOf(node.id);
      if (role === 'leader') {
        this.#groupsWithLeader.add(group);
        this.#members.onMembersReported(members);
      }
      const previous = this.status(node.id);
      const repeats = this.repeats.get(node.id) ?? [];
      if (typeof role === 'string' && (role !== previous?.role || !Object.is(term, previous.term))) {
        const eventFields = {
          role,
          term: Number.isSafeInteger(report.term) ? term : null,
          commitIndex: null,
          appliedIndex: null,
          detail: group === '' ? null : { group },
        };
        this.#observer.nodeEvent({ at: this.#world.clock.now(), node: node.id, kind: 'status', ...eventFields });
        repeats.push({ status: { node: node.id, role, term: eventFields.term, group }, timesMs: [] });
        this.repeats.set(node.id, repeats);
      } else if (typeof role === 'string') repeats.at(-1)?.timesMs.push(steadyMs);
      if (this.#system.raft && Number.isSafeInteger(term) && !this.#members.changedNodes.has(node.id))
        this.#onTermPolled({ node: node.id, group, role: role.toLowerCase(), term, askedAtMs });
      this.#statuses.set(node.id, { role, term, voters: members, firstIndex: 0, lastIndex: 0, commitIndex: 0 });
    } catch (error) {
      if (error instanceof NoStatusError && this.#statusProblem !== null) this.#statusProblem = error.message;
      // An unreachable node, such as a paused leader, keeps its last status.
      if (!isUserCodeBug(error) || this.#timer === null) return;
      this.#fail(messageOf(error));
    }
  }

  /** In JavaScript, people return a `fetch` response here as they do in a client. */
  async #fetchReport(node: Node): Promise<NodeReport | undefined> {
    const answer = await this.#findStatusFunction(node)?.(node);
    return isResponse(answer) ? ((await readResponseBody(answer)) as unknown as NodeReport) : answer;
  }

  #findStatusFunction(node: Node): AnySystem['status'] {
    return findRoleFunction(this.#system, node.role, 'status');
  }

  #fail(cause: string): void {
    this.stop();
    this.#observer.failure(because('function-failed', { name: 'status', system: this.#system.name, cause }), null);
  }

  async #executeAdminRequest(id: NodeId, request: AdminOrder, isWanted: () => boolean): Promise<void> {
    const { admin = {} } = this.#system;
    const node = this.#node(id);
    switch (request.order) {
      case 'compact':
        await admin.compact?.(node);
        return;
      case 'transfer':
        await admin.transfer?.(node, this.#node(request.to));
        return;
      case 'voters':
        await this.#members.change(node, request, isWanted);
    }
  }

  #node(id: NodeId): Node {
    return requireNode(this.#nodes, id);
  }
}
