/**
 * The single client of the `ordeal cluster` REPL. It asks the leader unless a node is named, and records every
 * operation.
 */

import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import type { Invocation, Json } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { ClientAnswer, RunningSystem } from '../../systems/running-system.ts';
import { kv } from '../../workload/kv.ts';
import { WorkloadRun } from '../../workload/run.ts';
import type { NodeId } from '../../world/world.ts';
import { Clients, type DriverRecorder, type TrialClient, type TrialContext } from '../phases/clients.ts';
import { Deadlines } from '../phases/deadlines.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import type { ReplFaults } from './faults.ts';
import type { ReplNodes } from './nodes.ts';

export class ReplClient {
  readonly trial: TrialContext;
  /** The keys that the data folder held or that were used, for tab completion. */
  readonly keys = new Set<string>();
  readonly #readAtEnd = new Set<string>();
  readonly #client: TrialClient;
  readonly #nodes: ReplNodes;
  readonly #faults: ReplFaults;
  #routeOverride: (() => NodeId) | null = null;

  constructor(spec: CompleteSpec, nodes: ReplNodes, faults: ReplFaults, recorder: DriverRecorder) {
    const system: RunningSystem = {
      ...nodes.system,
      connect: (identity) => nodes.system.connect({ ...identity, route: () => this.#route() }),
    };
    const workload = new WorkloadRun({ ...kv, last: () => kv.last([...this.#readAtEnd]) }, spec);
    const parts = { spec, system, recorder, workload };
    this.trial = {
      ...parts,
      clients: new Clients(parts),
      deadlines: new Deadlines(system.world.clock, spec.recoveryMs),
    };
    this.#client = this.trial.clients.all[0] as TrialClient;
    this.#nodes = nodes;
    this.#faults = faults;
  }

  /** Opens a new session. That commits an entry, which settles the fate of every earlier one. */
  connect(timeoutNs: number): Promise<boolean> {
    this.trial.clients.reconnect(this.#client);
    return new Promise((done) => this.#client.connection.open(timeoutNs, done));
  }

  /**
   * Begins the history with a write of each value that earlier runs left. The history then stands on its own: in an
   * export, after a crash, and when it explains a stale read of such a value.
   */
  recordExistingValues(values: readonly (readonly [string, Json])[]): void {
    const { recorder, clients, system } = this.trial;
    const { clock } = system.world;
    for (const [key, value] of values) {
      const index = recorder.invoke({ process: 0, f: 'put', key, value, invokedAt: clock.now(), node: null });
      recorder.complete(index, { outcome: 'ok', result: null, error: null, completedAt: clock.now(), node: null });
      clients.invoked++;
      this.keys.add(key);
    }
  }

  async runOperation(invocation: Invocation, via: NodeId | null): Promise<ClientAnswer> {
    const { clients, spec } = this.trial;
    this.#routeOverride = via === null ? null : () => (isReadOnlyOperation(invocation) ? via : this.#writerFor(via));
    this.#client.home = this.#route();
    const answer = await new Promise<ClientAnswer>((done) =>
      clients.runOperation(this.#client, invocation, spec.operationTimeoutMs * MS, done),
    );
    this.#routeOverride = null;
    // Read the key at the end even after a failure, because a failed write must not show up.
    for (const keys of [this.keys, this.#readAtEnd]) keys.add(invocation.key ?? '');
    return answer;
  }

  #route(): NodeId {
    return this.#routeOverride?.() ?? this.#nodes.chooseContactNode();
  }

  /** Followers do not forward writes. The client follows the node to its leader, but not across a partition. */
  #writerFor(via: NodeId): NodeId {
    const leader = this.#nodes.status(via)?.leader ?? via;
    return this.#nodes.isInState(via, 'running') && !this.#faults.isCut(via, leader) ? leader : via;
  }
}
