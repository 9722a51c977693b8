import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { readReproCounts } from '../../../history/store/repro-counts.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { nodeNames, parseSpec } from '../../../trial/spec/spec.ts';
import { writeReport } from '../../../trial/trial-report.ts';
import { ordealInProcess } from '../in-process.ts';

test('repro of a trial on processes stores the failure rate and regenerates the report', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-rate-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  // The rerun must pass on a busy machine too.
  const timeouts = { startMs: 120_000, operationTimeoutMs: 30_000 };
  const fields = { ...timeouts, seed: 1, nodes: 1, keys: 1, timeMs: 1500, faults: [], check: { invariants: false } };
  // Uses the simulator to fake the record of a trial on processes quickly.
  const { verdict, batch, virtualNs } = await simulateTrial(parseSpec({ ...fields, world: 'simulator' }));
  const store = openResultsDatabase(directory, 'write');
  const id = store.createTrial({
    spec: parseSpec({ ...fields, world: 'processes' }) as unknown as Json,
    seed: 1,
    system: 'raft',
    world: 'processes',
    workload: 'register',
    nodes: nodeNames(1),
    startedAt: 0,
    provenance: {},
  });
  store.writeBatch(id, batch());
  store.saveVerdict(id, verdict.outcome, verdict);
  store.finishTrial(id, { durationNs: virtualNs, outcome: verdict.outcome });
  const { reportPath } = writeReport(store, id);
  store.close();
  const page = (): string => readFileSync(reportPath as string, 'utf8');
  expect(page()).not.toContain('in 1 of 1 replay');

  const ended = await ordealInProcess(directory, 'repro', id, '--tries', '1', '--store', directory, '--verbose');
  expect(ended).toMatchObject({ code: 0, out: expect.stringContaining('the rate is stored with the trial') });
  expect(readReproCounts(directory, id)).toMatchObject([{ tries: 1, same: 1, oracle: null }]);
  expect(page()).toContain('no failure again in 1 of 1 replay, ');
});
