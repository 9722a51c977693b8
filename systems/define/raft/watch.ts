/**
 * Checks Raft's safety rules (world/raft-rules) on a user's nodes after each simulated event, if they show their log.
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
import { type ShownEntry, type ShownLog, ShownNode, ShownState } from './shown-state.ts';
import { mistakeInCompaction, mistakeInNumbering } from './status-mistakes.ts';

type Showing = HostedNode & { shownLog(): ShownLog | undefined };

export class RaftWatch implements InvariantWatch, RaftGroup {
  readonly nodes: readonly ShownNode[];
  majority: number;
  readonly #core: SimulatorState;
  readonly #rules: readonly RaftRule[];
  readonly #onMistake: (mistake: string) => void;
  /** Each node's log[0] when it was last read. */
  readonly #heads: unknown[] = [];
  /** The index of log[0] in a new node. */
  #origin: number | undefined;
  #isOff: boolean;
  #sawLeader = false;

  /** `onMistake` is told if a status cannot be understood. Checking then stops. */
  constructor(core: SimulatorState, onMistake: (mistake: string) => void) {
    this.#core = core;
    this.#onMistake = onMistake;
    this.nodes = core.nodes.map((node) => new ShownNode(node));
    this.majority = Math.floor(this.nodes.length / 2) + 1;
    // A single node may commit in memory before its disk has the entry, as long as it tells nobody.
    this.#isOff = this.nodes.length === 1;
    const history = new CommittedHistory();
    // Causes come before their effects, because a report leads with the first rule that breaks.
    this.#rules = [
      electionRule(this),
      nothingForgotten(this, history),
      leaderAppendOnly(this),
      truncationRule(this),
      logMatching(this, sameContent),
      leaderCompleteness(this, history),
      commitRule(this, history),
      stateMachineSafety(this, history),
    ];
  }

  get now(): number {
    return this.#core.now;
  }

  reportViolation(...[invariant, summary, nodes, given]: Parameters<RaftGroup['reportViolation']>): void {
    const facts = addLogExcerpts(given, this.nodes, nodes);
    this.#core.reportViolation({
      invariant,
      kind: 'safety',
      summary,
      nodes,
      event: this.#core.events,
      at: this.now,
      facts,
    });
  }

  onStart(node: SimulatedNode): void {
    const seen = this.#read(node, true);
    if (seen === null) return;
    for (const rule of this.#rules) rule.started?.(seen);
    seen.rememberStart();
  }

  afterEvent(node: SimulatedNode): void {
    const seen = this.#read(node, false);
    if (seen === null) return;
    const { view } = seen;
    const rules = this.#rules;
    if (seen.statusDiffers()) for (const rule of rules) rule.statusChanged?.(seen);
    if (seen.isNewLeader()) for (const rule of rules) rule.becameLeader?.(seen);
    const from = seen.firstChange();
    if (from !== Number.POSITIVE_INFINITY) for (const rule of rules) rule.logChanged?.(seen, from);
    if (view.commit > seen.commit) for (const rule of rules) rule.committed?.(seen, seen.commit);
    seen.remember(from);
  }

  /** Updates the node's view. Returns null if there is nothing to check. */
  #read(node: SimulatedNode, isStart: boolean): ShownNode | null {
    const report = (node.incarnation?.hosted as Showing | undefined)?.shownLog();
    if (this.#isOff || report === undefined) return null;
    const seen = this.nodes[node.index] as ShownNode;
    if (this.#origin === undefined && this.#refuses(mistakeInNumbering(report))) return null;
    this.#origin ??= report.firstIndex ?? report.commitIndex + 1;
    seen.view = new ShownState(report, this.#origin);
    const mayHaveCompacted = !isStart || report.commitIndex > seen.view.lastIndex;
    if (mayHaveCompacted && this.#refuses(mistakeInCompaction(report, seen, this.#heads[node.index]))) return null;
    this.#sawLeader ||= report.role === 'leader';
    const commitsUnled = !this.#sawLeader && !isStart && seen.view.commit > Math.max(seen.commit, seen.view.baseIndex);
    if (commitsUnled && this.#refuses(`${node.id} commits as '${report.role}', but no "role" has been 'leader'`))
      return null;
    this.#heads[node.index] = report.log[0];
    if (report.members !== undefined && report.members.length !== this.nodes.length) this.majority = 0;
    return seen;
  }

  #refuses(mistake: string | null): boolean {
    if (mistake === null) return false;
    this.#isOff = true;
    this.#onMistake(mistake);
    return true;
  }
}

function sameContent({ content: a }: ShownEntry, { content: b }: ShownEntry): boolean {
  return a === b || a === null || b === null || isDeepStrictEqual(JSON.parse(a), JSON.parse(b));
}
