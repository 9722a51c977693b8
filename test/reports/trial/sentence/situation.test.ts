import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Anomaly } from '../../../../checker/verdict.ts';
import { diagnose } from '../../../../diagnosis/diagnose.ts';
import { findSplitBrain } from '../../../../diagnosis/nodes/minority-leaders.ts';
import { findPartitionAt } from '../../../../diagnosis/nodes/partition-sides.ts';
import { parseFault } from '../../../../history/fault-record.ts';
import type { Json, Operation } from '../../../../history/operation.ts';
import type { FaultRecord, NodeEvent } from '../../../../history/trial-records.ts';
import { SECONDS } from '../../../../reports/times.ts';
import { renderReport } from '../../../../reports/trial/report.ts';
import { createSentenceContext } from '../../../../reports/trial/sentence/context.ts';
import { chooseAnomalyScale } from '../../../../reports/trial/sentence/precision.ts';
import { describeMinorityLeader, describeSituation } from '../../../../reports/trial/sentence/situation.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import { type TrialData, trialOfHistory } from '../../../../reports/trial/trial-data.ts';
import { judgeWithFixedTiming } from '../../fixtures.ts';
import { editFault } from '../../records.ts';

const NODES = ['n1', 'n2', 'n3', 'n4'];

/** [client, f, value, result, node, from ns, to ns] of one key. */
type Row = readonly [number, string, Json, Json, string, number, number];

function ofKey(key: string, rows: readonly Row[]): Omit<Operation, 'index'>[] {
  return rows.map(([process, f, value, result, node, invokedAt, completedAt]) => ({
    process,
    f,
    key,
    value,
    outcome: 'ok',
    result,
    error: null,
    invokedAt,
    completedAt,
    node,
  }));
}

async function trial(
  drafts: readonly Omit<Operation, 'index'>[],
  faults: readonly FaultRecord[],
  nodeEvents: readonly NodeEvent[] = [],
): Promise<TrialData> {
  const operations = [...drafts].sort((a, b) => a.invokedAt - b.invokedAt).map((one, index) => ({ index, ...one }));
  const data = trialOfHistory('t', operations, await judgeWithFixedTiming(operations), {}, []);
  return { ...data, faults, nodeEvents, trial: { ...data.trial, nodes: NODES, durationNs: 20e9 } };
}

function partition(from: number, to: number | null, blockedLinks: readonly string[], bit = true): FaultRecord {
  return parseFault({
    index: 0,
    kind: 'partition',
    targets: ['n2', 'n3'],
    startedAt: from,
    endedAt: to,
    asked: { summary: '{n2,n3} | {n1,n4}' },
    effect: { atBegin: { blockedLinks } },
    bit,
  });
}

/** All links between two groups, both ways. */
function between(a: readonly string[], b: readonly string[]): string[] {
  return a.flatMap((one) => b.flatMap((other) => [`${one}>${other}`, `${other}>${one}`]));
}

const HALVES = between(['n2', 'n3'], ['n1', 'n4']);

function kill(from: number, to: number | null, served: boolean): FaultRecord {
  return parseFault({
    index: 0,
    kind: 'kill',
    targets: NODES,
    startedAt: from,
    endedAt: to,
    asked: { summary: 'all' },
    effect: { whileItLasted: { restarted: NODES.map(() => ({ served })) } },
    bit: true,
  });
}

function status(node: string, at: number, role: string, term: number): NodeEvent {
  return {
    at,
    node,
    kind: 'status',
    role,
    term,
    commitIndex: null,
    appliedIndex: null,
    detail: { voters: ['n1', 'n3', 'n4'] },
  };
}

function facts(data: TrialData): readonly string[] {
  const anomaly = diagnose(data).anomalies[0] as Anomaly;
  return describeSituation(createSentenceContext(data, anomaly), chooseAnomalyScale(data, anomaly));
}

const MISSED: readonly Row[] = [
  [1, 'write', 14, null, 'n3', 1.0e9, 1.1e9],
  [2, 'read', null, null, 'n4', 1.3e9, 1.4e9],
];

describe('the line of facts', () => {
  test("gives each node's side of a partition, and whether that side has a majority of voters", async () => {
    const plain = await trial(ofKey('k', MISSED), [partition(0.5e9, 2e9, HALVES)]);
    expect(facts(plain)).toEqual([
      'n3, which acknowledged the write, was on the side {n2,n3}: 2 of 4 nodes, not a majority.',
      'n4, which answered the read, was on the side {n1,n4}: 2 of 4 nodes, not a majority.',
    ]);
    const told = await trial(
      ofKey('k', MISSED),
      [partition(0.5e9, 2e9, HALVES)],
      [status('n3', 0.9e9, 'leader', 2), status('n4', 0.9e9, 'follower', 3)],
    );
    expect(facts(told)).toEqual([
      'n3, which acknowledged the write, was in term 2, on the side {n2,n3}: 1 of 3 voters, not a majority.',
      'n4, which answered the read, was in term 3, on the side {n1,n4}: 2 of 3 voters, a majority.',
    ]);
  });

  test('reports a leader elected without a reachable majority, unless it may have been elected earlier', async () => {
    const before = status('n3', 0.4e9, 'follower', 1);
    const elected = async (...events: readonly NodeEvent[]): Promise<readonly string[]> => {
      const data = await trial(ofKey('k', MISSED), [partition(0.5e9, 2e9, HALVES)], events);
      return findSplitBrain(data, createSentenceContext(data, diagnose(data).anomalies[0] as Anomaly).witnesses).map(
        (one) => describeMinorityLeader(one, SECONDS),
      );
    };
    const leads = status('n3', 0.9e9, 'leader', 2);
    expect(await elected(before, leads)).toEqual([
      'n3 became leader of term 2 at 0.900 s with at most 1 of 3 voters reachable; 2 are needed (split brain). It acknowledged 1 change in the next 1.1 s.',
    ]);
    expect(await elected(leads)).toEqual([]);
    expect(await elected(before, status('n3', 0.55e9, 'leader', 2))).toEqual([]);
    expect(await elected(before, leads, status('n3', 1.05e9, 'follower', 3))).toEqual([]);
    expect(await elected(before, status('n4', 0.9e9, 'leader', 2))).toEqual([]);
  });

  test('shows a split brain as a warning', async () => {
    const events = [
      status('n4', 0.3e9, 'leader', 1),
      status('n3', 0.4e9, 'follower', 1),
      status('n3', 0.9e9, 'leader', 2),
    ];
    const page = renderReport(await trial(ofKey('k', MISSED), [partition(0.5e9, 2e9, HALVES)], events));
    expect(page).toContain(
      '<p class="meaning grave">n3 became leader of term 2 at 0.900 s with at most 1 of 3 voters reachable',
    );
  });

  test('omits sides that the evidence does not prove', async () => {
    const ring = ['n1>n2', 'n2>n1', 'n3>n4', 'n4>n3'];
    for (const fault of [
      partition(0.5e9, 2e9, ring),
      partition(0.5e9, 2e9, HALVES.slice(1)),
      partition(0.5e9, 2e9, HALVES, false),
    ])
      expect(facts(await trial(ofKey('k', MISSED), [fault]))).toEqual([]);
    // It began while the read was under way: the answer may be from before.
    expect(facts(await trial(ofKey('k', MISSED), [partition(1.35e9, 2e9, HALVES)]))).toEqual([]);
  });

  test('finds the sides of any clean partition, and none if one link differs', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(2), { minLength: 4, maxLength: 4 }), fc.nat(11), (groups, wrong) => {
        const all = NODES.flatMap((a) => NODES.filter((b) => a !== b).map((b) => `${a}>${b}`));
        const side = (node: string): number => groups[NODES.indexOf(node)] ?? 0;
        const links = all.filter((link) => side(link.slice(0, 2)) !== side(link.slice(3)));
        const data = trialOfHistory('t', [], { reasons: [], anomalies: [] } as never, {}, []);
        const of = (blocked: readonly string[]): readonly (readonly string[])[] | null =>
          findPartitionAt({ ...data, faults: [partition(0, null, blocked)], trial: { ...data.trial, nodes: NODES } }, 1)
            ?.sides ?? null;
        const expected = [...new Set(groups)].map((group) => NODES.filter((node) => side(node) === group));
        expect(of(links)).toEqual(expected.length > 1 ? expected : null);
        const other = all[wrong] as string;
        expect(of(links.includes(other) ? links.filter((link) => link !== other) : [...links, other])).toBeNull();
      }),
    );
  });

  test('reports a kill of all nodes after the write, with enough digits to show the order', async () => {
    const rows: readonly Row[] = [
      [1, 'write', 35, null, 'n3', 5.6e9, 5_747_123_282],
      [2, 'read', null, null, 'n4', 8_860_099_951, 9_640_337_187],
    ];
    expect(facts(await trial(ofKey('k', rows), [kill(5_747_357_220, 9_562_721_173, true)]))).toEqual([
      'All four nodes were killed after the write was acknowledged (acknowledged at 5.7471 s, kill at 5.7474 s), and were serving again by 9.5627 s.',
    ]);
    const unserved = await trial(ofKey('k', rows), [kill(5_747_357_220, 9_562_721_173, false)]);
    expect(facts(unserved).join()).not.toContain('serving again');
    const ofTwo = { ...unserved, trial: { ...unserved.trial, nodes: ['n3', 'n4'] } };
    expect(facts(ofTwo).join()).toContain('Both nodes were killed');
    // A disk hang precedes the kill, so a write acknowledged between the two still counts as before the kill.
    const hung = kill(5.7e9, 9_562_721_173, true);
    const held = editFault(hung, {
      asked: { summary: 'all killed 100 ms after their disks hung', drawn: { holdNs: 100e6 } },
    });
    const exits = NODES.map((node, i) => ({ ...status(node, 5.81e9 + i, 'follower', 1), kind: 'exited' as const }));
    const told = facts(await trial(ofKey('k', rows), [held], exits));
    expect(told[0]).toContain('(acknowledged at 5.747 s, kill at 5.810 s), and were serving again by');
    // A program's disk cannot hang, whatever was drawn.
    const plain = editFault(held, { asked: { drawn: held.params, summary: 'all killed', disksHung: false } });
    expect(facts(await trial(ofKey('k', rows), [plain], exits))).toEqual([]);
    // The kill came before the acknowledgement, so it is not mentioned.
    expect(facts(await trial(ofKey('k', rows), [kill(5.7e9, 9e9, true)]))).toEqual([]);
  });
});

describe('the times of a sentence', () => {
  test('are precise enough to recompute the stated interval', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 2e9 }), fc.integer({ min: 1, max: 1e6 }), async (gap, length) => {
        const acknowledged = 6_006_088_711;
        const from = acknowledged + gap;
        const data = await trial(
          ofKey('k', [
            [1, 'write', 91, null, 'n3', 5.4e9, acknowledged],
            [2, 'read', null, null, 'n4', from, from + length],
          ]),
          [],
        );
        const match = /from ([\d.]+) to ([\d.]+) s /.exec(describeTrialVerdict(data));
        expect(match?.[1]).not.toBe(match?.[2]);
        const scale = chooseAnomalyScale(data, data.verdict.anomalies[0] as Anomaly);
        const shown = Number(match?.[1]) - Number((acknowledged / 1e9).toFixed(scale.decimals));
        expect(Math.abs(shown * 1e9 - gap)).toBeLessThanOrEqual(gap / 100 + 1);
      }),
      { numRuns: 40 },
    );
  });
});

describe('the primary anomaly', () => {
  const missing = (key: string, acknowledged: number, from: number, node: string): Omit<Operation, 'index'>[] =>
    ofKey(key, [
      [key.charCodeAt(1), 'write', 7, null, 'n3', acknowledged - 1e6, acknowledged],
      [key.charCodeAt(1) + 20, 'read', null, null, node, from, from + 1e6],
    ]);
  const keyOf = (data: TrialData): string | null | undefined => diagnose(data).anomalies[0]?.key;

  test('is chosen by these criteria in order: write acknowledged well before the fault, oldest write, answered by a leader', async () => {
    const events = [status('n1', 0, 'follower', 3), status('n4', 0, 'leader', 3)];
    const late = missing('k1', 4.99e9, 12.9e9, 'n4');
    const early = missing('k2', 2e9, 4e9, 'n1');
    expect(keyOf(await trial([...late, ...early], [kill(5e9, 9e9, true)]))).toBe('k2');
    expect(keyOf(await trial([...late, ...early], []))).toBe('k1');
    const byFollower = missing('k1', 2e9, 4.1e9, 'n1');
    const byLeader = missing('k2', 2e9, 4e9, 'n4');
    expect(keyOf(await trial([...byFollower, ...byLeader], [], events))).toBe('k2');
  });

  test('is preferably one whose node kept its role from call to response', async () => {
    const events = [
      status('n1', 0, 'leader', 3),
      status('n1', 9.0005e9, 'follower', 4),
      status('n4', 0, 'follower', 3),
    ];
    const woken = missing('k1', 2e9, 9e9, 'n1');
    const steady = missing('k2', 2e9, 4e9, 'n4');
    expect(keyOf(await trial([...woken, ...steady], [], events))).toBe('k2');
    expect(keyOf(await trial([...woken, ...steady], [], events.slice(2)))).toBe('k1');
  });

  test('does not hide the others, which the page counts by kind', async () => {
    const data = await trial([...missing('k1', 2e9, 2.1e9, 'n1'), ...missing('k2', 2e9, 4e9, 'n1')], []);
    expect(diagnose(data).anomalies.map(({ key }) => key)).toEqual(['k2', 'k1']);
    expect(renderReport(data)).toContain('One other anomaly</a> in this history: 1 × Acknowledged write not found');
  });
});
