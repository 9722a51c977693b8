import { describe, expect, it } from 'vitest';
import type { MessageBody } from '../../../../systems/maelstrom/message.ts';
import { CommitRules } from '../../../../systems/maelstrom/raft/commit-rules.ts';
import { RaftMonitor } from '../../../../systems/maelstrom/raft/monitor.ts';
import { RaftMessageParser } from '../../../../systems/maelstrom/raft/parser.ts';
import type { SystemObserver } from '../../../../systems/running-system.ts';
import { seriesLength } from '../../../series-length.ts';
import { drawDialect, NUMBERINGS } from './dialects.ts';
import { type Mistake, Model } from './model.ts';

type Numbering = keyof typeof NUMBERINGS;

function accusations(seed: number, numbering: Numbering, mistake?: Mistake): string[] {
  const reports: string[] = [];
  const observer: Partial<SystemObserver> = { clue: ({ summary }) => void reports.push(`seed ${seed}: ${summary}`) };
  const model = new Model(seed, mistake);
  const place = { nodes: model.servers.map(({ id }) => id), clock: { now: () => 0, after: () => () => {} } };
  const raft = new RaftMonitor({ node: '' }, observer as SystemObserver, place, () => {});
  const bodyOf = drawDialect(seed, numbering, mistake === undefined && seed % 2 === 0);
  for (const [sentAt, [event, packet]] of model.run().entries()) {
    const from = packet.from.id;
    const dest = packet.to.id;
    const body = bodyOf(packet);
    if (event === 'sent') raft.onSend({ from, message: { src: from, dest, body }, line: '', sentAt });
    else if (raft.isRecognised) raft.onReceive(from, dest, body);
  }
  return reports;
}

const SEEDS = Array.from({ length: 60 }, (_, at) => at);

describe.each(Object.keys(NUMBERINGS) as Numbering[])('with indexes %s', (numbering) => {
  it('no correct variant of Raft is accused', () => {
    const first = SEEDS.length * Object.keys(NUMBERINGS).indexOf(numbering);
    expect(
      SEEDS.slice(0, seriesLength({ suite: 12, nightly: SEEDS.length })).flatMap((seed) =>
        accusations(first + seed, numbering),
      ),
    ).toEqual([]);
  });
});

describe.each<Numbering>(['from 1', 'from 0', 'after an uncommitted placeholder'])('with indexes %s', (numbering) => {
  it.each<[Mistake, string]>([
    ['older term', 'of an older term'],
    ['term of the last entry', 'of an older term'],
    ['no majority', 'before a majority'],
    ['outdated leader', 'replaced entry'],
  ])('the mistake "%s" is named', (mistake, words) => {
    expect(SEEDS.some((seed) => accusations(seed, numbering, mistake).join().includes(words))).toBe(true);
  });
});

it.each([
  ['refuse', ['justified commit']],
  ['refuse, and then forward a request', ['justified commit']],
  ['refuse, lose their term, and accept', []],
])('in figure 8, if two followers get the old entry late and %s, the rules report %j', (reaction, expected) => {
  const broken = new Set<string>();
  const rules = new CommitRules((rule) => broken.add(rule));
  const parser = new RaftMessageParser({ node: '' });
  const send = (from: string, to: string, body: MessageBody) =>
    rules.onSend(parser.parse(body), { from, to, sentAt: 0 });
  /** Each entry is of term 1. Only `reached` get the request, and they reply in `replyTerm`. */
  function append(
    from: string,
    term: number,
    [previous = 0, count = 0, commit = 0]: number[],
    reached: string,
    replyTerm = term,
  ) {
    const entries = Array.from({ length: count }, () => ({ term: 1 }));
    const body = {
      type: 'append_entries',
      term,
      prev_index: previous,
      prev_term: Math.min(1, previous),
      entries,
      commit,
    };
    for (const to of 'abcde') send(from, to, body);
    for (const to of reached) {
      rules.onReceive(parser.parse(body), from, to);
      send(to, from, { type: 'append_entries_ok', term: replyTerm, success: replyTerm === term });
    }
  }
  append('a', 1, [0, 0, 0], 'bcde');
  append('a', 1, [0, 1, 0], 'bcde');
  append('a', 1, [1, 1, 1], 'b');
  append('e', 2, [1, 0, 1], 'cd');
  append('a', 1, [1, 1, 1], 'cd', 2);
  if (reaction.includes('forward')) send('c', 'e', { type: 'write' });
  if (reaction.includes('accept')) append('a', 1, [1, 1, 1], 'cd');
  append('a', 3, [1, 1, 1], 'bcd');
  append('a', 3, [2, 0, 2], 'b');
  expect([...broken]).toEqual(expected);
});
