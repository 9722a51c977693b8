import { describe, expect, it } from 'vitest';
import { check } from '../src/check.ts';
import { ENUMERATION_MAX, enumerate } from '../src/enumerate.ts';
import type { Model } from '../src/model.ts';
import type { CheckOperation } from '../src/operation.ts';
import { createGeneralSearch } from '../src/search/general.ts';
import { textbookSearch } from '../src/textbook-search.ts';
import { buildTimeline } from '../src/timeline.ts';
import { verify } from '../src/verify.ts';
import { randomHistory, type Shape, type Subject } from './histories.ts';
import { seriesLength } from './series-length.ts';
import * as subjects from './subjects.ts';

/**
 * Histories per subject and shape. The long run, 100,000 per subject, prints its progress: `PORCUPINE_HISTORIES=50000
 * npx vitest run …`.
 */
const LONG_RUN = process.env.PORCUPINE_HISTORIES !== undefined;
const HISTORIES = seriesLength({ suite: 40, nightly: 200 });
/** The long run computes a core only for every n-th seed. */
const EXPLAIN_EVERY = 5;
/** Timeout for the whole run, in milliseconds. */
const PATIENCE_MS = LONG_RUN ? 24 * 3_600_000 : 600_000;

const SHAPES: readonly Shape[] = [
  { operations: 7, processes: 4, openPercent: 15, wrongPercent: 60 },
  { operations: 25, processes: 6, openPercent: 10, wrongPercent: 60 },
];

/** For order-sensitive models, on which the textbook search is slow. */
const SMALLER_SHAPES: readonly Shape[] = [
  SHAPES[0]!,
  { operations: 14, processes: 5, openPercent: 10, wrongPercent: 60 },
];

const MANY_TIMEOUTS: Shape = { operations: 12, processes: 4, openPercent: 45, wrongPercent: 60 };

const agrees = <S, I, O>(subject: Subject<S, I, O>, shape: Shape, seed: number): void => {
  const { model } = subject;
  const operations = randomHistory(subject, shape, seed);
  // Otherwise the long run would spend most of its time shrinking and confirming cores.
  const result = check(model, operations, { explainMax: LONG_RUN && seed % EXPLAIN_EVERY !== 0 ? 0 : 10 });
  for (const partition of result.partitions) {
    const part = (model.partition?.(operations) ?? [{ key: '', operations }]).find(({ key }) => key === partition.key)!;
    const twin = textbookSearch(model, part.operations);
    searchAgrees(model, part.operations, twin.outcome, seed);
    expect(partition.outcome, `seed ${seed}`).toBe(twin.outcome);
    if (part.operations.length <= ENUMERATION_MAX)
      expect(enumerate(model, part.operations).outcome, `seed ${seed}`).toBe(twin.outcome);
    if (partition.linearization !== null)
      expect(verify(model, part.operations, partition.linearization), `seed ${seed}`).toBeNull();
    if (partition.violation !== null) {
      const core = part.operations.filter(({ id }) => partition.violation!.core.includes(id));
      expect(textbookSearch(model, core).outcome, `seed ${seed}: core`).toBe('violation');
      expect(partition.violation.confirmedBy, `seed ${seed}`).not.toBeNull();
    }
  }
};

/** Run the search directly, because the check skips it when a result is impossible. */
const searchAgrees = <S, I, O>(
  model: Model<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  outcome: string,
  seed: number,
): void => {
  const timeline = buildTimeline(operations);
  const search = model.specialised?.(timeline) ?? createGeneralSearch(model, timeline);
  expect(
    search.advance(Number.POSITIVE_INFINITY, () => false),
    `seed ${seed}: ${search.method}`,
  ).toBe(outcome);
  if (outcome !== 'pass') return;
  const ids = Array.from(search.linearization(), (index) => timeline.operations[index]!.id);
  expect(verify(model, operations, ids), `seed ${seed}: ${search.method}`).toBeNull();
};

const differential = <S, I, O>(name: string, subject: Subject<S, I, O>, shapes = SHAPES): void => {
  describe(name, () => {
    for (const shape of shapes)
      it(
        `judges histories of ${shape.operations} operations as the textbook search and enumeration do`,
        () => {
          for (let seed = 0; seed < HISTORIES; seed++) agrees(subject, shape, seed);
          if (LONG_RUN)
            process.stderr.write(`${name}: ${HISTORIES} histories of ${shape.operations} operations agree\n`);
        },
        PATIENCE_MS,
      );
  });
};

const notSplit = <S, I, O>({ model: { partition: _, ...model }, ...rest }: Subject<S, I, O>): Subject<S, I, O> => ({
  ...rest,
  model,
});

differential('register', subjects.registerSubject(3));
differential('register, unique writes', subjects.uniqueSubject(false));
differential('cas-register', subjects.casSubject(3));
differential('cas-register, unique writes', subjects.uniqueSubject(true));
differential('kv', subjects.kvSubject());
differential('kv, one key that grows', subjects.appendSubject(false), SMALLER_SHAPES);
differential('kv, one key that grows and is reset', subjects.appendSubject(true), SMALLER_SHAPES);
differential('kv, snapshots', subjects.snapshotSubject(2, false), [...SHAPES, MANY_TIMEOUTS]);
differential('kv, snapshots of unique writes', subjects.snapshotSubject(3, true), [...SHAPES, MANY_TIMEOUTS]);
differential('kv, not split by key', notSplit(subjects.kvSubject()), SMALLER_SHAPES);
differential('set', subjects.setSubject());
differential('set, each element added and removed once', subjects.uniqueSetSubject());
differential('set, read as a whole', subjects.wholeSetSubject(false), SMALLER_SHAPES);
differential('set that grows, read as a whole', subjects.wholeSetSubject(true), SMALLER_SHAPES);
differential('queue', subjects.queueSubject(), SMALLER_SHAPES);
differential('queue, unique values', subjects.uniqueQueueSubject(), SMALLER_SHAPES);
differential('stack', subjects.stackSubject(), SMALLER_SHAPES);
differential('stack, unique values', subjects.uniqueStackSubject(), SMALLER_SHAPES);
differential('priority queue', subjects.priorityQueueSubject(), SMALLER_SHAPES);
differential('priority queue, unique values', subjects.uniquePriorityQueueSubject(), SMALLER_SHAPES);
differential('counter', subjects.counterSubject());
differential('mutex', subjects.mutexSubject());
differential('semaphore', subjects.semaphoreSubject());
