import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Anomaly, Verdict } from '../../../checker/verdict.ts';
import { because, buildVerdictReasons, type Reason, reasonFor } from '../../../history/reasons/reason.ts';
import { fingerprintSchema } from '../../../history/store/nightly-run.ts';
import type { TrialOutcome } from '../../../history/trial-records.ts';
import { fingerprintOf, fingerprintOfReason } from '../../../series/identity/fingerprint.ts';

function verdict(outcome: TrialOutcome, anomaly: Partial<Anomaly> | null, reasons: readonly string[] = []): Verdict {
  const whole: Anomaly = {
    violation: 'linearizability',
    shape: 'stale-read',
    key: 'k1',
    core: [1, 2, 3],
    confirmedBy: null,
    culprit: 3,
    at: 0,
    argument: [],
    facts: {},
    ...anomaly,
  };
  return {
    outcome,
    valid: outcome === 'pass',
    model: 'cas-register',
    reasons,
    anomalies: anomaly === null ? [] : [whole],
    keys: [],
    statistics: {
      operations: 0,
      ok: 0,
      fail: 0,
      info: 0,
      keys: 0,
      concurrencyMax: 0,
      overlappingPairs: 0,
      steps: 0,
      ms: 0,
    },
  };
}

const raft = { system: 'raft' };
const idOf = (anomaly: Partial<Anomaly>): string | undefined => fingerprintOf(verdict('violation', anomaly), raft)?.id;

describe('the fingerprint of a failure', () => {
  it('is null for a pass', () => {
    expect(fingerprintOf(verdict('pass', null), raft)).toBeNull();
  });

  it('is unchanged when only key, times, operations or their number differ', async () => {
    const particulars = fc.record({
      key: fc.option(fc.string()),
      core: fc.array(fc.nat(), { maxLength: 9 }),
      at: fc.nat(),
      culprit: fc.option(fc.nat()),
    });
    const same = idOf({});
    await fc.assert(fc.property(particulars, (different) => idOf(different) === same));
  });

  it('tells shapes, invariants, systems and outcomes apart', () => {
    const ids = [
      idOf({}),
      idOf({ shape: 'lost-update' }),
      idOf({ violation: 'liveness', shape: 'no-progress' }),
      idOf({ violation: 'invariant', shape: 'invariant', facts: { invariant: 'election safety' } }),
      idOf({ violation: 'invariant', shape: 'invariant', facts: { invariant: 'log matching' } }),
      fingerprintOf(verdict('violation', {}), { system: 'etcd' })?.id,
      fingerprintOfReason('broken', reasonFor('node n1 did not start'), 'raft').id,
      fingerprintOfReason('unknown', reasonFor('node n1 did not start'), 'raft').id,
    ];
    expect(new Set(ids).size).toBe(ids.length);
  });

  it('has its report’s title, and keeps its id under any other, also once it is stored', () => {
    const invariant = {
      violation: 'invariant',
      shape: 'invariant',
      facts: { invariant: 'leader completeness' },
    } as const;
    const crash = { violation: 'crash', shape: 'crash', facts: { reason: 'n2 threw: full' } } as const;
    expect(fingerprintOf(verdict('violation', invariant), raft)?.title).toBe('Leader without a committed entry (raft)');
    for (const anomaly of [{}, invariant, crash]) {
      const retitled = fingerprintOf(verdict('violation', anomaly), { ...raft, title: 'Acknowledged write lost' });
      expect(retitled?.title).toMatch(/^Acknowledged write lost.* \(raft\)$/);
      expect(fingerprintSchema.parse(retitled).id).toBe(idOf(anomaly));
    }
  });

  it('of an unclassified anomaly depends on its operation types', () => {
    const operation = (index: number) =>
      ({ f: index === 0 ? 'cas' : 'read', outcome: index === 0 ? 'info' : 'ok' }) as never;
    const of = (core: readonly number[]) =>
      fingerprintOf(verdict('violation', { shape: 'no-order', core }), { ...raft, operation });
    expect(of([2, 1, 0])?.id).toBe(of([0, 5, 7])?.id);
    expect(of([1, 2])?.id).not.toBe(of([0, 1])?.id);
  });

  it('depends on the code and cause of a reason, not on its sentence', () => {
    const reason = because('node-threw', { node: 'n1', cause: 'out of memory' });
    const ids = (one: Reason) => [
      fingerprintOf({ ...verdict('broken', null), ...buildVerdictReasons([one]) }, raft)?.id,
      idOf({ violation: 'crash', shape: 'crash', facts: { reason: one.text, codedReason: one } }),
    ];
    expect(ids({ ...reason, text: 'in other words' })).toEqual(ids(reason));
    const others = [{ ...reason, code: 'disk-failed' }, because('node-threw', { node: 'n1', cause: 'a bug' })];
    expect(new Set([reason, ...others].flatMap(ids)).size).toBe(6);
  });

  it('of an error depends on its text, ignoring numbers, nodes and paths', () => {
    const of = (reason: string) => fingerprintOf(verdict('broken', null, [reason]), raft);
    const [one, other] = [
      'node n1 did not start: /tmp/a/b.mjs, exit code 1',
      'node n3 did not start: ./data/c.mjs, exit code 137',
    ].map(of);
    expect(one?.id).toBe(other?.id);
    expect(other?.title).toBe('broken: node n3 did not start: ./data/c.mjs, exit code 137 (raft)');
    expect(of('the network process ended')?.id).not.toBe(of('the record could not be written')?.id);
  });
});
