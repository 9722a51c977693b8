import { expect, it, onTestFinished } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import type { Comparison } from '../../service/compare.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { createScratchFolder, QUICK_SPEC, runService, stopAndRemove } from './running.ts';

it('a trial that was compared while it ran shows its final figures afterwards', async () => {
  const service = await runService(createScratchFolder());
  onTestFinished(() => stopAndRemove(service));
  // Written from outside the service, as `ordeal run` and `ordeal nightly` do.
  const store = openResultsDatabase(service.directory, 'write');
  onTestFinished(() => store.close());
  const id = store.createTrial({
    spec: null,
    seed: 1,
    system: 'raft',
    world: 'simulator',
    workload: 'register',
    nodes: [],
    startedAt: 0,
    provenance: {},
  });
  const latency = async () => {
    const { json } = await service.api<Comparison>('GET', `/compare?a=${id}&b=${id}`);
    return json.measures.find(({ name }) => name.includes('p50'))?.a;
  };
  expect(await latency()).toBeNull();

  const { verdict, batch, virtualNs } = await simulateTrial(parseSpec({ ...QUICK_SPEC, faults: [] }));
  store.writeBatch(id, batch());
  store.finishTrial(id, { durationNs: virtualNs, outcome: verdict.outcome });
  expect(await latency()).toEqual(expect.any(Number));
});
