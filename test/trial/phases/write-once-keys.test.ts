import { beforeAll, describe, expect, it } from 'vitest';
import { isReadOnlyOperation } from '../../../history/declarations/questions.ts';
import { parseFault } from '../../../history/fault-record.ts';
import { groupByKey } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import { WriteOnceChecks } from '../../../trial/phases/write-once-checks.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { selectMainPhase } from '../../../trial/verdict/figures.ts';
import { hasSurvivingWrites } from '../../../trial/verdict/surviving-writes.ts';
import { operation } from '../../history/formats/text.ts';
import { editFault } from '../../reports/records.ts';

const asked = { target: 'leader', order: ['n1', 'n2', 'n3'] };
const schedule = [1000, 5000].map((atMs) => ({ kind: 'kill', at: atMs * MS, durationNs: 3000 * MS, asked }));
const BASE = { seed: 1, world: 'simulator', nodes: 3, clients: 9, keys: 200, ratePerSecond: 30, timeMs: 9000 };

describe.each(['register', 'kv'])('the write-once keys of %s', (workload) => {
  const fields = { ...BASE, workload, schedule, writeOnceKeys: true, followLeader: true };
  let trial: Awaited<ReturnType<typeof simulateTrial>>;
  beforeAll(async () => {
    trial = await simulateTrial(parseSpec(fields));
  });

  it('take one write, and are read after each later failover and at the end', () => {
    const { recording, faults, drive } = trial;
    const byKey = groupByKey(
      recording.operations.filter(({ key, outcome }) => key?.length === 7 && outcome !== 'fail'),
    );
    expect(byKey.size).toBeGreaterThanOrEqual(10);
    for (const ofKey of byKey.values()) {
      const [write, ...others] = ofKey.filter((each) => !isReadOnlyOperation(each));
      expect(others).toEqual([]);
      expect(ofKey.at(-1)?.invokedAt).toBeGreaterThan(drive!.healedAt);
      if (write?.outcome !== 'ok') continue;
      for (const { startedAt, endedAt } of faults.filter((fault) => fault.startedAt > write.completedAt!))
        expect(ofKey.some(({ invokedAt }) => invokedAt > startedAt && invokedAt < endedAt!)).toBe(true);
    }
  });

  it('let a trial pass with few overlaps, and the pass says so', async () => {
    expect(trial.verdict.outcome).toBe('pass');
    expect(trial.verdict.coverage?.allowedGaps).toContain('hardly any operations overlapped');
    const pauses = schedule.map((fault) => ({ ...fault, kind: 'pause' }));
    for (const without of [{ writeOnceKeys: false, schedule: pauses }, { schedule: [] }])
      expect((await simulateTrial(parseSpec({ ...fields, ...without }))).verdict.outcome).toBe('vacuous');
  });

  it('are used alike if the spec lists its operations', async () => {
    const listed = await simulateTrial(parseSpec({ ...fields, operations: trial.drive!.performed }));
    expect(listed.recording.operations).toEqual(trial.recording.operations);
  });

  it('are allowed in a script', () => {
    const { recording, drive } = trial;
    const script = selectMainPhase(recording.operations, drive!).map(({ f, key, value, node }, at) => {
      return { at, client: drive!.performed[at]![0], node, f, key, value };
    });
    expect(parseSpec({ ...fields, script }).script).toHaveLength(script.length);
  });
});

it.each(['register', 'kv', 'set', 'list-append'])(
  'one client of %s tests durability across a kill',
  async (workload) => {
    const { verdict } = await simulateTrial(parseSpec({ ...BASE, workload, schedule, clients: 1, keys: 8 }));
    expect(verdict.outcome).toBe('pass');
    expect(verdict.coverage?.allowedGaps).toContain('hardly any operations overlapped');
  },
);

it('if no leader is reported, the keys are read through the next node that takes a change', () => {
  const checks = new WriteOnceChecks(() => null);
  checks.onChange('n1');
  checks.beginWrite('n1', { f: 'write', key: 'k7', value: 1 })({
    outcome: 'ok',
    result: null,
    error: null,
    node: 'n1',
  });
  expect(checks.takeUnreadKey('n1')).toBeUndefined();
  for (const [deposed, next] of [
    ['n1', 'n2'],
    ['n2', 'n1'],
  ] as const) {
    checks.onFault({ index: 0, targets: [deposed], endedAt: null });
    checks.onChange(next);
    expect(checks.takeUnreadKey(deposed)).toBeUndefined();
    expect(checks.takeUnreadKey(next)).toBe('k7');
  }
});

it('each outage deletes one key that is older than the outage before it', () => {
  const checks = new WriteOnceChecks(() => null);
  for (const key of ['k1', 'k2', 'k3', 'k4'])
    checks.beginWrite('n1', { f: 'write', key, value: 1 })({ outcome: 'ok', result: null, error: null, node: 'n1' });
  const runOutage = () =>
    [null, 1].flatMap((endedAt) =>
      [0, 1].flatMap((index) => {
        checks.onFault({ index, targets: [], endedAt });
        return checks.takeKeyToDelete() ?? [];
      }),
    );
  expect([runOutage(), runOutage(), runOutage(), runOutage()]).toEqual([[], ['k2'], ['k4'], []]);
});

describe('a key shows that a write survived', () => {
  const kill = parseFault({
    index: 0,
    kind: 'kill',
    targets: [],
    startedAt: 10,
    endedAt: 20,
    asked: null,
    effect: null,
    bit: true,
  });
  const write = { f: 'write', value: 1 };
  const read = { result: 1, invokedAt: 30, completedAt: 35 };
  const onThreeKeys = (calls: Partial<Operation>[]) =>
    ['k1', 'k2', 'k3'].flatMap((key) => calls.map((call) => operation({ ...call, key })));

  it('if it is read back across a fault', () => {
    expect(hasSurvivingWrites(onThreeKeys([write, read]), [kill])).toBe(true);
  });

  it.each<[string, Partial<Operation>[], object]>([
    ['the fault had no effect', [write, read], { bit: false }],
    ['the fault only added latency', [write, read], { kind: 'slow' }],
    ['the write came after the fault', [{ ...write, completedAt: 25 }, read], {}],
    ['the read began before the fault', [write, { ...read, invokedAt: 7 }], {}],
    [
      'the read began while the crash waited for its point',
      [write, { ...read, invokedAt: 12 }],
      { asked: { struckAt: 15 } },
    ],
    ['the write came between the crash and the restart', [{ ...write, completedAt: 15 }, read], {}],
    ['the write was not acknowledged', [{ ...write, outcome: 'info' }, read], {}],
    ['the read found nothing, as a weak model allows', [write, { ...read, result: null }], {}],
    ['it may have been written again', [write, { ...write, outcome: 'info' }, read], {}],
  ])('unless %s', (_, calls, fault) => {
    expect(hasSurvivingWrites(onThreeKeys(calls), [editFault(kill, fault)])).toBe(false);
  });
});
