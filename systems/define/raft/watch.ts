/**
 * Checks Raft's safety rules (world/raft-rules) on user-defined nodes whose `status()` includes their log. After each
 * simulated event it compares the node's state with the previous one, and tells each rule what changed.
 */

import { isDeepStrictEqual } from 'node:util';
import type { HostedNode } from '../../../world/hosted-node.ts';
import { commitRule } from '../../../world/raft-rules/commit-rule.ts';
import { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import { leaderAppendOnly } from '../../../world/raft-rules/leader-append-only.ts';
import { leaderCompleteness } from '../../../world/raft-rules/leader-completeness.ts';
import { addLogExcerpts } from '../../../world/raft-rules/log-excerpts.ts';
import { logMatching } from '../../../world/raft-rules/log-matching.ts';
import { nothingForgotten } from '../../../world/raft-rules/nothing-forgotten.ts';
import type { RaftGroup, RaftRule } from '../../../world/raft-rules/rule.ts';
import { stateMachineSafety } from '../../../world/raft-rules/state-machine-safety.ts';
import { electionRule, truncationRule } from '../../../world/raft-rules/transitions.ts';
import type { SimulatedNode } from '../../../world/simulator/node.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { InvariantWatch } from '../../../world/simulator/watch.ts';
import { type ReportedEntry, ReportedNode, ReportedState, type ReportWithLog } from './reported-state.ts';
import { findMistakeInCompaction, findMistakeInNumbering } from './status-mistakes.ts';

type NodeWithLog = HostedNode & { raftReport(): ReportWithLog | undefined };

export class RaftWatch implements InvariantWatch, RaftGroup {
  readonly nodes: readonly ReportedNode[];
  majority: number;
  readonly #simulator: SimulatorState;
  readonly #rules: readonly RaftRule[];
  readonly #onMistake: (mistake: string) => void;
  /** Each node's log[0] when it was last read. */
  readonly #firstEntries: unknown[] = [];
  /** The index of log[0] in a new node. */
  #initialFirstIndex: number | undefined;
  #isDisabled: boolean;
  #sawLeader = false;

  /** `onMistake` is told if a status cannot be understood. Checking then stops. */
  constructor(simulator: SimulatorState, onMistake: (mistake: string) => void) {
    this.#simulator = simulator;
    this.#onMistake = onMistake;
    this.nodes = simulator.nodes.map((node) => new ReportedNode(node));
    this.majority = Math.floor(this.nodes.length / 2) + 1;
    // A single node may commit in memory before its disk has the entry, as long as it tells nobody.
    this.#isDisabled = this.nodes.length === 1;
    const history = new CommittedHistory();
    // Causes come before their effects, because a report leads with the first rule that breaks.
    this.#rules = [
      electionRule(this),
      nothingForgotten(this, history),
      leaderAppendOnly(this),
      truncationRule(this),
      logMatching(this, hasSameContent),
      leaderCompleteness(this, history),
      commitRule(this, history),
      stateMachineSafety(this, history),
    ];
  }

  get now(): number {
    return this.#simulator.now;
  }

  reportViolation(...[invariant, summary, nodes, ruleFacts]: Parameters<RaftGroup['reportViolation']>): void {
    const facts = addLogExcerpts(ruleFacts, this.nodes, nodes);
    this.#simulator.reportViolation({
      invariant,
      kind: 'safety',
      summary,
      nodes,
      event: this.#simulator.events,
      at: this.now,
      facts,
    });
  }

  onStart(node: SimulatedNode): void {
    const observed = this.#refreshView(node, true);
    if (observed === null) return;
    for (const rule of this.#rules) rule.started?.(observed);
    observed.rememberStart();
  }

  afterEvent(node: SimulatedNode): void {
    const observed = this.#refreshView(node, false);
    if (observed === null) return;
    const { view } = observed;
    const rules = this.#rules;
    if (observed.statusDiffers()) for (const rule of rules) rule.statusChanged?.(observed);
    if (observed.isNewLeader()) for (const rule of rules) rule.becameLeader?.(observed);
    const firstChangedIndex = observed.firstChange();
    if (firstChangedIndex !== Number.POSITIVE_INFINITY)
      for (const rule of rules) rule.logChanged?.(observed, firstChangedIndex);
    if (view.commit > observed.commit) for (const rule of rules) rule.committed?.(observed, observed.commit);
    observed.remember(firstChangedIndex);
  }

  /** Updates the node's view. Returns null if there is nothing to check. */
  #refreshView(node: SimulatedNode, isStart: boolean): ReportedNode | null {
    const report = (node.incarnation?.hosted as NodeWithLog | undefined)?.raftReport();
    if (this.#isDisabled || report === undefined) return null;
    const observed = this.nodes[node.index] as ReportedNode;
    if (this.#initialFirstIndex === undefined && this.#disableOnMistake(findMistakeInNumbering(report))) return null;
    // A new node has committed nothing, so its commit index is just before its first entry.
    this.#initialFirstIndex ??= report.firstIndex ?? report.commitIndex + 1;
    observed.view = new ReportedState(report, this.#initialFirstIndex);
    const mayHaveCompacted = !isStart || report.commitIndex > observed.view.lastIndex;
    if (
      mayHaveCompacted &&
      this.#disableOnMistake(findMistakeInCompaction(report, observed, this.#firstEntries[node.index]))
    )
      return null;
    this.#sawLeader ||= report.role === 'leader';
    const commitsWithoutLeader =
      !this.#sawLeader && !isStart && observed.view.commit > Math.max(observed.commit, observed.view.baseIndex);
    if (
      commitsWithoutLeader &&
      this.#disableOnMistake(`${node.id} commits as '${report.role}', but no "role" has been 'leader'`)
    )
      return null;
    this.#firstEntries[node.index] = report.log[0];
    // Once the membership differs from the set of nodes, the quorum size is unknown, so no minimum is required.
    if (report.members !== undefined && report.members.length !== this.nodes.length) this.majority = 0;
    return observed;
  }

  #disableOnMistake(mistake: string | null): boolean {
    if (mistake === null) return false;
    this.#isDisabled = true;
    this.#onMistake(mistake);
    return true;
  }
}

function hasSameContent({ content: a }: ReportedEntry, { content: b }: ReportedEntry): boolean {
  return a === b || a === null || b === null || isDeepStrictEqual(JSON.parse(a), JSON.parse(b));
}
