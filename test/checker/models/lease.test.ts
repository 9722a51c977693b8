import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { ClockFault, JudgeOptions } from '../../../checker/judge-options.ts';
import type { Json, Operation, OperationOutcome } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import { check } from '../../../library/check.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { seriesLength } from '../../series-length.ts';

/** Times are in milliseconds. */
type Step = readonly [f: string, owner: Json, result: Json, from: number, to: number, outcome?: OperationOutcome];

const historyOf = (steps: readonly Step[], unit = MS): Operation[] =>
  steps
    .toSorted((a, b) => a[3] - b[3])
    .map(([f, value, result, from, to, outcome = 'ok' as const], index) => ({
      ...{ index, process: index, f, key: 'k', value, outcome, error: null, node: null },
      ...{ result: outcome === 'ok' ? result : null, invokedAt: from * unit, completedAt: to * unit },
    }));

async function outcomeOf(steps: readonly Step[], options: JudgeOptions): Promise<string> {
  const { anomalies, outcome } = await judge(historyOf(steps), { model: 'lease', ...options });
  return anomalies[0]?.shape ?? outcome;
}

const calls = fc.array(
  fc.record({
    f: fc.constantFrom('acquire', 'acquire', 'acquire', 'release'),
    owner: fc.constantFrom('a', 'b', 'c', 'd'),
    from: fc.nat(300),
    length: fc.nat(60),
    outcome: fc.constantFrom<OperationOutcome>('ok', 'ok', 'ok', 'ok', 'info', 'fail'),
    chance: fc.nat(200),
  }),
  { maxLength: 10 },
);
const jumps = fc.array(fc.record({ at: fc.nat(300), length: fc.nat(50), gainMs: fc.nat(120) }), { maxLength: 2 });
const faultsOf = (all: readonly { at: number; length: number; gainMs: number }[]): ClockFault[] =>
  all.map(({ at, length, gainMs }) => ({ from: at * MS, to: (at + length) * MS, gainMs }));

it('finds two holders exactly if asking at every millisecond does', () =>
  fc.assert(
    fc.property(calls, jumps, fc.constantFrom(0, 100), async (all, faults, holdMs) => {
      type Call = (typeof all)[number];
      const isGranted = ({ f, outcome, chance }: Call) => f === 'acquire' && outcome === 'ok' && chance % 5 > 0;
      const saysYes = ({ outcome, chance }: Call) => outcome === 'ok' && chance % 5 > 0;
      const mayRelease = (one: Call) => saysYes(one) || one.outcome === 'info';
      const isKnown = (name: string) => all.some(({ f, owner }) => f === 'acquire' && owner === name);
      const holds = (grant: Call, now: number): boolean => {
        const felt = faults.filter(({ at, length }) => at <= now && at + length >= grant.from);
        const age = felt.reduce((sum, { gainMs }) => sum + gainMs, now - grant.from);
        const isGivenUp = all
          .filter((one) => !isGranted(one) && (one.owner === grant.owner || (!isKnown(one.owner) && mayRelease(one))))
          .some(
            ({ f, from, length, outcome }) =>
              from <= now && ((f === 'release' && outcome === 'info') || from + length >= grant.from),
          );
        return isGranted(grant) && now >= grant.from + grant.length && (holdMs === 0 || age < 97) && !isGivenUp;
      };
      const ownersAt = (now: number) => new Set(all.filter((one) => holds(one, now)).map(({ owner }) => owner));
      const isHeldTwice = Array.from({ length: 361 }, (_, now) => ownersAt(now)).some(({ size }) => size > 1);
      const steps = all.map(
        (one): Step => [one.f, one.owner, saysYes(one), one.from, one.from + one.length, one.outcome],
      );
      expect((await outcomeOf(steps, { holdMs, clockFaults: faultsOf(faults) })) === 'lease-held-twice').toBe(
        isHeldTwice,
      );
    }),
    { numRuns: seriesLength({ suite: 400, nightly: 1500 }) },
  ));

it('never blames a correct server, whenever requests reach it and however its clock jumps', () =>
  fc.assert(
    fc.property(calls, jumps, fc.constantFrom(1, -1), async (all, faults, sign) => {
      const clockAt = (now: number): number =>
        faults.reduce((sum, { at, length, gainMs }) => sum + (at <= now && now < at + length ? sign * gainMs : 0), now);
      let held = { owner: '', until: -Infinity };
      const steps = all
        .map((one) => ({
          ...one,
          at: one.from + (one.outcome === 'info' ? one.chance : one.chance % (one.length + 1)),
        }))
        .sort((a, b) => a.at - b.at)
        .map(({ f, owner, from, length, outcome, at }): Step => {
          const works = outcome !== 'fail' && (held.owner === owner || (f === 'acquire' && held.until <= clockAt(at)));
          if (works) held = { owner, until: f === 'acquire' ? clockAt(at) + 100 : -Infinity };
          return [f, owner, works, from, from + length, outcome];
        });
      expect(['pass', 'vacuous']).toContain(await outcomeOf(steps, { holdMs: 100, clockFaults: faultsOf(faults) }));
    }),
    { numRuns: seriesLength({ suite: 500, nightly: 3000 }) },
  ));

const acquire = (owner: string, result: Json, at: number, ms = 1): Step => ['acquire', owner, result, at, at + ms];
const EXPIRED = [acquire('a', 1, 0), acquire('b', false, 50), acquire('c', 2, 110)];
const TOKENLESS = [acquire('a', true, 0), acquire('b', false, 50), acquire('c', true, 110)];
const UNREFUSED = [acquire('a', 1, 0), acquire('c', 2, 110)];
const timeOut = (f: string): Step => [f, 'a', null, 300, 310, 'info'];
const HELD_TWICE = [...EXPIRED, acquire('a', 3, 900), acquire('b', 4, 910)];
const EITHER = { model: 'lock-or-lease' };

it.each<[string, Step[], JudgeOptions, string]>([
  ['expires in time', EXPIRED, { holdMs: 100 }, 'pass'],
  ['expires early', EXPIRED, { holdMs: 200 }, 'lease-held-twice'],
  ['expires early under a clock fault', EXPIRED, { holdMs: 200, clockFaults: [{ from: 60 * MS }] }, 'pass'],
  ['is held twice long after a timeout', [...HELD_TWICE, timeOut('acquire')], { holdMs: 100 }, 'lease-held-twice'],
  ['is only renewed', [acquire('a', 1, 0), acquire('a', 1, 10)], {}, 'vacuous'],
  ['has no tokens', TOKENLESS, { holdMs: 100 }, 'pass'],
  ['has neither tokens nor a hold time', TOKENLESS, {}, 'vacuous'],
  ['has a token only sometimes', [...EXPIRED, acquire('d', true, 300)], { holdMs: 100 }, 'unknown'],
  ['excludes, but lowers its token', [...EXPIRED, acquire('d', 1, 300)], { holdMs: 100 }, 'token-not-higher'],
  ['refuses nobody within its hold time', [...UNREFUSED, acquire('d', false, 300)], { holdMs: 100 }, 'vacuous'],
  ['lets the next owner wait', [acquire('a', 1, 0), acquire('b', 2, 10, 100)], { holdMs: 100 }, 'pass'],
  ['may be a lock, and has expired', EXPIRED, EITHER, 'unknown'],
  ['may be a lock, and was released', [...EXPIRED, ['release', 'a', true, 60, 61]], EITHER, 'pass'],
  ['may be a lock, and grants all', [acquire('a', 1, 0), acquire('b', 2, 5)], EITHER, 'lease-held-twice'],
  ['may be a lock, and has no tokens', TOKENLESS.slice(0, 2), EITHER, 'unknown'],
])('a lease that %s', async (_, steps, options, expected) => {
  expect(await outcomeOf(steps, options)).toBe(expected);
});

it('a pass counts the holds that a late release may have ended', async () => {
  expect(await judge(historyOf([...HELD_TWICE, timeOut('release')]), { model: 'lease', holdMs: 100 })).toMatchObject({
    outcome: 'pass',
    reasons: [expect.stringContaining('not judged for 1 of 4 grants')],
  });
});

it('the library takes a hold time, but not for times that cannot be nanoseconds', async () => {
  expect((await check(historyOf(TOKENLESS), 'lease', { holdMs: 100 })).outcome).toBe('pass');
  await expect(check(historyOf(TOKENLESS, 1), 'lease', { holdMs: 100 })).rejects.toThrow('needs real times');
});

it('check judges a file by --hold-time, and says what it leaves out without one', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-lease-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'history.ndjson');
  writeFileSync(
    file,
    historyOf(EXPIRED)
      .map((one) => `${JSON.stringify(one)}\n`)
      .join(''),
  );
  expect((await ordealInProcess(folder, 'check', file, '--model', 'lease', '--hold-time', '200ms')).code).toBe(1);
  expect(await ordealInProcess(folder, 'check', file, '--model', 'lease')).toMatchObject({
    code: 0,
    out: expect.stringContaining('exclusion was not checked'),
  });
});

it.each([
  ['a', 'ok'],
  ['a', 'fail'],
  ['b', 'ok'],
  ['stranger', 'fail'],
] as const)(
  'in a history that no trial recorded, a refused release by %s (%s) ends no hold',
  async (owner, outcome) => {
    const history = historyOf([...EXPIRED, ['release', owner, false, 70, 71, outcome]]);
    await expect(check(history, 'lease', { holdMs: 200 })).rejects.toThrow('Lease held twice');
  },
);

it('the pass of a trial says so if only a refused release keeps two holds apart', async () => {
  const judgeWith = (...steps: Step[]) =>
    judge(historyOf([...EXPIRED, ...steps, ['release', 'a', false, 70, 71]]), { model: 'lease', holdMs: 0 });
  expect(await judgeWith()).toMatchObject({ outcome: 'pass', reasons: [expect.stringContaining('refused release')] });
  expect((await judgeWith(['release', 'a', null, 60, 61, 'info'])).reasons ?? []).toEqual([]);
});
