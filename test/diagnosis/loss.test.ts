/**
 * A toy store knows which writes it lost. The report must call no other write lost, and must not take a stale read for
 * a loss.
 */

import { expect, it } from 'vitest';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import type { Operation } from '../../history/operation.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { anomalyTitleOf, buildHeadline, describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../reports/trial/trial-data.ts';
import { draws } from '../../runtime/draw.ts';
import { fault, MS } from '../reports/cluster-model.ts';
import { judgeWithFixedTiming } from '../reports/fixtures.ts';
import { buildSequentialTrial, type Call } from '../reports/small-trial.ts';

const OPERATIONS = 240;
const SYNCED = 100;
const CRASH = 130;
const KEYS = ['a', 'b', 'c'];

/**
 * With "crash", the store forgets what it did since its last sync. With "lag", reads see that synced state for a while.
 */
async function played(seed: number, flaw: 'crash' | 'lag', writesUntil = OPERATIONS) {
  const draw = draws(seed, 'toy');
  let state = new Map<string, number>();
  let synced = new Map<string, number>();
  const operations: Operation[] = [];
  const run = (f: string, key: string, value: number | null, result: number | null): void => {
    const index = operations.length;
    const invokedAt = (10 * index + (index >= CRASH ? 500 : 0)) * MS;
    operations.push({
      index,
      process: index % 3,
      f,
      key,
      value,
      result,
      outcome: 'ok',
      error: null,
      node: 'n1',
      invokedAt,
      completedAt: invokedAt + MS,
    });
  };
  for (let at = 0; at < OPERATIONS; at++) {
    if (at === SYNCED) synced = new Map(state);
    if (at === CRASH && flaw === 'crash') state = new Map(synced);
    const key = KEYS[draw(at, 0) % KEYS.length] as string;
    const isLagging = flaw === 'lag' && at >= SYNCED && at < CRASH + 20;
    if (draw(at, 1) % 3 > 0 || at >= writesUntil) run('read', key, null, (isLagging ? synced : state).get(key) ?? null);
    else run('write', key, state.set(key, at).get(key) ?? null, null);
  }
  for (const key of KEYS) run('read', key, null, state.get(key) ?? null);
  const event = (kind: NodeEvent['kind'], ms: number): NodeEvent => ({
    node: 'n1',
    kind,
    at: ms * MS,
    role: null,
    term: null,
    commitIndex: null,
    appliedIndex: null,
    detail: null,
  });
  const data = trialOfHistory('toy', operations, await judgeWithFixedTiming(operations), {}, []);
  return {
    ...data,
    trial: { ...data.trial, world: 'processes', nodes: ['n1'] },
    faults: flaw === 'crash' ? [fault(0, 'power', ['n1'], 1280, 1790, 'n1 lost power', null)] : [],
    nodeEvents: [event('started', 0), ...(flaw === 'crash' ? [event('exited', 1300), event('started', 1700)] : [])],
  };
}

const SEEDS = Array.from({ length: 30 }, (_, at) => at + 1);

it('counts only writes that the store did lose, and all of them on the keys that show it', async () => {
  let violations = 0;
  for (const seed of SEEDS) {
    const data = await played(seed, 'crash', CRASH);
    const [first] = diagnose(data).anomalies;
    if (first === undefined) continue;
    violations++;
    const failing = data.verdict.keys.map(({ key }) => key);
    const truth = data.operations.filter(
      ({ f, index, key }) => f === 'write' && index >= SYNCED && index < CRASH && failing.includes(key),
    );
    expect(new Set(diagnoseAnomaly(data, first).loss?.lost), `seed ${seed}`).toEqual(new Set(truth));
    expect(anomalyTitleOf(data, first)).toBe('Acknowledged write lost');
    expect(buildHeadline(data).lead).toMatch(
      /^n1 acknowledged the write of \d+ to ., but later returned the older value \d+\. At least \d+ /,
    );
  }
  expect(violations).toBeGreaterThan(20);
});

it('does not call a write lost that was only late', async () => {
  const titles = new Set<string>();
  for (const seed of SEEDS) {
    const data = await played(seed, 'lag');
    for (const anomaly of data.verdict.anomalies) titles.add(anomalyTitleOf(data, anomaly));
    expect(diagnose(data).losses.lost.size, `seed ${seed}`).toBe(0);
  }
  expect([...titles]).toEqual(['Stale read']);
});

it.each([
  ['cas-register', 'write', 2, 1],
  ['set', 'add', [1, 2], [1]],
])('does not count a loss that one node shows while another has the write (%s)', async (model, f, newer, older) => {
  const lossVia = async (node: string, writer = 'n1') => {
    const steps = [
      ['n1', f, 1, null],
      [writer, f, 2, null],
      ['n1', 'read', null, newer],
      [node, 'read', null, older],
      [node, 'read', null, older],
    ] as const;
    const operations = steps.map(([via, name, value, result], index): Operation => {
      const times = { invokedAt: 10 * index, completedAt: 10 * index + 5 };
      return {
        index,
        process: 0,
        f: name,
        key: null,
        value,
        result,
        outcome: 'ok',
        error: null,
        node: via,
        ...times,
      };
    });
    const data = trialOfHistory('file', operations, await judgeWithFixedTiming(operations, model), {}, []);
    return data.verdict.anomalies.map((anomaly) => diagnoseAnomaly(data, anomaly).loss?.count ?? 0);
  };
  expect(await lossVia('n2')).toEqual([0]);
  expect(await lossVia('n2', 'n2')).toEqual([0]);
  expect(await lossVia('n1')).toEqual([1]);
});

it.each([4999, 5050, 5101])('names the kill nearest to the submit of a job that was never done (%i ms)', async (at) => {
  const data = await buildSequentialTrial({ model: 'jobs' }, ['submit', 1], ['submit', 2], ['read', null, [2]]);
  const faults = [
    fault(0, 'kill', ['worker1'], at, 5500, '', null),
    fault(1, 'disk', ['n1'], 5600, 5700, '', null),
    fault(2, 'kill', ['worker2'], 6500, 6600, '', null),
  ];
  const { lead: fact, details: more } = buildHeadline({ ...data, faults });
  expect(fact).toContain('1 acknowledged job was lost or still waiting for a retry');
  expect(more[0]).toMatch(/the kill of worker1\.$/);
});

it.each<[string, Call, (list: number[]) => Call]>([
  ['set', ['add', 1], (list) => ['read', null, list]],
  ['list-append', ['txn', [['append', 'x', 1]]], (list) => ['txn', [['r', 'x', list]]]],
])('without final reads, says that an element may be lost unless it came back (%s)', async (model, add, read) => {
  const told = async (last: number[]) =>
    describeTrialVerdict(await buildSequentialTrial({ model, cutShort: true }, add, read([]), read(last)));
  expect(await told([])).toMatch(/^Stale read or loss: .* may be lost/);
  expect(await told([1])).toMatch(/^Stale read: (?!.*lost)/);
});
