import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ENUMERATION_MAX, enumerate } from '../src/enumerate.ts';
import type { Value } from '../src/model.ts';
import { precedes, type QueueInput, type QueueOutput } from '../src/models/queues.ts';
import type { CheckOperation } from '../src/operation.ts';
import type { OrderFinder } from '../src/queues/intervals.ts';
import { createPriorityOrderFinder } from '../src/queues/priority-queue-order.ts';
import { findQueueOrder } from '../src/queues/queue-order.ts';
import { createRepeatedQueueSearch } from '../src/queues/repeated-values.ts';
import { type ContainerInput, NONE, type Spans } from '../src/queues/spans.ts';
import { findStackOrder } from '../src/queues/stack-order.ts';
import type { Decision } from '../src/search/decide.ts';
import { createGeneralSearch } from '../src/search/general.ts';
import { decideGrowingSet } from '../src/sets/whole-reads.ts';
import { textbookSearch } from '../src/textbook-search.ts';
import { buildTimeline, type Timeline } from '../src/timeline.ts';
import { verify } from '../src/verify.ts';
import { drawHistory } from './drawn-histories.ts';
import type { Subject } from './histories.ts';
import { decideUnambiguous } from './judges.ts';
import { seriesLength } from './series-length.ts';
import * as subjects from './subjects.ts';

/** The long run uses more histories, and different ones. */
const HISTORIES = seriesLength({ suite: 150, nightly: 300 });
const SEED = process.env.PORCUPINE_HISTORIES === undefined ? { seed: 1997 } : {};
const LENGTH_MAX = 12;
/** Each path must reach each outcome at least this often per 100 histories. */
const DECIDED_MIN = 3;

type Decide<I, O> = (timeline: Timeline<I, O>) => Decision | null;

/** Why the decision is wrong; null if it is right, or the path can't tell. */
const objection = <S, I, O>(
  { model }: Subject<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  decision: Decision | null,
): string | null => {
  if (decision === null) return null;
  const { outcome } = textbookSearch(model, operations);
  if (decision.outcome !== outcome) return `it is a ${outcome}`;
  if (operations.length <= ENUMERATION_MAX && enumerate(model, operations).outcome !== outcome)
    return 'enumeration sees it otherwise';
  if (decision.outcome === 'pass')
    return verify(
      model,
      operations,
      Array.from(decision.order, (index) => operations[index]!.id),
    );
  const witness = new Set(decision.witness);
  const alone = operations.filter((_, index) => witness.has(index));
  if (textbookSearch(model, alone).outcome !== 'violation') return 'the witness has an order by itself';
  // The other operations are optional, so omitting a write cannot be what causes the violation.
  const optional = Uint8Array.from(operations, (_, index) => (witness.has(index) ? 0 : 1));
  const search = createGeneralSearch(model, buildTimeline(operations), { optional });
  for (let status = search.advance(10_000, () => false); ; status = search.advance(10_000, () => false))
    if (status !== 'more') return status === 'violation' ? null : 'the witness has an order if others help';
};

/** Whether some history shows that the decision is wrong. */
async function isCaught<S, I, O>(subject: Subject<S, I, O>, decide: Decide<I, O>): Promise<boolean> {
  let hasObjection = false;
  const property = fc.property(drawHistory(subject, LENGTH_MAX), (operations) => {
    hasObjection = objection(subject, operations, decide(buildTimeline(operations))) !== null;
    return !hasObjection;
  });
  await fc.assert(property, { numRuns: 4000, seed: 1, endOnFailure: true, noDefaultPlugins: true });
  return hasObjection;
}

const path = <S, I, O>(
  name: string,
  subject: Subject<S, I, O>,
  decide: Decide<I, O>,
  unsound: { readonly [what: string]: Decide<I, O> },
): void => {
  describe(name, () => {
    it('decides as the textbook search and enumeration do, with certificates', async () => {
      const decided = { pass: 0, violation: 0 };
      await fc.assert(
        fc.property(drawHistory(subject, LENGTH_MAX), (operations) => {
          const decision = decide(buildTimeline(operations));
          if (decision !== null) decided[decision.outcome]++;
          expect(objection(subject, operations, decision)).toBeNull();
        }),
        { numRuns: HISTORIES, ...SEED },
      );
      expect(Math.min(decided.pass, decided.violation)).toBeGreaterThan((HISTORIES / 100) * DECIDED_MIN);
    });
    for (const [what, variant] of Object.entries(unsound))
      it(`fails this comparison with ${what}`, async () => expect(await isCaught(subject, variant)).toBe(true));
  });
};

const by =
  (orderOf: OrderFinder) =>
  (timeline: Timeline<never, Value>): Decision | null =>
    decideUnambiguous(timeline as never, orderOf);

const withoutEmpties =
  (orderOf: OrderFinder): OrderFinder =>
  (spans, ids, empties) => {
    const result = orderOf(spans, ids, []);
    return 'order' in result ? { order: [...result.order, ...empties] } : result;
  };
const takenOnly =
  (orderOf: OrderFinder): OrderFinder =>
  (spans, ids, empties) => {
    const result = orderOf(
      spans,
      ids.filter((id) => spans.take[id] !== NONE),
      empties,
    );
    const rest = ids.filter((id) => spans.take[id] === NONE).map((id) => spans.put[id]!);
    return 'order' in result ? { order: [...result.order, ...rest] } : result;
  };
/** Wrongly assumes that a put is known to be complete only once it returns. */
const unhurried =
  (orderOf: OrderFinder): OrderFinder =>
  (spans, ids, empties) => {
    const first = spans.firstReturn.map((_, id) => spans.timeline.returns[spans.put[id]!]!);
    return orderOf({ ...spans, firstReturn: first } satisfies Spans, ids, empties);
  };

const smallestFirst = createPriorityOrderFinder(precedes);
for (const [name, subject, orderOf, other] of [
  ['queue', subjects.uniqueQueueSubject(), findQueueOrder, findStackOrder],
  ['stack', subjects.uniqueStackSubject(), findStackOrder, findQueueOrder],
  ['priority queue', subjects.uniquePriorityQueueSubject(), smallestFirst, findStackOrder],
] as const)
  path(`intervals of values (${name})`, subject, by(orderOf) as never, {
    'empty answers left out': by(withoutEmpties(orderOf)) as never,
    'values left out that nobody took': by(takenOnly(orderOf)) as never,
    'puts allowed after the operation that saw their value': by(unhurried(orderOf)) as never,
    'the order of another collection': by(other) as never,
  });

path('reads in order of size', subjects.wholeSetSubject(true), decideGrowingSet as never, {
  'adds of unknown outcome that added something else': ((timeline: Timeline<{ f: string; value: Value }, Value>) =>
    decideGrowingSet(
      buildTimeline(
        timeline.operations.map((one) =>
          one.return === null ? { ...one, input: { ...one.input, value: `other ${one.id}` } } : one,
        ),
      ) as never,
    )) as never,
});

type QueueStep = CheckOperation<QueueInput, QueueOutput>;

/** The queue-order search. `change` lets a test feed it altered results or times. */
const inQueueOrder =
  (change: (operation: QueueStep) => QueueStep = (operation) => operation): Decide<QueueInput, QueueOutput> =>
  ({ operations }) => {
    const search = createRepeatedQueueSearch(buildTimeline(operations.map(change)) as Timeline<ContainerInput, Value>);
    if (search === null) return null;
    const outcome = search.advance(Number.POSITIVE_INFINITY, () => false);
    return outcome === 'pass'
      ? { outcome, order: search.linearization() }
      : { outcome: 'violation', witness: [...operations.keys()] };
  };

path('a queue whose values repeat', subjects.queueSubject(), inQueueOrder(), {
  'returns that come too late': inQueueOrder((one) => (one.return === null ? one : { ...one, return: one.return + 3 })),
  'takes from an empty queue ignored': inQueueOrder((one) =>
    one.output === null && one.input.f === 'take' ? { ...one, output: undefined } : one,
  ),
  'takes that never returned, and so took nothing': inQueueOrder((one) =>
    one.return === null && one.input.f === 'take' ? { ...one, input: { f: 'peek' } } : one,
  ),
});
