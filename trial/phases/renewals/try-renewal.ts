/**
 * Finds out in the preflight whether a second `acquire` by the same owner renews a lease. A client need not offer that.
 * It may refuse, wait as it does for any held key, or confirm the lease without extending it, and none of these must
 * look like a violation. So these renewals are recorded with an unknown outcome, unless their token is wrong.
 *
 * A lease may last longer than its stated hold time. The test therefore compares two: the renewed lease must outlast
 * one that was granted after it.
 */

import { isToken } from '../../../checker/models/lease/tokens.ts';
import type { Invocation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import type { ClientAnswer } from '../../../systems/running-system.ts';
import { isGranted, isRenewedKey, PREFLIGHT_KEYS } from '../../../workload/kept-leases.ts';
import { holdMsOf } from '../../spec/hold-time.ts';
import { serviceWaitsMs } from '../../spec/time-limit.ts';
import { trialTraits } from '../../spec/traits.ts';
import type { TrialClient, TrialContext } from '../clients.ts';
import { type Coroutine, sleep } from '../coroutine.ts';

/** Why leases are not renewed, or null if they are. */
export type RenewalObstacle = string | null;

/** Only a lock that makes all its callers wait may pass with this. */
export const RENEWAL_UNANSWERED = 'a second acquire by the same owner was not answered';

/** Two clients do nothing but renew and compete, and the workload needs two more. */
const CLIENTS_MIN = 4;
/** The test waits for an expiry. */
const HOLD_MAX_MS = { real: 10_000, simulated: 60_000 };
const SERVICE_WAIT_MS = 1000;
/** These count in hold times. */
const RENEW_AFTER = 0.7;
const POLL_INTERVAL = 0.1;
const EXPIRY_WAIT = 3;
/** A store may look for expired leases only now and then. */
const EXPIRY_SLACK_NS = 1000 * MS;

/** What the spec alone says. Undefined if the trial has no use for renewals. */
export function findObstacleInSpec({ spec, workload }: TrialContext): RenewalObstacle | undefined {
  const holdMs = holdMsOf(spec);
  if (!holdMs || workload.traits.expiry !== 'allowed') return undefined;
  if (spec.script !== undefined) return spec.script.some(({ key }) => isRenewedKey(key)) ? null : undefined;
  if (!spec.renewals || spec.clientsAfterMs !== null) return undefined;
  const holdMaxMs = trialTraits(spec).hasRealTime ? HOLD_MAX_MS.real : HOLD_MAX_MS.simulated;
  if (spec.clients < CLIENTS_MIN) return `that needs ${CLIENTS_MIN} clients`;
  if (holdMs > holdMaxMs) return `the hold time is above ${holdMaxMs / 1000} s`;
  return holdMs > spec.timeMs + serviceWaitsMs(spec, SERVICE_WAIT_MS) ? 'the trial is shorter than a lease' : null;
}

export function* tryRenewal(trial: TrialContext): Coroutine<RenewalObstacle> {
  const { clients } = trial;
  const client = clients.all[0] as TrialClient;
  for (const node of clients.nodes) {
    clients.moveTo(client, node);
    const call = { f: 'acquire', key: PREFLIGHT_KEYS.repeated, value: `holder-${node}` };
    const grant = yield* clients.runFaultFree(client, call);
    if (!isGranted(grant)) continue;
    return (yield* renew(trial, client, call, grant)) ?? (yield* compareExpiries(trial, client));
  }
  return 'a free key was refused in the preflight';
}

function* compareExpiries(trial: TrialContext, client: TrialClient): Coroutine<RenewalObstacle> {
  const { spec, system, clients } = trial;
  const { clock } = system.world;
  const holdNs = (holdMsOf(spec) ?? 0) * MS;
  const pause = (holdTimes: number) => sleep(clock, Math.ceil(holdTimes * holdNs));
  const acquireAsNewOwner = (key: string) =>
    clients.runFaultFree(client, { f: 'acquire', key, value: `rival-${client.count++}` });

  const beganAt = clock.now();
  const call = { f: 'acquire', key: PREFLIGHT_KEYS.renewed, value: 'holder' };
  const grant = yield* clients.runFaultFree(client, call);
  if (!isGranted(grant) || !isGranted(yield* acquireAsNewOwner(PREFLIGHT_KEYS.control)))
    return 'a free key was refused in the preflight';
  yield* sleep(clock, Math.max(0, Math.ceil(beganAt + RENEW_AFTER * holdNs - clock.now())));
  const obstacle = yield* renew(trial, client, call, grant);
  if (obstacle !== null) return obstacle;
  // After its expiry, the key would have been granted to anybody.
  if (clock.now() > beganAt + holdNs) return 'the answers in the preflight were too slow for the hold time';

  yield* pause(1 - RENEW_AFTER);
  while (!isGranted(yield* acquireAsNewOwner(PREFLIGHT_KEYS.control))) {
    if (clock.now() > beganAt + EXPIRY_WAIT * holdNs + EXPIRY_SLACK_NS) return 'no lease expired in the preflight';
    yield* pause(POLL_INTERVAL);
  }
  // One refusal could be chance, because a store may refuse a free key.
  for (let tries = 0; tries < 2; tries++) {
    yield* pause(POLL_INTERVAL);
    const answer = yield* acquireAsNewOwner(PREFLIGHT_KEYS.renewed);
    if (answer.outcome === 'info') return "a rival's acquire in the preflight may have been granted";
    if (isGranted(answer)) return 'a second acquire by its owner did not extend a lease';
  }
  return null;
}

function* renew(
  { clients }: TrialContext,
  client: TrialClient,
  call: Invocation,
  grant: ClientAnswer,
): Coroutine<RenewalObstacle> {
  const hasOlderToken = ({ result }: ClientAnswer): boolean =>
    isToken(grant.result) && isToken(result) && Number.parseFloat(`${result}`) < Number.parseFloat(`${grant.result}`);
  const answer = yield* clients.runFaultFree(client, call, 0, (given) =>
    hasOlderToken(given) ? given : markGrantAsIndeterminate(given),
  );
  if (answer.isTimeout) return RENEWAL_UNANSWERED;
  if (!isGranted(answer)) return 'a second acquire by the same owner was not granted';
  const keepsForm = isToken(grant.result) ? isToken(answer.result) : answer.result === true;
  return keepsForm ? null : 'a second acquire by the same owner did not return its token';
}

const markGrantAsIndeterminate = (answer: ClientAnswer): ClientAnswer =>
  isGranted(answer)
    ? { ...answer, outcome: 'info', result: null, error: 'granted, but not yet known to extend the lease' }
    : answer;
