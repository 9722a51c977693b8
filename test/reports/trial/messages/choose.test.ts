import { describe, expect, it } from 'vitest';
import { diagnose } from '../../../../diagnosis/diagnose.ts';
import { chooseMessages } from '../../../../reports/trial/messages/choose.ts';
import { carriesEntry } from '../../../../reports/trial/messages/content.ts';
import { findDecisiveMessages } from '../../../../reports/trial/messages/decisive.ts';
import { buildDiagramRows } from '../../../../reports/trial/messages/rows.ts';
import { renderRaftLogs } from '../../../../reports/trial/raft/logs.ts';
import { createReportContext } from '../../../../reports/trial/sentence/context.ts';
import { anomaly, fault, message, status, textOf, trialWith } from '../../records.ts';

describe('the decisive messages of an election', () => {
  const granted = { granted: true };
  const messages = [
    { ...message(1, 'n5', 'n1', granted), term: 2 },
    message(2, 'n4', 'n1', { granted: false }),
    message(3, 'n2', 'n1', granted),
    message(4, 'n3', 'n1', granted),
    message(5, 'n6', 'n1', granted),
  ];
  const candidate = {
    node: 'n1',
    isUp: true,
    role: 'leader',
    term: 3,
    commit: 1,
    lastIndex: 3,
    lastTerm: 3,
    from: 1,
    terms: [1, 1, 3],
  };
  const counted = ['n1 counts the vote of n2', 'n1 counts the vote of n3'];

  it.each([
    { terms: [1, 1], notes: counted },
    { terms: [1, 1, 3], notes: counted },
    { terms: [1, 1, 1], notes: ['n2 votes for a log that ends at entry 2; its own ends at entry 3'] },
    { terms: [2], notes: ['n2 votes for a log that ends in term 1; its own ends in term 2'] },
  ])('are its wrong votes, or else all votes, if a voter has the log $terms', async ({ terms, notes }) => {
    const voter = { ...candidate, node: 'n2', terms, lastIndex: terms.length, lastTerm: terms.at(-1)! };
    const facts = { invariant: 'leader completeness', term: 3, logs: [candidate, voter] };
    const data = await trialWith({
      messages,
      nodeEvents: [status(4, 'n1', 'leader', 3)],
      verdict: { anomalies: [anomaly(4, { facts })] },
    });
    expect([...findDecisiveMessages(data, diagnose(data).focus).values()].map(({ note }) => note)).toEqual(notes);
  });

  it('stand beside logs that mark the committed entries', () => {
    const picture = renderRaftLogs(anomaly(4, { facts: { logs: [candidate], index: 1 } }));
    expect(picture?.markup.match(/(?<=class="entry )[^"]*/g)).toEqual(['term-1 committed', 'term-1', 'term-3']);
  });
});

it('the diagram is about the latest election before the anomaly, then those of its term and its nodes', async () => {
  const nodeEvents = ['n2', 'n1', 'n3', 'n2', 'n3'].map((node, at) => status(at + 1, node, 'leader', at + 1));
  const data = await trialWith({
    nodeEvents: [...nodeEvents, status(4.2, 'n2', 'leader', 4)],
    verdict: { anomalies: [anomaly(4.5, { facts: { term: 1, nodes: ['n1'] } })] },
  });
  expect(diagnose(data).focus.elections.map(({ at }) => at / 1e9)).toEqual([4, 1, 2]);
});

it('without an anomaly, it shows distinct messages until a second after the first effective fault', async () => {
  const { focus } = diagnose(await trialWith({ faults: [fault('kill', 1, 2, { bit: false }), fault('kill', 4, 9)] }));
  const heartbeats = [1, 2, 3, 4, 5, 6].map((at) => message(at, 'n1', 'n2', { seq: at }));
  expect(chooseMessages(heartbeats, [], focus, 9)).toEqual([heartbeats[0], heartbeats[4]]);
  expect(chooseMessages(heartbeats, [], focus, 1)).toEqual([heartbeats[4]]);
});

it('a reply is shown with the request that has its id', async () => {
  const request = message(1, 'n1', 'n2', { msg_id: 1 });
  const reply = message(4, 'n2', 'n1', { in_reply_to: 1 });
  const all = [
    request,
    message(2, 'n1', 'n2', { msg_id: 2 }),
    message(3, 'n3', 'n2', { msg_id: 1 }),
    reply,
    message(5, 'n1', 'n2', { msg_id: 1 }),
  ];
  const { focus } = diagnose(await trialWith({}));
  expect(chooseMessages(all, [], focus, 2, [reply])).toEqual([request, reply]);
});

it.each([{ entries: ['a', 'b'] }, { entries: 2 }, { entries: '2 items' }])(
  'a message carries the entries after its previous index, given as $entries',
  ({ entries }) => {
    const append = message(1, 'n1', 'n2', { prev_log_term: 1, prev_log_index: 4, entries });
    expect([4, 5, 6, 7].filter((index) => carriesEntry(append, index))).toEqual([5, 6]);
  },
);

it('the rows tell duplicates, losses, faults and changes of leader in order of time', async () => {
  const first = message(1, 'n1', 'n2');
  const messages = [
    first,
    { ...first, arrivedAt: 3e9 },
    { ...message(6, 'n1', 'n2'), arrivedAt: null, detail: { loss: 'cut' } },
  ];
  const data = await trialWith({
    messages,
    faults: [fault('partition', 5, 9), fault('clock', 2, 3, { bit: false })],
    nodeEvents: [status(0, 'n1', 'leader', 3), status(4, 'n1', 'follower', 4)],
  });
  expect(
    buildDiagramRows(createReportContext(data), diagnose(data).focus, messages, ['n1', 'n2'], new Map()).map(
      ({ caption: words }) => textOf(words),
    ),
  ).toEqual([
    'n1 → n2 vote term 3',
    'n1 → n2 vote term 3 a duplicate; sent 2 s earlier',
    'n1 steps down term 4',
    'The partition of n1 begins',
    'n1 → n2 vote term 3 never arrived (the link was cut)',
  ]);
});
