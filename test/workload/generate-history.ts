/** Plays a workload against the cluster's state machine alone, with outages in which operations time out. */

import type { KvClient } from '../../cluster/client.ts';
import type { KvCommand } from '../../cluster/kv/command.ts';
import { KvStore } from '../../cluster/kv/store.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { below, draws } from '../../runtime/draw.ts';
import { executeOperation } from '../../systems/raft/operations.ts';
import { workloadOf } from '../../trial/spec/definitions.ts';
import type { WorkloadParameters } from '../../workload/rotating-keys.ts';
import { WorkloadRun } from '../../workload/run.ts';

export interface GenerationOptions extends WorkloadParameters {
  readonly workload: string;
  readonly clients: number;
  /** In each round, all clients have one operation open. */
  readonly rounds: number;
  readonly outagePercent: number;
  /** Sees each command, and returns the one that the store executes. */
  readonly intercept?: (command: KvCommand) => KvCommand;
}

export function generateHistory(settings: GenerationOptions): Operation[] {
  const { seed, clients, rounds, outagePercent, intercept = (command) => command } = settings;
  const run = new WorkloadRun(workloadOf(settings), settings);
  const store = new KvStore();
  const draw = draws(seed, 'played');
  const execute: KvClient['execute'] = (command, _timeoutNs, done) => {
    const outcome = store.execute(intercept(command));
    done({ outcome: 'ok', result: outcome.done ? outcome.result : null, node: 'n1' });
  };
  const operations: Operation[] = [];
  for (let [round, outages] = [0, 0]; round < rounds; round++) {
    const isOutage = below(draw(round), 100) < outagePercent;
    for (let client = 0; client < clients; client++) {
      const invocation = run.next(client, round);
      let result: Json = null;
      if (!isOutage || below(draw(round, client, 1), 3) === 0)
        executeOperation({ execute } as KvClient, invocation, 1, Number, (answer) => {
          if (answer.outcome === 'ok') result = answer.result;
        });
      const { f, key, value } = invocation;
      operations.push({
        ...{ index: 0, process: client + clients * outages, f, key, value, node: 'n1' },
        ...run.onCompleted(client, invocation, { outcome: isOutage ? 'info' : 'ok', result, error: null }),
        invokedAt: 1000 * round + below(draw(round, client, 2), 400),
        completedAt: 1000 * round + 500 + below(draw(round, client, 3), 400),
      });
    }
    if (isOutage) outages++;
  }
  return operations.sort((a, b) => a.invokedAt - b.invokedAt).map((one, index) => ({ ...one, index }));
}
