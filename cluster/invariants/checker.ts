/**
 * Checks all invariants while a world runs. After each event it compares the affected node with its previous state and
 * calls only the invariants that the difference could break, so an event that changes nothing costs only a few
 * comparisons.
 */

import type { Json } from '../../history/operation.ts';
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
import { jsonEqual } from '../kv/json-value.ts';
import type { SnapshotChunk } from '../raft/messages.ts';
import type { NodeId, PeerFrame } from '../raft/types.ts';
import type { ClientResponse } from '../replica/client-protocol.ts';
import type { RaftProtocol } from '../replica/host.ts';
import { CatchingUp } from './catching-up.ts';
import { currentReads } from './current-reads.ts';
import { draining } from './draining.ts';
import { durableBeforeVisible } from './durable-before-visible.ts';
import { ElectionDuties } from './election-duties.ts';
import { electionSafety } from './election-safety.ts';
import type { FrameHook, Heard, Invariant, Shared } from './invariant.ts';
import { Leadership } from './leadership.ts';
import { limitsKept } from './limits.ts';
import { logCut } from './log-cut.ts';
import { membershipFromLog } from './membership-from-log.ts';
import { monotonicity } from './monotonicity.ts';
import { newVoters } from './new-voters.ts';
import { nextSteps } from './next-steps.ts';
import { type InspectableReplica, Observed } from './observed.ts';
import { oneVote } from './one-vote.ts';
import { peerDuties } from './peer-duties.ts';
import { answerReasons } from './preconditions/answer.ts';
import { changeReasons } from './preconditions/change.ts';
import { electionReasons } from './preconditions/election.ts';
import { logReasons } from './preconditions/log.ts';
import { memberReasons } from './preconditions/member.ts';
import { readReasons } from './preconditions/read.ts';
import { stepDownReasons } from './preconditions/step-down.ts';
import { voteReasons } from './preconditions/vote.ts';
import { snapshotEqualsReplay } from './snapshot-equals-replay.ts';
import { snapshotPosition } from './snapshot-position.ts';

/** For each hook, its implementations across all invariants. */
type Hooks = { readonly [hook in keyof Omit<Invariant, 'frames'>]-?: readonly NonNullable<Invariant[hook]>[] };

type MakeInvariant = (shared: Shared, history: CommittedHistory, core: SimulatorState<RaftProtocol>) => Invariant;

/** State invariants: they must hold however the state was reached. */
export const STATES: readonly MakeInvariant[] = [
  electionSafety,
  (shared) => logMatching(shared, (a, b) => jsonEqual(a as unknown as Json, b as unknown as Json)),
  leaderAppendOnly,
  leaderCompleteness,
  stateMachineSafety,
  monotonicity,
  oneVote,
  durableBeforeVisible,
  snapshotEqualsReplay,
  membershipFromLog,
  currentReads,
  logCut,
];
/**
 * Action invariants: each step must be justified, even if it happens to be harmless. They catch a bug before it does
 * damage.
 */
export const REASONS: readonly MakeInvariant[] = [
  electionReasons,
  voteReasons,
  logReasons,
  changeReasons,
  memberReasons,
  answerReasons,
  readReasons,
  snapshotPosition,
  nothingForgotten,
  nextSteps,
  stepDownReasons,
  limitsKept,
  newVoters,
  peerDuties,
];
const ALL = [...STATES, ...REASONS, draining];
/** What must hold even where stale reads are allowed. */
export const WITHOUT_READS = ALL.filter((make) => make !== currentReads && make !== readReasons);

export class InvariantChecker implements InvariantWatch, Shared {
  readonly nodes: readonly Observed[];
  private readonly core: SimulatorState<RaftProtocol>;
  private readonly invariants: readonly Invariant[];
  private readonly hooks: Omit<Hooks, FrameHook>;
  private readonly byType = new Map<string, Pick<Hooks, FrameHook>>();
  private readonly history = new CommittedHistory();
  private readonly leadership: Leadership;
  private readonly duties: ElectionDuties;
  private readonly catchingUp: CatchingUp;
  /** Whether every node has been a voter all along. */
  private allAreVoters = true;

  /** The message that a node is handling. */
  private cause: Heard | null = null;
  private afterCause: Hooks['heard'] = [];
  private handling: SimulatedNode | null = null;

  constructor(core: SimulatorState<RaftProtocol>, invariantsOf: readonly MakeInvariant[] = ALL) {
    this.core = core;
    this.nodes = core.nodes.map((node) => new Observed(node));
    this.leadership = new Leadership(core, this.nodes);
    this.duties = new ElectionDuties(core, this, this.nodes);
    this.catchingUp = new CatchingUp(core, this.nodes);
    this.invariants = invariantsOf.map((make) => make(this, this.history, this.core));
    const having = <Hook extends keyof Hooks>(hook: Hook) => hooksOf(this.invariants, hook);
    this.hooks = {
      started: having('started'),
      logChanged: having('logChanged'),
      becameLeader: having('becameLeader'),
      committed: having('committed'),
      applied: having('applied'),
      changed: having('changed'),
      leaderHeard: having('leaderHeard'),
      statusChanged: having('statusChanged'),
      responded: having('responded'),
      afterEvent: having('afterEvent'),
      ended: having('ended'),
    };
  }

  get now(): number {
    return this.core.now;
  }

  get majority(): number {
    const { nodes } = this;
    return this.allAreVoters && !nodes.some(({ excused }) => excused) ? Math.floor(nodes.length / 2) + 1 : 0;
  }

  find(id: NodeId): Observed | undefined {
    const node = this.core.find(id);
    return node === undefined ? undefined : this.nodes[node.index];
  }

  reportViolation(
    invariant: string,
    summary: string,
    nodes: readonly NodeId[],
    facts: { readonly [name: string]: Json },
  ): void {
    this.core.reportViolation({
      invariant,
      kind: 'safety',
      summary,
      nodes,
      event: this.core.events,
      at: this.core.now,
      facts: addLogExcerpts(facts, this.nodes, nodes),
    });
  }

  onStart(node: SimulatedNode): void {
    const seen = this.nodes[node.index] as Observed;
    seen.replica = node.incarnation?.hosted as InspectableReplica;
    seen.view = seen.replica.inspect().raft;
    for (const started of this.hooks.started) started(seen);
    for (const applied of this.hooks.applied) applied(seen);
    this.duties.started(seen);
    seen.durable.reload(node.files);
    seen.rememberStart();
  }

  onEnd(node: SimulatedNode): void {
    const seen = this.nodes[node.index] as Observed;
    if (this.handling === node) this.handling = null;
    if (seen.replica === null) return;
    // A crash may occur mid-event, while the mirror still shows the state before the event.
    seen.noteVote();
    for (const ended of this.hooks.ended) ended(seen);
    seen.replica = null;
  }

  afterEvent(node: SimulatedNode, heard: boolean): void {
    const seen = this.nodes[node.index] as Observed;
    if (seen.replica === null) return;
    const { hooks } = this;
    const { view } = seen;
    const cause = heard ? this.cause : null;
    this.handling = null;
    const hasNewStatus = seen.statusDiffers();
    this.leadership.afterEvent(seen);
    this.duties.afterEvent(seen, cause);
    this.catchingUp.afterEvent();
    if (cause !== null) for (const hook of this.afterCause) hook(seen, cause.from, cause.frame);
    if (heard && seen.role === 'leader' && view.role === 'leader') for (const hook of hooks.leaderHeard) hook(seen);
    if (hasNewStatus || seen.logDiffers()) this.afterChange(seen, hasNewStatus, cause);
    for (const hook of hooks.afterEvent) hook(seen);
  }

  private afterChange(seen: Observed, hasNewStatus: boolean, cause: Heard | null): void {
    const { hooks } = this;
    const { view } = seen;
    seen.noteVote();
    if (view.membership.voters.length !== this.nodes.length) this.allAreVoters = false;
    for (const changed of hooks.changed) changed(seen, cause);
    if (hasNewStatus) for (const hook of hooks.statusChanged) hook(seen, cause);
    const from = seen.firstChange();
    if (from !== Number.POSITIVE_INFINITY) for (const hook of hooks.logChanged) hook(seen, from, cause);
    if (seen.isNewLeader()) for (const hook of hooks.becameLeader) hook(seen);
    if (view.commit > seen.commit) for (const hook of hooks.committed) hook(seen, seen.commit, cause);
    if (view.applied !== seen.applied) for (const hook of hooks.applied) hook(seen);
    seen.remember(from);
  }

  onReceive(node: SimulatedNode, from: SimulatedNode, frame: PeerFrame, sentAt: number): void {
    this.cause = { from: from.id, frame };
    this.handling = node;
    const seen = this.nodes[node.index] as Observed;
    const { type } = frame;
    const hooks = this.hooksFor(type);
    this.afterCause = hooks.heard;
    for (const hears of hooks.hears) hears(seen, this.nodes[from.index] as Observed, frame, sentAt);
    this.leadership.heard(node.index, from.index);
    this.duties.hears(seen, type, frame);
    if (type === 'snapshot') this.catchingUp.hears(seen, frame as SnapshotChunk);
  }

  onSend(from: SimulatedNode, to: SimulatedNode, frame: PeerFrame): void {
    const seen = this.nodes[from.index] as Observed;
    if (seen.replica === null) return;
    const { type } = frame;
    if (type === 'timeout-now') this.leadership.handedOver();
    this.duties.sent(seen, type);
    const cause = this.handling === from ? this.cause : null;
    for (const sent of this.hooksFor(type).sent) sent(seen, to.id, frame, cause);
  }

  onRequest(request: OpenRequest<RaftProtocol>): void {
    request.reachedAt = this.core.now;
    request.committedBefore = this.history.lastIndex;
  }

  onRespond(request: OpenRequest<RaftProtocol>, response: ClientResponse): void {
    const seen = this.nodes[request.node.index] as Observed;
    if (seen.replica === null) return;
    for (const responded of this.hooks.responded) responded(seen, request, response);
  }

  onDurable(node: SimulatedNode, file: string): void {
    (this.nodes[node.index] as Observed).durable.update(node.files, file);
  }

  private hooksFor(type: string): Pick<Hooks, FrameHook> {
    return this.byType.get(type) ?? this.collectHooks(type);
  }

  private collectHooks(type: string): Pick<Hooks, FrameHook> {
    const having = <Hook extends FrameHook>(hook: Hook) =>
      hooksOf(
        this.invariants.filter(({ frames }) => frames?.[hook]?.some((one) => one === type) ?? true),
        hook,
      );
    const hooks = { hears: having('hears'), heard: having('heard'), sent: having('sent') };
    this.byType.set(type, hooks);
    return hooks;
  }
}

function hooksOf<Hook extends keyof Hooks>(invariants: readonly Invariant[], hook: Hook): Hooks[Hook] {
  return invariants.map((invariant) => invariant[hook]).filter((one) => one !== undefined) as unknown as Hooks[Hook];
}
