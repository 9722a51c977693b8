import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import type { Operation } from '../../../history/operation.ts';
import { describeTrialVerdict } from '../../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { seriesLength } from '../../series-length.ts';
import { drawnCalls, OBJECT_KINDS, runOnObject } from '../object-histories.ts';

const PUTS = new Set(['enqueue', 'push', 'insert', 'add']);
const TAKES = new Set(['dequeue', 'pop', 'delete-min']);

/** Claims of the form "nobody did X", each with the operations that would refute it, whatever their outcome. */
interface Claim {
  readonly says: RegExp;
  readonly against: (one: Operation, match: RegExpExecArray, context: ClaimContext) => boolean;
}

interface ClaimContext {
  readonly seen: Operation;
  readonly other: Operation | undefined;
  readonly facts: Anomaly['facts'];
}

const endOf = (one: Operation): number => one.completedAt ?? Number.POSITIVE_INFINITY;

const CLAIMS: readonly Claim[] = [
  {
    says: /nobody ever added (it|them)\./,
    against: (one, _, { seen, facts }) =>
      PUTS.has(one.f) && JSON.stringify(one.value) === (facts.element ?? JSON.stringify(seen.result)),
  },
  {
    says: /nobody had taken it out yet/,
    against: (one, _, { seen, other }) =>
      TAKES.has(one.f) && one.invokedAt <= endOf(seen) && one.outcome === 'ok' && one.result === other?.value,
  },
  {
    says: /nobody found it later/,
    against: (one, _, { seen, other }) =>
      one.outcome === 'ok' &&
      endOf(one) > endOf(seen) &&
      ((TAKES.has(one.f) && one.result === other?.value) ||
        (one.f === 'contains' && one.value === other?.value && one.result === true) ||
        (one.f === 'read' && Array.isArray(one.result) && one.result.includes(other?.value ?? null))),
  },
  {
    // For a set: no operation may have removed the element reported as missing.
    says: /(?:did not find it|without \S+|found nothing), although .* had been acknowledged/,
    against: (one, _, { seen, other, facts }) =>
      one.f === 'remove' &&
      one.outcome !== 'fail' &&
      one.result !== false &&
      JSON.stringify(one.value) === facts.element &&
      one.invokedAt <= endOf(seen) &&
      endOf(one) >= (other?.invokedAt ?? 0),
  },
  {
    says: /the expected value was there all the time/,
    against: (one, _, { seen, other }) =>
      ['put', 'delete', 'append'].includes(one.f) &&
      one.outcome !== 'fail' &&
      JSON.stringify(one.value) !== JSON.stringify((seen.value as readonly unknown[])[0]) &&
      one.invokedAt <= endOf(seen) &&
      endOf(one) >= (other?.invokedAt ?? 0),
  },
  {
    says: /put in only once/,
    against: (one, _, { seen }) =>
      PUTS.has(one.f) && one.value === seen.result && one.outcome !== 'fail' && one.invokedAt <= endOf(seen)
        ? again(one, seen)
        : false,
  },
];

/** The sentence already accounts for one put; only a second put refutes it. */
const counted = new Map<Operation, Operation>();
function again(one: Operation, seen: Operation): boolean {
  const first = counted.get(seen);
  if (first === undefined) counted.set(seen, one);
  return first !== undefined && first !== one;
}

/** The minimum and maximum possible values of a counter during a read. */
function boundsOf(operations: readonly Operation[], seen: Operation, initial: number): readonly [number, number] {
  let least = initial;
  let most = initial;
  for (const one of operations) {
    const { f, value, outcome, invokedAt, completedAt } = one;
    if (f === 'read' || outcome === 'fail' || invokedAt > endOf(seen)) continue;
    const amount = Number(value ?? 1) * (f === 'dec' ? -1 : 1);
    const isSure = one === seen || (outcome === 'ok' && (completedAt ?? 0) < seen.invokedAt);
    if (isSure || amount < 0) least += amount;
    if (isSure || amount > 0) most += amount;
  }
  return [least, most];
}

function extractClaim(operations: readonly Operation[], { facts }: Anomaly): ClaimContext | null {
  const seen = operations[Number(facts.read)];
  return seen === undefined ? null : { seen, other: operations[Number(facts.other ?? facts.overwrittenBy)], facts };
}

describe.each(OBJECT_KINDS.map((kind) => [kind.model, kind] as const))('%s', (_, kind) => {
  test('when a report says that nobody did something, the history agrees', async () => {
    await fc.assert(
      fc.property(drawnCalls(14), async (drawn) => {
        const operations = runOnObject(kind, drawn, true);
        const options = { model: kind.model, ...(kind.initial === null ? {} : { initial: kind.initial }) };
        const verdict = await judge(operations, options);
        const [anomaly] = verdict.anomalies;
        const claim = anomaly === undefined ? null : extractClaim(operations, anomaly);
        if (claim === null) return;
        const sentence = describeTrialVerdict(trialOfHistory('h', operations, verdict, {}, []));
        for (const { says, against } of CLAIMS) {
          const match = says.exec(sentence);
          if (match === null) continue;
          counted.clear();
          const liar = operations.find((one) => against(one, match, claim));
          expect(liar, sentence).toBeUndefined();
        }
        const [least, most] = boundsOf(operations, claim.seen, Number(kind.initial));
        const onlyUp = operations.every(({ f }) => f !== 'dec');
        if (anomaly?.shape === 'count-too-high') expect(claim.facts.most, sentence).toBeGreaterThanOrEqual(most);
        // An earlier read may prove a higher count than the acknowledged increments do.
        if (anomaly?.shape === 'lost-increment' && !onlyUp)
          expect(claim.facts.least, sentence).toBeLessThanOrEqual(least);
      }),
      { numRuns: seriesLength({ suite: 80, nightly: 400 }) },
    );
  });
});
