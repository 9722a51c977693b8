import { describe, expect, it } from 'vitest';
import { check } from '../../src/check.ts';
import type { Value } from '../../src/model.ts';
import { priorityQueue, type QueueInput, type QueueModel, queue, stack } from '../../src/models/queues.ts';
import type { CheckOperation } from '../../src/operation.ts';
import { UNKNOWN_CONTENTS } from '../../src/queues/unknown-contents.ts';
import { isRefuted } from '../../src/search/shortcuts.ts';
import { textbookSearch } from '../../src/textbook-search.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { randomHistory, type Subject } from '../histories.ts';
import { seriesLength } from '../series-length.ts';
import { priorityQueueSubject, queueSubject, stackSubject } from '../subjects.ts';

/** The long run uses more histories, and different ones. */
const HISTORIES = seriesLength({ suite: 100, nightly: 500 });

type Operation = CheckOperation<QueueInput, Value>;
type Container = Subject<readonly Value[], QueueInput, Value> & { readonly model: QueueModel };

const SUBJECTS = {
  queue: queueSubject() as Container,
  stack: stackSubject() as Container,
  'priority queue': priorityQueueSubject() as Container,
} as const;

const drawHistory = (subject: Container, seed: number, operations = 14): readonly Operation[] =>
  randomHistory(subject, { operations, processes: 4, openPercent: 12, wrongPercent: 60 }, seed);

const isLegal = (model: QueueModel, operations: readonly Operation[]): boolean =>
  textbookSearch(model, operations).outcome === 'pass';

/** Counts how often the transformed histories are declared illegal, and how often wrongly. */
const count = (
  subject: Container,
  isRefuted: (operations: readonly Operation[]) => boolean,
): { claims: number; wrongly: number; illegal: number } => {
  const counts = { claims: 0, wrongly: 0, illegal: 0 };
  for (let seed = 0; seed < HISTORIES; seed++) {
    const operations = drawHistory(subject, seed);
    const legal = isLegal(subject.model, operations);
    if (!legal) counts.illegal++;
    if (!isRefuted(operations)) continue;
    counts.claims++;
    if (legal) counts.wrongly++;
  }
  return counts;
};

const hasFocus =
  ({ model }: Container, change: (operation: Operation) => Operation | null = (operation) => operation) =>
  (operations: readonly Operation[]): boolean => {
    const changed = operations.flatMap((one) => change(one) ?? []);
    return model.focus!(changed, changed.length >> 1, () => false, null) !== null;
  };

describe('projections of a container onto a few values', () => {
  for (const [name, subject] of Object.entries(SUBJECTS))
    it(`never report a false violation, and find most real ones (${name})`, () => {
      const { claims, wrongly, illegal } = count(subject, hasFocus(subject));
      expect(wrongly).toBe(0);
      expect(claims).toBeGreaterThan(0.5 * illegal);
    });

  it('consist of operations from the history that are illegal on their own', () => {
    for (const subject of Object.values(SUBJECTS))
      for (let seed = 0; seed < HISTORIES / 5; seed++) {
        const operations = drawHistory(subject, seed);
        const focus = subject.model.focus!(operations, 0, () => false, null);
        if (focus === null) continue;
        const isUnknown = operations.some(({ input, output }) => input.f === 'take' && output === undefined);
        // Seeing a value before its put is sufficient proof.
        const isAlone = focus.operations.length === 1;
        expect(focus.about === null, `seed ${seed}`).toBe(!isUnknown || isAlone);
        expect(isLegal(subject.model, focus.operations), `seed ${seed}`).toBe(false);
        const answers = new Map(operations.map(({ id, output }) => [id, output]));
        for (const { id, output } of focus.operations) expect(output, `seed ${seed}`).toBe(answers.get(id));
      }
  });

  it('would fail this test if takes with unknown results were assumed to take none of the values', () => {
    const subject = SUBJECTS.queue;
    const unsound = hasFocus(subject, (one) => (one.input.f === 'take' && one.output === undefined ? null : one));
    expect(count(subject, unsound).wrongly).toBeGreaterThan(0);
  });

  it('would fail this test if open puts were assumed to have no effect', () => {
    const subject = SUBJECTS.stack;
    const unsound = hasFocus(subject, (one) => (one.input.f === 'put' && one.return === null ? null : one));
    expect(count(subject, unsound).wrongly).toBeGreaterThan(0);
  });
});

describe('unknown contents', () => {
  const isEverRefuted =
    (model: QueueModel, initial = UNKNOWN_CONTENTS) =>
    (operations: readonly Operation[]): boolean => {
      const timeline = buildTimeline(operations);
      const unknown = { ...model, cutStates: () => [initial] };
      return timeline.events.some(
        (event, at) => event < 0 && [3, 6].some((length) => isRefuted(unknown, timeline, at, length, () => false)),
      );
    };

  for (const name of ['stack', 'priority queue'] as const)
    it(`allow everything that any concrete contents allow (${name})`, () => {
      const subject = SUBJECTS[name];
      const { claims, wrongly } = count(subject, isEverRefuted(subject.model));
      expect(wrongly).toBe(0);
      expect(claims).toBeGreaterThan(HISTORIES / 25);
    });

  it('would fail this test if treated as empty', () => {
    for (const name of ['stack', 'priority queue'] as const) {
      const subject = SUBJECTS[name];
      expect(count(subject, isEverRefuted(subject.model, [])).wrongly, name).toBeGreaterThan(0);
    }
  });

  it('would fail this test if an enqueue hid them', () => {
    expect(count(SUBJECTS.queue, isEverRefuted(SUBJECTS.stack.model)).wrongly).toBeGreaterThan(0);
  });
});

describe('a container in which values repeat', () => {
  /** A sequential history of puts and takes of five values, ending with an impossible take. */
  const long = (model: QueueModel, length: number): Operation[] => {
    const operations: Operation[] = [];
    let state = model.init();
    const add = (input: QueueInput, output: Value): void => {
      const id = operations.length;
      operations.push({ id, process: 0, input, output, call: 2 * id, return: 2 * id + 1 });
      state = model.step(state, input, output)!;
    };
    for (let at = 0; at < length; at++) {
      if (at % 5 < 3) add({ f: 'put', value: (at * at) % 7 }, null);
      else add({ f: 'take' }, state[0] ?? null);
    }
    const wrong = state.find((value) => value !== state[0])!;
    const id = operations.length;
    operations.push({ id, process: 0, input: { f: 'take' }, output: wrong, call: 2 * id, return: 2 * id + 1 });
    return operations;
  };

  for (const model of [stack(), priorityQueue()])
    it(`has a core of the last few operations, however long the history (${model.name})`, () => {
      const [part] = check(model, long(model, 1000)).partitions;
      expect(part!.violation).toMatchObject({ minimal: true, confirmedBy: expect.any(String) });
      expect(part!.violation!.core.length).toBeLessThanOrEqual(20);
    });

  it('has a core with two values if it is a queue', () => {
    const operations = long(queue(), 60);
    const { violation } = check(queue(), operations).partitions[0]!;
    const core = new Set(violation!.core);
    const values = operations
      .filter(({ id }) => core.has(id))
      .map(({ input, output }) => (input.f === 'put' ? input.value : output));
    expect(new Set(values).size).toBeLessThanOrEqual(2);
    expect(violation!.confirmedBy).not.toBeNull();
  });
});
