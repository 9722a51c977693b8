/** `run` and `check` share their models: a trial's export gets the trial's verdict. */

import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { checkHistory } from '../../../checker/files/check-history.ts';
import { createRandom } from '../../../checker/isolation/test/random-histories.ts';
import { judge } from '../../../checker/judge.ts';
import { touchesKey } from '../../../history/declarations/keys-and-values.ts';
import { startRevisionOf } from '../../../history/declarations/watches.ts';
import { readHistory } from '../../../history/files/read-history.ts';
import { writeJepsenEdn } from '../../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../../history/formats/writers/ndjson.ts';
import type { Invocation, Json, Operation } from '../../../history/operation.ts';
import { check } from '../../../library/check.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { buildJudgeOptions } from '../../../trial/verdict/judging.ts';
import { type KnownWorkload, WORKLOADS } from '../../../workload/registry.ts';
import { WorkloadRun } from '../../../workload/run.ts';
import { seriesLength } from '../../series-length.ts';

const SPEC = { world: 'simulator', nodes: 3, clients: 4, ratePerSecond: 150, timeMs: 1000, faults: [] };

/**
 * Runs a trial if the built-in cluster can serve the workload, and otherwise plays the workload against lists in
 * memory.
 */
async function historyOf(workload: KnownWorkload, seed: number): Promise<readonly Operation[]> {
  const served = new Set(systemOf({ system: 'raft' }).operations);
  if (workload.needs?.every((f) => served.has(f))) {
    const { verdict, recording } = await simulateTrial(parseSpec({ ...SPEC, seed, workload: workload.name }));
    expect(verdict.valid).toBe(true);
    return recording.operations;
  }
  const run = new WorkloadRun(workload, { seed, keys: 2, operationsPerKey: 50 }, new Set(workload.needs));
  const history: Operation[] = [];
  const play = (asked: Invocation): void => {
    const { f, key, value } = asked;
    const list = history.filter((one) => one.key === key && !/read|poll/.test(one.f)).map((one) => one.value);
    const results: { [f: string]: Json } = {
      echo: value,
      read: list,
      append: list.length,
      send: list.length,
      watch: history
        .filter((one) => one.f === 'write' && touchesKey(asked, one.key) && one.index >= startRevisionOf(asked))
        .map((write) => [write.index + 1, write.key, write.value]),
      poll: [...list.entries()].slice(Number(value)),
    };
    const answer = run.onCompleted(0, asked, { outcome: 'ok', result: results[f] ?? null, error: null });
    const index = history.length;
    history.push({
      ...asked,
      ...answer,
      index,
      process: 0,
      invokedAt: 2 * index,
      completedAt: 2 * index + 1,
      node: 'n1',
    });
  };
  for (let count = 0; count < 100; count++) play(run.next(0, count));
  run.finalOperations().forEach(play);
  return history;
}

/** Records some changes as failed, and repeats early answers. */
function damageHistory(history: readonly Operation[], draw: (limit: number) => number): Operation[] {
  return history.map((one) => {
    if (one.outcome !== 'ok' || draw(5) > 0) return one;
    if (one.f === 'txn' || one.f === 'inc' || one.result === null) return { ...one, outcome: 'fail', result: null };
    if (one.f === 'read' && Array.isArray(one.value)) return { ...one, result: { 0: 1 } };
    return { ...one, result: history.find(({ f, outcome }) => f === one.f && outcome === 'ok')?.result ?? null };
  });
}

it.each([...WORKLOADS])('the export of a %s trial gets its verdict, in both formats', async (name, workload) => {
  const outcomes = new Set<string>();
  for (const seed of seriesLength({ suite: [1], nightly: [1, 2] })) {
    const correct = await historyOf(workload, seed);
    for (const history of [correct, damageHistory(correct, createRandom(seed))]) {
      const { outcome, anomalies } = await judge(
        history,
        buildJudgeOptions({ ...parseSpec({ ...SPEC, seed }), workload: name }),
      );
      outcomes.add(outcome);
      for (const write of [writeNdjson, writeJepsenEdn]) {
        const { verdict, error } = await checkHistory(name, await readHistory(Readable.from(write(history))), {
          model: workload.model,
        });
        expect(error).toBe(null);
        expect(verdict?.outcome).toEqual(outcome);
        expect(verdict?.anomalies.length).toEqual(anomalies.length);
      }
    }
  }
  expect([...outcomes]).toEqual(['pass', 'violation']);
});

it('a trial is judged by the promise in its spec, and refused if its model cannot check that', async () => {
  const { verdict } = await simulateTrial(parseSpec({ ...SPEC, seed: 1, expect: 'sequential' }));
  expect(verdict).toMatchObject({ valid: true, promises: { expected: ['sequential'], broken: [] } });
  expect(() => parseSpec({ ...SPEC, seed: 1, workload: 'set', expect: 'sequential' })).toThrow(/cannot be decided/);
});

it("the library's check takes a promise too", async () => {
  const steps = [
    { process: 0, f: 'write', value: 1 },
    { process: 0, f: 'read', result: 1 },
    { process: 1, f: 'read' },
  ];
  const history = steps.map((step, at) => ({ ...step, outcome: 'ok', invokedAt: 2 * at, completedAt: 2 * at + 1 }));
  expect((await check(history, 'register', { expect: 'sequential' })).promises?.stalest).toEqual({
    read: 2,
    staleByNs: 3,
  });
});
