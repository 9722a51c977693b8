/**
 * During the main phase, one client holds a lease and keeps renewing it, while a second one competes for it. They
 * follow the hold time instead of the trial's pace, at which a client's turn may come too late for a renewal.
 *
 * The rival asks just before each renewal. If the store has dropped the lease, the renewal would be refused, and that
 * ends the hold without showing two owners.
 */

import { MS } from '../../../history/time-units.ts';
import type { ClientAnswer } from '../../../systems/running-system.ts';
import { HOLD_TIMES_PER_TENURE, isGranted, renewedKeyOf } from '../../../workload/kept-leases.ts';
import { holdMsOf } from '../../spec/hold-time.ts';
import type { CompleteSpec } from '../../spec/schema.ts';
import type { TrialClient, TrialContext } from '../clients.ts';
import { awaitCallback, type Coroutine, sleep } from '../coroutine.ts';

/** The trial's last clients are the holder and the rival. */
export const RENEWING_CLIENTS = 2;
/** These count in hold times. A renewal can time out on two nodes, and still reach a third in time. */
const INTERVAL = 0.25;
const TIMEOUT = 0.15;
const TIMEOUT_MIN_MS = 100;
/** A slow store may take this many times as long as for the first grant. */
const SLOWDOWN = 2;
/** Pauses between two leases keep the calls within this share of the trial's rate. */
const RATE_SHARE_MAX = 0.6;

interface Phase {
  isOver(): boolean;
  /** Called before each operation. False if the spec leaves that operation out. */
  admitCall(client: TrialClient, count: number): boolean;
}

export const renewalTimeoutMs = (spec: CompleteSpec): number =>
  Math.min(spec.operationTimeoutMs, Math.max(TIMEOUT_MIN_MS, Math.ceil(TIMEOUT * (holdMsOf(spec) ?? 0))));

export function* keepRenewing({ spec, system, clients }: TrialContext, phase: Phase): Coroutine {
  const { clock } = system.world;
  const { nodes } = clients;
  const [holder, rival] = clients.all.slice(-RENEWING_CLIENTS) as [TrialClient, TrialClient];
  const holdNs = (holdMsOf(spec) ?? 0) * MS;
  const intervalNs = Math.ceil(INTERVAL * holdNs);
  const timeoutMaxNs = spec.operationTimeoutMs * MS;
  let timeoutNs = timeoutMaxNs;
  const callGapNs = spec.ratePerSecond && Math.ceil(1e9 / (RATE_SHARE_MAX * spec.ratePerSecond));
  let calls = 0;

  /** Without an answer, the client moves on to the next node. */
  function* acquire(client: TrialClient, key: string, owner: string): Coroutine<'granted' | 'refused' | 'unanswered'> {
    if (phase.isOver() || !phase.admitCall(client, client.count++)) return 'unanswered';
    calls++;
    const answer = yield* awaitCallback<ClientAnswer>((done) =>
      clients.runOperation(client, { f: 'acquire', key, value: owner }, timeoutNs, done),
    );
    if (answer.outcome === 'ok') return isGranted(answer) ? 'granted' : 'refused';
    clients.moveTo(client, nodes[(nodes.indexOf(client.home) + 1) % nodes.length]);
    return 'unanswered';
  }

  function* holdLease(key: string, owner: string): Coroutine {
    const endsAt = clock.now() + HOLD_TIMES_PER_TENURE * holdNs;
    const askedAt = clock.now();
    // The first grant is in no hurry, and shows how long the store takes to answer.
    timeoutNs = timeoutMaxNs;
    if ((yield* acquire(holder, key, owner)) !== 'granted') return yield* sleep(clock, intervalNs);
    timeoutNs = Math.min(timeoutMaxNs, Math.max(renewalTimeoutMs(spec) * MS, SLOWDOWN * (clock.now() - askedAt)));
    while (clock.now() < endsAt && !phase.isOver()) {
      yield* sleep(clock, intervalNs);
      if ((yield* acquire(rival, key, `rival-${rival.count}`)) === 'granted') return;
      for (let tries = 0; tries < nodes.length && clock.now() < endsAt; tries++) {
        const renewal = yield* acquire(holder, key, owner);
        if (renewal === 'refused') return;
        if (renewal === 'granted') break;
      }
    }
  }

  const beganAt = clock.now();
  for (let tenure = 1; !phase.isOver(); tenure++) {
    yield* holdLease(renewedKeyOf(tenure), `holder-${tenure}`);
    while (clock.now() < beganAt + calls * callGapNs && !phase.isOver()) yield* sleep(clock, intervalNs);
  }
}
