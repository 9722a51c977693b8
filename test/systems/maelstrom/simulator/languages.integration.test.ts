import { describe, expect, it } from 'vitest';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { seriesLength } from '../../../series-length.ts';
import { LANGUAGES } from './languages.ts';
import { createTemporaryFolder, prepareSimulation } from './simulation.ts';

const folder = createTemporaryFolder();
const { timeMs, gossipers } = seriesLength({
  suite: { timeMs: 1500, gossipers: 2 },
  nightly: { timeMs: 2500, gossipers: 3 },
});

describe.skipIf(await lacksPtrace())('a simulated program', () => {
  for (const { name, needs, workload, build } of LANGUAGES)
    it.skipIf(lacks(...needs))(`in ${name} passes, and repeats each seed event by event`, async () => {
      const faults = ['partition', 'pause', 'clock', ...(workload === 'lin-kv' ? ['kill'] : [])];
      const nodes = workload === 'lin-kv' ? 3 : gossipers;
      const trial = await prepareSimulation(build(folder), { workload, faults, timeMs, nodes, keys: 1, clients: 6 });
      const hashes = [];
      for (const seed of [1, 2, 1]) {
        const { verdict, traceHash } = await trial({ seed });
        expect(verdict.anomalies).toEqual([]);
        expect(verdict.statistics.ok).toBeGreaterThan(20);
        hashes.push(traceHash);
      }
      expect(hashes[2]).toBe(hashes[0]);
      expect(hashes[0]).not.toBe(hashes[1]);
    });
});
