import { beforeAll, describe, expect, test } from 'vitest';
import { ANOMALY_KINDS, KIND_NAMES, kindOf } from '../../../../checker/explain/kinds.ts';
import type { Anomaly, AnomalyShape } from '../../../../checker/verdict.ts';
import type { NodeEvent } from '../../../../history/trial-records.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../../../../reports/trial/trial-data.ts';
import { fault } from '../../cluster-model.ts';
import { broken, invariant, passing, splitBrain, staleRead, unknown, vacuous, withVerdict } from '../../fixtures.ts';
import { editFault } from '../../records.ts';

const MS = 1e6;

describe('the sentence of a violation', () => {
  test('describes a stale read with who, when, where, and the fault that was active', async () => {
    expect(describeTrialVerdict(await staleRead())).toBe(
      "Stale read: client 3's read of k77 from 8.409 to 8.412 s (via n2, leader, term 4) returned 12, although client 1's write of 15 (n1, leader, term 5) had been acknowledged 310 ms before the read began. The read ran during the partition {n2} | {n1,n3,n4,n5}.",
    );
  });

  test('describes two compare-and-sets that succeeded on one value', async () => {
    expect(describeTrialVerdict(await splitBrain())).toBe(
      "Two compare-and-sets from one value: client 901's compare-and-set 3→4 on lock from 4.806 to 4.809 s (via n1, leader, term 7) and client 902's compare-and-set 3→5 on lock from 4.813 to 4.816 s (via n3, leader, term 8) both replaced the same value. Client 902's compare-and-set ran during the partition {n1,n2} | {n3,n4,n5}.",
    );
  });

  test('leads with what clients saw, and names a violated invariant as its cause', async () => {
    expect(describeTrialVerdict(await invariant())).toMatch(
      /^Two compare-and-sets from one value: .*\. Cause: n1 and n3 were both leader of term 8\./,
    );
  });

  test('names a violated invariant that no client noticed', async () => {
    const data = await invariant();
    expect(
      describeTrialVerdict(withVerdict(data, { ...data.verdict, anomalies: data.verdict.anomalies.slice(0, 1) })),
    ).toBe(
      'Two leaders in one term: n1 and n3 were both leader of term 8, at 4.814 s. This was during the partition {n1,n2} | {n3,n4,n5}.',
    );
  });
});

describe('anomalies without operations or with missing facts', () => {
  let base: TrialData;
  beforeAll(async () => {
    base = await splitBrain();
  });
  const one = (shape: AnomalyShape, facts: Anomaly['facts'], core: readonly number[] = []): string => {
    const anomaly: Anomaly = {
      violation: shape === 'crash' ? 'crash' : shape === 'no-progress' ? 'liveness' : 'linearizability',
      shape,
      key: core.length > 0 ? 'lock' : null,
      core,
      confirmedBy: null,
      culprit: null,
      at: 7000 * MS,
      argument: [],
      facts,
    };
    return describeTrialVerdict(withVerdict(base, { ...base.verdict, outcome: 'violation', anomalies: [anomaly] }));
  };

  test('a lack of progress is given with its start and duration', () => {
    expect(one('no-progress', { waitedNs: 5e9, healedAt: 6200 * MS })).toBe(
      'No progress: no client was served within 5 s after healing had ended at 6.200 s. This came after the partition {n1,n2} | {n3,n4,n5}.',
    );
  });

  test('a system anomaly is given with its start time', () => {
    expect(
      one('no-progress', { summary: 'no write was acknowledged by {n3,n4,n5}', withinNs: 1e9, sinceNs: 4200 * MS }),
    ).toBe(
      'No progress: no write was acknowledged by {n3,n4,n5} within 1 s after 4.200 s. This was during the partition {n1,n2} | {n3,n4,n5}.',
    );
  });

  test("a bound already in the oracle's text is not repeated, and node names are unchanged", () => {
    const sentence = one('cut-off-leader', {
      summary: 'n1 still led term 3, although it had heard from no majority for 0.990 s',
      boundNs: 990 * MS,
      waitedNs: 990 * MS,
    });
    expect(sentence).toMatch(/ for 0\.990 s, at 7\.000 s\. /);
    expect(sentence).not.toContain('within');
    expect(sentence).toMatch(/^[^:]+: n1 still led term 3, /);
  });

  test('a crash gives its reason', () => {
    expect(one('crash', { reason: 'node n4 exited unexpectedly (exit code 7): out of disk', detail: null })).toBe(
      'Crash: node n4 exited unexpectedly (exit code 7): out of disk, at 7.000 s. The partition {n1,n2} | {n3,n4,n5} had ended 1 s earlier.',
    );
  });

  test('the fallback sentence says how many operations have no valid order', () => {
    const core = base.operations.filter((operation) => operation.key === 'lock').map((operation) => operation.index);
    expect(one('no-order', {}, core)).toMatch(
      /^No possible order: no order of these 6 operations on lock, from 3\.900 to /,
    );
  });

  test('every shape has a sentence of its own even when its facts are missing, and never claims a cause', () => {
    const core = base.operations.filter((operation) => operation.key === 'lock').map((operation) => operation.index);
    const culprit = core.at(-1) ?? null;
    for (const shape of KIND_NAMES as readonly AnomalyShape[]) {
      const anomaly: Anomaly = {
        violation: 'linearizability',
        shape,
        key: 'lock',
        core,
        confirmedBy: null,
        culprit,
        at: 4900 * MS,
        argument: [],
        facts: {},
      };
      const sentence = describeTrialVerdict(
        withVerdict(base, { ...base.verdict, outcome: 'violation', anomalies: [anomaly] }),
      );
      expect(sentence.startsWith(`${ANOMALY_KINDS[shape].title}: `)).toBe(true);
      expect(sentence).not.toMatch(/undefined|NaN|null|because|caused|due to/);
      expect(kindOf(anomaly).meaning.length).toBeGreaterThan(20);
    }
  });

  test.each([
    ['as Ordeal restarts the node', 6900, 'Ordeal was restarting it after'],
    ['of a node that started before the fault', 100, 'This was during'],
  ])('a crash %s is told as such', (_, startedMs, words) => {
    const effect = { whileItLasted: { restarted: [{ served: false }] } };
    const faults = [editFault(fault(0, 'disk', ['n2'], 6000, 7001, 'disk of n2 full', null), { effect })];
    const nodeEvents = [
      { ...(base.nodeEvents[0] as NodeEvent), node: 'n2', kind: 'started' as const, at: startedMs * MS },
    ];
    const facts = { reason: 'n2 ended', detail: { node: 'n2' } };
    const anomalies = [
      { ...(base.verdict.anomalies[0] as Anomaly), shape: 'crash' as const, facts, core: [], at: 7000 * MS },
    ];
    expect(describeTrialVerdict({ ...withVerdict(base, { ...base.verdict, anomalies }), faults, nodeEvents })).toBe(
      `Crash: n2 ended, at 7.000 s. ${words} the disk fault (disk of n2 full).`,
    );
  });

  test('a fault without effect is left out, and three faults are listed as two plus "one more"', () => {
    const faults = [fault(0, 'pause', ['n1'], 6000, 8000, 'n1 paused (leader)', null, false)];
    const anomalies = [
      {
        ...(base.verdict.anomalies[0] as Anomaly),
        shape: 'crash' as const,
        facts: { reason: 'n2 ended' },
        core: [],
        at: 7000 * MS,
      },
    ];
    const violation = { ...base.verdict, anomalies };
    expect(describeTrialVerdict({ ...withVerdict(base, violation), faults })).toBe('Crash: n2 ended, at 7.000 s.');
    const three = ['n1', 'n2', 'n3'].map((node, i) => fault(i, 'kill', [node], 6000, 8000, `${node} killed`, null));
    expect(describeTrialVerdict({ ...withVerdict(base, violation), faults: three })).toContain(
      'during the kill of n1, the kill of n2 and 1 other fault',
    );
  });
});

describe('the sentence of other outcomes', () => {
  test('says what was proved, what is open, or why nothing is known', async () => {
    expect(describeTrialVerdict(await passing())).toMatch(
      /^Pass: no inconsistency found in [\d,]+ operations on 12 keys, with 4 faults that took effect\.$/,
    );
    expect(describeTrialVerdict(await unknown())).toBe(
      'Unknown: the checker could not decide keys k3 and k9: out of time after 30 s, 61 unknown outcomes on this key. No inconsistency was found on the other 10 keys.',
    );
    expect(describeTrialVerdict(await vacuous())).toMatch(/^Vacuous: no two operations on one key overlapped; /);
    expect(describeTrialVerdict(await broken())).toMatch(
      /^Broken: the test itself failed, which says nothing about the system: n4 ended by itself/,
    );
  });
});
