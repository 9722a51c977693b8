import { expect, it } from 'vitest';
import { parseFault } from '../../history/fault-record.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { summarizeTrial } from '../../series/summary.ts';
import { Tally } from '../../series/tally.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { markIneffectiveCuts } from '../../trial/verdict/power-cuts.ts';

const spec = parseSpec({ seed: 1, world: 'simulator', nodes: 3, faults: [], timeMs: 2000 });
const passed = await simulateTrial(spec);

const cutOf = (targets: string[], syncs: number): FaultRecord =>
  parseFault({
    index: 0,
    kind: 'power',
    startedAt: 1,
    endedAt: 2,
    asked: null,
    targets,
    effect: { atBegin: targets.map((node) => ({ node, writes: 9, syncs })) },
    bit: true,
  });

it.each([
  [['n1'], true],
  [['n1', 'n2', 'n3'], false],
])('a cut of %j, which synced nothing, counts in its own trial: %s', (targets, counts) => {
  expect(markIneffectiveCuts([cutOf(targets, 0)], spec.nodes)).toMatchObject([{ tookEffect: counts }]);
});

it.each([
  [0, 'vacuous'],
  [1, 'pass'],
])('a series whose only cut hit one node after %s syncs ends as %s', (syncs, outcome) => {
  const tally = new Tally({ requested: ['power'] });
  tally.add(summarizeTrial(spec, { ...passed, faults: [cutOf(['n1'], syncs)] }));
  expect(tally.outcome).toBe(outcome);
});
