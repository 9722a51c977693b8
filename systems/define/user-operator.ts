/** Adapts a user's `status` and `admin` functions to the Operator that faults use. */

import { because } from '../../history/reasons/reason.ts';
import { describeUserValue, isResponse, messageOf } from '../../runtime/user-code/user-results.ts';
import type { AdminAbility, AdminOrder, NodeStatus, Operator } from '../../world/operator.ts';
import { type NodeId, requireNode, type WorldObserver } from '../../world/world.ts';
import { bodyOf } from './client/call-outcome.ts';
import { isMistake, NoStatusError } from './client/client-mistakes.ts';
import { MemberChanges } from './member-changes.ts';
import { functionOf } from './roles.ts';
import type { Joins, NodeControl } from './started-nodes.ts';
import type { AnySystem, Node, NodeReport } from './system.ts';

const ASK_EVERY_MS = 200;
/** A node that does not answer within this time is asked again. */
const ANSWER_MS = 2000;

export function orderAbilitiesOf({ admin, status, client }: AnySystem): AdminAbility[] {
  // A client program says only at its start whether it answers `status`.
  const hasStatus = status !== undefined || typeof client === 'object';
  const can: AdminAbility[] = [];
  // Choosing a node to add or remove requires the leader's member list, which comes from `status`.
  if (admin?.remove !== undefined && (admin.add !== undefined || admin.startsEmpty) && hasStatus)
    can.push('membership');
  if (admin?.transfer !== undefined && hasStatus) can.push('transfer');
  if (admin?.compact !== undefined) can.push('compact');
  return can;
}

export class UserOperator implements Operator {
  readonly usesHooks = true;
  readonly abilities: readonly AdminAbility[];
  /** Called whenever what it knows of the nodes may have changed. */
  onChange = (): void => {};
  readonly #system: AnySystem;
  readonly #world: NodeControl;
  readonly #nodes: ReadonlyMap<NodeId, Node>;
  readonly #reports = new Map<NodeId, NodeStatus>();
  /** The nodes for which `status` has ever answered. */
  readonly answered = new Set<NodeId>();
  readonly #shards = new Map<NodeId, string>();
  /** The groups in which some node has led. */
  readonly #led = new Set<string>();
  readonly #observer: WorldObserver;
  readonly #members: MemberChanges;
  /** What was wrong with the latest status, as long as none has had a role. Null once one has. */
  #misunderstood: string | null | undefined;
  #timer: NodeJS.Timeout | null;

  constructor(
    system: AnySystem,
    world: NodeControl,
    nodes: readonly Node[],
    observer: WorldObserver,
    abilities = orderAbilitiesOf(system),
    joins: Joins = new Map(),
  ) {
    this.abilities = abilities;
    this.#observer = observer;
    this.#system = system;
    this.#world = world;
    this.#nodes = new Map(nodes.map((node) => [node.id, node]));
    this.#members = new MemberChanges(system, {
      world,
      joins,
      node: (id) => this.#node(id),
      membersSeenBy: async (node) => (await this.#reportOf(node))?.members ?? [],
    });
    const reporting = nodes.filter((node) => this.#statusOf(node) !== undefined);
    const asked = new Map<NodeId, number>();
    const askAll = (): void => {
      for (const node of reporting) {
        const { state } = world.view(node.id);
        if (state !== 'running' && state !== 'paused') this.#reports.delete(node.id);
        if (state !== 'running' || Date.now() - (asked.get(node.id) ?? 0) < ANSWER_MS) continue;
        asked.set(node.id, Date.now());
        void this.#askStatus(node).finally(() => {
          asked.delete(node.id);
          this.onChange();
        });
      }
      this.onChange();
    };
    this.#timer = reporting.length === 0 ? null : setInterval(askAll, ASK_EVERY_MS).unref();
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
  }

  /** Ends the trial if `status` has answered, but never with a role. No fault or rule has then known a leader. */
  requireStatus(): void {
    if (typeof this.#misunderstood === 'string' && this.#timer !== null) this.#fail(this.#misunderstood);
  }

  status(node: NodeId): NodeStatus | null {
    return this.#reports.get(node) ?? null;
  }

  unfinishedChange(): string | null {
    return this.#members.unfinished();
  }

  groupOf(id: NodeId): string {
    return [this.#node(id).role, this.#shards.get(id)].filter(Boolean).join(' ');
  }

  /** One `status` may serve roles that never lead. */
  mayLead(id: NodeId): boolean {
    const node = this.#node(id);
    return this.#statusOf(node) !== undefined && (node.role === '' || this.#led.has(this.groupOf(id)));
  }

  ask(id: NodeId, order: AdminOrder, timeoutNs: number, done: Parameters<Operator['ask']>[3]): void {
    let open = true;
    const answer = (accepted: boolean, message: string): void => {
      if (!open) return;
      open = false;
      cancel();
      done({ accepted, message, leader: null });
    };
    const cancel = this.#world.clock.after(timeoutNs, () => answer(false, 'no answer in time'));
    this.#carryOut(id, order, () => open).then(
      () => answer(true, 'accepted'),
      (error: unknown) => answer(false, messageOf(error)),
    );
  }

  async #askStatus(node: Node): Promise<void> {
    try {
      const report = await this.#reportOf(node);
      if (typeof report?.role === 'string') this.#misunderstood = null;
      else if (report !== null && this.#misunderstood !== null)
        this.#misunderstood = `it returned ${describeUserValue(report)}, not a status such as { role: 'leader', term: 3 }`;
      if (
        report === undefined ||
        report === null ||
        this.#timer === null ||
        this.#world.view(node.id).state !== 'running'
      )
        return;
      this.answered.add(node.id);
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
        this.#led.add(group);
        this.#members.seen(members);
      }
      const before = this.status(node.id);
      if (typeof role === 'string' && (role !== before?.role || !Object.is(term, before.term))) {
        const told = {
          role,
          term: Number.isSafeInteger(report.term) ? term : null,
          commitIndex: null,
          appliedIndex: null,
          detail: group === '' ? null : { group },
        };
        this.#observer.nodeEvent({ at: this.#world.clock.now(), node: node.id, kind: 'status', ...told });
      }
      this.#reports.set(node.id, { role, term, voters: members, firstIndex: 0, lastIndex: 0, commitIndex: 0 });
    } catch (error) {
      if (error instanceof NoStatusError && this.#misunderstood !== null) this.#misunderstood = error.message;
      // An unreachable node, such as a paused leader, keeps its last status.
      if (!isMistake(error) || this.#timer === null) return;
      this.#fail(messageOf(error));
    }
  }

  /** In JavaScript, people return a `fetch` response here as they do in a client. */
  async #reportOf(node: Node): Promise<NodeReport | undefined> {
    const answer = await this.#statusOf(node)?.(node);
    return isResponse(answer) ? ((await bodyOf(answer)) as unknown as NodeReport) : answer;
  }

  #statusOf(node: Node): AnySystem['status'] {
    return functionOf(this.#system, node.role, 'status');
  }

  #fail(cause: string): void {
    this.stop();
    this.#observer.failure(because('function-failed', { name: 'status', system: this.#system.name, cause }), null);
  }

  async #carryOut(id: NodeId, order: AdminOrder, isWanted: () => boolean): Promise<void> {
    const { admin = {} } = this.#system;
    const node = this.#node(id);
    switch (order.order) {
      case 'compact':
        await admin.compact?.(node);
        return;
      case 'transfer':
        await admin.transfer?.(node, this.#node(order.to));
        return;
      case 'voters':
        await this.#members.change(node, order.voters, isWanted);
    }
  }

  #node(id: NodeId): Node {
    return requireNode(this.#nodes, id);
  }
}
