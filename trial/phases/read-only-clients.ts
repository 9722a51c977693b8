/**
 * Chooses the clients that only read. On a node that is cut off, every write hangs until its timeout. If all of the
 * node's clients are waiting for one, nobody sees its stale reads. A write that fails may also tell a leader that it is
 * cut off, while an idle one goes on serving.
 */

import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import type { Invocation } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import type { TrialClient, TrialContext } from './clients.ts';

/** How many reads follow a write of unknown outcome, on a node that has no reader. */
const READS_AFTER_TIMEOUT = 10;

export class ReadOnlyClients {
  readonly #nodeCount: number;
  /** Each node keeps a client that writes. The next clients, up to one for each node, only read. */
  readonly #readerCount: number | null;
  readonly #readsLeft = new Map<TrialClient, number>();
  /** The targets of each active fault whose clients only read. */
  readonly #targets = new Map<number, FaultRecord['targets']>();
  readonly #allowsOnlyReads: (faultIndex: number) => boolean;
  readonly #trial: TrialContext;
  #allReadUntil = 0;

  constructor(trial: TrialContext) {
    const { spec, workload } = trial;
    const { readers, targetsOnlyRead, clients, schedule } = spec;
    const nodes = trial.clients.nodes.length;
    // In an eventually consistent system, a stale read is no anomaly.
    const isApplicable = (): boolean =>
      nodes > 1 && workload.traits.isAdjustable && workload.agreesInMs === null && workload.kinds().canOnlyRead;
    this.#nodeCount = nodes;
    this.#readerCount = readers && isApplicable() ? Math.min(nodes, clients - nodes) : null;
    this.#trial = trial;
    this.#allowsOnlyReads = (index) => Boolean(targetsOnlyRead || schedule[index]?.round?.onlyReads) && isApplicable();
  }

  /** The fault begins in `rushNs`. */
  onRush(index: number, rushNs: number): void {
    const { spec, system } = this.#trial;
    if (spec.schedule[index]?.round?.onlyReads && this.#allowsOnlyReads(index) && !this.#targets.has(index))
      this.#allReadUntil = system.world.clock.now() + rushNs;
  }

  /** A fault has begun or ended. */
  onFault({ index, targets, endedAt }: FaultRecord): void {
    if (endedAt !== null) this.#targets.delete(index);
    else if (this.#allowsOnlyReads(index)) this.#targets.set(index, targets);
  }

  mustRead(client: TrialClient): boolean {
    if (this.#allReadUntil > 0 && this.#trial.system.world.clock.now() <= this.#allReadUntil) return true;
    for (const nodes of this.#targets.values()) if (nodes.includes(client.home)) return true;
    if (this.#readerCount === null) return false;
    const rank = client.number - this.#nodeCount;
    return (rank >= 0 && rank < this.#readerCount) || (this.#readsLeft.get(client) ?? 0) > 0;
  }

  /** On a node without a dedicated reader, makes a client read for a while after an indeterminate write. */
  onAnswer(client: TrialClient, invocation: Invocation, { outcome }: ClientAnswer): void {
    if (this.#readerCount === null || client.number % this.#nodeCount < this.#readerCount) return;
    const left = outcome === 'ok' ? (this.#readsLeft.get(client) ?? 0) - 1 : 0;
    this.#readsLeft.set(client, outcome === 'info' && !isReadOnlyOperation(invocation) ? READS_AFTER_TIMEOUT : left);
  }
}
