import { describe, expect, it } from 'vitest';
import { diagnose, diagnoseAnomaly } from '../../../../diagnosis/diagnose.ts';
import { selectFaults } from '../../../../diagnosis/faults/anomaly-faults.ts';
import type { Need } from '../../../../diagnosis/faults/needed.ts';
import { renderProofSection } from '../../../../reports/trial/first-screen/proof.ts';
import { describeNeeds } from '../../../../reports/trial/sentence/blame.ts';
import { createSentenceContext } from '../../../../reports/trial/sentence/context.ts';
import { describePowerLoss } from '../../../../reports/trial/sentence/power-loss.ts';
import { summarizeAnomaly, summarizeVerdict } from '../../../../reports/trial/sentence/short-verdict.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../../../../reports/trial/trial-data.ts';
import { anomaly, fault, operation, read, textOf, trialWith } from '../../records.ts';

const KILL = { kind: 'kill' };
const LOST = [operation(2, 'write', 1), read(8, null), read(9, null, 'n2')];
const cutAt = (at: number, site: string) =>
  fault('power', at, at + 0.5, {
    asked: { struckAt: at * 1e9, crashPoint: { node: 'n1', call: 'sync', site } },
    effect: [{ node: 'n1', at: at * 1e9, lost: { directoryChanges: 1 } }],
  });
const FAULTS = [cutAt(1, 'sync a'), fault('partition', 1.8, 9), cutAt(3, 'sync b'), cutAt(5, 'sync c')];
const needing = (...needs: Need[]) =>
  trialWith({ operations: LOST, faults: FAULTS, verdict: { blame: { needs, runs: 3 } } });
const readProof = (data: TrialData) => textOf(renderProofSection(createSentenceContext(data, diagnose(data).primary!)));

it.each<[string, Need[]]>([
  ['no fault', []],
  ['2 kills and a partition', [KILL, { kind: 'partition' }, KILL]],
  ['a kill (cache) and an unreliable network', [{ kind: 'kill:cache' }, { kind: 'background:network' }]],
  ['a kill at an answer that follows a write, and another kill', [KILL, { ...KILL, site: 'answer after write' }]],
  [
    'a power cut at a sync of the data folder that follows a rename to log during recovery',
    [{ kind: 'power', site: 'sync . after rename log in recovery' }],
  ],
])('needs are worded as "%s"', (text, needs) => expect(describeNeeds({ needs })).toBe(text));

describe('after an experiment', () => {
  it.each<[Need[], number[]]>([
    [[{ ...KILL, index: 3, site: 'sync a' }], [3]],
    [[{ ...KILL, site: 'sync a' }], [0]],
    [[KILL], [2]],
    [
      [KILL, { ...KILL, site: 'sync b' }],
      [2, 3],
    ],
    [[{ kind: 'partition' }], [1]],
  ])('the needs %j stand for the faults %j', async (needs, indexes) => {
    const data = await needing(...needs);
    const { faults } = diagnoseAnomaly(data, diagnose(data).primary!);
    expect(selectFaults(faults, 'needed').map(({ index }) => index)).toEqual(indexes);
  });

  it('no fault is named if none is needed', async () => {
    const data = await needing();
    for (const text of [summarizeVerdict(data).sentence, describeTrialVerdict(data)])
      expect(text).toMatch(/this needs no fault\.$/);
    expect(readProof(data)).not.toMatch(/power|partition/i);
    expect(summarizeAnomaly(data, anomaly(9)).sentence).not.toContain('needs');
  });

  it('dropped data is listed only if a kill was not enough', async () => {
    const data = await needing({ ...KILL, site: 'sync c' });
    expect(summarizeVerdict(data).sentence).toMatch(/needs a kill at a sync of c, but no power cut\.$/);
    expect(readProof(data)).not.toMatch(/dropped|partition|At 3/i);
    expect(readProof(await needing({ kind: 'power', index: 3 }))).toContain('at 5.000 s dropped unsynced data:');
  });
});

describe('without an experiment', () => {
  it('faults appear only below the headline', async () => {
    const data = await trialWith({ operations: LOST, faults: FAULTS });
    expect(summarizeVerdict(data).sentence).not.toMatch(/power|partition|fault/);
    expect(readProof(data)).toContain('The write was acknowledged during the partition');
  });

  const early = [operation(0, 'write', 1), read(0.2, null), read(0.4, 1)].map((call) => ({ ...call, key: 'a' }));
  const late = [operation(2, 'write', 1), read(8, null), read(9, 1)];
  it.each([
    [/This came before any fault\.$/, early, 1],
    [/The same anomaly came at 0\.\d+ s, before any fault\.$/, [...early, ...late], 1],
    [/earlier\.$/, [...early, ...late], 0.25],
    [/found nothing\.$/, [...early, ...LOST], 1],
  ])('a case before the first fault counts if it is of the same kind: %s', async (ending, operations, faultAt) => {
    expect(summarizeVerdict(await trialWith({ operations, faults: [fault('pause', faultAt, 7)] })).sentence).toMatch(
      ending,
    );
  });
});

it.each([
  [2.05e9, true],
  [3.5e9, false],
])('a write at %d that a cut undid was left unsynced by a kill: %s', async (at, isHinted) => {
  const lost = { at: 5e9, ranges: [[0, 1] as const] };
  const write = {
    number: 1,
    at,
    node: 'n1',
    file: 'log',
    end: { at, after: 1 },
    offset: 0,
    length: 1,
    bytes: 'x',
    lost,
  };
  const data = await trialWith({
    operations: [operation(2, 'write', 1, { outcome: 'info' }), read(4, 1), read(8, null)],
    faults: [fault('kill', 2.08, 3), cutAt(5, 'sync c')],
    io: { events: [{ kind: 'write', ...write }], total: 1 },
  });
  expect(describePowerLoss(data).join().includes('before the kill at 2.080 s')).toBe(isHinted);
});
