import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import BetterSqlite from 'better-sqlite3';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { main } from '../../../cli/main.ts';
import { DATABASE_FILE, openResultsDatabase, type ResultsDatabase } from '../../../history/store/results-database.ts';
import { repeatTrial } from '../../../series/repro/repeat-trial.ts';
import { runTrial, type TrialResult } from '../../../trial/run.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { parseStoredSpec, parseStoredVerdict } from '../../../trial/stored.ts';
import { judgeRecord } from '../../../trial/verdict/judge-record.ts';
import { oracleOf } from '../../../trial/verdict/oracle.ts';
import { findDifferingOperation, rejudge } from '../../../trial/verdict/rejudge.ts';
import { sharedRunner } from '../../series/shared-runner.ts';

const { runner } = sharedRunner();
const directory = mkdtempSync(join(tmpdir(), 'ordeal-rejudge-'));
const original = join(directory, 'original');
let recorded: TrialResult;

beforeAll(async () => {
  const store = openResultsDatabase(original, 'write');
  const spec = { seed: 1, world: 'simulator', bugs: ['ack-at-append'], timeMs: 3000, ratePerSecond: 150 };
  recorded = await runTrial(parseSpec({ ...spec, check: { invariants: false } }), { store });
  store.close();
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

let copies = 0;

/** A copy of the store, changed by hand. */
function tamperWithCopy(sql: string): string {
  const copy = join(directory, `copy-${++copies}`);
  cpSync(original, copy, { recursive: true });
  const db = new BetterSqlite(join(copy, DATABASE_FILE));
  expect(db.prepare(sql).run().changes).toBe(1);
  db.close();
  return copy;
}

async function inStore<T>(path: string, work: (store: ResultsDatabase) => T | Promise<T>): Promise<T> {
  const store = openResultsDatabase(path, 'write');
  try {
    return await work(store);
  } finally {
    store.close();
  }
}

describe('a record', () => {
  it('that is unmodified gets the same verdict', async () => {
    expect(recorded.verdict.outcome).toBe('violation');
    const judged = await inStore(original, (store) => rejudge(store, store.getTrial(recorded.id), true));
    expect(judged).toEqual({ agrees: true, recorded: 'violation', now: 'violation' });
  });

  it('that was modified is detected, even if it remains a violation', async () => {
    const [read] = recorded.verdict.anomalies[0]?.core ?? [];
    for (const sql of [
      `DELETE FROM operations WHERE position = ${read}`,
      `UPDATE operations SET result = '999', outcome = 'ok' WHERE position = (SELECT min(position) FROM operations WHERE f = 'read' AND outcome = 'ok')`,
      "UPDATE trials SET outcome = 'pass'",
      "UPDATE trials SET outcome = 'pass', verdict = json_set(verdict, '$.outcome', 'pass')",
      "UPDATE trials SET verdict = json_set(verdict, '$.anomalies[0].core[0]', 100000)",
      "UPDATE trials SET verdict = json_set(verdict, '$.anomalies[0].shape', 'no-order')",
    ]) {
      const judged = await inStore(tamperWithCopy(sql), (store) => rejudge(store, store.getTrial('latest'), true));
      expect(judged.agrees, sql).toBe(false);
      expect(judged.recorded, sql).not.toBe(judged.now);
    }
  });

  // Contradicts nothing.
  const unseen = 'UPDATE operations SET invoked_at = invoked_at + 1 WHERE position = 0';

  it('with an otherwise invisible change is detected by its digest, and is neither judged nor rerun', async () => {
    const changed = tamperWithCopy(unseen);
    expect(await main(['repro', 'latest', '--quiet', '--json', '--store', changed])).toBe(4);
    await inStore(changed, async (store) => {
      expect(store.listTrials()).toHaveLength(1);
      await expect(judgeRecord(store, store.getTrial('latest'))).rejects.toThrow('is not the one that was recorded');
    });
    for (const [path, told] of [
      [changed, /^ {2}CHANGED {4}the history of /m],
      [original, /^(?!.*CHANGED)/s],
    ] as const) {
      const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
      await main(['show', 'latest', '--store', path]);
      const text = out.mock.calls.join('');
      out.mockRestore();
      expect(text).toMatch(told);
    }
  });

  it('with falsified operations is detected by an exact replay', async () => {
    const changed = tamperWithCopy(unseen);
    // Mimic a version without digests, where only a replay can detect the change.
    const db = new BetterSqlite(join(changed, DATABASE_FILE));
    db.exec('UPDATE trials SET history_digest = NULL');
    db.close();
    await inStore(changed, async (store) => {
      const trial = store.getTrial('latest');
      const options = { runner, database: () => store, keepsRuns: true, repeatOf: trial.id };
      const again = await repeatTrial(parseStoredSpec(trial), 1, {
        ...options,
        failure: { oracle: oracleOf(parseStoredVerdict(trial)) },
      });
      expect(again).toMatchObject({ trials: [{ traceHash: trial.traceHash }], same: 1 });
      expect(findDifferingOperation(store, trial.id, again.trials[0]?.stored?.id ?? '')).toMatch(
        /^operation 0 is recorded as/,
      );
      // A rerun does not count as the latest trial.
      expect(store.listTrials()).toHaveLength(2);
      expect(store.getTrial('latest').id).toBe(trial.id);
    });
    expect(await main(['repro', 'latest', '--quiet', '--json', '--store', changed])).toBe(4);
    const same = tamperWithCopy('UPDATE trials SET seed = seed');
    expect(await main(['repro', 'latest', '--quiet', '--json', '--store', same])).toBe(1);
  });

  it('with an invalid spec or verdict gives a one-line error', async () => {
    const broken = tamperWithCopy("UPDATE trials SET spec = '{bad'");
    await expect(inStore(broken, (store) => store.getTrial('latest'))).rejects.toThrow(
      `the row of trial ${recorded.id} holds "{bad" where JSON is expected`,
    );
    const empty = tamperWithCopy("UPDATE trials SET verdict = '{}'");
    await expect(inStore(empty, (store) => parseStoredVerdict(store.getTrial('latest')))).rejects.toThrow(
      `the stored verdict of trial ${recorded.id} is invalid`,
    );
  });
});
