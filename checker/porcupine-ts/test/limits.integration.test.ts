import { describe, expect, it, vi } from 'vitest';
import { check } from '../src/check.ts';
import { checkInWorkers } from '../src/check-in-workers.ts';
import { enumerate } from '../src/enumerate.ts';
import type { Model } from '../src/model.ts';
import { counter } from '../src/models/counter.ts';
import { type KvInput, type KvOutput, kv } from '../src/models/kv.ts';
import { register } from '../src/models/register.ts';
import type { CheckOperation } from '../src/operation.ts';
import { resumableTextbookSearch, textbookSearch } from '../src/textbook-search.ts';
import { buildTimeline } from '../src/timeline.ts';
import { endless as endlessModel, slow } from './slow-model.ts';

const slowModel = { module: new URL('./slow-model.ts', import.meta.url).href, export: 'slow' };

/** The given number of operations for each input, all concurrent. */
const concurrently = (count: number, ...inputs: readonly string[]): CheckOperation<string, unknown>[] =>
  inputs.flatMap((input, group) =>
    Array.from({ length: count }, (_, at) => ({
      id: group * count + at,
      process: at,
      input,
      output: null,
      call: at,
      return: count + at,
    })),
  );

/** Counts the model's steps, and never lets an order complete. */
const endless = (): { model: Model<number, string, unknown>; steps: () => number } => {
  let steps = 0;
  const step = (state: number, input: string): number | undefined => {
    steps++;
    return input === 'never' ? undefined : state * 31 + input.length;
  };
  return { model: { ...slow, step }, steps: () => steps };
};

describe('limits', () => {
  it('check the clock after every step if steps are slow', () => {
    const history = concurrently(40, 'crawl');
    for (const steps of [
      check(slow, history, { timeMs: 50 }).statistics.steps,
      textbookSearch(slow, history, { timeMs: 50 }).steps,
    ]) {
      expect(steps).toBeLessThan(12);
    }
  });

  it('stop a step that allocates without bound, and keep earlier verdicts', async () => {
    // There are more keys than tasks, so the memory-hungry key shares a task.
    const history = concurrently(1, 'a', 'b', 'c', 'd', 'e', 'hoard');
    const result = await checkInWorkers(slowModel, history, { workers: 1, memoryBytes: 2 ** 20 });
    const undecided = result.partitions.filter(({ outcome }) => outcome !== 'pass');
    expect(undecided.map(({ key, unknown }) => [key, unknown?.cause])).toEqual([['hoard', 'memory']]);
    expect(undecided[0]!.unknown?.widest).toEqual([5]);
  });

  it('share the budget round-robin, so that an endless key does not starve the others', () => {
    const { model } = endless();
    const hard = concurrently(14, 'x').map((operation, at) => ({ ...operation, input: `x${'y'.repeat(at)}` }));
    const history = [
      ...hard,
      { ...hard[0]!, id: 90, input: 'never', call: 100, return: 101 },
      ...concurrently(3, 'easy').map((operation, at) => ({ ...operation, id: 91 + at })),
    ];
    const byFirstLetter: typeof model = {
      ...model,
      partition: (operations) => [
        { key: 'hard', operations: operations.filter(({ id }) => id <= 90) },
        { key: 'easy', operations: operations.filter(({ id }) => id > 90) },
      ],
    };
    const result = check(byFirstLetter, history, { stepsMax: 60_000 });
    expect(result.partitions.map(({ key, outcome }) => [key, outcome])).toEqual([
      ['hard', 'unknown'],
      ['easy', 'pass'],
    ]);
    expect(result.partitions[0]!.unknown).toMatchObject({ cause: 'steps', widest: hard.map(({ id }) => id) });
    expect(result.statistics.decided).toBe(1);
  });

  it('give each key a first turn before the deadline, even if steps are slow', () => {
    const { model } = endless();
    const stepMs = 1;
    let clock = 0;
    const watch = vi.spyOn(performance, 'now').mockImplementation(() => clock);
    const byFirstLetter: typeof model = {
      ...model,
      step(state, input, output) {
        clock += stepMs;
        return model.step(state, input, output);
      },
      partition: (operations) =>
        ['x', 'e'].map((key) => ({ key, operations: operations.filter((one) => one.input[0] === key) })),
    };
    // The hard key is the shorter one: it has the first turn, of 20,000 steps.
    const hard = concurrently(14, 'x').map((operation, at) => ({ ...operation, input: `x${'y'.repeat(at)}` }));
    const never = { ...hard[0]!, id: 90, call: 100, return: 101, input: 'xever' };
    const easy = concurrently(1, ...new Array<string>(40).fill('easy'));
    const row = easy.map((operation, at) => ({ ...operation, id: 100 + at, call: 2 * at, return: 2 * at + 1 }));
    const withWrong: typeof model = {
      ...byFirstLetter,
      step: (state, input, output) => (input === 'xever' ? undefined : byFirstLetter.step(state, input, output)),
    };
    try {
      const { partitions } = check(withWrong, [...hard, never, ...row], { timeMs: 4000 });
      expect(partitions.map(({ key, outcome, unknown }) => [key, outcome, unknown?.cause])).toEqual([
        ['x', 'unknown', 'time'],
        ['e', 'pass', undefined],
      ]);
      expect(clock).toBeLessThan(4200);
    } finally {
      watch.mockRestore();
    }
  });

  it('on memory restart the largest search later, rather than leave another key undecided', () => {
    /** A sequential prefix, then concurrent operations with many orders, all of which fail at the last operation. */
    const key = (name: string, row: number, width: number, id: number): CheckOperation<string, unknown>[] => [
      ...concurrently(row, name).map((one, at) => ({ ...one, id: id + at, call: 2 * at, return: 2 * at + 1 })),
      ...concurrently(width, name).map((one, at) => ({
        ...one,
        id: id + row + at,
        input: `${name}${'y'.repeat(at)}`,
        call: 100 + at,
        return: 200 + at,
      })),
      { ...concurrently(1, 'never')[0]!, id: id + row + width, process: id, call: 300, return: 301 },
    ];
    const keys = [key('a', 0, 12, 0), key('b', 0, 12, 20), key('c', 20, 7, 40), key('d', 20, 7, 80)];
    const several: typeof slow = {
      ...endlessModel,
      partition: () => keys.map((operations, at) => ({ key: 'abcd'[at]!, operations })),
    };
    const outcomes = (memoryBytes: number): readonly string[] => {
      const { partitions } = check(several, keys.flat(), { memoryBytes, explainMax: 0 });
      return partitions.map((part) => part.unknown?.cause ?? part.outcome);
    };
    // Two short keys that exceed the memory limit come before two that need half of it.
    expect(outcomes(4e6)).toEqual(['memory', 'memory', 'violation', 'violation']);
    expect(outcomes(4e5)).toEqual(['memory', 'memory', 'memory', 'memory']);
    const reasonWith = (memoryBytes: number): string | undefined =>
      check(several, keys.flat(), { memoryBytes, explainMax: 0 }).partitions[0]?.unknown?.text;
    expect(reasonWith(4e6)).toMatch(/^the search needs more memory than 4 MB; /);
    expect(reasonWith(123_456)).toMatch(/^the search needs more memory than 123 kB; /);
  });

  it('apply even if they are below the cost of a quick attempt', async () => {
    const kvModel = { module: new URL('../src/models/kv.ts', import.meta.url).href, export: 'kv' };
    const history = Array.from({ length: 10 }, (_, id) => ({
      id,
      process: 0,
      input: id % 2 === 0 ? ({ f: 'put', key: 'a', value: id } as const) : ({ f: 'get', key: 'a' } as const),
      output: id % 2 === 0 ? null : id - 1,
      call: 2 * id,
      return: 2 * id + 1,
    }));
    for (const [cause, limits] of Object.entries({ steps: { stepsMax: 1 }, memory: { memoryBytes: 100 } })) {
      expect(check(kv(), history, limits).partitions[0]!.unknown).toMatchObject({ cause });
      const inWorkers = await checkInWorkers(kvModel, history, { ...limits, workers: 2 });
      expect(inWorkers.partitions[0]!.unknown).toMatchObject({ cause });
    }
    expect(check(kv(), history, { stepsMax: 100, memoryBytes: 10_000 }).outcome).toBe('pass');
  });

  it('apply to explanations: shrinking a core stops promptly when time runs out', () => {
    const model = counter();
    const stop = new AbortController();
    let stepsAfter = 0;
    const counted: typeof model = {
      ...model,
      step(state, input, output) {
        if (stop.signal.aborted) stepsAfter++;
        return model.step(state, input, output);
      },
    };
    const count = 5000;
    const history = Array.from({ length: count + 1 }, (_, id) => ({
      id,
      process: 0,
      input: id < count ? ({ f: 'add', amount: 1 } as const) : ({ f: 'read' } as const),
      output: id < count ? null : 0,
      call: 2 * id,
      return: 2 * id + 1,
    }));
    const result = check(counted, history, { signal: stop.signal, onDecided: () => stop.abort() });
    const { violation } = result.partitions[0]!;
    expect(violation).toMatchObject({ minimal: false, confirmedBy: null });
    expect(violation!.core).toHaveLength(count + 1);
    // Shrinking it would take about ten million steps.
    expect(stepsAfter).toBeLessThan(5 * count);
  });

  it('apply to explanations when every step is slow', () => {
    // Thirty sequential operations, the last one illegal. Finding that takes about thirty steps; explaining it takes
    // thousands.
    const history = Array.from({ length: 30 }, (_, id) => ({
      ...concurrently(1, id === 29 ? 'wrong' : 'a')[0]!,
      id,
      call: 2 * id,
      return: 2 * id + 1,
    }));
    const stepMs = 10;
    const timeMs = 3000;
    let clock = 0;
    const watch = vi.spyOn(performance, 'now').mockImplementation(() => clock);
    const step: typeof slow.step = (state, input, output) => {
      clock += stepMs;
      return slow.step(state, input, output);
    };
    try {
      const whole = { name: slow.name, init: slow.init, key: slow.key, step };
      const { outcome, partitions } = check(whole, history, { timeMs });
      expect(outcome).toBe('violation');
      expect(partitions[0]!.violation!.core).toContain(29);
      expect(clock).toBeLessThan(1.5 * timeMs);
    } finally {
      watch.mockRestore();
    }
  });

  it('apply to the textbook search, whose cache takes the same room for each step of a long history', () => {
    const [short, long] = [8, 8000].map((count) => concurrently(1, ...new Array<string>(count).fill('a')));
    const sequential = long!.map((operation, id) => ({ ...operation, id, call: 2 * id, return: 2 * id + 1 }));
    const memoryBytes = 2 ** 17;
    expect(textbookSearch(slow, short!, { memoryBytes }).outcome).toBe('pass');
    const { outcome, steps } = textbookSearch(slow, sequential, { memoryBytes });
    expect(outcome).toBe('unknown');
    expect(steps).toBeLessThan(2000);
    expect(textbookSearch(slow, sequential, { memoryBytes: 2 ** 21 }).outcome).toBe('pass');
  });

  it('let the textbook search reject a history whose visits do not all fit', () => {
    const padding = 'x'.repeat(4000);
    const model = { ...endless().model, key: () => padding };
    // Each four concurrent operations have 15 visits of 8 kB, which makes 180 MB.
    const history = concurrently(1, ...new Array<string>(6000).fill('a'), 'never').map((operation, id) => {
      const call = 2 * Math.floor(id / 4);
      return { ...operation, call, return: call + 1 };
    });
    const { value } = resumableTextbookSearch(model, history, (_, bytes) => bytes > 2 ** 27).next();
    expect(value).toMatchObject({ outcome: 'violation', stuckAt: 6000 });
  });

  it('apply to enumeration', () => {
    const history = concurrently(8, 'x');
    let asked = 0;
    expect(enumerate(slow, history, () => ++asked > 5).outcome).toBe('unknown');
    expect(asked).toBe(6);
    // One order is enough, however many there are.
    expect(enumerate(slow, history, () => ++asked > 5000).outcome).toBe('pass');
  });

  it('come with progress reports during the search of a key, and are reported when reached', () => {
    const { model } = endless();
    const hard = concurrently(14, 'x').map((operation, at) => ({ ...operation, input: `x${'y'.repeat(at)}` }));
    const never = { ...hard[0]!, id: 90, input: 'never', output: undefined, call: 100, return: 101 };
    const open = { ...hard[0]!, id: 91, input: 'open', output: undefined, call: 102, return: null };
    const single = { name: model.name, init: model.init, step: model.step, key: model.key };
    let clock = 0;
    const watch = vi.spyOn(performance, 'now').mockImplementation(() => clock++);
    const stepCounts: number[] = [];
    const stop = new AbortController();
    const onProgress = ({ steps, decided }: { steps: number; decided: number }): void => {
      stepCounts.push(steps);
      expect(decided).toBe(0);
      if (stepCounts.length === 5) stop.abort();
    };
    try {
      const { partitions } = check(single, [...hard, never, open], { onProgress, signal: stop.signal });
      expect(partitions[0]!.unknown).toMatchObject({ cause: 'aborted', open: [91, 90] });
      expect(partitions[0]!.unknown!.text).toContain('1 operations never returned, of 1 more the result is unknown');
    } finally {
      watch.mockRestore();
    }
    expect(stepCounts).toHaveLength(5);
    expect([...stepCounts].sort((a, b) => a - b)).toEqual(stepCounts);
  });

  it('can interrupt a choice among many open operations, which resumes later', () => {
    const append = (id: number): CheckOperation<KvInput, KvOutput> => ({
      id,
      process: id,
      input: { f: 'append', key: 'a', value: `<${id % 150}>` },
      output: undefined,
      call: id,
      return: null,
    });
    const get = (id: number, output: string): CheckOperation<KvInput, KvOutput> => ({
      ...append(id),
      input: { f: 'get', key: 'a' },
      output,
      return: id,
    });
    const appends = Array.from({ length: 300 }, (_, id) => append(id));
    for (const [last, outcome] of [
      ['<7><140><140>', 'pass'],
      ['<7><140><140><140>', 'violation'],
    ] as const) {
      const model = kv({ initial: '' });
      const search = model.specialised!(buildTimeline([...appends, get(300, '<7><140>'), get(301, last)]))!;
      let polls = 0;
      let pauses = 0;
      let status = search.advance(1_000_000, () => ++polls % 3 === 0);
      for (; status === 'more' && pauses < 100_000; pauses++)
        status = search.advance(1_000_000, () => ++polls % 3 === 0);
      expect(status).toBe(outcome);
      expect(pauses).toBeGreaterThan(3);
    }
  });

  it('are rejected if they would limit nothing', async () => {
    for (const limits of [{ timeMs: Number.NaN }, { memoryBytes: -1 }, { stepsMax: '9' as never }]) {
      const [[name, value]] = Object.entries(limits) as [[string, unknown]];
      const message = `the limit ${name} is ${value}; expected a non-negative number, or none`;
      expect(() => check(register(), [], limits)).toThrow(message);
      await expect(checkInWorkers(slowModel, [], limits)).rejects.toThrow(message);
    }
  });

  it('stop at the first violation, if asked to', () => {
    const read = (id: number, output: number) => ({
      id,
      process: 0,
      input: { f: 'read' } as const,
      output,
      call: 0,
      return: 1,
    });
    const byOutput = {
      ...register(),
      partition: (operations: readonly CheckOperation<{ readonly f: 'read' }, number>[]) =>
        operations.map((operation) => ({ key: `${operation.id}`, operations: [operation] })),
    };
    const history = [read(0, 1), read(1, 1)];
    const outcomes = (stopAtViolation: boolean) =>
      check(byOutput as never, history as never, { stopAtViolation }).partitions.map(({ outcome }) => outcome);
    expect(outcomes(false)).toEqual(['violation', 'violation']);
    expect(outcomes(true)).toEqual(['violation', 'unknown']);
  });
});
