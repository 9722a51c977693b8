/**
 * Ends the main phase of a simulated trial whose spec has `stopsEarly`, once answers contradict each other or the store
 * has stopped serving. It looks at fixed virtual times and counts search steps, so all runs of a spec stop alike.
 *
 * It decides no verdict. Healing, recovery and the final reads follow as usual, so a lost write is still told from a
 * stale read. A trial that stopped and then shows no violation cannot pass (verdict/conclude.ts). The outage so far
 * counts towards the recovery time.
 */

import { isObservedMismatch } from '../../checker/models/mismatch.ts';
import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import type { RunningSystem } from '../../systems/running-system.ts';
import type { Driver } from '../phases/driver.ts';
import { systemOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { clockFaultsOf } from '../verdict/clock-faults.ts';
import { buildJudgeOptions } from '../verdict/judging.ts';
import { GrowingHistory } from './growing-history.ts';
import { canJudgeLive } from './live-judge.ts';
import { OperationChanges } from './operation-changes.ts';

const LOOK_EVERY_NS = 100 * MS;
/** A trial without faults runs at least this long, so that it has calls to shrink. */
const FAULT_FREE_MIN_NS = 1000 * MS;
/** The share of the recovery time that an outage may last. After all of it, the next fault would begin. */
const OUTAGE_SHARE = 0.8;
/** Under a trickle of calls, it takes long until each client has noticed that a restart closed its connection. */
const FAILURES_PER_CLIENT_MIN = 3;
/** In an outage that outlasts a failover by `afterMs`, each client pauses between its calls. */
const BACKOFF = { afterMs: 2000, pauseNs: 2000 * MS };

/** The caller reports all operations to the returned collector. */
export function watchForEarlyStop(
  spec: CompleteSpec,
  { world: { clock }, withRealClock = (work) => work() }: RunningSystem,
  faults: ReadonlyMap<number, FaultRecord>,
  driver: Driver,
): OperationChanges {
  const changes = new OperationChanges();
  const history = canJudgeLive(spec) ? new GrowingHistory(buildJudgeOptions(spec), spec.operationsPerKey) : null;
  const { failoverMs = 0, guarantees } = systemOf(spec);
  // A promise of availability is judged by the share of all calls that succeed, so its outages must run their course.
  const backoffAfterNs = guarantees?.availability === undefined ? (BACKOFF.afterMs + failoverMs) * MS : Infinity;
  let isContradicted = false;
  let hasEverChanged = false;
  let mainNs = 0;
  let failuresSinceChange = 0;
  /** The time without an active fault since a call failed. Null if a change has succeeded since. */
  let outageNs: number | null = null;

  const look = (hasActiveFault: boolean): void => {
    const operations = changes.take();
    const records = [...faults.values()];
    mainNs += LOOK_EVERY_NS;
    const lastFaultAt = Math.max(0, ...records.map(({ startedAt, endedAt }) => endedAt ?? startedAt));
    isContradicted ||= withRealClock(() => history?.addAndReject(operations, clockFaultsOf(spec, records)) ?? false);
    // A mistake in the client, such as a write that it does not await, may show only once a fault makes calls fail.
    const mayStop =
      spec.schedule.length === 0 ? mainNs >= FAULT_FREE_MIN_NS : records.some(({ endedAt }) => endedAt !== null);

    const completed = operations.filter(({ completedAt }) => completedAt !== null);
    const failures = completed.filter((operation) => operation.outcome !== 'ok' && !isObservedMismatch(operation));
    const hasFailure = failures.length > 0;
    const hasChange = completed.some((operation) => operation.outcome === 'ok' && !isReadOnlyOperation(operation));
    hasEverChanged ||= hasChange;
    failuresSinceChange = hasChange ? 0 : failuresSinceChange + (hasActiveFault ? 0 : failures.length);
    if (hasChange || !hasEverChanged) outageNs = null;
    else if (hasFailure || outageNs !== null) outageNs = (outageNs ?? 0) + (hasActiveFault ? 0 : LOOK_EVERY_NS);
    const hasLasted = (ns: number): boolean => !hasActiveFault && outageNs !== null && outageNs > ns;
    const isDown = hasLasted(backoffAfterNs) && failuresSinceChange >= FAILURES_PER_CLIENT_MIN * spec.clients;
    driver.pauseClients(isDown ? BACKOFF.pauseNs : 0);

    if (isContradicted && mayStop) driver.stop('contradiction');
    else if (isDown && hasFailure && hasLasted(OUTAGE_SHARE * spec.recoveryMs * MS))
      driver.stopInOutage(Math.max(lastFaultAt, clock.now() - (outageNs ?? 0) + LOOK_EVERY_NS));
  };
  const poll = (): void => {
    const { phase, faults: active } = driver.progress();
    if (phase === 'ordeal') look(active.length > 0);
    if (['starting', 'preflight', 'ordeal'].includes(phase)) clock.after(LOOK_EVERY_NS, poll);
  };
  poll();
  return changes;
}
