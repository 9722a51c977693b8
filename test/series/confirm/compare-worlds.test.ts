import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { because } from '../../../history/reasons/reason.ts';
import { Calibration, CannotSimulateError } from '../../../series/confirm/calibration.ts';
import { WorldComparison } from '../../../series/confirm/compare-worlds.ts';
import { FURTHER_SEEDS } from '../../../series/confirm/cross-check.ts';
import { applyWorldComparison } from '../../../series/confirm/revise.ts';
import { whyNotOnProcesses } from '../../../series/confirm/udp-limits.ts';
import { HuntTally } from '../../../series/hunt/hunt-tally.ts';
import { parseIdentity } from '../../../series/identity/text.ts';
import type { RunnerTrialOptions } from '../../../series/runner.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../../../series/summary.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

const spec = parseSpec({ seed: 0, world: 'simulator', faults: ['pause'], timeMs: 3000, ratePerSecond: 20 });
const oracle = { violation: 'linearizability', invariant: null } as const;

const ENDS = {
  pass: { outcome: 'pass', ok: 200, operations: 200 },
  silent: { outcome: 'vacuous' },
  broken: { outcome: 'broken' },
  hung: { outcome: 'broken', reasons: [because('item-hung', { why: '' })] },
  loss: { outcome: 'violation', oracle, doubt: 'late' },
  contradiction: { outcome: 'violation', oracle },
} as const satisfies Record<string, Partial<TrialSummary>>;
type End = keyof typeof ENDS;

const ended = (one: Pick<CompleteSpec, 'seed' | 'world'>, end: End): TrialSummary => ({
  ...summarizeWithoutVerdict(one, 'vacuous', because('no-operations')),
  ...ENDS[end],
});

const ends = fc.constantFrom(...(Object.keys(ENDS) as End[]));
const mostly = (end: End) => fc.oneof({ weight: 4, arbitrary: fc.constant(end) }, { weight: 1, arbitrary: ends });

it('a violation is withdrawn only if it is no contradiction, every calm seed has it, and processes pass', () =>
  fc.assert(
    fc.property(
      fc.constantFrom<End>('loss', 'contradiction').chain((first) =>
        fc.record({
          first: fc.constant(first),
          twin: mostly(first),
          others: fc.array(mostly(first), { minLength: FURTHER_SEEDS, maxLength: FURTHER_SEEDS }),
          real: mostly('pass'),
        }),
      ),
      async ({ first, twin, others, real }) => {
        let realRuns = 0;
        const run = async (one: CompleteSpec) => {
          expect(one.schedule).toEqual([]);
          if (one.world === 'processes') realRuns++;
          return ended(one, one.world === 'processes' ? real : (others[one.seed - 1] ?? twin));
        };
        const comparison = new WorldComparison();
        const failed = ended(spec, first);
        const [worlds, again] = await Promise.all([1, 2].map(() => comparison.compare(spec, failed, run)));
        const needsNoFault = twin.startsWith(first);
        const isOurs = needsNoFault && real === 'pass' && [first, ...others].every((end) => end === 'loss');
        const { outcome } = worlds === undefined ? failed : applyWorldComparison(failed, worlds, undefined);
        expect({ outcome, realRuns, again }).toEqual({
          outcome: isOurs ? 'unknown' : 'violation',
          realRuns: Number(needsNoFault),
          again: worlds,
        });
        expect(worlds?.agree === false).toBe(needsNoFault && real === 'pass');
      },
    ),
    { seed: 1, numRuns: 200 },
  ));

it('a comparison that is stopped does not wait for an earlier one', async () => {
  const comparison = new WorldComparison();
  const failed = ended(spec, 'contradiction');
  void comparison.compare(spec, failed, () => new Promise(() => {}));
  expect(await comparison.compare(spec, failed, async () => null, AbortSignal.abort())).toBeUndefined();
});

it('a failure that needs faults and follows a refused call is tried on processes with them, and never passes', () =>
  fc.assert(
    fc.property(
      fc.record({
        first: fc.constantFrom<End>('loss', 'contradiction'),
        code: fc.constantFrom('call-refused', 'call-tolerated', 'call-probed'),
        isCommon: fc.boolean(),
        real: fc.oneof(fc.constant<End>('pass'), ends, fc.constant(null)),
      }),
      async ({ first, code, isCommon, real }) => {
        const others = isCommon ? first : 'pass';
        const realSchedules: CompleteSpec['schedule'][] = [];
        const run = async (one: CompleteSpec) => {
          if (one.world === 'simulator') return ended(one, one.schedule.length === 0 ? 'pass' : others);
          realSchedules.push(one.schedule);
          return real && ended(one, real);
        };
        const failed = {
          ...ended(spec, first),
          reasons: [because(code, { node: 'n1', name: 'bpf', how: 'tried bpf' })],
        };
        const worlds = await new WorldComparison().compare(spec, failed, run);
        const { outcome, reasons } = worlds === undefined ? failed : applyWorldComparison(failed, worlds, undefined);
        const failsOnProcesses = real !== null && ENDS[real].outcome === 'violation';
        const isSuspect = code === 'call-refused';
        const isTried = isSuspect || (first === 'loss' && (code === 'call-tolerated' || isCommon));
        const isOurs = isSuspect && first === 'loss' ? !failsOnProcesses : real === 'pass' && isCommon;
        if (code === 'call-probed' && !isOurs) expect(worlds).toBeUndefined();
        expect({ outcome, realSchedules, reason: reasons[0]?.text }).toEqual({
          outcome: isTried && isOurs ? 'unknown' : 'violation',
          realSchedules: isTried ? [spec.schedule] : [],
          reason: expect.stringContaining('tried bpf'),
        });
      },
    ),
    { seed: 1, numRuns: 200 },
  ));

it('a failure is said to need no fault only if it shows without the kills after the final reads', () =>
  fc.assert(
    fc.property(
      fc.record({ restart: fc.boolean(), failover: fc.boolean() }),
      fc.constantFrom(spec.schedule, []),
      fc.boolean(),
      async (examineReplicas, schedule, needsKill) => {
        const kills = ({ examineReplicas: { restart, failover } = {} }: CompleteSpec) => restart || failover;
        const killing = { ...spec, schedule, simulation: null, examineReplicas };
        fc.pre(kills(killing) || !needsKill);
        const worlds = await new WorldComparison().compare(killing, ended(spec, 'loss'), async (one) => {
          expect(kills(one)).toBeFalsy();
          return ended(one, needsKill ? 'pass' : 'loss');
        });
        expect(worlds?.text.includes('needs no fault') ?? false).toBe(!needsKill);
      },
    ),
    { seed: 1, numRuns: 50 },
  ));

it('the worlds agree on a crash only if it has the same identity', async () => {
  const crash = (error: string): TrialSummary => ({
    ...ended(spec, 'loss'),
    oracle: { violation: 'crash', invariant: null },
    symptoms: [parseIdentity(`crash: ${error}`)],
  });
  const comparison = new WorldComparison();
  const compare = (error: string) => comparison.compare(spec, crash(error), async () => crash('KeyError'));
  expect(await compare('KeyError')).toMatchObject({ agree: true, withdrawn: false });
  expect(await compare('TypeError')).toMatchObject({ agree: null, withdrawn: false });
});

it.each([
  [{ droppedDatagrams: 1 }, 'datagram-dropped', 'pass', false, /safe, try it yourself with --world processes\.$/],
  [{ droppedDatagrams: 1 }, 'datagram-dropped', 'loss', false, /needs no fault.*would really send/],
  [{ peerDatagrams: 1 }, 'call-refused', 'pass', true, /--network namespaces/],
] as const)('a failure with %j after %s starts no processes', async (counts, code, faultFree, withdrawn, text) => {
  const failed = { ...ended(spec, 'loss'), ...counts, reasons: [because(code, { node: 'n1', name: '', how: '' })] };
  const worlds = await new WorldComparison().compare(spec, failed, async (one) => {
    expect(one.world).toBe('simulator');
    return ended(one, faultFree);
  });
  expect(worlds).toEqual({ agree: null, withdrawn, text: expect.stringMatching(text) });
});

it('datagrams do not keep a failure in namespaces from processes', () => {
  const failed = { ...ended(spec, 'loss'), peerDatagrams: 1, droppedDatagrams: 1 };
  expect(whyNotOnProcesses({ ...spec, network: 'namespaces' }, [failed])).toBeNull();
});

it.each([
  ['pass', 'pass', false, 2, 'vacuous'],
  ['silent', 'pass', true, 4, 'vacuous'],
  ['silent', 'silent', false, 4, 'vacuous'],
  ['silent', 'loss', false, 4, 'unknown'],
  ['silent', 'contradiction', false, 4, 'violation'],
  ['broken', 'pass', true, 4, 'vacuous'],
  ['broken', 'broken', false, 4, 'broken'],
  ['hung', 'pass', true, 2, 'vacuous'],
] as const)(
  'a calibration trial that is %s in the simulator and %s on processes refuses: %s, after %i trials, and leaves its hunt %s',
  async (simulated, real, ...expected) => {
    let runs = 0;
    const run = async (one: CompleteSpec, { tally, purpose }: RunnerTrialOptions) => {
      const trial = { ...ended(one, one.world === 'processes' ? real : simulated), purpose };
      runs++;
      tally.add(trial);
      return trial;
    };
    const tally = new HuntTally();
    const calibration = new Calibration({ run }, { tally, limitMs: Infinity });
    const error = await calibration
      .requireDeterminism(spec)
      .then((trial) => calibration.requireService(spec, trial as TrialSummary))
      .catch((thrown: unknown) => thrown);
    calibration.finish(error instanceof CannotSimulateError);
    expect([error instanceof CannotSimulateError, runs, tally.outcome]).toEqual(expected);
  },
);

it.each([
  [20, 'vacuous'],
  [19, 'vacuous'],
  [10, 'pass'],
])('a hunt with a pass on processes, and no service in %i of 20 simulated seeds, ends as %s', (silent, outcome) => {
  const tally = new HuntTally();
  for (let seed = 0; seed < 20; seed++) tally.add(ended({ ...spec, seed }, seed < silent ? 'silent' : 'pass'));
  tally.add(ended({ seed: 20, world: 'processes' }, 'pass'));
  expect(tally.outcome).toBe(outcome);
});
