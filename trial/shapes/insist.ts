/** Repeats a call with long or many keys that has failed before any fault, to tell a limit from a busy store. */

import type { PreflightMismatch } from '../../checker/verdict.ts';
import { MS } from '../../history/time-units.ts';
import type { TrialClient, TrialContext } from '../phases/clients.ts';
import type { Coroutine } from '../phases/coroutine.ts';
import type { FinalReads } from '../phases/final-reads.ts';
import { type AnsweredCall, findServingNodes, type ProbeSurvey } from '../phases/probe.ts';
import { awaitService, type RecoveryOutage } from '../phases/recovery.ts';

/** Why a trial with shapes cannot go on to its faults. */
export interface ShapeFailure {
  readonly clientMismatch?: PreflightMismatch;
  readonly outage?: RecoveryOutage;
  readonly finalReads?: FinalReads;
}

/** A call that kept failing. If the store then hung on plain writes too, there is also the outage. */
export type FailedCall = AnsweredCall & Pick<ShapeFailure, 'outage'>;

/** A store that takes plain writes meanwhile gets no more time than this. */
const INSIST_MS = 3000;
/** Each repetition waits as if the call had failed this much more often, in case the machine is busy. */
const FAILURES_PER_ROUND = 3;

/** The share of the recovery time for which plain writes may fail with errors. */
const ERRORS_SHARE = 1 / 3;

const isHang = (outage: RecoveryOutage | null): boolean =>
  outage !== null && (outage.exchange === null || outage.exchange.answer.isTimeout === true);

export const unlessOk = (exchange: AnsweredCall): AnsweredCall | null =>
  exchange.answer.outcome === 'ok' ? null : exchange;

/** `attempt` returns the call that failed, or null. Each repetition goes through a node that has just taken a write. */
export function* insist(
  trial: TrialContext,
  attempt: (client: TrialClient, failures: number) => Coroutine<AnsweredCall | null>,
): Coroutine<FailedCall | null> {
  const { spec, system, clients, workload, deadlines } = trial;
  const client = clients.all[0] as TrialClient;
  const writes = workload.unconditionalKinds().slice(-1);
  let failed: FailedCall | null = yield* attempt(client, 0);
  function* repeat(round: number): Coroutine<FailedCall | null> {
    // A store that is full may still overwrite a key.
    const [usedKey] = workload.traits.hasOwnRules ? [] : clients.changedKeys;
    if (typeof usedKey === 'string') workload.useProbeKey(usedKey);
    else workload.useNewProbeKey();
    // The attempts may be recorded later, and must then be the last operations of their process.
    clients.reconnect(client);
    const survey: ProbeSurvey = new Map();
    const now = system.world.clock.now();
    const awaitWrite = (since: number) => awaitService(trial, () => clients.nodes, writes, null, since, survey);
    // A store that answers with errors may only be full, and is not accused. So it need not get the whole time.
    const early = yield* awaitWrite(now - Math.floor((1 - ERRORS_SHARE) * spec.recoveryMs) * MS);
    const outage = isHang(early) ? yield* awaitWrite(now) : early;
    const serving = findServingNodes(survey, writes[0] ?? '');
    clients.reconnect(client, serving[round % serving.length]);
    if (outage === null) failed = yield* attempt(client, FAILURES_PER_ROUND * (1 + round));
    else if (isHang(outage)) failed = failed && { ...failed, outage };
    return outage === null ? failed : null;
  }
  if (failed !== null) yield* deadlines.retry(repeat, { limitMs: Math.min(INSIST_MS, spec.recoveryMs) });
  return failed;
}
