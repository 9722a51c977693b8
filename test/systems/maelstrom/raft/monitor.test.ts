import { describe, expect, it } from 'vitest';
import type { Reason } from '../../../../history/reasons/reason.ts';
import type { MessageBody } from '../../../../systems/maelstrom/message.ts';
import type { MaelstromOptions } from '../../../../systems/maelstrom/options.ts';
import { RaftMonitor } from '../../../../systems/maelstrom/raft/monitor.ts';
import type { SystemObserver } from '../../../../systems/running-system.ts';

function startMonitor(options: Partial<MaelstromOptions> = { raft: true }) {
  const seen = { violations: [] as string[], clues: [] as string[], failures: [] as string[] };
  const observer = {
    invariantBroken: ({ summary }) => void seen.violations.push(summary),
    clue: ({ summary }) => void seen.clues.push(summary),
    failure: ({ code }: Reason) => void seen.failures.push(code),
  } satisfies Partial<SystemObserver>;
  let now = 0;
  const place = { nodes: ['n0', 'n1', 'n2'], clock: { now: () => now, after: () => () => {} } };
  const raft = new RaftMonitor({ node: '', ...options }, observer as unknown as SystemObserver, place, () => {});
  const pass = (from: string, to: string, body: MessageBody): void => {
    raft.onSend({ from, message: { src: from, dest: to, body }, line: '', sentAt: ++now });
    if (raft.isRecognised) raft.onReceive(from, to, body);
  };
  return { ...seen, raft, pass };
}

type Dialect = readonly [
  ask: (term: number) => MessageBody,
  grant: (term: number) => MessageBody,
  append: (term: number) => MessageBody,
];

const PAPER: Dialect = [
  (term) => ({ type: 'RequestVote', term }),
  (term) => ({ type: 'RequestVoteResponse', term, voteGranted: true }),
  (term) => ({ type: 'AppendEntries', term }),
];
const ALL_FIELDS = { in_reply_to: 0, last_log_index: 0, prev_log_index: 0, vote_granted: false, success: false };
const DIALECTS: readonly (readonly [string, Dialect, Partial<MaelstromOptions>])[] = [
  ['the paper', PAPER, {}],
  [
    'snake case with message ids',
    [
      (term) => ({ type: 'request_vote', term, msg_id: term }),
      (term) => ({ type: 'request_vote_ok', vote_granted: true, in_reply_to: term }),
      (term) => ({ type: 'append_entries', term, msg_id: 99 }),
    ],
    {},
  ],
  [
    'wrapped fields, and replies of the same type',
    [
      (Term) => ({ type: 'raft.REQUEST-VOTE', args: { Term } }),
      (Term) => ({ type: 'raft.REQUEST-VOTE', reply: { Term, VoteGranted: true } }),
      (Term) => ({ type: 'raft.APPEND-ENTRIES-RPC', args: { Term } }),
    ],
    {},
  ],
  [
    'a term beside a payload',
    [
      (term) => ({ type: 'request_vote', term, payload: { last_log_index: 0 } }),
      (term) => ({ type: 'request_vote_res', term, payload: { vote_granted: true } }),
      (term) => ({ type: 'append_entries', term, payload: { prev_log_index: 0 } }),
    ],
    {},
  ],
  [
    'one structure for all messages',
    [
      (term) => ({ ...ALL_FIELDS, type: 'request_vote', term }),
      (term) => ({ ...ALL_FIELDS, type: 'request_vote_reply', term, vote_granted: true }),
      (term) => ({ ...ALL_FIELDS, type: 'append_entries', term }),
    ],
    {},
  ],
  [
    'names that the user sets',
    [
      (epoch) => ({ type: 'elect', epoch }),
      (epoch) => ({ type: 'elect_ok', epoch, yes: true }),
      (epoch) => ({ type: 'push', epoch }),
    ],
    { 'request-vote': 'elect', 'append-entries': 'push', 'term-field': 'epoch', 'granted-field': 'yes' },
  ],
];

describe("Raft's messages", () => {
  it.each(DIALECTS)('show roles and broken rules in the spelling of %s', (_, [ask, grant, append], options) => {
    const { raft, pass, violations } = startMonitor({ raft: true, ...options });
    pass('n1', 'n0', ask(16));
    expect(raft.statusOf('n1')?.role).toBe('candidate');
    expect(raft.statusOf('n0')?.role).toBe('follower');
    pass('n0', 'n1', grant(16));
    pass('n0', 'n1', grant(16));
    pass('n1', 'n0', append(16));
    expect([raft.statusOf('n1'), violations]).toMatchObject([{ role: 'leader', term: 16 }, []]);
    pass('n2', 'n0', ask(16));
    pass('n0', 'n2', grant(16));
    pass('n2', 'n0', append(16));
    expect(violations).toEqual([
      'n0 voted twice in term 16: for n1 and for n2',
      'two nodes sent AppendEntries for term 16: n1 and n2',
    ]);
    pass('n0', 'n1', ask(17));
    expect(raft.statusOf('n1')).toMatchObject({ role: 'follower', term: 17 });
  });

  it('give only clues without raft=true, and nothing with raft=false', () => {
    const usual = startMonitor({});
    const off = startMonitor({ raft: false });
    for (const { pass } of [usual, off]) for (const node of ['n1', 'n2']) pass(node, 'n0', PAPER[2](3));
    expect(usual).toMatchObject({ violations: [], clues: ['two nodes sent AppendEntries for term 3: n1 and n2'] });
    expect(off.clues).toEqual([]);
    expect(off.raft.statusOf('n1')).toBe(null);
  });

  it.each([
    ['a type of its own', { type: 'pre_vote' }, { type: 'pre_vote_res' }],
    ['a field in both', { type: 'request_vote', pre_vote: true }, { type: 'request_vote_res', pre_vote: true }],
    ['a flag of another name', { type: 'request_vote', dry_run: true }, { type: 'request_vote_res' }],
    ['a phase', { type: 'request_vote', phase: 'pre' }, { type: 'request_vote_res' }],
    ['a field in the request only', { type: 'request_vote', preVote: true }, { type: 'request_vote_res' }],
  ])('do not count a pre-vote that has %s', (_, request, reply) => {
    const { pass, violations } = startMonitor();
    pass('n1', 'n0', PAPER[0](4));
    for (const node of ['n1', 'n2']) {
      pass(node, 'n0', { ...request, term: 5 });
      pass('n0', node, { ...reply, term: 5, granted: true });
    }
    expect(violations).toEqual([]);
  });

  it('take neither a reply to AppendEntries for a leader, nor its success for a vote', () => {
    const { pass, violations } = startMonitor();
    pass('n2', 'n0', { type: 'request_vote', term: 2, msg_id: 1 });
    pass('n1', 'n0', { type: 'request_vote', term: 2, msg_id: 1 });
    pass('n0', 'n1', { type: 'request_vote_res', term: 2, vote_granted: true, in_reply_to: 1 });
    pass('n2', 'n0', { type: 'append_entries', term: 2, msg_id: 1 });
    for (const type of ['append_entries', 'append_entries_res'])
      pass('n0', 'n2', { type, term: 2, success: true, in_reply_to: 1 });
    expect(violations).toEqual([]);
  });

  it("count a candidate's vote for itself only if it wins", () => {
    const [ask, grant, append] = PAPER;
    const { pass, violations } = startMonitor();
    pass('n0', 'n2', ask(7));
    pass('n1', 'n0', ask(7));
    pass('n0', 'n1', grant(7));
    expect(violations).toEqual([]);
    pass('n0', 'n2', append(7));
    expect(violations).toEqual(['n0 voted twice in term 7: for itself and for n1']);
  });

  it('show a leader whom too few were asked to vote for, or too many refused', () => {
    const [ask, , append] = PAPER;
    const { pass, raft, violations } = startMonitor();
    pass('n0', 'n1', ask(1));
    pass('n0', 'n1', append(1));
    expect(violations).toEqual([]);
    pass('n0', 'n1', { ...ask(2), msg_id: 5 });
    pass('n1', 'n0', { type: 'vote', term: 2, granted: false, in_reply_to: 5 });
    raft.onSend({ from: 'n0', message: { src: 'n0', dest: 'n2', body: ask(2) }, line: '', sentAt: 0 });
    pass('n0', 'n1', append(2));
    expect(violations).toEqual(['n0 led term 2 with at most 1 of 3 votes']);
  });

  it('must be recognised if their rules are asked for', () => {
    const { pass, raft, failures } = startMonitor();
    pass('n1', 'n0', { type: 'gossip', term: 1 });
    raft.requireRecognition();
    expect(failures).toEqual(['raft-unrecognised']);
    const other = startMonitor();
    other.pass('n1', 'n0', PAPER[0](1));
    other.pass('n0', 'n1', { type: 'vote', term: 1, agree: true });
    other.pass('n1', 'n0', PAPER[2](1));
    other.raft.requireRecognition();
    expect(other.failures).toEqual(['raft-unrecognised']);
  });
});
