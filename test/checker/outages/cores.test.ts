import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import { writeNdjson } from '../../../history/formats/writers/ndjson.ts';
import { shrinkHistoryFile } from '../../../series/shrink/shrink-history.ts';
import { type KnownWorkload, WORKLOADS } from '../../../workload/registry.ts';
import { seriesLength } from '../../series-length.ts';
import { FLAWS, runThroughOutages } from './outage.ts';
import { STORES, type StoreStateMachine } from './stores.ts';

it.each(['counter', 'kv', 'lock', 'queue'])(
  'a violation of %s among timeouts can be shrunk to its core',
  async (name) => {
    const folder = mkdtempSync(join(tmpdir(), 'ordeal-cores-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const workload = WORKLOADS.get(name) as KnownWorkload;
    const { model } = workload;
    let shrunk = 0;
    for (let seed = 0; seed < seriesLength({ suite: 3, nightly: 5 }); seed++)
      for (const flaw of FLAWS) {
        const outage = { seed, operations: 100, timeouts: 20, clients: 4, flaw };
        const history = runThroughOutages(workload, STORES[String(model)] as StoreStateMachine, outage);
        if ((await judge(history, { model })).outcome !== 'violation') continue;
        writeFileSync(join(folder, 'whole.ndjson'), [...writeNdjson(history)].join(''));
        const { after } = await shrinkHistoryFile(join(folder, 'whole.ndjson'), join(folder, 'core.ndjson'), { model });
        expect(after, JSON.stringify(outage)).toBeLessThan(history.length / 2);
        shrunk++;
      }
    expect(shrunk).toBeGreaterThan(2);
  },
);
