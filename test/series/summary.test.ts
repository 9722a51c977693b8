import { expect, it } from 'vitest';
import { runStored, withScratchDatabase } from '../../series/executors/stored-run.ts';
import { simulateUnrecorded } from '../../series/executors/unrecorded-run.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

const STALE_READS = {
  seed: 1,
  world: 'simulator',
  bugs: ['follower-read'],
  timeMs: 500,
  faults: [],
  check: { invariants: false },
};

it.each(['register', 'kv', 'set', 'counter', 'long-fork'])(
  'the summary of a failed %s trial names the wrong read, whether or not the trial is stored',
  async (workload) => {
    const spec = parseSpec({ ...STALE_READS, workload });
    const unrecorded = await simulateUnrecorded(spec, {});
    const stored = await withScratchDatabase((store) => runStored(spec, { store, report: false }, () => {}));
    expect(unrecorded.summary).toMatch(/^Client \d+('s)? (read|get) .*\.$/);
    expect(unrecorded.title).toBeDefined();
    expect(stored).toMatchObject({ title: unrecorded.title, summary: unrecorded.summary });
  },
);
