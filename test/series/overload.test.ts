import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../checker/verdict.ts';
import { because } from '../../history/reasons/reason.ts';
import { AdmissionControl } from '../../series/machine-load.ts';
import { needsRerunAlone, resolveRerun } from '../../series/overload.ts';
import { summarizeTrial, summarizeWithoutVerdict, type TrialSummary } from '../../series/summary.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

const calm = { ms: 250, busy: 0, freeBytes: 8e9, isOverloaded: false };

describe('the pool of trials', () => {
  it('settles at what the processors carry, and backs off when memory is short', () => {
    const admission = new AdmissionControl(100);
    const settle = (busyPerTrial: number, freeBytes = calm.freeBytes): number => {
      for (let step = 0; step < 1000; step++)
        admission.update({ ...calm, freeBytes, busy: Math.min(1, admission.limit * busyPerTrial) }, admission.limit);
      return admission.limit;
    };
    expect([8, 9]).toContain(settle(0.1));
    expect(settle(0.3)).toBe(3);
    expect(settle(0.1, 1e8)).toBe(1);
  });
});

describe('a failure on a busy machine', () => {
  const anomaly = (violation: string, shape: string, facts = {}) => ({
    violation,
    shape,
    facts,
    argument: [],
    core: [],
    key: null,
    at: 0,
  });
  const crash = (signal: string | null, reason: string) => anomaly('crash', 'crash', { reason, detail: { signal } });
  function trialWith(workload: string, overloaded: boolean, ...anomalies: object[]): TrialSummary {
    const outcome = anomalies.length > 0 ? 'violation' : 'pass';
    const verdict = {
      outcome,
      anomalies,
      keys: [],
      reasons: [],
      statistics: { operations: 50, ok: 50 },
    } as unknown as Verdict;
    const ran = { verdict, faults: [], recording: { operations: [] }, virtualNs: 0, traceHash: null, marks: {} };
    return { ...summarizeTrial({ ...parseSpec({ seed: 1 }), workload }, ran), overloaded };
  }
  const stale = anomaly('linearizability', 'stale-read');
  const stalled = anomaly('liveness', 'no-progress');

  it.each([
    ['a stale read', 'register', true, [stale], 'violation'],
    ['a duplicate message', 'log', true, [anomaly('linearizability', 'duplicate-message')], 'violation'],
    ['a hole in a log', 'log', true, [anomaly('linearizability', 'lost-message')], 'violation'],
    ['an element that nobody added', 'g-set', true, [anomaly('linearizability', 'never-added')], 'violation'],
    ['a stale read besides a crash', 'register', true, [crash(null, ''), stale], 'violation'],
    [
      'a crash without overload, whatever it says',
      'register',
      false,
      [crash(null, 'page 12 already in use')],
      'violation',
    ],
    ['no recovery without overload', 'register', false, [stalled], 'violation'],
    ['no recovery', 'register', true, [stalled], 'unknown'],
    [
      'an element that has not arrived',
      'g-set',
      true,
      [anomaly('linearizability', 'lost-element', { isFinal: true })],
      'unknown',
    ],
    ['a log that ends early', 'log', true, [anomaly('linearizability', 'lost-message', { isFinal: true })], 'unknown'],
    ['a crash', 'register', true, [crash(null, 'panic')], 'unknown'],
    ['a node that was killed beside other trials', 'register', false, [crash('SIGKILL', '')], 'unknown'],
  ])('then a clean run: %s', (_, workload, overloaded, anomalies, outcome) => {
    const first = trialWith(workload, overloaded, ...anomalies);
    expect((needsRerunAlone(first, true) ? resolveRerun(first, trialWith(workload, false)) : first).outcome).toBe(
      outcome,
    );
  });

  it.each([
    [because('never-served'), 0, 'pass'],
    [because('node-not-ready', { node: 'n1', why: '', output: '' }), 0, 'pass'],
    [because('other', { cause: 'a read returned garbage' }), 50, 'broken'],
    [because('preflight-failed', { name: 'read', call: '', node: 'n1', got: 'garbage' }), 1, 'broken'],
    [because('answer-not-json', { name: 'read', answer: 'NaN' }), 0, 'broken'],
    [because('item-hung', { why: '' }), 0, 'broken'],
  ])('is forgiven after a clean run only if the system did not start (%#)', (reason, ok, outcome) => {
    for (const overloaded of [false, true]) {
      const first = { ...summarizeWithoutVerdict({ seed: 1, world: 'processes' }, 'broken', reason), ok, overloaded };
      expect((needsRerunAlone(first, true) ? resolveRerun(first, trialWith('set', false)) : first).outcome).toBe(
        outcome,
      );
    }
  });

  it('counts if it recurs on a calm machine, and not if the machine stays busy or the second run is stopped', () => {
    const first = trialWith('register', true, stalled);
    const seconds = [trialWith('register', false, stalled), first, null];
    expect(seconds.map((second) => resolveRerun(first, second).outcome)).toEqual(['violation', 'unknown', 'unknown']);
  });
});
