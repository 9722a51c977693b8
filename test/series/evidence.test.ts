import { describe, expect, it } from 'vitest';
import { because } from '../../history/reasons/reason.ts';
import { whyInconclusive } from '../../series/evidence.ts';
import { runSeries } from '../../series/series.ts';
import { summarizeTrial, summarizeWithoutVerdict, type TrialSummary } from '../../series/summary.ts';
import { Tally, type TallyOptions } from '../../series/tally.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

const RERUN: TallyOptions = { isConclusive: (trial) => whyInconclusive(trial, {}) === null };
const pass = (...tested: string[]): TrialSummary => ({
  ...summarizeWithoutVerdict({ seed: 1, world: 'processes' }, 'pass', because('interrupted')),
  reasons: [],
  tested,
});
const idle = summarizeWithoutVerdict(
  { seed: 1, world: 'processes' },
  'vacuous',
  because('fault-without-effect', { name: 'partition', times: 1, why: '' }),
);
const small = summarizeWithoutVerdict(
  { seed: 1, world: 'processes' },
  'vacuous',
  because('few-overlapped', { pairs: 0, needed: 10 }),
);
const empty = summarizeWithoutVerdict({ seed: 1, world: 'processes' }, 'vacuous', because('no-operations'));
const simulated = (trial: TrialSummary): TrialSummary => ({ ...trial, world: 'simulator' });
const shrunk = (trial: TrialSummary): TrialSummary => ({ ...simulated(trial), hasPickedOperations: true });
const refusing = (...succeeded: string[]): TrialSummary => ({
  ...empty,
  operations: 9,
  ok: succeeded.length,
  methods: { offered: ['read', 'write'], succeeded },
  reasons: [
    because('kind-never-succeeded', { name: 'write', count: 5, cause: '' }),
    because('few-succeeded', { ok: 0, operations: 9, needed: '20' }),
  ],
});

describe('a series', () => {
  it.each<[string, TallyOptions, TrialSummary[], string]>([
    [
      'in which a named fault took effect only in vacuous trials',
      { requested: ['kill'] },
      [pass(), { ...small, tested: ['kill'] }],
      'vacuous',
    ],
    ['whose only partition had no effect', {}, [pass('kill'), idle], 'vacuous'],
    ['in which it took effect in a pass', { requested: ['kill'] }, [pass('kill', 'partition'), idle], 'pass'],
    ['with an undecided trial among passes', {}, [pass(), { ...small, outcome: 'unknown' }], 'unknown'],
    ['of trials that are too small', {}, [small], 'vacuous'],
    ['that repeats a shrunk failure', RERUN, [small], 'pass'],
    ['that repeats it on processes without any operation', RERUN, [empty], 'vacuous'],
    ['that repeats it in the simulator without any operation', RERUN, [shrunk(empty)], 'pass'],
    ['that repeats a whole trial, which is refused', RERUN, [simulated(refusing())], 'vacuous'],
    ['that repeats a shrunk trial, which is refused', RERUN, [shrunk(refusing())], 'vacuous'],
    ['whose writes are always refused', RERUN, [shrunk(refusing('read'))], 'vacuous'],
    ['whose writes succeed after the faults', RERUN, [shrunk(refusing('write'))], 'pass'],
    ['that repeats it in the simulator without its fault', RERUN, [shrunk(idle)], 'vacuous'],
  ])('%s', (_, options, trials, outcome) => {
    const tally = new Tally(options);
    for (const trial of trials) tally.add(trial);
    expect(tally.outcome).toBe(outcome);
  });

  it('that counts in order ends at the same trial, whichever job is fastest', async () => {
    const answers = new Map<number, () => void>();
    const run = (seed: number) =>
      new Promise<TrialSummary[]>((resolve) => {
        answers.set(seed, () => resolve([{ ...pass(), seed, outcome: seed < 2 ? 'pass' : 'violation' }]));
        if (answers.size === 4) for (const answer of [...answers.values()].reverse()) answer();
      });
    const endsAt = ({ outcome }: TrialSummary): boolean => outcome === 'violation';
    const tally = await runSeries(
      [0, 1, 2, 3],
      { capacity: () => 4, run },
      { tally: new Tally(), endsAt, inOrder: true },
    );
    expect(tally.trials).toBe(3);
    expect([...tally.finds.keys()].map(({ seed }) => seed)).toEqual([2]);
  });
});

it.each(['linearizable', 'sequential'])(
  'a rerun without overlap counts, if it is expected to be %s',
  async (expected) => {
    const spec = parseSpec({
      seed: 1,
      world: 'simulator',
      nodes: 1,
      clients: 1,
      faults: [],
      timeMs: 2000,
      expect: expected,
    });
    const trial = summarizeTrial(spec, await simulateTrial(spec));
    expect({ outcome: trial.outcome, why: whyInconclusive(trial, {}) }).toEqual({ outcome: 'vacuous', why: null });
  },
);
