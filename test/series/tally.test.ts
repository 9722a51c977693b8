import { expect, it } from 'vitest';
import { because } from '../../history/reasons/reason.ts';
import type { Fingerprint } from '../../history/store/nightly-run.ts';
import { whyInconclusive } from '../../series/evidence.ts';
import { parseIdentity } from '../../series/identity/text.ts';
import { Tally } from '../../series/tally.ts';
import { titled } from './nightly/records.ts';
import { buildIdleSummary, buildSummary, OUTAGE, tallyTrials } from './summaries.ts';

const pass = buildSummary('pass');
const wrong = buildSummary('violation');

it('sums only the trials that count, in its parent too', () => {
  const parent = new Tally();
  const work = { operations: 5, ok: 3, virtualNs: 7 };
  const tally = tallyTrials(
    [
      { ...pass, ...work, seed: 9, peersConnected: true },
      { ...wrong, ...work, world: 'simulator', peersConnected: false },
      { ...pass, ...work, seed: 20, purpose: 'confirmation' },
    ],
    { parent },
  );
  for (const one of [tally, parent])
    expect(one).toMatchObject({
      trials: 2,
      operations: 10,
      ok: 6,
      virtualNs: 14,
      peersConnected: true,
    });
});

it('counts the runs with which a trial checked determinism', () => {
  const { trials, purposes } = tallyTrials([{ ...pass, purpose: 'seed', reruns: 3 }]);
  expect({ trials, ...Object.fromEntries(purposes) }).toEqual({ trials: 1, seed: 1, confirmation: 3 });
});

it('keeps five bundles of each kind of failure', () => {
  const { finds } = tallyTrials([...'aaaaaab'].map((shape) => ({ ...wrong, shape, bundle: shape })));
  expect([...finds.keys()].map(({ bundle = '-' }) => bundle).join('')).toBe('aaaaa-b');
});

it('counts a violation once, however often it runs again', () => {
  const purposes = ['seed', 'calibration', 'recording', 'shrinking', 'confirmation'] as const;
  const tally = tallyTrials(purposes.map((purpose) => ({ ...wrong, world: 'simulator', traceHash: 'a', purpose })));
  tally.addSurplus(wrong);
  expect(tally.finds.size).toBe(1);
});

it('ends with the worst outcome, and an interruption hides no violation', () => {
  expect(tallyTrials([buildSummary('unknown'), buildSummary('broken'), pass]).outcome).toBe('broken');
  expect(Object.assign(tallyTrials([wrong]), { interrupted: true }).exitCode).toBe(1);
  expect(Object.assign(tallyTrials([pass]), { interrupted: true })).toMatchObject({
    outcome: 'unknown',
    exitCode: 130,
  });
});

it('takes an outage for a find in planning, and for a doubt in a calibration', () => {
  expect(tallyTrials([pass, { ...wrong, oracle: OUTAGE, purpose: 'calibration' }]).outcome).toBe('unknown');
  expect(tallyTrials([pass, { ...wrong, oracle: OUTAGE, purpose: 'planning' }]).outcome).toBe('violation');
});

it('takes a method as tested only if it succeeded in a pass', () => {
  const offered = ['read', 'write', 'cas'];
  const { gaps } = tallyTrials(
    [pass, wrong, buildSummary('vacuous')].map((trial, at) => ({
      ...trial,
      methods: { offered, succeeded: offered.slice(at, at + 1) },
    })),
  );
  expect([...gaps.offered.difference(gaps.succeeded)]).toEqual(['write', 'cas']);
});

const few = buildSummary('vacuous', {
  operations: 10,
  reasons: [because('few-succeeded', { ok: 5, operations: 10, needed: '20' })],
});
it.each([
  { name: 'passes under other faults', trial: { ...pass, differences: ['no kill'] }, counted: 0 },
  { name: 'fails under other faults', trial: { ...wrong, differences: ['no kill'] }, counted: 1 },
  { name: 'fails another check', trial: { ...wrong, oracle: OUTAGE }, counted: 1 },
  { name: 'serves half of its operations', trial: { ...few, ok: 5 }, counted: 0 },
  { name: 'serves most of its operations', trial: { ...few, ok: 6 }, counted: 1 },
  {
    name: 'has the idle fault of the original',
    trial: { ...buildIdleSummary('kill'), originallyIneffective: ['kill'] },
    counted: 1,
  },
])('counts a rerun that $name $counted times', ({ trial, counted }) => {
  expect(tallyTrials([trial], { isConclusive: (run) => whyInconclusive(run, {}) === null })).toMatchObject({
    counted,
    untested: [],
  });
});

it.each(['seed', 'planning', 'calibration', 'baseline', 'confirmation', 'recording', 'shrinking'] as const)(
  'never drops the violation of a %s trial, not even beside an expected one',
  (purpose) => {
    const outage = { ...wrong, oracle: OUTAGE, symptoms: [parseIdentity('liveness: outage')], purpose };
    expect(tallyTrials([pass, outage]).outcome).not.toBe('pass');
    const isExcused = ({ oracle }: typeof wrong) => oracle !== OUTAGE;
    const { finds, brokenOrUnknown } = tallyTrials([wrong, { ...wrong, purpose: 'confirmation' }, outage], {
      isExcused,
    });
    expect(finds.size + brokenOrUnknown.length).toBe(2);
  },
);

it('an expected crash does not account for another crash in the other world', () => {
  const oracle = { violation: 'crash', invariant: null } as const;
  const expected = { ...wrong, world: 'simulator' as const, oracle, symptoms: [parseIdentity('crash: torn record')] };
  const countDoubts = (symptom: string): number => {
    const rerun = {
      ...expected,
      world: 'processes' as const,
      purpose: 'confirmation' as const,
      symptoms: [parseIdentity(symptom)],
    };
    return tallyTrials([expected, rerun], { isExcused: ({ world }) => world === 'simulator' }).doubts.length;
  };
  expect(countDoubts('crash: torn record')).toBe(0);
  expect(countDoubts('crash: out of memory')).toBe(1);
});

const buildCrash = (id: string, more?: Partial<Fingerprint>) => ({
  ...wrong,
  world: 'simulator' as const,
  oracle: { violation: 'crash', invariant: null } as const,
  symptoms: [parseIdentity(`crash: ${id}`)],
  fingerprints: [{ id, outcome: 'violation' as const, ...titled('Crash'), ...more }],
});
const isExcused = ({ fingerprints }: typeof wrong) => fingerprints?.[0]?.id === 'expected';

it('a crash whose replay failed may turn out to be expected, and so does not account for another', () => {
  const preflight = { ...buildCrash('new'), purpose: 'confirmation' } as const;
  expect(tallyTrials([buildCrash('unread', { isStackUnread: true }), preflight], { isExcused }).doubts).toHaveLength(1);
});

it('a trial beyond the end of its series keeps its new failure', () => {
  const tally = tallyTrials([buildCrash('expected')], { isExcused });
  tally.addSurplus(buildCrash('new'));
  expect(tally.doubts).toHaveLength(1);
});

const buildLoss = (id: string, world: 'simulator' | 'processes' = 'simulator') => ({
  ...wrong,
  world,
  symptoms: [parseIdentity('linearizability: write-lost')],
  cause: { isProved: false, cause: 'process-crash', possible: ['process-crash'] } as const,
  fingerprints: [{ id, outcome: 'violation' as const, ...titled('Loss') }],
});

it('a find that an experiment may show to be expected accounts only for its own symptoms', () => {
  const countDoubts = (rerun: typeof wrong): number =>
    tallyTrials([buildLoss('at a kill'), { ...rerun, purpose: 'shrinking' }], { isExcused }).doubts.length;
  expect(countDoubts(buildLoss('at a power cut'))).toBe(0);
  expect(countDoubts(buildCrash('new'))).toBe(1);
});

it('an expected find on processes does not account for a new failure in a simulated experiment', () => {
  const rerun = { ...buildLoss('new'), purpose: 'shrinking' } as const;
  expect(
    tallyTrials([buildLoss('expected'), rerun, buildLoss('expected', 'processes')], { isExcused }).doubts,
  ).toHaveLength(1);
});
