import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../../checker/verdict.ts';
import { because, buildVerdictReasons } from '../../../history/reasons/reason.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { shrinkHistory } from '../../../series/shrink/shrink-history.ts';
import { runTrial } from '../../../trial/run.ts';
import { BUILT_IN_DEFINITIONS, withModel, withWorkload } from '../../../trial/spec/definitions.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { loadTrialData } from '../../../trial/trial-report.ts';
import { judgeRecord } from '../../../trial/verdict/judge-record.ts';
import { rejudge } from '../../../trial/verdict/rejudge.ts';
import { reviseVerdict } from '../../../trial/verdict/revisions.ts';
import { readStoredJudging } from '../../../trial/verdict/stored-judging.ts';
import { register } from '../../../workload/register.ts';
import { scratchDirectory } from '../../history/scratch.ts';

const SPEC = { seed: 3, world: 'simulator', timeMs: 200, keys: 1, bursts: true, faults: [], nodes: 3 } as const;

const BROKEN_INVARIANT = {
  violation: 'invariant',
  shape: 'invariant',
  key: null,
  core: [],
  confirmedBy: null,
  culprit: null,
  at: 0,
  argument: [],
  facts: {},
};
const OVERLOADED = {
  outcome: 'unknown',
  ...buildVerdictReasons([because('machine-overloaded', { why: 'it did not recur' })]),
} as const;

describe('judging a record again', () => {
  it('gives a passing trial the same verdict', async () => {
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const { id, verdict } = await runTrial(parseSpec(SPEC), { store });
    const again = await judgeRecord(store, store.getTrial(id));
    store.close();
    const timeless = (v: Verdict) => ({ ...v, statistics: { ...v.statistics, ms: 0 } });
    expect(timeless(again)).toEqual(timeless(verdict));
    expect(again.outcome).toBe('pass');
  });

  it.each([
    ['a broken invariant', 'violation', { anomalies: [BROKEN_INVARIANT] }],
    ['a harness that failed', 'broken', { outcome: 'broken', reasons: ['a node ended by itself'] }],
    ['an interrupted trial', 'unknown', { outcome: 'unknown', reasons: ['the trial was interrupted before its end'] }],
    ['a trial on an overloaded machine', 'unknown', OVERLOADED],
    ['unread bulk keys', 'unknown', buildVerdictReasons([because('bulk-unchecked', { unchecked: 1, written: 9 })])],
  ])('does not turn %s green', async (_, outcome, first) => {
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const { id, verdict } = await runTrial(parseSpec(SPEC), { store });
    store.saveVerdict(id, outcome as Verdict['outcome'], { ...verdict, outcome, ...first });
    const again = await judgeRecord(store, store.getTrial(id));
    store.close();
    expect(again).toMatchObject({ ...first, outcome });
  });

  it('passes no trial whose last probes were never judged', async () => {
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const { id, verdict } = await runTrial(parseSpec(SPEC), { store });
    const judgeAgain = async (first: Verdict) => {
      store.saveVerdict(id, first.outcome, first);
      return (await judgeRecord(store, store.getTrial(id))).outcome;
    };
    const reasons = buildVerdictReasons([{ code: 'search-undecided', data: {}, text: 'the search gave up' }]);
    const undecided: Verdict = { ...verdict, outcome: 'unknown', ...reasons };
    expect(await judgeAgain(undecided)).toBe('unknown');
    expect(await judgeAgain({ ...verdict, outcome: 'violation' })).toBe('violation');
    const judging = { ...verdict.judging!, cutShort: true } as const;
    expect(await judgeAgain({ ...verdict, outcome: 'violation', judging })).toBe('unknown');
    store.close();
  });
});

describe("a trial that a user's model rejected", () => {
  const model = { init: () => 0, step: () => undefined };
  const definitions = withWorkload(withModel(BUILT_IN_DEFINITIONS, 'strict', model), 'orders', { ...register, model });

  it.each([{ model: 'strict' }, { workload: 'orders' }])('is judged again only with %o loaded', async (names) => {
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const { id, verdict } = await runTrial(parseSpec({ ...SPEC, ...names, definitions }), { store });
    // Earlier versions did not store how they judged.
    for (const stored of [verdict, { ...verdict, judging: undefined }]) {
      store.saveVerdict(id, 'violation', stored);
      const trial = store.getTrial(id);
      expect(readStoredJudging(trial)).toEqual(verdict.judging);
      for (const again of [judgeRecord, rejudge, shrinkHistory])
        await expect(again(store, trial)).rejects.toThrow('is not loaded');
      expect(await rejudge(store, { ...trial, definitions })).toMatchObject({ agrees: true, now: 'violation' });
      expect(loadTrialData(store, id).repeat.map(({ name }) => name)).not.toContain('check');
    }
    store.close();
  });

  it('stays unknown after any revision, although its history passes', async () => {
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const { id, verdict } = await runTrial(parseSpec({ ...SPEC, timeMs: 1000 }), { store });
    const data = { name: '', names: '', advice: '', failure: '', flags: '', calls: '', comparison: '' };
    for (const revision of [
      { withdrawal: because('worlds-disagree', data) },
      { withdrawal: because('failed-after-refusal', data) },
      { missingVariable: because('variable-lacking', data) },
    ]) {
      store.saveVerdict(id, 'unknown', reviseVerdict(verdict, revision));
      expect((await judgeRecord(store, store.getTrial(id))).outcome).toBe('unknown');
    }
    store.close();
  });

  it('stays unknown once the finding is put down to an overloaded machine', async () => {
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const { id, verdict } = await runTrial(parseSpec({ ...SPEC, model: 'strict', definitions }), {
      store,
    });
    store.saveVerdict(id, 'unknown', { ...verdict, ...OVERLOADED, valid: true, anomalies: [], keys: [] });
    const trial = { ...store.getTrial(id), definitions };
    expect(await rejudge(store, trial)).toMatchObject({ agrees: true });
    expect(await judgeRecord(store, trial)).toMatchObject({ ...OVERLOADED, anomalies: [] });
    store.close();
  });
});
