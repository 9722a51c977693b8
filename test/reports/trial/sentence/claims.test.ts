/** Sentences that once said more than the record showed. */

import { describe, expect, it } from 'vitest';
import type { Coverage } from '../../../../checker/verdict.ts';
import { diagnose } from '../../../../diagnosis/diagnose.ts';
import type { WriteEvent } from '../../../../history/io-events.ts';
import type { Json } from '../../../../history/operation.ts';
import { toFaultEntries } from '../../../../reports/log/entries.ts';
import { chooseTimeScale } from '../../../../reports/times.ts';
import { displayedKindOf } from '../../../../reports/trial/sentence/anomaly-sentence.ts';
import { createSentenceContext } from '../../../../reports/trial/sentence/context.ts';
import { describePowerLoss } from '../../../../reports/trial/sentence/power-loss.ts';
import { summarizeVerdict } from '../../../../reports/trial/sentence/short-verdict.ts';
import { describeSituation } from '../../../../reports/trial/sentence/situation.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import { chooseDefaultStop } from '../../../../series/debug/default-stop.ts';
import { symptomsOf } from '../../../../series/identity/fingerprint.ts';
import { event, fault, operation, read, status, trialWith } from '../../records.ts';

const NODES = ['n1', 'n2', 'n3'];
const write = operation(2, 'write', 7310002);
const LOST = [write, read(8, null), read(9, null, 'n2')];
const RESTARTS = NODES.flatMap((node) => [event(2.25, node, 'exited'), event(3, node, 'started')]);

function cutPower(asked: Json = {}) {
  const lost = { files: [{ path: 'wal', bytes: 57, syncs: 9, syncedAgoMs: 151 }] };
  const effect = NODES.map((node) => ({ node, at: 2.251e9, lost }));
  return { faults: [fault('power', 2.099, 4, { targets: NODES, asked, effect })], nodeEvents: RESTARTS };
}

describe('a write that is missing after a restart', () => {
  it('is lost if the final reads miss it', async () => {
    expect(summarizeVerdict(await trialWith({ operations: LOST, ...cutPower() }))).toEqual({
      title: 'Acknowledged write lost',
      sentence: expect.stringMatching(/^n1 acknowledged the write of 7310002 to k, but (n. )?later found nothing\.$/),
    });
  });

  it('is a stale read if a later read has it', async () => {
    const data = await trialWith({ operations: [operation(1, 'write', 1), read(3, null, 'n2'), read(4, 1, 'n2')] });
    expect(summarizeVerdict(data).title).toBe('Stale read');
  });

  it('is not said to have survived if it is lost after a stale read', async () => {
    const stale = [operation(1, 'write', 1), read(3, null, 'n2'), read(4, 1, 'n2')];
    const data = await trialWith({ operations: [...stale, read(8, null), read(9, null)] });
    expect(diagnose(data).anomalies.map((anomaly) => displayedKindOf(data, anomaly))).toMatchObject([
      { title: 'Acknowledged write lost' },
      { title: 'Stale read', meaning: expect.not.stringContaining('not lost') },
    ]);
  });

  it('is only not found if its key is overwritten before them', async () => {
    const data = await trialWith({ operations: [...LOST, operation(10, 'write', 3), read(11, 3)], ...cutPower() });
    expect(describeTrialVerdict(data)).toMatch(/^Acknowledged write not found: (?!.*lost)/);
  });
});

it('a proved loss names the trial and stops the debugger', async () => {
  const unproved = [
    operation(0, 'write', 1),
    read(15, null),
    read(16, null, 'n2'),
    operation(17, 'write', 3),
    read(18, 3),
  ];
  const data = await trialWith({
    operations: [...unproved.map((call) => ({ ...call, key: 'a' })), ...LOST],
    ...cutPower(),
  });
  expect(diagnose(data).primary?.key).toBe('k');
  expect(symptomsOf(data)[0]?.title).toBe('Acknowledged write lost');
  expect(chooseDefaultStop(data)).toMatchObject({ answerTo: { f: 'read', key: 'k' } });
});

it("a script's own calls go before a loss among Ordeal's probes", async () => {
  const scripted = [operation(10, 'write', 1), read(11, null), read(12, 1)].map((call) => ({ ...call, key: 'a' }));
  const coverage = { load: { firstScripted: LOST.length, ran: scripted.length } } as Coverage;
  const data = await trialWith({ operations: [...LOST, ...scripted], verdict: { coverage } });
  expect(diagnose(data).primary?.key).toBe('a');
});

it.each([
  { later: [status(3, 'n1', 'leader', 21, null)], says: '(n1, follower in term 12 → leader in term 21)' },
  { later: [status(3, 'n1', 'follower', 12, { addedAtEnd: true })], says: '(n1, follower, term 12)' },
  { later: [], says: '(n1, follower in term 12 → unknown)' },
  { later: [event(3, 'n1', 'paused')], says: '(n1, follower in term 12 → unknown)' },
  { later: [...RESTARTS, status(4, 'n1', 'follower', 12, null)], says: '(n1, follower in term 12 → down)' },
  {
    detail: { voters: NODES },
    later: [status(2.2, 'n1', 'leader', 21, { voters: NODES })],
    says: '(n1, follower, term 12)',
  },
])('a polled role holds only between two polls that agree (case %#)', async ({ detail = null, later, says }) => {
  const nodeEvents = [status(0, 'n1', 'follower', 12, detail), ...later];
  expect(describeTrialVerdict(await trialWith({ operations: LOST, nodeEvents }))).toContain(says);
});

it('a power cut has one time, and the stall before it is named', async () => {
  const { faults, nodeEvents } = cutPower({ drawn: { holdNs: 151e6 } });
  const earlierCrashPoint = fault('kill', 1, 1.5, { asked: { struckAt: 1e9 } });
  const data = await trialWith({ operations: LOST, faults: [earlierCrashPoint, ...faults], nodeEvents });
  expect(describeTrialVerdict(data)).toMatch(
    /150 ms before the power cut of n1, n2 and n3\. Ordeal had stalled syncs since 2\.099 s\.$/,
  );
  expect(describePowerLoss(data)).toEqual([
    'The power cut at 2.250 s dropped unsynced data, which may be unrelated: n1, n2 and n3 lost 57 bytes of wal.',
  ]);
  expect(toFaultEntries(diagnose(data).periods).slice(1)).toMatchObject([
    { at: 2.099e9, text: 'sync stall of n1, n2 and n3, for 151 ms' },
    { at: 2.25e9, text: 'power cut of n1, n2 and n3, for 750 ms' },
  ]);
});

function writeFile(file: string, lostFrom?: number): WriteEvent {
  const payload = { offset: 100, length: 20, bytes: 'k=7310002 j=7310005\n' };
  const lost = lostFrom === undefined ? {} : { lost: { at: 2.25e9, ranges: [[lostFrom, 120] as const] } };
  return { kind: 'write', number: 1, at: 2.05e9, node: 'n1', file, end: { at: 2.05e9, after: 1 }, ...payload, ...lost };
}

it.each([
  { what: 'its lost bytes held the value', events: [writeFile('wal', 100)], isNamed: true },
  { what: 'it lost only the bytes after the value', events: [writeFile('wal', 110)], isNamed: false },
  { what: 'another file kept the value', events: [writeFile('wal', 100), writeFile('data')], isNamed: false },
  { what: 'the value was not seen', events: [], isNamed: false },
])('a file is the cause if $what: $isNamed', async ({ events, isNamed }) => {
  const crashPoint = { node: 'n1', call: 'send', when: 'after', peer: 'clients', unsynced: ['index', 'wal'] };
  const data = await trialWith({
    operations: LOST,
    ...cutPower({ struckAt: 2.25e9, crashPoint }),
    io: { events, total: 2 },
  });
  expect({
    crashPoint: describeTrialVerdict(data).match(/before it synced `(\w+)`/)?.[1],
    list: describePowerLoss(data).join().includes('held the value: wal on n1'),
  }).toEqual({ crashPoint: isNamed ? 'wal' : undefined, list: isNamed });
});

const partition = (from: number, to: number, summary: string) => fault('partition', from, to, { asked: { summary } });

it('two partitions are told apart', async () => {
  const data = await trialWith({
    operations: LOST,
    faults: [partition(1, 3, '{n2} | {n1,n3}'), partition(4, 6, '{n1} | {n2,n3}')],
  });
  const facts = describeSituation(createSentenceContext(data, diagnose(data).primary!), chooseTimeScale(20e9, data));
  expect(describeTrialVerdict(data)).toContain('during the partition {n2} | {n1,n3}');
  expect(facts.join()).toContain('Another partition {n1} | {n2,n3} began after the write');
});
