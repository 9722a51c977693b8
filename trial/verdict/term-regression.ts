/**
 * Checks a rule for servers with `raft: true`: a node that has led in a term never serves in a lower one. A leader's
 * term is on its disk, whereas a follower may show a term that it has not synced yet.
 *
 * A node may show any term while it loads its log, and a poll's answer may be late. So a violation takes three steps,
 * each begun after the one before has ended: a poll shows a lower term, an operation succeeds through the node, and
 * another poll still shows a lower term.
 */

import type { CompletionRecord } from '../../history/store/recorder.ts';
import type { FaultRecord, NodeEvent } from '../../history/trial-records.ts';
import { faultTraits } from '../../nemesis/lookup.ts';
import type { TermPoll } from '../../systems/running-system.ts';
import type { InvariantViolation } from '../../world/simulator/watch.ts';
import type { NodeId } from '../../world/world.ts';

/** A lower term that a node has shown. */
interface Suspicion {
  readonly term: number;
  /** Only operations after this index began after the poll. */
  readonly lastIndex: number;
  servedAt?: number;
}

interface Regression {
  readonly led: TermPoll;
  readonly lower: TermPoll;
}

export class TermRegressionCheck {
  /** For each node, the latest poll that showed it as leader of its highest term. */
  readonly #led = new Map<NodeId, TermPoll>();
  readonly #startedAt = new Map<NodeId, number>();
  readonly #startedEmptyAt = new Map<NodeId, number>();
  readonly #suspicions = new Map<NodeId, Suspicion>();
  readonly #regressions: Regression[] = [];
  #lastIndex = -1;

  onNodeEvent({ kind, node, at, detail }: NodeEvent): void {
    if (kind !== 'started') return;
    this.#startedAt.set(node, at);
    this.#suspicions.delete(node);
    if (detail?.firstStart !== true) return;
    this.#startedEmptyAt.set(node, at);
    this.#led.delete(node);
  }

  onInvoked(index: number): void {
    this.#lastIndex = index;
  }

  onCompleted(index: number, { outcome, node, completedAt }: CompletionRecord): void {
    const suspicion = this.#suspicions.get(node ?? '');
    if (suspicion !== undefined && outcome === 'ok' && index > suspicion.lastIndex) suspicion.servedAt ??= completedAt;
  }

  onPoll(poll: TermPoll): void {
    const { node, role, term, group } = poll;
    const askedAt = askedAtOf(poll);
    if (askedAt < (this.#startedEmptyAt.get(node) ?? 0)) return;
    const led = this.#led.get(node);
    const isLower = led?.group === group && term < led.term;
    if (!isLower && role === 'leader') this.#led.set(node, poll);
    if (askedAt < (this.#startedAt.get(node) ?? 0)) return;
    if (!isLower || term <= 0 || (role !== 'leader' && role !== 'follower')) {
      this.#suspicions.delete(node);
      return;
    }
    const suspicion = this.#suspicions.get(node);
    // A follower whose term is still rising may be replaying its log, and forwarding requests meanwhile.
    if (suspicion === undefined || (role === 'follower' && term !== suspicion.term))
      this.#suspicions.set(node, { term, lastIndex: this.#lastIndex });
    else if (suspicion.servedAt !== undefined && suspicion.servedAt < askedAt) {
      this.#regressions.push({ led, lower: poll });
      this.#led.delete(node);
    }
  }

  /**
   * The first regression that no fault excuses. Call it at the trial's end: a fault is recorded only after it has
   * restarted its node. `customKinds` names the faults that the user's system file defines.
   */
  findViolation(faults: readonly FaultRecord[], customKinds: readonly string[]): InvariantViolation | undefined {
    const found = this.#regressions.find(
      (regression) => !faults.some((fault) => mayHaveErasedTerm(fault, regression, customKinds)),
    );
    if (found === undefined) return undefined;
    const { node, role, term, at } = found.lower;
    return {
      invariant: 'monotonicity',
      kind: 'safety',
      summary: `${node} served as ${role} in term ${term}, although it had been leader of term ${found.led.term}`,
      nodes: [node],
      event: null,
      at,
      facts: { term: found.led.term, sinceAt: askedAtOf(found.led) },
    };
  }
}

const askedAtOf = ({ at, durationNs }: TermPoll): number => at - durationNs;

/** A node may notice a damaged file at any later start. A custom fault may change the files of any node. */
function mayHaveErasedTerm(fault: FaultRecord, { led, lower }: Regression, customKinds: readonly string[]): boolean {
  const { kind, targets, startedAt, endedAt } = fault;
  const isCustom = customKinds.includes(kind);
  if ((faultTraits(fault).files !== 'corrupted' && !isCustom) || targets.length === 0 || startedAt > lower.at)
    return false;
  return targets.includes(lower.node) || (isCustom && (endedAt ?? lower.at) >= askedAtOf(led));
}
