import { describe, expect, it } from 'vitest';
import { judge } from '../../checker/judge.ts';
import { findLostRegisterWrites } from '../../checker/loss/registers.ts';
import type { Coverage } from '../../checker/verdict.ts';
import type { KvCommand } from '../../cluster/kv/command.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { because } from '../../history/reasons/reason.ts';
import { below, draws } from '../../runtime/draw.ts';
import { workloadOf } from '../../trial/spec/definitions.ts';
import { formatRunCommand } from '../../trial/spec/fields.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { classifyGaps } from '../../trial/verdict/gaps.ts';
import { buildScenarioSpec } from '../series/hunt/specs.ts';
import { seriesLength } from '../series-length.ts';
import { generateHistory } from './generate-history.ts';

const PLAY = { seed: 1, keys: 2, operationsPerKey: 500, deletes: true, clients: 3, rounds: 100, outagePercent: 0 };

/** Operations on one key, one after the other. A read's value is its result. */
const inTurn = (...steps: [f: string, value: Json, more?: Partial<Operation>][]): Operation[] =>
  steps.map(([f, value, more], index) => ({
    ...{ index, process: 0, f, key: 'k', outcome: 'ok', error: null, node: 'n1' },
    ...(f === 'read' ? { value: null, result: value } : { value, result: null }),
    ...{ invokedAt: 10 * index, completedAt: 10 * index + 5, ...more },
  }));

it('a plain hunt sends every command of the built-in cluster', () => {
  // A new command is a type error here.
  const sent: Record<KvCommand['f'], number> = {
    ...{ get: 0, scan: 0, put: 0, cas: 0, append: 0, delete: 0, txn: 0 },
    ...{ add: 0, increment: 0, enqueue: 0, dequeue: 0, acquire: 0, release: 0 },
  };
  const intercept = (command: KvCommand): KvCommand => {
    sent[command.f]++;
    return command;
  };
  for (let seed = 0; seed < 150; seed++)
    generateHistory({ ...buildScenarioSpec(seed, { bugs: [], timeMs: 100 }), rounds: 10, outagePercent: 0, intercept });
  expect(Object.entries(sent).filter(([, times]) => times === 0)).toEqual([]);
});

it.each(['register', 'kv', 'lock'])('a history of %s with many timeouts takes few steps to check', async (workload) => {
  for (let seed = 0; seed < seriesLength({ suite: 2, nightly: 4 }); seed++) {
    const history = generateHistory({ ...PLAY, seed, workload, clients: 12, rounds: 20, outagePercent: 30 });
    const { outcome } = await judge(history, { model: workloadOf({ workload }).model, stepsMax: 100_000 });
    expect({ seed, outcome }).toEqual({ seed, outcome: 'pass' });
  }
});

describe('deletes', () => {
  it('spare every other key', () => {
    const deletes = generateHistory({ ...PLAY, workload: 'register', keys: 4 }).filter(({ f }) => f === 'delete');
    expect(new Set(deletes.map(({ key }) => key))).toEqual(new Set(['k1', 'k3']));
  });

  it('that all failed are a gap of a small trial, and make a larger one vacuous', () => {
    const reasons = [because('kind-never-succeeded', { name: 'delete', count: 3, cause: '' })];
    const sorted = (ok: number) => classifyGaps(reasons, parseSpec({ seed: 1 }), null, { load: { ok } } as Coverage);
    expect(sorted(30)).toEqual({
      vacuous: [],
      allowed: [expect.objectContaining({ missing: { delete: 'too few operations' } })],
    });
    expect(sorted(300)).toEqual({ vacuous: reasons, allowed: [] });
  });

  it('stay out of a spec that was stored without them, and out of its command', () => {
    const { deletes, ...stored } = parseSpec({ seed: 1 });
    expect(deletes).toBe(true);
    expect(parseSpec(stored).deletes).toEqual(undefined);
    expect(formatRunCommand(parseSpec(stored))).toContain('--no-deletes');
  });

  it.each(['register', 'kv'])('that do nothing are named by the violation of %s', async (workload) => {
    const intercept = (command: KvCommand): KvCommand => (command.f === 'delete' ? { ...command, f: 'get' } : command);
    const history = generateHistory({ ...PLAY, workload, clients: 1, rounds: 300, intercept });
    const [anomaly] = (await judge(history, { model: 'auto' })).anomalies;
    expect(anomaly?.shape).toBe('stale-read');
    expect(history[Number(anomaly?.facts.overwrittenBy)]?.f).toBe('delete');
  });

  it.each(['sequential', 'read-your-writes', 'monotonic-reads'] as const)(
    'count as writes of null under %s',
    async (promise) => {
      const outcomes = new Set<string>();
      for (let seed = 0; seed < seriesLength({ suite: 25, nightly: 100 }); seed++) {
        const draw = draws(seed, 'stale');
        const history = generateHistory({
          ...PLAY,
          seed,
          workload: 'register',
          keys: 1,
          rounds: 7,
          outagePercent: 15,
        }).map((one, at) =>
          one.f === 'read' && one.outcome === 'ok' && below(draw(at), 6) === 0
            ? { ...one, result: below(draw(at, 1), 3) || null }
            : one,
        );
        const twin = history.map((one) => (one.f === 'delete' ? { ...one, f: 'write' } : one));
        const options = { model: 'cas-register', expect: [promise] };
        const { outcome } = await judge(history, options);
        expect({ seed, outcome }).toEqual({ seed, outcome: (await judge(twin, options)).outcome });
        outcomes.add(outcome);
      }
      expect([...outcomes]).toEqual(expect.arrayContaining(['pass', 'violation']));
    },
  );

  it('leave a violation its weaker promises, and the age of the stalest read', async () => {
    const history = inTurn(['write', 1], ['read', 1], ['delete', null], ['write', 2], ['read', null, { process: 1 }]);
    const { promises } = await judge(history, { model: 'register' });
    expect(promises?.holds).toContain('sequential');
    expect(promises?.stalest).toEqual({ read: 4, staleByNs: 5 });
  });

  it('are not counted as the loss of a write, and hide none that came later', () => {
    const evidence = {
      endsWithFinalReads: true,
      isAfterFaults: () => true,
      hasStopped: () => false,
      laggingNodes: new Set<string>(),
      areFromLeaderOrMajority: () => true,
      isMissingAfterRestart: () => false,
    };
    const lostAfter = (outcome: Operation['outcome']) =>
      findLostRegisterWrites(
        inTurn(['write', 1], ['delete', null, { outcome }], ['write', 2], ['read', null], ['read', null]),
        evidence,
      ).map(({ value }) => value);
    expect(lostAfter('ok')).toEqual([2]);
    expect(lostAfter('info')).toEqual([]);
    expect(lostAfter('fail')).toEqual([1, 2]);
  });
});
