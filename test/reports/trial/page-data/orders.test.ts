/** The order that the timeline shows, replayed by a register of the test's own. */

import { expect, test } from 'vitest';
import { judge } from '../../../../checker/judge.ts';
import { isObservedMismatch } from '../../../../checker/models/mismatch.ts';
import { endTimeOf, type Json, type Operation } from '../../../../history/operation.ts';
import { placeLinearizationPoints } from '../../../../reports/browser/linearization-points.ts';
import { findKeyOrders } from '../../../../reports/trial/page-data/orders.ts';
import { trialOfHistory } from '../../../../reports/trial/trial-data.ts';
import { staleRead } from '../../fixtures.ts';
import { simulateReportData, withOldAnswer } from '../../simulated.ts';

/** The register's value after the operation. Fails if its answer does not fit. */
function applied(state: Json, { f, value, outcome, result }: Operation): Json {
  if (f === 'write') return value;
  if (f === 'read') {
    expect(result).toBe(state);
    return state;
  }
  const [expected, next] = value as [Json, Json];
  if (outcome !== 'info') expect(state === expected).toBe(outcome === 'ok');
  return state === expected ? next : state;
}

test('every key has an order that explains its answers, each step within its operation, up to where it gets stuck', async () => {
  let failing = 0;
  for (let seed = 1; seed <= 4; seed++) {
    const passed = await simulateReportData({ seed, faults: ['partition', 'kill'], timeMs: 2000, ratePerSecond: 300 });
    const data = seed === 1 ? passed : await withOldAnswer(passed);
    const byIndex = new Map(data.operations.map((one) => [one.index, one]));
    const orders = findKeyOrders(data, data.operations);
    expect(new Set(orders.map(({ key }) => key))).toEqual(new Set(data.operations.map(({ key }) => key)));
    for (const order of orders) {
      const { steps, states, stuck } = placeLinearizationPoints(order, byIndex);
      let state: Json = null;
      let before: number = 0;
      for (const [i, { operation, at }] of steps.entries()) {
        state = applied(state, operation);
        expect(states[i + 1]).toBe(String(state ?? 'nothing'));
        expect(at).toBeGreaterThanOrEqual(Math.max(before, operation.invokedAt));
        if (operation.outcome !== 'info') expect(at).toBeLessThanOrEqual(endTimeOf(operation));
        before = at;
      }
      const end = stuck === null ? Number.POSITIVE_INFINITY : endTimeOf(stuck);
      const ofKey = data.operations.filter(({ key }) => key === order.key);
      const owed = ofKey.filter((one) => (one.outcome === 'ok' || isObservedMismatch(one)) && endTimeOf(one) < end);
      expect(owed.filter(({ index }) => !order.steps.includes(index))).toEqual([]);
      if (stuck === null) continue;
      failing++;
      const soFar = ofKey.map((one) => (endTimeOf(one) <= end ? one : { ...one, outcome: 'info' as const }));
      expect((await judge(soFar.filter(({ invokedAt }) => invokedAt <= end))).outcome).toBe('violation');
    }
  }
  expect(failing).toBeGreaterThan(1);
});

test('the longest order of a stale read ends before that read, in the newer state', async () => {
  const data = await staleRead();
  const [order] = findKeyOrders(data, data.operations);
  expect(order).toMatchObject({ key: 'k77', states: ['nothing', '12', '15', '15', '15'] });
  expect(order?.stuckAt).toBe(data.verdict.anomalies[0]?.culprit);
});

test('an order begins in the given first state, and is left out if only a weaker promise was checked', async () => {
  const operations = (await staleRead()).operations.filter(({ key }) => key === 'k77');
  const statesUnder = async (options: Parameters<typeof judge>[1], some: readonly Operation[]) =>
    findKeyOrders(trialOfHistory('', some, await judge(some, options), {}, []), some).map(({ states }) => states);
  expect(await statesUnder({ initial: { k77: 15 } }, operations.slice(3, 4))).toEqual([['15', '15']]);
  expect(await statesUnder({ expect: ['sequential'] }, operations.slice(0, 2))).toEqual([]);
});
