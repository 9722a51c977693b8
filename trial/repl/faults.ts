/**
 * Begins and ends the nemesis's faults for the `ordeal cluster` REPL, on command instead of by a schedule. A command's
 * method returns what it did as a sentence, or throws InputError before it has changed anything.
 */

import type { FaultRecord } from '../../history/trial-records.ts';
import { type AdminResult, askNode } from '../../nemesis/admin.ts';
import type { ActiveFault, Fault, FaultEffect, NemesisContext } from '../../nemesis/fault.ts';
import { clock } from '../../nemesis/faults/clock.ts';
import { compact } from '../../nemesis/faults/compact.ts';
import { kill } from '../../nemesis/faults/kill.ts';
import { membership } from '../../nemesis/faults/membership.ts';
import { blockLinks, partition } from '../../nemesis/faults/partition.ts';
import { pause } from '../../nemesis/faults/pause.ts';
import { transfer } from '../../nemesis/faults/transfer.ts';
import { LinkTable } from '../../nemesis/links.ts';
import { blocksLinks, shiftsClocks } from '../../nemesis/lookup.ts';
import { addEffect, buildFaultRecord } from '../../nemesis/records.ts';
import { currentLeader, currentVoters } from '../../nemesis/targets/targets.ts';
import { changeVoters, formatNodeSet } from '../../nemesis/targets/voters.ts';
import { joinWithAnd } from '../../runtime/text.ts';
import { createStatusOnlyOperator } from '../../world/operator.ts';
import { whyCannotPause } from '../../world/processes/supervisor/process-tree.ts';
import { allLinks, type ClockSetting, type DirectedLink, type NodeId, type NodeState } from '../../world/world.ts';
import { InputError } from '../input-error.ts';
import type { ReplNodes } from './nodes.ts';

const ADMIN_TIMEOUT_NS = 10e9;

/** The answer to a membership change, a leadership transfer or a snapshot, with a description of the request. */
export type AdminOutcome = AdminResult & { readonly summary: string };

export class ReplFaults {
  readonly #nodes: ReplNodes;
  readonly #context: NemesisContext;
  readonly #record: (record: FaultRecord) => void;
  readonly #active = new Map<FaultRecord, ActiveFault>();
  #cutLinks: DirectedLink[] = [];
  #count = 0;

  constructor(nodes: ReplNodes, record: (record: FaultRecord) => void) {
    const { system, initialMembers, lostNodes } = nodes;
    const { world, operator } = system;
    this.#nodes = nodes;
    this.#context = { world, operator, initialMembers, lostNodes, links: new LinkTable(world) };
    this.#record = record;
  }

  /** The active faults that a node's state does not show. */
  describeLinkAndClockFaults(): string[] {
    return [...this.#active].flatMap(([{ kind }, { summary }]) =>
      blocksLinks(kind) ? `partition ${summary}` : shiftsClocks(kind) ? summary : [],
    );
  }

  isCut(source: NodeId, destination: NodeId): boolean {
    return this.#cutLinks.some(({ from, to }) => from === source && to === destination);
  }

  async kill(named: readonly NodeId[]): Promise<string> {
    const nodes = this.#requireSomeInState(named, 'running', 'paused');
    await this.#injectOnEach(kill, nodes);
    await this.#end(pause, nodes);
    return `killed ${joinWithAnd(nodes)}`;
  }

  /** A named node that is up is killed first. */
  async restart(named: readonly NodeId[]): Promise<string> {
    this.#nodes.requireNotLost(named);
    const isUp = (node: NodeId): boolean => this.#nodes.isInState(node, 'running', 'paused');
    const nodes = named.length > 0 ? named : (await this.#nodes.resolve(['all'])).filter((node) => !isUp(node));
    if (nodes.length === 0) throw new InputError('no member is down');
    if (nodes.some(isUp)) await this.kill(nodes);
    await this.#end(kill, nodes);
    await this.#nodes.start(nodes);
    return `restarted ${joinWithAnd(nodes)}`;
  }

  async pause(named: readonly NodeId[]): Promise<string> {
    const refusal = whyCannotPause();
    if (refusal !== null) throw new InputError(`pause is not possible here: ${refusal}`);
    const nodes = this.#requireSomeInState(named, 'running');
    await this.#injectOnEach(pause, nodes);
    return `paused ${joinWithAnd(nodes)}`;
  }

  async resume(named: readonly NodeId[]): Promise<string> {
    const nodes = this.#requireSomeInState(named.length > 0 ? named : this.#nodes.known, 'paused');
    await this.#end(pause, nodes);
    return `resumed ${joinWithAnd(nodes)}`;
  }

  /** Replaces the nodes' earlier settings. */
  async clock(named: readonly NodeId[], setting: ClockSetting): Promise<string> {
    const nodes = this.#requireSomeInState(named, 'running');
    await this.#end(clock, nodes);
    if (setting.offsetNs === 0 && setting.ratePpm === 0) return `clock of ${joinWithAnd(nodes)} runs at normal speed`;
    return (await this.#injectOnEach(clock, nodes, setting)).join('; ');
  }

  /** The nodes that no group names form one more. Earlier partitions stay. */
  async partition(groups: readonly (readonly NodeId[])[]): Promise<string> {
    const named = groups.flat();
    const duplicate = named.find((node, at) => named.indexOf(node) !== at);
    if (duplicate !== undefined) throw new InputError(`${duplicate} is in two groups`);
    const rest = this.#nodes.members().latest.filter((node) => !named.includes(node));
    const sides = rest.length === 0 ? groups : [...groups, rest];
    if (sides.length < 2) throw new InputError('a partition needs nodes on both sides');
    // Nodes that are added later join the last side.
    const sideOf = (node: NodeId) => sides.find((side) => side.includes(node)) ?? sides.at(-1);
    const links = allLinks(this.#context.world.nodes).filter(({ from, to }) => sideOf(from) !== sideOf(to));
    const description = { targets: sides.slice(0, -1).flat(), summary: sides.map(formatNodeSet).join(' | ') };
    await this.#begin(partition, (done) => blockLinks(this.#context, links, { mode: 'drop' }, description, done));
    this.#cutLinks.push(...links);
    this.#nodes.lastTargets = description.targets;
    return `partition ${description.summary}`;
  }

  /** Ends all faults, but does not undo membership changes. */
  async heal(): Promise<void> {
    for (const fault of [partition, pause, clock, kill]) await this.#end(fault);
    this.#cutLinks = [];
  }

  /** A change that is not `accepted` in time may still complete. */
  async changeMembers(added: readonly NodeId[], removed: readonly NodeId[]): Promise<AdminOutcome> {
    this.#nodes.requireNotLost(added);
    const { voters: before = [], learners = [] } = this.#nodes.status(await this.#nodes.awaitLeader()) ?? {};
    for (const node of added) if (before.includes(node)) throw new InputError(`${node} is already a member`);
    for (const node of removed)
      if (![...before, ...learners].includes(node)) throw new InputError(`${node} is not a member`);
    const voters = [...before, ...added].filter((node) => !removed.includes(node)).sort();
    if (voters.length === 0) throw new InputError('a cluster needs at least one member');
    if (2 * this.#context.lostNodes.excludeLost(voters).length <= voters.length)
      throw new InputError(`${formatNodeSet(voters)} would never have a majority: remove the lost nodes first`);

    await this.#end(kill, added);
    await this.#nodes.start(added);
    const summary = `voters ${formatNodeSet(before)} → ${formatNodeSet(voters)}`;
    const targets = [...added, ...removed];
    this.#nodes.lastTargets = targets;
    return this.#runAdminRequest(membership, { targets, summary, evidence: { votersBefore: before } }, (done) =>
      changeVoters(this.#context, voters, ADMIN_TIMEOUT_NS, done),
    );
  }

  transferLeadership(leader: NodeId, successor: NodeId): Promise<AdminOutcome> {
    if (successor === leader) throw new InputError(`${leader} is already the leader`);
    if (!this.#nodes.status(leader)?.voters.includes(successor)) throw new InputError(`${successor} is not a voter`);
    this.#requireSomeInState([successor], 'running');
    if (this.isCut(leader, successor)) throw new InputError(`${successor} is cut off from the leader, ${leader}`);
    const summary = `leadership ${leader} → ${successor}`;
    return this.#runAdminRequest(transfer, { targets: [leader, successor], summary, evidence: {} }, (done) =>
      askNode(this.#context, leader, { order: 'transfer', to: successor }, ADMIN_TIMEOUT_NS, done),
    );
  }

  /** Skips the nodes that are not running. */
  takeSnapshots(named: readonly NodeId[]): Promise<AdminOutcome[]> {
    const takeSnapshot = (node: NodeId): Promise<AdminOutcome> =>
      this.#runAdminRequest(compact, { targets: [node], summary: `snapshot on ${node}`, evidence: {} }, (done) =>
        askNode(this.#context, node, { order: 'compact' }, ADMIN_TIMEOUT_NS, done),
      );
    return Promise.all(this.#requireSomeInState(named, 'running').map(takeSnapshot));
  }

  /** Records a request as a fault that lasts until its answer, and that took effect if the request was accepted. */
  async #runAdminRequest(
    fault: Fault,
    description: Pick<ActiveFault, 'targets' | 'summary' | 'evidence'>,
    send: (done: (answer: AdminResult) => void) => void,
  ): Promise<AdminOutcome> {
    const answered = new Promise<AdminResult>(send);
    const heal: ActiveFault['heal'] = (done) =>
      void answered.then((answer) => done({ evidence: { ...answer }, tookEffect: answer.accepted }));
    await this.#begin(fault, (done) => done({ ...description, heal }));
    await this.#end(fault, description.targets);
    return { ...(await answered), summary: description.summary };
  }

  #requireSomeInState(named: readonly NodeId[], ...states: NodeState[]): NodeId[] {
    const nodes = named.filter((node) => this.#nodes.isInState(node, ...states));
    if (nodes.length > 0) return nodes;
    throw new InputError(`${named.length === 1 ? `${named} is not` : `none of ${named.join(', ')} is`} ${states[0]}`);
  }

  /** Each node gets a fault of its own, so that it can be healed alone. */
  #injectOnEach(fault: Fault, nodes: readonly NodeId[], parameters = {}): Promise<string[]> {
    const context = this.#context;
    // Faults skip nodes that they know to be non-voters. The user may name one, so hide the status in that case.
    const withoutStatus = { ...context, operator: createStatusOnlyOperator(context.world.clock, () => null) };
    const inject = (node: NodeId): Promise<string> => {
      // A fault picks its target from `order`, so a list of one node forces the choice.
      const faultParameters = {
        ...parameters,
        target: node === currentLeader(context) ? 'leader' : 'one',
        order: [node],
      };
      const faultContext = currentVoters(context).includes(node) ? context : withoutStatus;
      return this.#begin(fault, (done) => fault.begin(faultContext, faultParameters, done));
    };
    this.#nodes.lastTargets = nodes;
    return Promise.all(nodes.map(inject));
  }

  async #begin({ name }: Fault, begin: (done: (fault: ActiveFault | null) => void) => void): Promise<string> {
    const base = { index: this.#count++, kind: name, startedAt: this.#context.world.clock.now(), params: null };
    const fault = await new Promise(begin);
    if (fault === null) throw new InputError('the node has just exited');
    const record = buildFaultRecord(base, fault);
    this.#active.set(record, fault);
    this.#record(record);
    return fault.summary;
  }

  async #end({ name }: Fault, nodes = this.#context.world.nodes): Promise<void> {
    const ending = [...this.#active].map(async ([record, fault]) => {
      if (record.kind !== name || !record.targets.some((node) => nodes.includes(node))) return;
      this.#active.delete(record);
      const effect = await new Promise<FaultEffect>((done) => fault.heal(done));
      this.#record({ ...addEffect(record, fault, effect), endedAt: this.#context.world.clock.now() });
    });
    await Promise.all(ending);
  }
}
