/** Every built-in workload, played against a store that loses data in a power cut. */

import { expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import { markIndeterminate } from '../../../checker/malformed.ts';
import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import { NO_FAULT_DETAILS } from '../../../history/trial-records.ts';
import { trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { listAllFingerprints } from '../../../series/identity/examine.ts';
import { type KnownWorkload, WORKLOADS } from '../../../workload/registry.ts';
import { groupOfKey } from '../../../workload/rotating-keys.ts';
import { runThroughOutages } from '../../checker/outages/outage.ts';
import { BANK_TOTAL, STORES, type StoreStateMachine } from '../../checker/outages/stores.ts';
import { seriesLength } from '../../series-length.ts';

const SEEDS = seriesLength({ suite: 6, nightly: 60 });
const CALLS = 80;
const RESTART_AT = 50;

/** At the restart, the store forgets what the last calls changed. Calls under way then get no answer. */
async function examineLoss(workload: KnownWorkload, seed: number) {
  const store = STORES[String(workload.model)] as StoreStateMachine;
  const versions = [new Map<string | null, Json>()];
  const results = new Map<Operation, Json>();
  const forgetful: StoreStateMachine = (_, invocation) => {
    const request = invocation as Operation;
    if (!results.has(request)) {
      const forgotten = results.size === RESTART_AT ? 3 + 7 * (seed % 4) : 0;
      const states = new Map(versions.at(-1 - forgotten));
      const group = request.key && groupOfKey(request.key);
      const [state, result] = store(states.get(group) ?? null, request);
      versions.push(states.set(group, state));
      results.set(request, result);
    }
    return [null, results.get(request) ?? null];
  };
  const outage = { seed, operations: CALLS, timeouts: 0, clients: 1 + (seed % 3), flaw: null };
  const answered = runThroughOutages(workload, forgetful, outage);
  const { invokedAt: startedAt, completedAt: endedAt } = [...results.keys()][RESTART_AT] as Operation;
  const played = answered.map((call) =>
    call.invokedAt <= Number(endedAt) && endTimeOf(call) >= startedAt ? markIndeterminate(call) : call,
  );
  const { model } = workload;
  const verdict = await judge(played, { model, ...(model === 'bank' && { total: BANK_TOTAL }) });
  const data = trialOfHistory('', played, verdict, { storeKey: 'store' }, []);
  const struck = { ...NO_FAULT_DETAILS, index: 0, targets: ['n1'], startedAt, endedAt, tookEffect: true };
  return listAllFingerprints({}, { ...data, faults: [{ ...struck, kind: 'power' }] });
}

// An echo keeps nothing, and a bank's total stays the same if whole transfers are lost.
const SHOWING_LOSS = [...WORKLOADS.values()].filter(({ name }) => name !== 'echo' && name !== 'bank');

it.each(SHOWING_LOSS)('one loss has one id in the workload $name', async (workload) => {
  const lossIds = new Set<string>();
  for (let seed = 0; seed < SEEDS; seed++) {
    // If an unanswered dequeue is undone, its element comes late, just as in a queue that mixes up its order.
    const mayBeOtherBug = ({ titleParts, standsAlone }: Fingerprint): boolean =>
      workload.name === 'queue' && !standsAlone && titleParts?.name === 'No possible order';
    const symptoms = (await examineLoss(workload, seed)).filter((symptom) => !mayBeOtherBug(symptom));
    const losses = symptoms.filter(({ standsAlone }) => standsAlone);
    // A trial may show only a side effect, such as an element that is delivered again.
    if (losses.length > 0) expect(symptoms.map(({ title }) => `${seed}: ${title}`)).toHaveLength(1);
    for (const { id } of losses) lossIds.add(id);
  }
  expect(lossIds.size).toBe(1);
});
