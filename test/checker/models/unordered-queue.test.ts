import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { translateOperations } from '../../../checker/linearizability.ts';
import { unorderedQueueModel } from '../../../checker/models/collections.ts';
import { checkPartitions } from '../../../checker/porcupine-ts/src/check.ts';
import { textbookSearch } from '../../../checker/porcupine-ts/src/textbook-search.ts';
import { verify } from '../../../checker/porcupine-ts/src/verify.ts';
import { drawnCalls, OBJECT_KINDS, type ObjectKind, runOnObject } from '../object-histories.ts';

it('judges the parts of an unordered queue as it judges the whole', async () => {
  const model = unorderedQueueModel.createStateMachine(null);
  const queue = OBJECT_KINDS.find((kind) => kind.model === 'queue') as ObjectKind;
  const property = fc.property(drawnCalls(12), (drawn) => {
    const calls = translateOperations(runOnObject(queue, drawn, true), unorderedQueueModel);
    const passes = (operations: typeof calls): boolean => textbookSearch(model, operations).outcome === 'pass';
    expect(model.partition?.(calls).every(({ operations }) => passes([...operations]))).toBe(passes(calls));
    const { result, parts } = checkPartitions(model, calls, { explainMax: 0 });
    expect(result.outcome).toBe(passes(calls) ? 'pass' : 'violation');
    for (const part of parts)
      if (part.result?.linearization) expect(verify(model, part.operations, part.result.linearization)).toBeNull();
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
