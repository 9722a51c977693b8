import { expect, it, onTestFinished } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { buildRerunSpec } from '../../../series/repro/rerun-spec.ts';
import { runTrial } from '../../../trial/run.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { scratchDirectory } from '../../history/scratch.ts';

it('a partition of dead nodes is tried again alone, and a rerun plans that try too', async () => {
  const order = ['n1', 'n2', 'n3'];
  const schedule = [
    { kind: 'kill', at: 0, durationNs: 1.5e9, asked: { target: 'all', order } },
    { kind: 'partition', at: 1e9, durationNs: 1e8, asked: { shape: 'one', mode: 'drop', order } },
  ];
  const store = openResultsDatabase(scratchDirectory(), 'write');
  onTestFinished(() => store.close());
  const { id } = await runTrial(
    parseSpec({ seed: 1, nodes: 3, clients: 3, ratePerSecond: 30, timeMs: 2000, schedule }),
    { store },
  );
  const [, masked, retry] = buildRerunSpec(store, store.getTrial(id)).schedule;
  expect(masked?.recorded?.idle).toBe(true);
  expect(retry).toMatchObject({ kind: 'partition', recorded: { nodes: ['n1'] } });
  expect(retry?.recorded?.idle).toBeUndefined();
});
