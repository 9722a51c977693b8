import { describe, expect, it } from 'vitest';
import type { Verdict } from '../../../checker/verdict.ts';
import { parseFault } from '../../../history/fault-record.ts';
import { because, buildVerdictReasons, reasonFor } from '../../../history/reasons/reason.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { conclude, type TrialEvidence } from '../../../trial/verdict/conclude.ts';
import { operation } from '../../history/formats/text.ts';

const statistics = {
  operations: 500,
  ok: 450,
  fail: 40,
  info: 10,
  keys: 4,
  concurrencyMax: 5,
  overlappingPairs: 300,
  steps: 1000,
  ms: 5,
};
const judged: Verdict = {
  outcome: 'pass',
  valid: true,
  model: 'cas-register',
  reasons: [],
  anomalies: [],
  keys: [],
  statistics,
};
const drive = {
  operations: 500,
  ok: 450,
  recoveredAfterNs: 5,
  mainBeganAt: 0,
  mainEndedAt: 100,
  healedAt: 110,
  performed: [],
  neverServed: false,
  abandoned: false,
};
const kill = parseFault({
  index: 0,
  kind: 'kill',
  targets: ['n1'],
  startedAt: 1,
  endedAt: 2,
  asked: null,
  effect: null,
  bit: true,
});

function outcomeOf(change: Partial<TrialEvidence>, bugs: string[] = []): Verdict {
  const spec = parseSpec({ seed: 1, faults: ['kill'], bugs });
  const seen = { operations: [], judged, faults: [kill], failures: [], anomalies: [] };
  const base = { spec, ...seen, drive, interrupted: false };
  return conclude({ ...base, ...change });
}

const nodeDied = { at: 5, reason: reasonFor('node n1 exited unexpectedly'), detail: { node: 'n1' } };
const harnessDied = { at: 5, reason: reasonFor('the record could not be written'), detail: null };

describe('the outcome of a trial', () => {
  it('is a pass only if all the evidence supports it', () => {
    expect(outcomeOf({}).outcome).toBe('pass');
  });

  it('is a violation when a node exits unexpectedly, with or without a planted bug', () => {
    for (const bugs of [[], ['no-dedupe']])
      expect(outcomeOf({ failures: [nodeDied] }, bugs)).toMatchObject({
        outcome: 'violation',
        anomalies: [{ violation: 'crash' }],
      });
  });

  it('is never a violation merely because the harness failed, even with a planted bug', () => {
    expect(outcomeOf({ failures: [harnessDied] }, ['no-dedupe']).outcome).toBe('broken');
    expect(outcomeOf({ failures: [harnessDied] }).reasons).toContain('the record could not be written');
  });

  it('is a violation even if the harness failed too, when the history shows one', () => {
    const violated: Verdict = { ...judged, outcome: 'violation', valid: false, anomalies: [] };
    const anomalies = outcomeOf({ failures: [nodeDied] }, ['no-dedupe']).anomalies;
    expect(outcomeOf({ judged: { ...violated, anomalies }, failures: [harnessDied] }).outcome).toBe('violation');
  });

  it('is vacuous when a kind of fault that was asked for never took effect', () => {
    expect(outcomeOf({ faults: [{ ...kill, tookEffect: false }] }).outcome).toBe('vacuous');
    expect(outcomeOf({ faults: [] }).outcome).toBe('vacuous');
  });

  it('is vacuous when reads were answered but no write was ever accepted', () => {
    const write = { f: 'write', value: 1, outcome: 'info', error: 'HTTP 501: Unsupported method' } as const;
    const writes = Array.from({ length: 30 }, (_, index) => operation({ index, ...write }));
    const unreachable = operation({ index: 31, ...write, error: 'fetch failed: connect ECONNREFUSED 127.0.0.1:1' });
    const operations = [...writes.slice(16), ...Array<typeof unreachable>(16).fill(unreachable), operation({})];
    expect(outcomeOf({ operations })).toMatchObject({
      outcome: 'vacuous',
      reasons: ['none of 30 operations "write" succeeded; their error: HTTP 501: Unsupported method'],
    });
    expect(outcomeOf({ operations: [...operations, operation({ index: 31, f: 'write', value: 2 })] }).outcome).toBe(
      'pass',
    );
  });

  it('is unknown when the trial was interrupted, whatever passed until then', () => {
    expect(outcomeOf({ interrupted: true }).outcome).toBe('unknown');
  });

  it('is a liveness violation when the healed cluster made no progress in time', () => {
    expect(outcomeOf({ drive: { ...drive, recoveredAfterNs: null } })).toMatchObject({
      outcome: 'violation',
      valid: false,
      anomalies: [{ violation: 'liveness', shape: 'no-progress' }],
    });
  });

  it('is never a pass when the trial was stopped early', () => {
    const abandoned = { ...drive, recoveredAfterNs: null, abandoned: true };
    expect(outcomeOf({ drive: abandoned }).outcome).toBe('unknown');
  });

  it('is broken when processes never served a client', () => {
    expect(outcomeOf({ drive: { ...drive, neverServed: true, recoveredAfterNs: null } }).outcome).toBe('broken');
  });
});

const answer = { outcome: 'fail', result: null, error: 'no', node: 'n1' } as const;
const unreadable = { invocation: { f: 'read', key: null, value: null }, answer };
const UNREAD_NODE = {
  spec: parseSpec({ seed: 1, workload: 'g-set' }),
  drive: { ...drive, finalReads: { lastRoundStart: 0, keysRead: 0, unreadable, judgeOptions: null } },
};

describe.each<[string, Partial<TrialEvidence>]>([
  ['an interruption', { interrupted: true }],
  ['an early end', { drive: { ...drive, abandoned: true } }],
  ['a fault without effect', { faults: [] }],
  ['a node that could not be read', UNREAD_NODE],
])('%s', (_, change) => {
  it.each([
    ['violation', []],
    ['broken', [because('answer-malformed', { name: 'read', first: 'garbage', count: 1 })]],
    ['unknown', [because('rejection-unconfirmed', { part: 'the history' })]],
  ] as const)('does not hide that the history is judged as %s', (outcome, reasons) => {
    expect(outcomeOf({ ...change, judged: { ...judged, outcome, ...buildVerdictReasons(reasons) } }).outcome).toBe(
      outcome,
    );
  });
});

describe('a contradiction among answers', () => {
  const violated: Verdict = { ...judged, outcome: 'violation', valid: false };
  const misunderstanding = { call: 'read()', node: 'n1', expected: 'an answer', got: 'failed', place: null };
  const mistaken = { ...drive, recoveredAfterNs: null, clientMismatch: misunderstanding };

  it("outranks a client's mistake after the preflight, but not one in it", () => {
    const later = { ...mistaken, servingNodeCounts: new Map() };
    expect(outcomeOf({ judged: violated, drive: later }).outcome).toBe('violation');
    expect(outcomeOf({ drive: later })).toMatchObject({ outcome: 'broken', misunderstanding });
    expect(outcomeOf({ judged: violated, drive: mistaken }).outcome).toBe('broken');
  });

  it('is told, but accuses nobody, if the test may have caused it', () => {
    const verdict = outcomeOf({ judged: violated, failures: [{ ...harnessDied, detail: { spoilsHistory: true } }] });
    expect({ outcome: verdict.outcome, code: verdict.codedReasons?.at(-1)?.code }).toEqual({
      outcome: 'broken',
      code: 'contradiction-untrusted',
    });
  });
});

describe('a full disk', () => {
  const detail = { spoilsHistory: true };
  const diskFull = { at: 6, reason: because('record-unwritten', { cause: 'the disk is full' }), detail };
  const expected = { outcome: 'broken', anomalies: [], reasons: [diskFull.reason.text] };

  it.each([
    ["a node's crash", nodeDied],
    ['a crash that names the lack of space', { ...nodeDied, detail }],
    ['another failure of the harness', harnessDied],
  ])('is the reason, whether Ordeal notices it before or after %s', (_, failure) => {
    expect(outcomeOf({ failures: [diskFull, failure] })).toMatchObject(expected);
    expect(outcomeOf({ failures: [failure, diskFull] })).toMatchObject(expected);
  });

  it('is not blamed on a client that failed the preflight', () => {
    const clientMismatch = { call: 'write(1)', node: 'n1', expected: 'an answer', got: 'failed', place: null };
    const verdict = outcomeOf({ failures: [diskFull], drive: { ...drive, clientMismatch } });
    expect(verdict).toMatchObject(expected);
    expect(verdict).not.toHaveProperty('misunderstanding');
  });
});
