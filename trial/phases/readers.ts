/**
 * Chooses the clients that only read. On a node that is cut off, every write hangs until its timeout. If all of the
 * node's clients are waiting for one, nobody sees its stale reads.
 */

import type { Invocation } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import type { Answer } from '../../systems/running-system.ts';
import { onlyReads } from '../../workload/operation-kinds.ts';
import type { Client, Trial } from './clients.ts';

/** How many reads follow a write of unknown outcome, on a node that has no reader. */
const READS_AFTER_TIMEOUT = 10;

export class Readers {
  readonly #nodes: number;
  /** Each node keeps a client that writes. The next clients, up to one for each node, only read. */
  readonly #count: number | null;
  readonly #readsLeft = new Map<Client, number>();
  /** The targets of each active fault. Null unless their clients only read. */
  readonly #targets: Map<number, FaultRecord['targets']> | null;

  constructor({ spec, workload, clients: { nodes: homes } }: Trial) {
    const { readers, targetsOnlyRead, clients } = spec;
    const nodes = homes.length;
    // Stale reads are no finding where nodes only converge.
    const fits = (): boolean =>
      nodes > 1 && workload.traits.isAdjustable && workload.agreesInMs === null && workload.kinds().canOnlyRead;
    this.#nodes = nodes;
    this.#count = readers && fits() ? Math.min(nodes, clients - nodes) : null;
    this.#targets = targetsOnlyRead && fits() ? new Map() : null;
  }

  /** A fault has begun or ended. */
  note({ index, targets, endedAt }: FaultRecord): void {
    if (endedAt === null) this.#targets?.set(index, targets);
    else this.#targets?.delete(index);
  }

  mustRead(client: Client): boolean {
    for (const nodes of this.#targets?.values() ?? []) if (nodes.includes(client.home)) return true;
    if (this.#count === null) return false;
    const rank = client.number - this.#nodes;
    return (rank >= 0 && rank < this.#count) || (this.#readsLeft.get(client) ?? 0) > 0;
  }

  answered(client: Client, invocation: Invocation, { outcome }: Answer): void {
    if (this.#count === null || client.number % this.#nodes < this.#count) return;
    const left = outcome === 'ok' ? (this.#readsLeft.get(client) ?? 0) - 1 : 0;
    this.#readsLeft.set(client, outcome === 'info' && !onlyReads(invocation) ? READS_AFTER_TIMEOUT : left);
  }
}
