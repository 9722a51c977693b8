/**
 * Finds out whether a client's `delete` can be used. No workload needs it, so it may be a stub, or call a route that
 * the store lacks, which must not look like a violation. So a delete that does not find a written key is recorded with
 * an unknown outcome here. All other answers are judged as usual.
 */

import type { Answer } from '../../systems/running-system.ts';
import { deleteOf } from '../../workload/operation-kinds.ts';
import type { Client, Trial } from './clients.ts';
import { type Exchange, PROBE_PAUSE_NS, probe } from './probe.ts';
import { type Steps, sleep, until } from './steps.ts';

const ROUNDS = 2;

/** Returns the exchange that shows deletes to be unusable, or null. */
export function* tryDelete(trial: Trial): Steps<Exchange | null> {
  const { clients, workload, system } = trial;
  const client = clients.all[0] as Client;
  const kinds = workload.unconditionalKinds();
  let problem: Exchange | null = null;
  for (let round = 0; round < ROUNDS; round++) {
    const read = () => probe(trial, client, kinds[0] ?? '', round);
    const write = () => probe(trial, client, kinds.at(-1) ?? '', round);
    for (const node of clients.nodes) {
      clients.moveTo(client, node);
      workload.useNewProbeKey();
      const written = yield* write();
      if (!isOk(written)) continue;
      const couldRead = isOk(yield* read());
      const invocation = deleteOf(String(written?.invocation.key));
      const timeoutNs = clients.calmTimeoutNs(round);
      const answer = yield* until<Answer>((done) => clients.operate(client, invocation, timeoutNs, done, doubted));
      const after = yield* read();
      const hasFailed = answer.outcome !== 'ok' || (saysMissing(answer) && after?.answer.result !== null);
      if (!hasFailed && (isOk(after) || !couldRead)) return null;
      problem = hasFailed ? { invocation, answer } : after;
      // The final reads include this key, and the client may be unable to read a deleted one.
      yield* write();
    }
    yield* sleep(system.world.clock, PROBE_PAUSE_NS);
  }
  return problem;
}

const isOk = (exchange: Exchange | null): boolean => exchange?.answer.outcome === 'ok';
const saysMissing = ({ result, nullFor }: Answer): boolean =>
  result === false || result === 0 || nullFor === 'HTTP 404';
const doubted = (answer: Answer): Answer =>
  saysMissing(answer) ? { ...answer, outcome: 'info', error: 'it did not find the key that was just written' } : answer;
