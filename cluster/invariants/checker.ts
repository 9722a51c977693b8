/**
 * Checks the built-in cluster's Raft invariants in the simulator, which calls the methods of InvariantWatch. For each
 * node the checker keeps a copy of its state from before the event (observed-replica.ts). After each event it compares
 * the affected node with that copy and calls only the invariants that the difference could break, so an event that
 * changes nothing costs only a few comparisons.
 *
 * To add an invariant, write a factory of its hooks (invariant.ts) and add it to one of the lists below.
 */

import type { Json } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import type { InvariantFacts } from '../../history/schemas/anomaly-facts.ts';
import { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import { leaderAppendOnly } from '../../world/raft-rules/leader-append-only.ts';
import { leaderCompleteness } from '../../world/raft-rules/leader-completeness.ts';
import { addLogExcerpts } from '../../world/raft-rules/log-excerpts.ts';
import { logMatching } from '../../world/raft-rules/log-matching.ts';
import { nothingForgotten } from '../../world/raft-rules/nothing-forgotten.ts';
import { stateMachineSafety } from '../../world/raft-rules/state-machine-safety.ts';
import type { OpenRequest, SimulatedNode } from '../../world/simulator/node.ts';
import type { SimulatorState } from '../../world/simulator/state.ts';
import type { InvariantWatch } from '../../world/simulator/watch.ts';
import type { SnapshotChunk } from '../raft/messages.ts';
import type { RaftFrame, RaftNodeId } from '../raft/types.ts';
import type { ClientResponse } from '../replica/client-protocol.ts';
import type { RaftProtocol } from '../replica/host.ts';
import { CatchUpChecker } from './catching-up.ts';
import { currentReads } from './current-reads.ts';
import { durableBeforeVisible } from './durable-before-visible.ts';
import { ElectionDutyChecker } from './election-duties.ts';
import { electionSafety } from './election-safety.ts';
import type { FrameHook, Invariant, InvariantContext, ReceivedMessage } from './invariant.ts';
import { leaderServesLaggingFollowers } from './lagging-followers.ts';
import { LeadershipChecker } from './leadership.ts';
import { limitsKept } from './limits.ts';
import { logIsCompacted } from './log-compaction.ts';
import { membershipFromLog } from './membership-from-log.ts';
import { monotonicity } from './monotonicity.ts';
import { newVotersCatchUp } from './new-voters.ts';
import { leaderTakesNextStep } from './next-steps.ts';
import { type InspectableReplica, ObservedReplica } from './observed-replica.ts';
import { oneVotePerTerm } from './one-vote.ts';
import { answerPreconditions } from './preconditions/answer.ts';
import { changePreconditions } from './preconditions/change.ts';
import { electionPreconditions } from './preconditions/election.ts';
import { logPreconditions } from './preconditions/log.ts';
import { memberPreconditions } from './preconditions/member.ts';
import { messagePreconditions } from './preconditions/message.ts';
import { readPreconditions } from './preconditions/read.ts';
import { stepDownPreconditions } from './preconditions/step-down.ts';
import { votePreconditions } from './preconditions/vote.ts';
import { justifiedRefusals } from './refusals/check.ts';
import { snapshotEqualsReplay } from './snapshot-equals-replay.ts';
import { snapshotPosition } from './snapshot-position.ts';
import { changeTimers } from './timers/changes.ts';
import { electionTimer } from './timers/election.ts';
import { replicationTimers } from './timers/replication.ts';
import { requestTimers } from './timers/requests.ts';
import { transientStatesEnd } from './transient-states-end.ts';

/** For each hook, its implementations across all invariants. */
type Hooks = { readonly [hook in keyof Omit<Invariant, 'frames'>]-?: readonly NonNullable<Invariant[hook]>[] };

type InvariantFactory = (
  context: InvariantContext,
  history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
) => Invariant;

/** State invariants: they must hold however the state was reached. */
export const STATE_INVARIANTS: readonly InvariantFactory[] = [
  electionSafety,
  (context) => logMatching(context, (a, b) => sameJson(a as unknown as Json, b as unknown as Json)),
  leaderAppendOnly,
  leaderCompleteness,
  stateMachineSafety,
  monotonicity,
  oneVotePerTerm,
  durableBeforeVisible,
  snapshotEqualsReplay,
  membershipFromLog,
  currentReads,
  logIsCompacted,
];
/**
 * Action invariants: each step must be justified, even if it happens to be harmless. They catch a bug before it does
 * damage.
 */
export const ACTION_INVARIANTS: readonly InvariantFactory[] = [
  electionPreconditions,
  votePreconditions,
  logPreconditions,
  changePreconditions,
  memberPreconditions,
  answerPreconditions,
  readPreconditions,
  snapshotPosition,
  nothingForgotten,
  leaderTakesNextStep,
  leaderServesLaggingFollowers,
  stepDownPreconditions,
  limitsKept,
  newVotersCatchUp,
];
/** Timer invariants: no timer may fire too early or too late. */
const TIMER_INVARIANTS = [transientStatesEnd, electionTimer, replicationTimers, changeTimers, requestTimers];
const ALL_INVARIANTS = [
  ...STATE_INVARIANTS,
  ...ACTION_INVARIANTS,
  messagePreconditions,
  justifiedRefusals,
  ...TIMER_INVARIANTS,
];
/** What must hold even where stale reads are allowed. */
export const INVARIANTS_WITHOUT_READS = ALL_INVARIANTS.filter(
  (factory) => factory !== currentReads && factory !== readPreconditions,
);

export class InvariantChecker implements InvariantWatch, InvariantContext {
  readonly nodes: readonly ObservedReplica[];
  private readonly simulator: SimulatorState<RaftProtocol>;
  private readonly invariants: readonly Invariant[];
  private readonly hooks: Omit<Hooks, FrameHook>;
  private readonly hooksByFrameType = new Map<string, Pick<Hooks, FrameHook>>();
  private readonly history = new CommittedHistory();
  private readonly leadership: LeadershipChecker;
  private readonly electionDuties: ElectionDutyChecker;
  private readonly catchingUp: CatchUpChecker;
  /** Whether every node has been a voter all along. */
  private allAreVoters = true;

  /** The message that a node is handling. */
  private cause: ReceivedMessage | null = null;
  private afterMessageHooks: Hooks['afterMessage'] = [];
  private receivingNode: SimulatedNode | null = null;

  constructor(simulator: SimulatorState<RaftProtocol>, factories: readonly InvariantFactory[] = ALL_INVARIANTS) {
    this.simulator = simulator;
    this.nodes = simulator.nodes.map((node) => new ObservedReplica(node));
    this.leadership = new LeadershipChecker(simulator, this.nodes);
    this.electionDuties = new ElectionDutyChecker(simulator, this, this.nodes);
    this.catchingUp = new CatchUpChecker(simulator, this.nodes);
    this.invariants = factories.map((factory) => factory(this, this.history, this.simulator));
    const collect = <Hook extends keyof Hooks>(hook: Hook) => hooksOf(this.invariants, hook);
    this.hooks = {
      started: collect('started'),
      logChanged: collect('logChanged'),
      becameLeader: collect('becameLeader'),
      committed: collect('committed'),
      applied: collect('applied'),
      changed: collect('changed'),
      afterLeaderMessage: collect('afterLeaderMessage'),
      statusChanged: collect('statusChanged'),
      responded: collect('responded'),
      afterEvent: collect('afterEvent'),
      afterLeaderEvent: collect('afterLeaderEvent'),
      afterNonLeaderEvent: collect('afterNonLeaderEvent'),
      ended: collect('ended'),
    };
  }

  get now(): number {
    return this.simulator.now;
  }

  /**
   * The size of a majority of all nodes; 0 once a membership change or a damaged disk makes such a count meaningless.
   */
  get majority(): number {
    const { nodes } = this;
    return this.allAreVoters && !nodes.some(({ hasDamagedDisk }) => hasDamagedDisk)
      ? Math.floor(nodes.length / 2) + 1
      : 0;
  }

  find(id: RaftNodeId): ObservedReplica | undefined {
    const node = this.simulator.find(id);
    return node === undefined ? undefined : this.nodes[node.index];
  }

  reportViolation(invariant: string, summary: string, nodes: readonly RaftNodeId[], facts: InvariantFacts): void {
    this.simulator.reportViolation({
      invariant,
      kind: 'safety',
      summary,
      nodes,
      event: this.simulator.events,
      at: this.simulator.now,
      facts: addLogExcerpts(facts, this.nodes, nodes),
    });
  }

  onStart(node: SimulatedNode): void {
    const observed = this.nodes[node.index] as ObservedReplica;
    observed.replica = node.incarnation?.hosted as InspectableReplica;
    observed.view = observed.replica.inspect().raft;
    observed.backlog = observed.replica.backlog();
    for (const started of this.hooks.started) started(observed);
    for (const applied of this.hooks.applied) applied(observed);
    this.electionDuties.onStart(observed);
    observed.durable.reload(node.files);
    observed.rememberStart();
  }

  onEnd(node: SimulatedNode): void {
    const observed = this.nodes[node.index] as ObservedReplica;
    if (this.receivingNode === node) this.receivingNode = null;
    if (observed.replica === null) return;
    // A crash may occur mid-event, when the copy still holds the state from before the event.
    observed.recordVoteWithdrawal();
    for (const ended of this.hooks.ended) ended(observed);
    observed.replica = null;
  }

  afterEvent(node: SimulatedNode, wasMessage: boolean): void {
    const observed = this.nodes[node.index] as ObservedReplica;
    if (observed.replica === null) return;
    const { hooks } = this;
    const { view } = observed;
    const cause = wasMessage ? this.cause : null;
    this.receivingNode = null;
    const hasNewStatus = observed.statusDiffers();
    this.leadership.afterEvent(observed);
    this.electionDuties.afterEvent(observed, cause);
    this.catchingUp.afterEvent();
    if (cause !== null) for (const hook of this.afterMessageHooks) hook(observed, cause.from, cause.frame);
    if (wasMessage && view.role === 'leader') for (const hook of hooks.afterLeaderMessage) hook(observed);
    if (hasNewStatus || observed.logDiffers()) this.afterChange(observed, hasNewStatus, cause);
    for (const hook of hooks.afterEvent) hook(observed);
    const hooksOfRole = observed.role === 'leader' ? hooks.afterLeaderEvent : hooks.afterNonLeaderEvent;
    for (const hook of hooksOfRole) hook(observed, cause);
  }

  private afterChange(observed: ObservedReplica, hasNewStatus: boolean, cause: ReceivedMessage | null): void {
    const { hooks } = this;
    const { view } = observed;
    observed.recordVoteWithdrawal();
    if (view.membership.voters.length !== this.nodes.length) this.allAreVoters = false;
    for (const changed of hooks.changed) changed(observed, cause);
    if (hasNewStatus) for (const hook of hooks.statusChanged) hook(observed, cause);
    const firstChangedIndex = observed.firstChange();
    if (firstChangedIndex !== Number.POSITIVE_INFINITY)
      for (const hook of hooks.logChanged) hook(observed, firstChangedIndex, cause);
    if (observed.isNewLeader()) for (const hook of hooks.becameLeader) hook(observed);
    if (view.commit > observed.commit) for (const hook of hooks.committed) hook(observed, observed.commit, cause);
    if (view.applied !== observed.applied) for (const hook of hooks.applied) hook(observed);
    observed.remember(firstChangedIndex);
  }

  onReceive(node: SimulatedNode, from: SimulatedNode, frame: RaftFrame, sentAt: number): void {
    this.cause = { from: from.id, frame };
    this.receivingNode = node;
    const observed = this.nodes[node.index] as ObservedReplica;
    const { type } = frame;
    const hooks = this.hooksFor(type);
    this.afterMessageHooks = hooks.afterMessage;
    for (const hook of hooks.beforeMessage) hook(observed, this.nodes[from.index] as ObservedReplica, frame, sentAt);
    this.leadership.onMessage(node.index, from.index);
    this.electionDuties.beforeMessage(observed, type, frame);
    if (type === 'snapshot') this.catchingUp.onSnapshotChunk(observed, frame as SnapshotChunk);
  }

  onSend(from: SimulatedNode, to: SimulatedNode, frame: RaftFrame): void {
    const observed = this.nodes[from.index] as ObservedReplica;
    if (observed.replica === null) return;
    const { type } = frame;
    if (type === 'timeout-now') this.leadership.onTimeoutNow();
    this.electionDuties.onSend(observed, type);
    const cause = this.receivingNode === from ? this.cause : null;
    for (const sent of this.hooksFor(type).sent) sent(observed, to.id, frame, cause);
  }

  onRequest(request: OpenRequest<RaftProtocol>): void {
    request.reachedAt = this.simulator.now;
    request.committedBefore = this.history.lastIndex;
  }

  onRespond(request: OpenRequest<RaftProtocol>, response: ClientResponse): void {
    const observed = this.nodes[request.node.index] as ObservedReplica;
    if (observed.replica === null) return;
    const cause = this.receivingNode === request.node ? this.cause : null;
    for (const responded of this.hooks.responded) responded(observed, request, response, cause);
  }

  onDurable(node: SimulatedNode, file: string): void {
    (this.nodes[node.index] as ObservedReplica).durable.update(node.files, file);
  }

  private hooksFor(type: string): Pick<Hooks, FrameHook> {
    return this.hooksByFrameType.get(type) ?? this.collectHooks(type);
  }

  private collectHooks(type: string): Pick<Hooks, FrameHook> {
    const collect = <Hook extends FrameHook>(hook: Hook) =>
      hooksOf(
        this.invariants.filter(({ frames }) => frames?.[hook]?.some((listed) => listed === type) ?? true),
        hook,
      );
    const hooks = {
      beforeMessage: collect('beforeMessage'),
      afterMessage: collect('afterMessage'),
      sent: collect('sent'),
    };
    this.hooksByFrameType.set(type, hooks);
    return hooks;
  }
}

function hooksOf<Hook extends keyof Hooks>(invariants: readonly Invariant[], hook: Hook): Hooks[Hook] {
  return invariants
    .map((invariant) => invariant[hook])
    .filter((implementation) => implementation !== undefined) as unknown as Hooks[Hook];
}
