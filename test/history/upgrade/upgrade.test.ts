import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseFault } from '../../../history/fault-record.ts';
import type { Json } from '../../../history/operation.ts';
import { buildVerdictReasons, type Reason, reasonsOf } from '../../../history/reasons/reason.ts';
import { type Fingerprint, storedNightlyRunSchema } from '../../../history/store/nightly-run.ts';
import type { TrialRow } from '../../../history/store/stored-trial.ts';
import { upgradeFault, upgradeTrial } from '../../../history/upgrade/trial.ts';
import { upgradeVerdict } from '../../../history/upgrade/verdict.ts';
import { fingerprintOfReason } from '../../../series/identity/fingerprint.ts';
import { buildItem, buildNightlyRun, titled } from '../../series/nightly/records.ts';

const INTERRUPTED = 'the trial was interrupted before its end';
const upgrade = (verdict: object) => upgradeVerdict({ anomalies: [], ...verdict } as Json, {}, 'register');

describe('a verdict', () => {
  it('gets the code of a sentence that has none', () => {
    expect(upgrade({ reasons: [INTERRUPTED] })).toMatchObject({ codedReasons: [{ code: 'interrupted' }] });
  });

  it('of today keeps a hint in the same words without a code', () => {
    expect(reasonsOf(upgrade(buildVerdictReasons([INTERRUPTED])) as never)).toMatchObject([{ code: 'other' }]);
  });

  it('gets the kind that has absorbed its own', () => {
    expect(upgrade({ anomalies: [{ shape: 'stale-count' }] })).toMatchObject({
      anomalies: [{ shape: 'lost-increment' }],
    });
  });
});

describe('a trial', () => {
  const specOf = (fields: object) => upgradeTrial({ provenance: {}, verdict: null, ...fields } as TrialRow).spec;

  it('takes its network from its provenance', () => {
    expect(specOf({ spec: {}, workload: 'kv', provenance: { network: 'namespaces' } })).toEqual({
      network: 'namespaces',
    });
  });

  it('that was imported with notes only gets their traits', () => {
    const untold = '1 operation has no :value that says what was found, taken as nil (the first, read, on line 2)';
    const notes = [
      'the file has no times: the positions of events stand for them',
      'the file seems to be an excerpt, so what the store held at its start is unknown',
      '1 drain is read as 1 dequeue during the drain, in any order',
      untold,
    ];
    const traits = { timeless: true, excerpt: true, drained: true, untold };
    expect(specOf({ spec: { notes }, workload: null })).toEqual({ notes, notation: { traits } });
    const current = { notes, notation: { traits: {} } };
    expect(specOf({ spec: current, workload: null })).toEqual(current);
  });

  it.each([
    ['partition', '{n1} | {n2} (connections cut)', { evidence: { blockedLinks: ['n1>n2', 'n2>n1'], dropped: 3 } }],
    ['kill', 'n1 killed', { facts: { disksHung: false } }],
    ['kill', 'n1 killed 100 ms after its disk hung', { facts: { disksHung: true } }],
  ])('gets the facts of a %s from the summary "%s"', (kind, summary, expected) => {
    const stored = {
      index: 0,
      kind,
      targets: [],
      startedAt: 0,
      endedAt: 1,
      asked: { summary },
      effect: { dropped: 3 },
      bit: true,
    };
    expect(parseFault(upgradeFault(stored))).toMatchObject(expected);
  });
});

describe('a night', () => {
  const readFingerprint = (fingerprint: object, symptoms?: object[]) =>
    storedNightlyRunSchema.parse(buildNightlyRun(1, [{ ...buildItem(), fingerprint, symptoms } as never])).items[0]
      ?.fingerprint;

  /** A fingerprint that was stored for a sentence, and the reason that the same failure has today. */
  type Earlier = Reason & { readonly stored: Fingerprint; readonly system: string | null };
  const earlier = readFileSync(new URL('earlier-failures.ndjson', import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Earlier);

  it.each(earlier.filter(({ stored }) => stored.outcome !== 'violation'))(
    'keeps the identity of a failure without a code: $text',
    ({ code, data, stored, system }) => {
      const upgraded = readFingerprint(stored);
      expect(upgraded?.id).toBe(fingerprintOfReason(stored.outcome, { code, data, text: 'reworded' }, system).id);
      expect(readFingerprint(upgraded ?? {})).toEqual(upgraded);
    },
  );

  it.each(earlier.filter(({ stored }) => stored.outcome === 'violation'))(
    'keeps a crash apart: $text',
    ({ code, stored }) => {
      expect(readFingerprint(stored)).toMatchObject({ code, standsAlone: true, isProvisional: true });
    },
  );

  it('marks only the ids that a failure would not get today', () => {
    const [former, current] = ['a'.repeat(12), 'b'.repeat(12)];
    const symptom = { id: current, outcome: 'violation', ...titled('Stale read'), formerIds: [former] };
    expect(readFingerprint(symptom, [symptom])).toEqual({ ...symptom, formerIds: undefined });
    expect(readFingerprint({ ...symptom, id: former }, [symptom])).toMatchObject({ id: former, isProvisional: true });
  });
});
