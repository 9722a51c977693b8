import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { checkIsolation } from '../src/check.ts';
import type { HistoryKind } from '../src/history/history.ts';
import { parseAwditHistory } from './awdit-histories.ts';
import { buildHistory } from './cases.ts';
import { readDataFile, readRecordedHistory } from './data.ts';
import { parseElleHistory } from './elle-histories.ts';

describe("Elle's histories", () => {
  const judged = (kind: HistoryKind, name: string) => checkIsolation(parseElleHistory(kind, readDataFile(name)));

  it("decides every level of Elle's test with a huge component, and shows the shortest cycle", () => {
    const { strongest, holds, undecided, anomalies } = judged('list-append', 'elle/huge-scc.edn.gz');
    expect(strongest).toBe('strong-session-serializable');
    expect(holds).toEqual(['strong-read-committed', 'strong-session-serializable']);
    expect(undecided).toEqual([]);
    expect(anomalies.map(({ name, circle, isShortest }) => [name, circle.length, isShortest])).toEqual([
      ['G-single-realtime', 2, true],
    ]);
  });

  it("finds the read skew of Elle's paper", () => {
    for (const name of [
      'elle/paper-example.edn',
      'elle-cli/elle--paper-example.edn',
      'elle-cli/elle--paper-example.json',
    ]) {
      const { strongest, anomalies } = judged('list-append', name);
      expect(strongest).toBe('prefix');
      expect(anomalies.map(({ name }) => name)).toEqual(['G-single']);
    }
  });

  it('finds a value that nobody wrote', () => {
    for (const name of ['elle-cli/elle--rw-register.edn', 'elle-cli/elle--rw-register.json']) {
      const { strongest, anomalies } = judged('rw-register', name);
      expect(strongest).toBe('none');
      expect(anomalies.map(({ name }) => name)).toEqual(['garbage-read']);
    }
  });
});

describe("AWDIT's histories", () => {
  const LEVELS = ['read-committed', 'read-atomic', 'causal'] as const;
  /** How many of these levels hold, by file name prefix. */
  const HELD = { none: 0, 'read-committed': 1, 'read-atomic': 2, causal: 3 };

  for (const name of readdirSync(new URL('./data/awdit', import.meta.url)))
    it(`judges ${name}`, () => {
      const history = parseAwditHistory(readDataFile(`awdit/${name}`));
      const held = LEVELS.filter((level) => checkIsolation(history, { expect: [`strong-session-${level}`] }).valid);
      expect(held).toEqual(LEVELS.slice(0, HELD[name.split('--')[0] as keyof typeof HELD]));
    });
});

describe('half a second of PostgreSQL', () => {
  const judged = (level: string) => {
    const { strongest, anomalies } = checkIsolation(
      buildHistory('list-append', readRecordedHistory(`postgresql/half-second-${level}-1.ndjson.gz`)),
    );
    return { strongest, anomalies: anomalies.map(({ name }) => name) };
  };

  it('loses updates at read committed', () => {
    expect(judged('read-committed')).toEqual({
      strongest: 'read-committed',
      anomalies: ['internal', 'lost-update', 'G-single'],
    });
  });

  it('gives snapshot isolation at repeatable read', () => {
    expect(judged('repeatable-read')).toEqual({ strongest: 'snapshot-isolation', anomalies: ['G2-item'] });
  });

  it('gives strict serializability at serializable', () => {
    expect(judged('serializable')).toEqual({ strongest: 'strict-serializable', anomalies: [] });
  });
});
