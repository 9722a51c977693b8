import { describe, expect, it } from 'vitest';
import type { Json, Operation } from '../../../history/operation.ts';
import { GrowingHistory } from '../../../trial/live/growing-history.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { buildJudgeOptions } from '../../../trial/verdict/judging.ts';
import { seriesLength } from '../../series-length.ts';

const STEP_NS = 2e8;

/**
 * Feeds a simulated trial's history to the live judge as it grew. Returns whether it raised an alarm, and the trial's
 * outcome.
 */
async function judgedLive(workload: string, bugs: string[]): Promise<[boolean, string]> {
  const spec = parseSpec({
    seed: 3,
    world: 'simulator',
    workload,
    bugs,
    timeMs: seriesLength({ suite: 1500, nightly: 4000 }),
    nodes: seriesLength({ suite: 3, nightly: 5 }),
    operationsPerKey: 50,
    faults: ['partition'],
    check: { invariants: false },
  });
  const { recording, verdict, virtualNs } = await simulateTrial(spec, { details: false });
  const history = new GrowingHistory(buildJudgeOptions(spec), spec.operationsPerKey);
  for (let now = STEP_NS; now < virtualNs; now += STEP_NS) {
    const isNew = (at: number | null): boolean => at !== null && at > now - STEP_NS && at <= now;
    const changed = recording.operations.flatMap((one): Operation[] => {
      if (isNew(one.completedAt)) return [one];
      return isNew(one.invokedAt) ? [{ ...one, outcome: 'info', result: null, error: null, completedAt: null }] : [];
    });
    if ((await history.add(changed)) !== null) return [true, verdict.outcome];
  }
  return [false, verdict.outcome];
}

it.each(['register', 'set', 'queue', 'lock', 'list-append'])(
  'no prefix of a correct %s history raises an alarm',
  async (workload) => {
    expect(await judgedLive(workload, [])).toEqual([false, 'pass']);
  },
);

it('a stale read is found before the history ends', async () => {
  expect(await judgedLive('register', ['follower-read'])).toEqual([true, 'violation']);
});

describe('a history that is judged as a whole', () => {
  type Step = readonly [f: string, value: Json, result?: Json];
  /** Each step is one operation, after the one before. One without a result is still in flight. */
  async function alarm(model: string, ...steps: Step[]): Promise<string | undefined> {
    const operations = steps.map(([f, value, result], index): Operation => {
      const ending =
        result === undefined
          ? { outcome: 'info' as const, completedAt: null }
          : { outcome: 'ok' as const, completedAt: 2 * index + 1 };
      return {
        index,
        process: index,
        node: 'n1',
        f,
        key: 'k',
        value,
        result: result ?? null,
        error: null,
        invokedAt: 2 * index,
        ...ending,
      };
    });
    return (await new GrowingHistory({ model }, 100).add(operations))?.shape;
  }

  it.each(['append', 'send'])('a contradiction in a log raises an alarm (%s)', async (f) => {
    expect(await alarm('log', [f, 'a', 0], ['poll', 1, [[1, 'a']]])).toBe('duplicate-message');
    expect(await alarm('log', [f, 'a', 0], [f, 'b', 0])).toBe('offset-conflict');
    expect(await alarm('log', [f, 'a', 0], ['poll', 1, [[1, 'b']]])).toBe('never-added');
  });

  it('a missing message, or one whose append is in flight, raises none', async () => {
    expect(await alarm('log', ['append', 'a', 0], ['poll', 0, []])).toBeUndefined();
    expect(await alarm('log', ['append', 'a', 0], ['append', 'b', 1], ['poll', 0, [[1, 'b']]])).toBeUndefined();
    expect(await alarm('log', ['append', 'a'], ['poll', 0, [[0, 'a']]])).toBeUndefined();
  });

  it('only a wrong echo raises an alarm', async () => {
    expect(await alarm('echo', ['echo', 'a', 'a'], ['echo', 'b'])).toBeUndefined();
    expect(await alarm('echo', ['echo', 'a', 'b'])).toBe('judged');
  });
});
