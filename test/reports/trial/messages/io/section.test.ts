import { describe, expect, it } from 'vitest';
import type { FaultPeriod } from '../../../../../diagnosis/faults/periods.ts';
import { undidMissedValue } from '../../../../../diagnosis/io/diagnose-events.ts';
import { parseFault } from '../../../../../history/fault-record.ts';
import type { IoEvent } from '../../../../../history/io-events.ts';
import { renderEventDiagram } from '../../../../../reports/trial/messages/io/section.ts';
import { createReportContext } from '../../../../../reports/trial/sentence/context.ts';
import type { TrialData } from '../../../../../reports/trial/trial-data.ts';
import { event, fault, status } from '../../../records.ts';
import { buildSequentialTrial } from '../../../small-trial.ts';

const MS = 1e6;
const VALUE = 7310014;

/** A send and its receive, a millisecond later. */
function transfer(ms: number, node: string, peer: string, bytes: string, connection = 1): object[] {
  const payload = { connection, offset: ms * 1000, length: bytes.length, bytes };
  return [
    { kind: 'send', at: ms * MS, node, peer, ...payload },
    { kind: 'receive', at: (ms + 1) * MS, node: peer, peer: node, ...payload },
  ];
}

const sync = (ms: number, fields = {}): object => ({ kind: 'sync', at: ms * MS, node: 'n1', file: 'wal', ...fields });
const write = (ms: number, bytes: string, fields = {}): object =>
  sync(ms, { kind: 'write', offset: 100, length: bytes.length, bytes, ...fields });
const kill = (ms: number, isPowerCut: boolean): object => ({ kind: 'kill', at: ms * MS, node: 'n1', isPowerCut });

const REQUEST = transfer(5000, 'client', 'n1', `put k1 ${VALUE}`);
const ANSWER = transfer(5099, 'n1', 'client', 'done');
const READ = [...transfer(6000, 'client', 'n1', 'get k1'), ...transfer(6099, 'n1', 'client', 'none')];
const COPY = write(5010, `${VALUE}`);
const VIA_N2 = [...transfer(5000, 'client', 'n2', `put k1 ${VALUE}`, 9), ...transfer(5099, 'n2', 'client', 'done', 9)];
const PARTITION = {
  ...parseFault({
    index: 0,
    kind: 'partition',
    targets: ['n2'],
    asked: {},
    effect: {},
    bit: true,
    startedAt: 4000 * MS,
    endedAt: 5500 * MS,
  }),
  evidence: { blockedLinks: ['n1>n2', 'n2>n1'] },
};

/** n1 acknowledges a write between 5 and 5.1 s, and a second later a read finds nothing. */
async function buildLostWrite(drafts: readonly object[], value = VALUE): Promise<TrialData> {
  const data = await buildSequentialTrial({ model: 'register' }, ['write', value], ['read', null]);
  const events = (drafts.flat() as IoEvent[]).map((draft, i) => ({
    ...('file' in draft && { end: { at: draft.at, after: i + 1 } }),
    ...draft,
    number: i + 1,
  }));
  return {
    ...data,
    trial: { ...data.trial, nodes: ['n1', 'n2', 'n3'] },
    operations: data.operations.map((operation) => ({ ...operation, key: 'k1' })),
    io: { events, total: events.length },
    repeat: [{ name: 'repro', command: 'ordeal repro small', expect: null }],
    logCommand: 'ordeal logs small',
  };
}

/** `text` and `rows` are what a reader sees without a click. */
function render(data: TrialData) {
  const [markup = ''] = renderEventDiagram(createReportContext(data))?.markup.split('<details><summary>Show') ?? [];
  const toText = (part: string): string =>
    part
      .replace(/<details>.*?<\/details>|<a .*?<\/a>|<\/p>/gs, ' ')
      .replace(/<[^>]*>/g, '')
      .replace(/\s+/g, ' ')
      .trim();
  return { markup, text: toText(markup), rows: markup.match(/<li .*?<\/li>/gs)?.map(toText) ?? [] };
}

describe('the path of a value', () => {
  it('shows an answer that left before the write ended, with the program’s own frames', async () => {
    const stack = [
      { function: 'os.(*File).Write', file: '/usr/lib/go/src/os/file.go', line: 1 },
      { function: 'example.org/db.(*Log).Save', file: '/src/raft.go', line: 249 },
    ];
    const unfinished = write(5010, '\x01\xbe\x8a\x6f\0', { end: null, stack });
    const noise = [transfer(5020, 'n1', 'n1', `${VALUE}`, 2), transfer(5030, 'n1', 'client', 'for another call')];
    const data = await buildLostWrite([sync(4000), REQUEST, unfinished, ...noise, ANSWER, kill(5200, false), READ]);
    const { rows, markup } = render(data);
    expect(rows.slice(0, -1)).toEqual([
      'client → n1 asks: write of 7310014 to k1 put k1 7310014',
      'n1 begins to write wal This write never finished. 01 be 8a 6f 00 (7310014, little-endian) Save raft.go:249',
      'n1 → client answers: write 7310014 ✓ done',
      'n1 is killed',
      'client → n1 asks: read of k1 get k1',
      'n1 → client answers: read → nothing none',
    ]);
    expect(markup).toContain('<mark>be 8a 6f 00</mark>');
    expect(markup).toContain('ordeal repro small --debug 4');
    expect(render({ ...data, logCommand: undefined }).markup).not.toContain('--debug');
  });

  it('shows a sync that came too early, and strikes out just the lost bytes, as text', async () => {
    const torn = write(5020, `${VALUE} <img>`, { lost: { at: 5200 * MS, ranges: [[108, 113]] } });
    const { text, markup } = render(await buildLostWrite([REQUEST, sync(5010), torn, ANSWER, kill(5200, true), READ]));
    expect(text).toMatch(/n1 syncs wal n1 writes wal .* undid 5 of its 13 bytes.*answers.*n1 loses power/);
    expect(markup).toContain('<mark>7310014</mark> <del>&lt;img&gt;</del>');
  });

  it('gives the end of a sync its own row if the answer overtook it', async () => {
    const slow = sync(5020, { end: { at: 5150 * MS, after: 6 } });
    const { text } = render(await buildLostWrite([REQUEST, write(5010, `${VALUE}`), slow, ANSWER, READ]));
    expect(text).toMatch(/n1 syncs wal .*answers: write.*n1 ends the sync #4/);
  });

  it('shows the first exchanges after a heal only if the value had not reached the node', async () => {
    const beats = (ms: number) => [...transfer(ms, 'n1', 'n3', 'beat', 3), ...transfer(ms + 2, 'n3', 'n1', 'beat', 3)];
    const healed = [...transfer(5600, 'n1', 'n2', 'I have 24', 2), ...transfer(5610, 'n2', 'n1', 'take 25', 2)];
    const renderAfter = async (...call: object[]) =>
      render({ ...(await buildLostWrite([...call, beats(5300), healed, beats(5700), READ])), faults: [PARTITION] });
    expect((await renderAfter(VIA_N2)).text).toMatch(/ends n1 → n2 I have 24 n2 → n1 take 25/);
    expect((await renderAfter(REQUEST, ANSWER)).text).not.toContain('take 25');
  });

  it('draws a message that a partition holds, and its delivery', async () => {
    const [sent = {}, read] = transfer(5200, 'n2', 'n1', `${VALUE}`, 2);
    const data = await buildLostWrite([VIA_N2, sent, { ...read, at: 5501 * MS }, READ]);
    const { text, markup } = render({ ...data, faults: [PARTITION] });
    expect(text).toMatch(/n2 → n1 held by the partition.*ends n1 reads #5 from n2/);
    expect(markup).toContain('class="barrier"');
  });

  it('shows what the node last received and logged, in true order, without polls or bystanders', async () => {
    const at = 6098 * MS;
    const [vote = {}, read] = transfer(6097, 'n2', 'n1', 'vote', 2);
    const stored = [REQUEST, COPY, sync(5020), transfer(5030, 'n1', 'n3', `${VALUE}`, 3), ANSWER];
    const election = [
      transfer(6050, 'n1', 'n2', 'elect me', 2),
      vote,
      { ...read, output: { at, first: 0, after: [14, 16, 16, 16, 17] } },
    ];
    const poll = transfer(6098, 'client', 'n1', 'status', 4);
    const data = await buildLostWrite([...stored, READ.slice(0, 2), ...election, poll, READ.slice(2)]);
    const logs = ['<b>won', 'poll 1', 'poll 2', 'poll 3', 'too late'].map((text) => ({
      at,
      node: 'n1',
      level: 'info' as const,
      text,
    }));
    const { rows, text } = render({ ...data, logs });
    expect(rows.slice(-6, -2)).toEqual([
      'n1 → n2 elect me',
      'n2 → n1 vote',
      'n1 logs: &lt;b&gt;won',
      'n1 logs: poll 3',
    ]);
    expect(text).not.toMatch(/n3|status|too late/);
  });

  it('works backwards from the end of the call if the answer made no event', async () => {
    const data = await buildLostWrite([COPY, sync(5020), transfer(6050, 'n2', 'n1', 'vote', 2)]);
    const { text } = render({ ...data, logs: [{ at: 6060 * MS, node: 'n1', level: 'info', text: 'won' }] });
    expect(text).toMatch(/It appears that n1 had synced.*vote n1 logs: won/);
  });

  it('follows a short value only beside its key, and says so', async () => {
    const events = [
      transfer(5000, 'client', 'n1', 'put k1 2'),
      write(5010, 'k16=2 k1=3 k2=4'),
      write(5020, 'k1=2'),
      ANSWER,
      READ,
    ];
    const { text } = render(await buildLostWrite(events, 2));
    expect(text).toMatch(/It appears that n1 wrote 2.*match by chance.*k1=2/);
    expect(text).not.toContain('k16');
  });

  it('says "not seen" of an encrypted value, and shows the events during its call', async () => {
    const events = [transfer(5000, 'client', 'n1', '\x17\x03'), write(5010, '\x01\x02'), ANSWER, READ];
    expect(render(await buildLostWrite(events)).text).toMatch(/7310014 was not seen.*probably asks.*writes wal 01 02/);
  });

  it.each([
    ['kill', 'is killed'],
    ['power', 'loses power'],
  ])('tells a %s from a crash, and has one row for simultaneous restarts', async (kind, words) => {
    const targets = ['n1', 'n2'];
    const restarts = targets.flatMap((node) => [
      event(0, node, 'started'),
      event(5.2, node, 'exited'),
      event(5.3, node, 'started'),
    ]);
    const { text } = render({
      ...(await buildLostWrite([VIA_N2, READ])),
      faults: [fault(kind, 5.2, 5.3, { targets })],
      nodeEvents: [...restarts, event(5.4, 'n1', 'exited'), event(5.5, 'n1', 'started')],
    });
    expect(text).toMatch(new RegExp(`n1 ${words}.*n1 and n2 restart.*n1 goes down.*n1 restarts`));
  });

  it('mentions polls only if roles were polled', async () => {
    const data = await buildLostWrite([REQUEST, ANSWER, READ]);
    expect(render(data).text).not.toContain('polled');
    expect(render({ ...data, nodeEvents: [status(1, 'n1', 'leader', 1, null)] }).text).toContain('Roles are polled');
  });

  it('says what the record left out', async () => {
    const data = await buildLostWrite([READ]);
    const { text } = render({ ...data, io: { events: data.io?.events ?? [], total: 904 } });
    expect(text).toMatch(/4 of 904 events.*Client 0 asks n1: write/);
  });

  it.each([
    ['crash', 'crash', 'get k1'],
    ['liveness', 'no-progress', 'none'],
  ] as const)('shows the last events and lost writes of a %s violation', async (violation, shape, last) => {
    const data = await buildLostWrite([write(5010, 'half', { end: null }), kill(5200, false), READ]);
    const fields = { violation, shape, core: [], culprit: null, at: 6010 * MS, facts: { nodes: ['n1'] } };
    const anomalies = data.verdict.anomalies.map((anomaly) => ({ ...anomaly, ...fields }));
    const { text, rows } = render({ ...data, verdict: { ...data.verdict, anomalies } });
    expect(text).toMatch(/^The events that led to it.*never finished.*n1 is killed/);
    expect(rows.at(-2)).toContain(last);
  });
});

describe('the fact above the path', () => {
  const end = (after: number, error?: string) => ({ end: { at: 5030 * MS, after, error } });
  const undo = (from: number) => write(5010, `${VALUE} tail`, { lost: { at: 5200 * MS, ranges: [[from, 112]] } });

  it.each<[string, object[], string]>([
    ['a sync', [COPY, sync(5020)], 'had synced 7310014 to wal, and still answered without it'],
    ['a later truncation', [COPY, sync(5020), sync(5040, { kind: 'truncate', newSize: 0 })], 'It truncated that file'],
    ['a sync of all files', [COPY, sync(5020, { file: '*' })], 'had synced'],
    ['O_DSYNC', [{ ...COPY, ...end(4) }, sync(5010, end(4))], 'had synced'],
    [
      'O_DSYNC on another write',
      [COPY, write(5015, 'head', { offset: 9000 }), sync(5015, { ofWrite: 4 })],
      'never synced it',
    ],
    ['a sync that overlaps the write', [{ ...COPY, ...end(4) }, sync(5020)], 'never synced it'],
    ['a sync by another node', [COPY, sync(5020, { node: 'n2' })], 'never synced it'],
    ['a sync of another file', [COPY, sync(5020, { file: 'index' })], 'synced only other paths'],
    ['a sync that ends after the answer', [COPY, sync(5020, end(9))], 'its sync had not ended when it answered'],
    ['a failed sync and its retry', [COPY, sync(5020, end(4, 'EIO')), sync(5040)], 'its sync failed'],
    ['a sync after an overwrite', [COPY, write(5015, 'other'), sync(5020)], 'was not seen to sync it'],
    ['a rename', [COPY, sync(5015, { kind: 'rename', to: 'db' }), sync(5020, { file: 'db' })], 'not seen to sync it'],
    ['a sync after a power cut', [undo(100), kill(5020, true), sync(5030)], 'lost power. A power cut undid'],
    ['a cut that spares the value', [undo(108), kill(5020, true)], 'never synced it before it lost power. client'],
    ['a mere kill', [COPY, kill(5020, false)], 'A kill keeps what was written'],
    ['a failed write', [{ ...COPY, ...end(3, 'ENOSPC') }, sync(5040)], 'its write to wal failed'],
    ['an unfinished write', [{ ...COPY, end: null }, kill(5020, false)], 'had not finished writing'],
    ['a mapped file', [sync(5020)], 'was not seen writing the value'],
  ])('is true of %s', async (_, events, fact) => {
    expect(render(await buildLostWrite([REQUEST, ...events, ANSWER, READ])).text).toContain(fact);
  });

  it('puts an undone write down to the power cut of its node and time', async () => {
    const data = await buildLostWrite([REQUEST, undo(100), ANSWER, kill(5200, true), READ]);
    const isBlamed = (node: string, ms: number): boolean =>
      undidMissedValue(data, {
        targets: [node],
        startedAt: ms * MS,
        endedAt: (ms + 100) * MS,
      } as unknown as FaultPeriod);
    expect({ own: isBlamed('n1', 5200), later: isBlamed('n1', 5600), elsewhere: isBlamed('n2', 5200) }).toEqual({
      own: true,
      later: false,
      elsewhere: false,
    });
  });

  it('does not take a sync that began after the acknowledgement for that of the write', async () => {
    const data = await buildLostWrite([REQUEST, COPY, ANSWER, sync(5150, { end: null }), kill(5200, true), READ]);
    expect(render(data).text).toContain('the write was acknowledged before n1 began any sync of it');
  });

  it('says "never" only if the record leaves no other way', async () => {
    const hello = transfer(4000, 'n2', 'n1', 'hello', 2);
    const late = transfer(6200, 'n2', 'n1', `${VALUE}`, 2);
    const renderWithGap = (data: TrialData) =>
      render({ ...data, io: { total: 99, events: data.io?.events.filter(({ at }) => at !== 5500 * MS) ?? [] } }).text;
    const cutOff = await buildLostWrite([hello, VIA_N2, sync(5500), READ, late]);
    const compressed = await buildLostWrite([hello, VIA_N2, transfer(5500, 'n2', 'n1', 'zip', 2), READ]);
    expect(render(cutOff).text).toMatch(/n1 never got 7310014 before it answered.*came 102 ms after/);
    expect(render(compressed).text).toContain('n1 was not seen to get');
    expect(renderWithGap(cutOff)).toContain('n1 was not seen to get');
    expect(renderWithGap(await buildLostWrite([REQUEST, COPY, ANSWER, sync(5500), READ]))).toContain(
      'not seen to sync',
    );
  });

  it('is hedged if another call carries the value, but no copy was synced or survived', async () => {
    const data = await buildLostWrite([REQUEST, undo(100), kill(5020, true), ANSWER, READ]);
    const rival = { ...data.operations[0]!, index: 2, f: 'cas', value: [VALUE, 1], outcome: 'fail' as const };
    expect(render({ ...data, operations: [...data.operations, rival] }).text).toContain(
      'It appears that n1 wrote 7310014 to wal, but never synced it',
    );
  });

  it('is left out if another call carries the value, or if no value is missing', async () => {
    const data = await buildLostWrite([REQUEST, COPY, sync(5020), ANSWER, READ]);
    const rival = { ...data.operations[0]!, index: 2, f: 'cas', value: [VALUE, 1], outcome: 'fail' as const };
    const anomalies = data.verdict.anomalies.map((anomaly) => ({ ...anomaly, shape: 'from-the-future' as const }));
    expect(render({ ...data, operations: [...data.operations, rival] }).text).not.toContain('had synced');
    expect(render({ ...data, verdict: { ...data.verdict, anomalies } }).text).not.toContain('without it');
  });
});
