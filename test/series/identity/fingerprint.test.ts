import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Anomaly, Verdict } from '../../../checker/verdict.ts';
import { readBundle } from '../../../history/bundle/bundle.ts';
import { because, buildVerdictReasons, type Reason, reasonFor } from '../../../history/reasons/reason.ts';
import { type Fingerprint, fingerprintSchema, type NightlyRun } from '../../../history/store/nightly-run.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import type { TrialOutcome } from '../../../history/trial-records.ts';
import { fingerprintOf, fingerprintOfReason, fingerprintOfTrial } from '../../../series/identity/fingerprint.ts';
import { readNightlyRun } from '../../../series/night-result.ts';
import { writeReport } from '../../../trial/trial-report.ts';
import { scratchDirectory } from '../../history/scratch.ts';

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

  it('is what version 0.1.0 gave it, for every kind that its trials could show: an old failure never looks new', () => {
    const known = {
      'never-written': '3750a53cbd76',
      'from-the-future': '120662373750',
      'failed-write-read': '61ec40ef3722',
      'stale-read': 'be91052f95c9',
      'newer-then-older': 'b8836b8cae66',
      'lost-update': '9d17c87a5288',
      'double-cas': '38b52634545d',
      'nil-after-write': '62e4df513c46',
      'refused-cas': '67a230d91dbc',
      'never-appended': 'bd7f8ffc2f82',
      'appended-twice': '240561668435',
      'append-out-of-order': '339bb95d982c',
      'contradicting-reads': '42883374a2e5',
      'internal-inconsistency': '847d7afa04e1',
      'no-order': '61a61597d41e',
    } as const;
    for (const [shape, id] of Object.entries(known)) expect(idOf({ shape: shape as Anomaly['shape'] }), shape).toBe(id);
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

  it.each([
    ['releases/format-1/data/nights/violation', 3],
    ['releases/format-2/data/nights/own', 1],
    ['releases/format-3/data/night', 1],
  ])('of each bundle in %s is the one that its release stored', (name, bundles) => {
    const folder = fileURLToPath(new URL(`../../${name}`, import.meta.url));
    const items = (readNightlyRun(folder) as NightlyRun).items.filter(({ bundle }) => bundle !== null);
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const today = items.map(({ bundle }) => {
      const id = readBundle(join(folder, bundle ?? ''), store);
      writeReport(store, id);
      return fingerprintOfTrial(store, store.getTrial(id))?.id;
    });
    store.close();
    expect(today).toHaveLength(bundles);
    expect(today).toEqual(items.map(({ fingerprint }) => fingerprint?.id));
  });

  it('of a merged anomaly kind is that of the kind that replaced it', () => {
    expect(idOf({ shape: 'stale-count' as Anomaly['shape'] })).toBe(idOf({ shape: 'lost-increment' }));
    expect(idOf({ shape: 'lifo-violation' as Anomaly['shape'] })).toBe(idOf({ shape: 'fifo-violation' }));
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

/**
 * A sentence of an earlier version, the fingerprint that was stored for it, and the reason that the same failure has
 * today.
 */
type Earlier = Reason & { readonly stored: Fingerprint; readonly system: string | null };

const EARLIER = readFileSync(new URL('earlier-failures.ndjson', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Earlier);

it.each(EARLIER)(
  'a failure that was stored without a code keeps its identity: $text',
  ({ code, data, text, stored, system }) => {
    const today = { code, data, text: 'reworded' };
    const of = (reason: Reason | string) => {
      const facts = typeof reason === 'string' ? { reason } : { reason: reason.text, codedReason: reason };
      const crash = stored.outcome === 'violation' ? ({ violation: 'crash', shape: 'crash', facts } as const) : null;
      const reasons = typeof reason === 'string' ? { reasons: [reason] } : buildVerdictReasons([reason]);
      return fingerprintOf({ ...verdict(stored.outcome, crash), ...reasons }, { system });
    };
    const ofNight = fingerprintSchema.parse(stored);
    expect(ofNight.id).toEqual(of(today)?.id);
    expect(of(text)?.id).toEqual(of(today)?.id);
    for (const current of [ofNight, of(today)]) expect(fingerprintSchema.parse(current)).toEqual(current);
  },
);
