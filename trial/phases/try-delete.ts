/**
 * Finds out whether a client's `delete` can be used. No workload needs it, so it may be a stub, or call a route that
 * the store lacks. That must not look like a violation, so these operations have a key of their own, outside the
 * history. Once a delete has claimed success, they are repeated in the history, for the checker to judge.
 */

import type { Invocation } from '../../history/operation.ts';
import type { Answer } from '../../systems/running-system.ts';
import { deleteOf } from '../../workload/operation-kinds.ts';
import type { Client, Trial } from './clients.ts';
import { type Exchange, PROBE_PAUSE_NS } from './probe.ts';
import { type Steps, sleep, until } from './steps.ts';

/** The keys of workloads count from 1. */
const KEY = 'k0';
const ROUNDS = 2;

/** Returns the exchange that shows deletes to be unusable, or null. */
export function* tryDelete(trial: Trial): Steps<Exchange | null> {
  const { clients, workload, system } = trial;
  const client = clients.all[0] as Client;
  const kinds = workload.unconditionalKinds();
  let problem: Exchange | null = null;
  for (let round = 0; round < ROUNDS; round++) {
    const ask = (invocation: Invocation) => unrecorded(trial, client, invocation, round);
    const probe = (kind = '') => ask(workload.probe(client.number, client.count++, kind));
    for (const node of clients.nodes) {
      clients.moveTo(client, node);
      workload.useProbeKey(KEY);
      if (!isOk(yield* probe(kinds.at(-1)))) continue;
      const couldRead = isOk(yield* probe(kinds[0]));
      const deleted = yield* ask(deleteOf(KEY));
      const read = yield* probe(kinds[0]);
      if (!isOk(deleted) || (saysMissing(deleted.answer) && read.answer.result !== null)) problem = deleted;
      else if (couldRead && !isOk(read)) problem = read;
      else {
        yield* recordDelete(trial, client);
        return null;
      }
    }
    yield* sleep(system.world.clock, PROBE_PAUSE_NS);
  }
  return problem;
}

function* recordDelete({ clients, workload }: Trial, client: Client): Steps {
  const kinds = workload.unconditionalKinds();
  workload.useNewProbeKey();
  const write = workload.probe(client.number, client.count++, kinds.at(-1) ?? '');
  const read = workload.probe(client.number, client.count++, kinds[0] ?? '');
  for (const invocation of [write, deleteOf(String(write.key)), read]) yield* clients.ask(client, invocation);
}

function* unrecorded({ clients }: Trial, client: Client, invocation: Invocation, failures: number): Steps<Exchange> {
  const timeoutNs = clients.calmTimeoutNs(failures);
  const answer = yield* until<Answer>((done) => client.connection.invoke(invocation, timeoutNs, done));
  if (answer.outcome === 'info') clients.reconnect(client);
  return { invocation, answer };
}

const isOk = ({ answer }: Exchange): boolean => answer.outcome === 'ok';
const saysMissing = ({ result, nullFor }: Answer): boolean =>
  result === false || result === 0 || nullFor === 'HTTP 404';
