import fc from 'fast-check';
import { expect, it } from 'vitest';
import { toCheck } from '../../checker/linearizability.ts';
import { unorderedQueueModel } from '../../checker/models/collections.ts';
import { textbookSearch } from '../../checker/porcupine-ts/src/textbook-search.ts';
import { drawnCalls, KINDS, type Kind, lived } from './object-histories.ts';

it('judges the parts of an unordered queue as it judges the whole', () => {
  const model = unorderedQueueModel.checked(null);
  const queue = KINDS.find((kind) => kind.model === 'queue') as Kind;
  const property = fc.property(drawnCalls(12), (drawn) => {
    const calls = toCheck(lived(queue, drawn, true), unorderedQueueModel);
    const passes = (operations: typeof calls): boolean => textbookSearch(model, operations).outcome === 'pass';
    expect(model.partition?.(calls).every(({ operations }) => passes([...operations]))).toBe(passes(calls));
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
});
