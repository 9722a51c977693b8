/**
 * Finds out whether a client's `delete` can be used. No workload needs it, so the store may refuse it, or lack its
 * route. HTTP 404 may mean either that or "no such key", so a delete that does not find a written key is first recorded
 * with an unknown outcome. All other answers are judged as usual.
 */

import { isDelete } from '../../history/declarations/questions.ts';
import type { ClientAnswer } from '../../systems/running-system.ts';
import { buildDelete } from '../../workload/operation-kinds.ts';
import type { TrialClient, TrialContext } from './clients.ts';
import { type Coroutine, sleep } from './coroutine.ts';
import { type AnsweredCall, PROBE_PAUSE_NS, runProbe } from './probe.ts';

/** A refusal is believed sooner than a problem that fails the preflight. */
const ROUNDS = { refused: 2, otherwise: 5 };

/** False for a delete that hangs, and for a read that fails after one. */
export const isRefusedDelete = ({ invocation, answer }: AnsweredCall): boolean =>
  isDelete(invocation) && !answer.isTimeout;

/** Returns the exchange that shows deletes to be unusable, or null. */
export function* tryDelete(trial: TrialContext): Coroutine<AnsweredCall | null> {
  const { clients, workload, system } = trial;
  const client = clients.all[0] as TrialClient;
  // Reads come first in this list, and writes last.
  const kinds = workload.unconditionalKinds();
  let problem: AnsweredCall | null = null;
  for (
    let round = 0;
    round < (problem === null || isRefusedDelete(problem) ? ROUNDS.refused : ROUNDS.otherwise);
    round++
  ) {
    const read = () => runProbe(trial, client, kinds[0] ?? '', round);
    const write = () => runProbe(trial, client, kinds.at(-1) ?? '', round);
    for (const node of clients.nodes) {
      clients.moveTo(client, node);
      workload.useNewProbeKey();
      const written = yield* write();
      if (!isOk(written)) continue;
      const couldRead = isOk(yield* read());
      const invocation = buildDelete(String(written?.invocation.key));
      const answer = yield* clients.runFaultFree(client, invocation, round, markMissingAsIndeterminate);
      const readAfterDelete = yield* read();
      const missedExistingKey = reportsMissingKey(answer) && readAfterDelete?.answer.result !== null;
      if (missedExistingKey && answer.nullFor !== 'HTTP 404' && isOk(readAfterDelete)) {
        // The store has taken the call, so the checker gets one with its true outcome.
        yield* clients.runFaultFree(client, invocation, round);
        yield* read();
        return null;
      }
      const hasDeleteFailed = answer.outcome !== 'ok' || missedExistingKey;
      const hasBrokenReads = couldRead && !isOk(readAfterDelete);
      if (!hasDeleteFailed && !hasBrokenReads) return null;
      problem = hasDeleteFailed ? { invocation, answer } : readAfterDelete;
      // The final reads include this key, and the client may be unable to read a deleted one.
      yield* write();
    }
    yield* sleep(system.world.clock, PROBE_PAUSE_NS);
  }
  return problem;
}

const isOk = (exchange: AnsweredCall | null): boolean => exchange?.answer.outcome === 'ok';
/** `nullFor` says what the client really got when the result is recorded as null. */
const reportsMissingKey = ({ result, nullFor }: ClientAnswer): boolean =>
  result === false || result === 0 || nullFor === 'HTTP 404';
const markMissingAsIndeterminate = (answer: ClientAnswer): ClientAnswer =>
  reportsMissingKey(answer)
    ? { ...answer, outcome: 'info', error: 'it did not find the key that was just written' }
    : answer;
