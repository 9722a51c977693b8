import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Operation } from '../../../history/operation.ts';
import { readText } from './text.ts';

const toLines = (records: readonly object[]): string => records.map((record) => JSON.stringify(record)).join('\n');

/** Writes of their own index, at times that all differ. */
const writes = fc
  .array(fc.record({ at: fc.nat(9), took: fc.integer({ min: 1, max: 9 }), returns: fc.boolean() }), {
    minLength: 2,
    maxLength: 6,
  })
  .map((drawn) =>
    drawn.map(({ at, took, returns }, id) => ({ id, start: 10 * at + id, end: 10 * (at + took) + id, returns })),
  );

const listPrecedences = (operations: readonly Operation[]): string[] =>
  operations
    .flatMap((a) => operations.filter((b) => Number(a.completedAt) < b.invokedAt).map((b) => `${a.value}<${b.value}`))
    .sort();

it('times under an unknown name give the same order as known ones, or a refusal that names them', async () => {
  await fc.assert(
    fc.property(writes, fc.boolean(), async (calls, isSorted) => {
      const events = calls.flatMap(({ id, start, end }) => [
        { process: id, type: 'invoke', f: 'write', value: id, tick: start },
        { process: id, type: 'ok', f: 'write', value: id, tick: end },
      ]);
      const text = toLines(isSorted ? events.sort((a, b) => a.tick - b.tick) : events);
      const known = await readText(text, { columns: 'time=tick' });
      const unknown = await readText(text).catch(String);
      if (typeof unknown !== 'string')
        expect(listPrecedences(unknown.operations)).toEqual(listPrecedences(known.operations));
      else expect({ isSorted, unknown }).toEqual({ isSorted: false, unknown: expect.stringContaining('time=tick') });
    }),
  );
});

it('ids pair events, however calls overlap, and whatever a completion leaves out', async () => {
  const repeated = fc.subarray(['process', 'f'] as const);
  await fc.assert(
    fc.property(writes, fc.constantFrom(0, 'ann', undefined), repeated, async (calls, process, names) => {
      const common = { process, f: 'write' };
      const rest = Object.fromEntries(names.map((name) => [name, common[name]]));
      const events = calls.flatMap(({ id, start, end, returns }) => [
        { ...common, id, type: 'call', value: id, time: start },
        ...(returns ? [{ ...rest, id, type: 'return', time: end }] : []),
      ]);
      const { operations } = await readText(toLines(events.sort((a, b) => a.time - b.time)));
      const durations = operations
        .toSorted((a, b) => Number(a.value) - Number(b.value))
        .map(({ outcome, invokedAt, completedAt }) => (outcome === 'ok' ? Number(completedAt) - invokedAt : outcome));
      expect(durations).toEqual(calls.map(({ start, end, returns }) => (returns ? end - start : 'info')));
    }),
  );
});

it('ids that only number the events pair nothing', async () => {
  const read = (...types: string[]) =>
    readText(toLines(types.map((type, id) => ({ id, process: 0, type, f: 'write', value: 1 }))));
  expect((await read('invoke', 'ok', 'invoke', 'ok')).operations).toHaveLength(2);
  await expect(read('invoke', 'ok', 'invoke', 'invoke')).rejects.toThrow(/^line 4: .*still open/);
  await expect(read('invoke', 'invoke', 'ok')).rejects.toThrow('line 3: no open invocation has the "id" 2');
});

it("a row of Jepsen's means the same whether it is read from its bytes or as a line of text", async () => {
  const value = fc.constantFrom(
    'nil',
    'nil?',
    '0',
    '007',
    '12',
    '12345678901',
    '1.5',
    '[1 2]',
    '[1 :a]',
    '[1',
    ':a',
    '',
  );
  const type = fc.constantFrom(':ok', ':fail', ':info', ':okay');
  const prefix = fc.constantFrom('', 'INFO  jepsen.util - ');
  await fc.assert(
    fc.asyncProperty(prefix, value, type, value, async (before, argument, completion, answer) => {
      const rows = [
        '0\t:invoke\t:read\tnil',
        `10\t:invoke\t:write\t${argument}`,
        `10\t${completion}\t:write\t${answer}`,
      ];
      // A space at its end makes a row an unusual one.
      const read = (end: string) =>
        readText(rows.map((row) => before + row + end).join('')).then(
          ({ operations }) => operations,
          ({ line }) => ({ refusedLine: line }),
        );
      expect(await read('\n')).toEqual(await read(' \n'));
    }),
  );
});
