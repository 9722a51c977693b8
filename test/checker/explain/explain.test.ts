import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { CheckedCall, ClassifiedAnomaly, RejectedPartition } from '../../../checker/explain/detection.ts';
import { findRegisterAnomalies } from '../../../checker/explain/registers.ts';
import { findSetAnomalies } from '../../../checker/explain/sets.ts';
import { findTextAnomalies } from '../../../checker/explain/texts.ts';
import { judge } from '../../../checker/judge.ts';
import { findLinearizableModel, isConstraining } from '../../../checker/models/registry.ts';
import { buildTimeline } from '../../../checker/porcupine-ts/src/timeline.ts';
import type { Operation } from '../../../history/operation.ts';
import { seriesLength } from '../../series-length.ts';
import { drawnCalls, OBJECT_KINDS, runOnObject } from '../object-histories.ts';
import { drawnOperation, hasOrder, runOnRegister } from '../random-histories.ts';

const HISTORIES_PER_KIND = seriesLength({ suite: 80, nightly: 200 });

function partOf(operations: readonly Operation[], name: string): RejectedPartition {
  const model = findLinearizableModel(name);
  const calls = operations
    .filter((one) => isConstraining(one, model))
    .map((one): CheckedCall => {
      const { input, output } = model.translate(one);
      const end = one.outcome === 'info' ? null : one.completedAt;
      return {
        id: one.index,
        process: one.process,
        input: input as CheckedCall['input'],
        output,
        call: one.invokedAt,
        return: end,
      };
    });
  return { initial: null, calls, recorded: operations, finalFrom: 0, isOutOfTime: () => false };
}

test('a correct register never yields an anomaly', async () => {
  await fc.assert(
    fc.property(fc.array(drawnOperation(3), { maxLength: 25 }), (drawn) => {
      const honest = runOnRegister(drawn.map((one) => ({ ...one, lie: null })));
      const part = partOf(honest, 'cas-register');
      const timeline = buildTimeline(part.calls);
      expect([...findRegisterAnomalies({ ...part, calls: timeline.operations }, timeline)]).toEqual([]);
    }),
    { numRuns: seriesLength({ suite: 400, nightly: 3000 }) },
  );
});

const WHOLE: { readonly [name: string]: (part: RejectedPartition) => Iterable<ClassifiedAnomaly> } = {
  set: findSetAnomalies,
  'kv, of texts that grow': findTextAnomalies,
};

test.each(Object.entries(WHOLE))('a correct object never yields an anomaly: %s', async (name, find) => {
  const kind = OBJECT_KINDS.find((one) => (one.name ?? one.model) === name) as (typeof OBJECT_KINDS)[number];
  await fc.assert(
    fc.property(drawnCalls(24), (drawn) => {
      expect([...find(partOf(runOnObject(kind, drawn, false), kind.model))]).toEqual([]);
    }),
    { numRuns: seriesLength({ suite: 400, nightly: 3000 }) },
  );
});

test.each(OBJECT_KINDS.map((kind) => [kind.name ?? kind.model, kind] as const))(
  'most violations have a name: %s',
  async (_, kind) => {
    let named = 0;
    let all = 0;
    await fc.assert(
      fc.property(drawnCalls(14), async (drawn) => {
        const initial = kind.initial === null ? {} : { initial: kind.initial };
        const { anomalies } = await judge(runOnObject(kind, drawn, true), { model: kind.model, ...initial });
        all += Math.min(1, anomalies.length);
        if (anomalies[0] !== undefined && anomalies[0].shape !== 'no-order') named++;
      }),
      { numRuns: HISTORIES_PER_KIND, seed: 1 },
    );
    expect(all).toBeGreaterThan(HISTORIES_PER_KIND / 4);
    expect(named / all).toBeGreaterThan(kind.name === undefined && kind.model === 'kv' ? 0.65 : 0.8);
  },
);

test('every explanation is self-contained: its core has no order, and its steps name operations of the history', async () => {
  const shapes = new Map<string, number>();
  await fc.assert(
    fc.property(fc.array(drawnOperation(4), { minLength: 2, maxLength: 12 }), async (drawn) => {
      const operations = runOnRegister(drawn);
      for (const anomaly of (await judge(operations)).anomalies) {
        shapes.set(anomaly.shape, (shapes.get(anomaly.shape) ?? 0) + 1);
        const core = operations.filter(({ index }) => anomaly.core.includes(index));
        expect(hasOrder(core)).toBe(false);
        const named = [anomaly.culprit, ...anomaly.argument.flatMap((step) => step.operations)];
        for (const index of named) expect(operations.some((o) => o.index === index)).toBe(true);
        for (const role of ['read', 'write', 'overwrittenBy', 'newer', 'lost', 'first', 'second'] as const)
          if (anomaly.facts[role] !== undefined) expect(anomaly.core).toContain(anomaly.facts[role]);
      }
    }),
    { numRuns: seriesLength({ suite: 700, nightly: 1500 }) },
  );
  // Random histories must have reached most shapes, or this test shows little.
  expect([...shapes.keys()].sort()).toEqual(
    expect.arrayContaining([
      'failed-write-read',
      'never-written',
      'newer-then-older',
      'nil-after-write',
      'no-order',
      'stale-read',
    ]),
  );
});
