import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { CorpusEntry } from '../../../series/corpus/corpus.ts';
import { planNightlyRun, selectShard, whyRegressionTooLong } from '../../../series/nightly/plan.ts';
import { estimateDemand } from '../../../series/nightly/regression-items.ts';
import { packTurns, selectTurn } from '../../../series/nightly/rotation.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

const upTo = (max: number) => fc.integer({ min: 1, max });
const range = (length: number, from = 0): number[] => Array.from({ length }, (_, at) => from + at);
const dateOf = (day: number): string => new Date(Date.UTC(2026, 11, day)).toISOString().slice(0, 10);
const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
const demands = fc.array(fc.record({ tries: upTo(40), runMs: upTo(30_000) }));

const config = parseConfig('{ corpus: null, canaries: [], matrices: [{ time: 6s }], hunt: { share: 0.5 } }', 'a test');
const ENTRY: CorpusEntry = {
  name: 'entry',
  oracle: { violation: 'linearizability', invariant: null },
  commit: null,
  note: '',
  spec: parseSpec({ seed: 1 }),
};

it('a cycle of nights runs every try that fits a night, and no night exceeds its room', async () => {
  await fc.assert(
    fc.property(demands, upTo(300_000), (all, roomMs) => {
      const turns = packTurns(all, roomMs);
      for (const turn of turns)
        expect(sum([...turn].map(([{ runMs }, { count }]) => runMs * count))).toBeLessThanOrEqual(roomMs);
      for (const demand of all) {
        const ran = turns.flatMap((turn) => turn.get(demand) ?? []).flatMap(({ from, count }) => range(count, from));
        expect(new Set(ran)).toEqual(new Set(demand.runMs > roomMs ? [] : range(demand.tries)));
      }
    }),
  );
});

it('two long entries alternate', () => {
  const both = ['a', 'b'].map((name) => ({ name, tries: 3, runMs: 1000 }));
  expect(packTurns(both, 1000).flatMap((turn) => [...turn.keys()])).toEqual([...both, ...both, ...both]);
});

it.each([1, 7])('a job that runs every %i days reaches every turn', (step) => {
  for (const turns of range(30, 1).map((length) => range(length)))
    expect(new Set(range(turns.length + 1).map((at) => selectTurn(dateOf(at * step), turns)))).toEqual(new Set(turns));
});

it('every regression runs on every date, but further tries wait rather than take half of a shard', async () => {
  await fc.assert(
    fc.property(demands, upTo(10), upTo(3), upTo(31), (all, minutes, shards, day) => {
      const regressions = all.map((one, at) => ({ directory: '.', entry: { ...ENTRY, ...one, name: `e${at}` } }));
      const budget = minutes * 60_000;
      const plan = planNightlyRun({ ...config, budget }, { date: dateOf(day), bugs: [], regressions, shards });
      expect(plan.items.slice(-2).map(({ kind }) => kind)).toEqual(['trial', 'hunt']);
      for (const index of range(shards, 1)) {
        const own = selectShard(plan, { index, count: shards }).items.filter(({ kind }) => kind === 'corpus');
        const hasFurtherTries = own.some(
          (item) => item.kind === 'corpus' && item.estimateMs > estimateDemand(item.regression).fixedMs,
        );
        if (hasFurtherTries) expect(sum(own.map(({ estimateMs }) => estimateMs))).toBeLessThan(budget / shards / 2);
      }
      for (const id of regressions.map(({ entry }) => `corpus/${entry.name}`)) {
        expect(plan.items.map((item) => item.id)).toContain(id);
        const isWhole = plan.items.some((item) => item.id === id && !('part' in item));
        expect(plan.unplanned.some((text) => text.split(' ').at(-1) === id)).toBe(!isWhole);
      }
    }),
    { numRuns: 30 },
  );
});

it('warns of an entry that needs several nights, or fits none', () => {
  const warning = (runMs: number) => whyRegressionTooLong({ ...config, budget: 75_000 }, { ...ENTRY, tries: 4, runMs });
  expect(warning(1000)).toBeNull();
  expect(warning(10_000)).toContain('at least 3 nightly runs');
  expect(warning(60_000)).toContain('at most its recorded trial');
});
