import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ColumnSearch } from '../../checker/column-search.ts';
import { COLUMN_SEARCH_OPERATIONS_MIN } from '../../checker/easy-keys.ts';
import { checkHistory } from '../../checker/files/check-history.ts';
import { judge } from '../../checker/judge.ts';
import { countHistory } from '../../checker/statistics.ts';
import type { Verdict } from '../../checker/verdict.ts';
import { OperationColumns } from '../../history/columns.ts';
import { interpretHistory } from '../../history/files/interpret.ts';
import { readRawHistory } from '../../history/files/read-history.ts';
import type { Json, MutableOperation, Operation } from '../../history/operation.ts';
import { operation } from '../history/formats/text.ts';

const FUNCTIONS = { 'cas-register': ['read', 'read', 'write', 'cas'], kv: ['get', 'get', 'put', 'append', 'delete'] };
type Model = keyof typeof FUNCTIONS;
const MODELS = Object.keys(FUNCTIONS) as Model[];

/** Overlapping calls on eight keys, which take effect in the order of their indexes. Some time out, and half of those are lost. */
async function generateHistory(model: Model, seed: number): Promise<MutableOperation[]> {
  const draws = await fc.sample(fc.noBias(fc.nat(9999)), { seed, numRuns: 7 * COLUMN_SEARCH_OPERATIONS_MIN });
  const draw = (limit: number): number => (draws.pop() as number) % limit;
  const store = new Map<string, Json>();
  return Array.from({ length: COLUMN_SEARCH_OPERATIONS_MIN }, (_, index) => {
    const f = FUNCTIONS[model][draw(FUNCTIONS[model].length)] as string;
    const key = `k${draw(8)}`;
    const before = store.get(key) ?? null;
    const written = f === 'delete' ? null : model === 'kv' ? `<${index}>` : draw(3);
    const expected = draw(3);
    const times = { invokedAt: 3 * index + draw(20), completedAt: 3 * index + 21 + draw(20) };
    const call = { index, process: index, f, key, ...times };
    if (f === 'read' || f === 'get') return operation({ ...call, result: before });
    const value = f === 'cas' ? [expected, written] : written;
    const fate = draw(40);
    const matches = f !== 'cas' || before === expected;
    if (matches && fate !== 0) store.set(key, f === 'append' ? `${before ?? ''}${written}` : written);
    if (fate <= 1) return operation({ ...call, value, outcome: 'info' });
    return operation({ ...call, value, ...(!matches && { outcome: 'fail', error: 'mismatch' }) });
  });
}

const formatLines = (operations: readonly Operation[]): string =>
  operations.map((call) => JSON.stringify(call)).join('\n');

const readColumns = async (text: string) => interpretHistory(await readRawHistory(Readable.from([text])), {});

const omitEffort = ({ outcome, anomalies, keys, statistics, promises }: Verdict) => ({
  outcome,
  anomalies,
  promises,
  keys: keys.map((key) => ({ ...key, ms: 0 })),
  statistics: { ...statistics, steps: 0, ms: 0 },
});

test.each(MODELS)('a file of %s gets the verdict of the full search, whatever its reads answer', async (model) => {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= 8; seed++) {
    const operations = await generateHistory(model, seed);
    const reads = operations.filter(({ result }) => result !== null);
    // Every other history has two reads with their answers exchanged.
    const [first, second] = reads.slice(10 * seed) as [MutableOperation, MutableOperation];
    if (seed % 2 === 0) [first.result, second.result] = [second.result, first.result];
    const { verdict } = await checkHistory('file', await readColumns(formatLines(operations)), { model });
    // A limit on steps turns the search of the columns off.
    const searched = await judge(operations, { model, stepsMax: Number.MAX_SAFE_INTEGER });
    expect(omitEffort(verdict as Verdict)).toEqual(omitEffort(searched));
    outcomes.add(searched.outcome);
  }
  expect(outcomes).toEqual(new Set(['pass', 'violation']));
});

test.each(MODELS)('the search of the columns finds an order for each key of an easy history of %s', async (model) => {
  const history = OperationColumns.of(await generateHistory(model, 1));
  const search = new ColumnSearch(history, null);
  expect(history.byKey.map((positions) => search.findOrder(history.select(positions)))).not.toContain(null);
});

test('an order from the columns counts only if the model accepts it', async () => {
  // The search takes a delete to restore the initial value, as kv does. In a register it leaves nil.
  const operations = Array.from({ length: COLUMN_SEARCH_OPERATIONS_MIN }, (_, index) =>
    operation({
      index,
      invokedAt: 2 * index,
      completedAt: 2 * index + 1,
      ...(index === 0 ? { f: 'delete' } : { result: 7 }),
    }),
  );
  expect(await judge(operations, { model: 'register', initial: 7 })).toMatchObject({ outcome: 'violation' });
});

test('a file of registers is judged and described without an object for each operation', async () => {
  const operations = await generateHistory('cas-register', 1);
  (operations.findLast(({ f }) => f === 'read') as MutableOperation).result = 9;
  const history = await readColumns(formatLines(operations));
  const checked = await checkHistory('file', history, {});
  expect(checked.outcome).toBe('violation');
  expect(checked.listSuspects?.().length).toBeLessThan(operations.length / 4);
  expect(history.operations.representatives.length).toBeLessThan(20);
  expect(checked.operations).toEqual(operations);
});

test('a vacuous file is described by all its operations', async () => {
  const operations = [0, 1, 2].map((index) => operation({ index, process: index, f: 'write', value: index }));
  const { verdict } = await checkHistory('file', await readColumns(formatLines(operations)), {});
  expect(verdict).toMatchObject({ outcome: 'vacuous', reasons: [expect.stringMatching(/\b3\b/)] });
});

test('overlapping pairs are those that a comparison of all pairs finds', async () => {
  const call = fc.record({ key: fc.constantFrom('a', 'b'), invokedAt: fc.nat(20), length: fc.nat(8) });
  await fc.assert(
    fc.property(fc.array(call, { maxLength: 100, size: 'max' }), (calls) => {
      const operations = calls.map(({ length, ...rest }) =>
        operation({ ...rest, completedAt: rest.invokedAt + length }),
      );
      const pairs = calls.flatMap((a, at) =>
        calls
          .slice(0, at)
          .filter(
            (b) => a.key === b.key && a.invokedAt <= b.invokedAt + b.length && b.invokedAt <= a.invokedAt + a.length,
          ),
      );
      expect(countHistory(operations).overlappingPairs).toBe(pairs.length);
    }),
  );
});
