/** The built-in cluster on real processes, under faults, through the real command. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { MS } from '../../history/time-units.ts';
import { whyPlatformLacks } from '../../runtime/platform.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { ordealIn } from './command.ts';

const DEADLINE_MS = 60_000;
const order = ['n1', 'n2', 'n3'];
const UNTIL_FAILOVER = { until: 'failover', durationNs: DEADLINE_MS * MS };

/**
 * Each fault waits until the cluster serves, and those on the leader last until another node has taken writes. So a
 * busy machine makes the trial longer, but cannot leave a fault without effect.
 */
const FAULTS = [
  {
    planned: { kind: 'partition', ...UNTIL_FAILOVER, asked: { shape: 'leader', mode: 'drop', order } },
    evidence: { dropped: expect.toSatisfy((count: number) => count > 0) },
  },
  {
    planned: { kind: 'kill', durationNs: 100 * MS, asked: { target: 'all', order, holdNs: 100 * MS } },
    evidence: { killed: order.map(() => ({ gone: true })) },
  },
  {
    planned: { kind: 'pause', ...UNTIL_FAILOVER, asked: { target: 'leader', order } },
    evidence: { paused: [{ processState: 'T' }] },
  },
].filter(({ planned }) => planned.kind !== 'pause' || whyPlatformLacks('pause') === null);

const SPEC = {
  seed: 1,
  nodes: order.length,
  timeMs: 3000,
  ratePerSecond: 150,
  bursts: true,
  startMs: DEADLINE_MS,
  recoveryMs: DEADLINE_MS,
  schedule: FAULTS.map(({ planned }, index) => ({
    ...planned,
    at: (index + 1) * 700 * MS,
    awaitServiceNs: DEADLINE_MS * MS,
  })),
};

it('the cluster passes a trial in which a partition, a kill and a pause take effect, and gets a report', async () => {
  const folder = scratchDirectory();
  writeFileSync(join(folder, 'spec.json'), JSON.stringify(SPEC));
  const { code, out, err } = await ordealIn(folder, 'run', '--spec', 'spec.json', '--quiet', '--json');
  expect({ code, err }, out).toEqual({ code: 0, err: '' });
  const result = JSON.parse(out);
  expect(result).toMatchObject({ outcome: 'pass', valid: true, world: 'processes', coverage: { restarts: 3 } });
  expect(result.ops).toBeGreaterThan(100);
  expect(result.coverage.leaderChanges).toBeGreaterThan(0);

  const store = openResultsDatabase(join(folder, 'ordeal-data'), 'read');
  const faults = store.readFaults(result.trial);
  store.close();
  expect(
    faults.map((fault) => ({ kind: fault.kind, tookEffect: fault.tookEffect, evidence: fault.evidence })),
  ).toMatchObject(FAULTS.map(({ planned, evidence }) => ({ kind: planned.kind, tookEffect: true, evidence })));

  const page = readFileSync(resolve(folder, result.report), 'utf8');
  const title = /<title>(.*?)<\/title>/.exec(page)?.[1];
  expect(title).toContain(result.trial);
  expect(title).toContain(`${FAULTS.length} faults that took effect`);
});
