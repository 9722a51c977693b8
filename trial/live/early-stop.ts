/**
 * Ends the main phase of a simulated trial whose spec has `stopsEarly`, once answers contradict each other. It looks at
 * fixed virtual times and counts search steps, so all runs of a spec stop alike. It also slows the clients down during
 * a long outage, whose calls would only cost time.
 *
 * It decides no verdict. Healing, recovery and the final reads follow as usual, so a lost write is still told from a
 * stale read. A trial that stopped and then shows no violation cannot pass (verdict/conclude.ts).
 */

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
  let mainNs = 0;

  const look = (): void => {
    const operations = changes.take();
    const records = [...faults.values()];
    mainNs += LOOK_EVERY_NS;
    isContradicted ||= withRealClock(() => history?.addAndReject(operations, clockFaultsOf(spec, records)) ?? false);
    // A mistake in the client, such as a write that it does not await, may show only once a fault makes calls fail.
    const mayStop =
      spec.schedule.length === 0 ? mainNs >= FAULT_FREE_MIN_NS : records.some(({ endedAt }) => endedAt !== null);
    const { since = Infinity } = driver.outageClock.findOutage() ?? {};
    driver.pauseClients(clock.now() - since > backoffAfterNs ? BACKOFF.pauseNs : 0);
    if (isContradicted && mayStop) driver.stop('contradiction');
  };
  const poll = (): void => {
    const { phase } = driver.progress();
    if (phase === 'ordeal') look();
    if (['starting', 'preflight', 'ordeal'].includes(phase)) clock.after(LOOK_EVERY_NS, poll);
  };
  poll();
  return changes;
}
