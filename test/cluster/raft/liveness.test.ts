/** Bugs that affect only liveness, each with a scenario that the correct core handles. */

import { describe, expect, it } from 'vitest';
import { BUGS, rulesFor } from '../../../cluster/bugs/catalogue.ts';
import { CORRECT_RULES, type RaftRules } from '../../../cluster/raft/rules.ts';
import type { RaftNodeId } from '../../../cluster/raft/types.ts';
import { Cluster, type ClusterOptions, UNITS_PER_TICK } from './cluster.ts';

const TICKS = UNITS_PER_TICK;

/** A scenario; returns whether the cluster is healthy at the end. */
interface Situation {
  readonly bug: string;
  readonly story: string;
  /** Safeguards that would mask the bug. They are disabled in the correct core too. */
  readonly without?: Partial<RaftRules>;
  readonly isWell: (start: (options: ClusterOptions) => Cluster) => boolean;
}

function commits(cluster: Cluster, nodes: readonly RaftNodeId[], units: number): boolean {
  const before = cluster.invariants.committed;
  for (let i = 0; i < units / 20; i++) {
    for (const node of nodes) cluster.propose(node);
    cluster.run(20);
  }
  return cluster.invariants.committed > before + 1;
}

const SITUATIONS: readonly Situation[] = [
  {
    bug: 'timer-reset-on-any-vote',
    story: 'a candidate with an outdated log does not keep the only possible leader from campaigning',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], timeoutTicks: { A: 15, B: 10, C: 10 } });
      cluster.crash('C');
      cluster.elect(['B']);
      cluster.run(10 * TICKS);
      cluster.crash('B');
      cluster.restart('C');
      // C times out first, but lacks the entries that A and B committed.
      cluster.run(200 * TICKS);
      return cluster.leader() === 'A';
    },
  },
  {
    bug: 'timer-reset-on-stale-append',
    // With CheckQuorum, a deposed leader steps down too soon to block elections permanently.
    without: { checkQuorum: false },
    story: 'a deposed leader that can send but not receive does not block an election',
    isWell: (start) => {
      const cluster = start({
        founders: ['A', 'B', 'C', 'D', 'E'],
        timeoutTicks: { A: 12, C: 14, B: 20, D: 24, E: 28 },
      });
      cluster.elect(['A']);
      cluster.partition(['A'], ['B', 'C', 'D', 'E']);
      cluster.until(() => cluster.leader() === 'C', 3000, 'the election of C');
      cluster.run(10 * TICKS);
      cluster.crash('C');
      cluster.blocked = (_from, to) => to === 'A';
      cluster.run(100 * TICKS);
      return cluster.leader() === 'B';
    },
  },
  {
    bug: 'vote-keeps-timer',
    story: 'voters give their candidate time to announce its victory',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], timeoutTicks: { A: 11, B: 15, C: 19 } });
      cluster.blocked = (_from, _to, message) => message.type === 'append';
      cluster.run(20 * TICKS);
      return cluster.leader() === 'A' && cluster.raft('B').inspect().term === 1;
    },
  },
  {
    bug: 'rejected-append-keeps-timer',
    story: 'a lagging follower keeps following a leader that it hears',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], timeoutTicks: { A: 10, B: 19, C: 12 } });
      cluster.elect(['A']);
      cluster.run(11 * TICKS);
      // C misses an entry, so it rejects the next heartbeats, and its rejections are lost.
      let hasCampaigned = false;
      cluster.blocked = (from, to, message) => {
        hasCampaigned ||= message.type === 'pre-vote';
        return from === 'C' || (to === 'C' && message.type === 'append' && message.entries.length > 0);
      };
      cluster.propose('A');
      cluster.run(60 * TICKS);
      return !hasCampaigned;
    },
  },
  {
    bug: 'candidate-skips-prevote',
    story: 'a candidate that was cut off for long returns without a change of term',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], timeoutTicks: { A: 15, B: 60, C: 11 } });
      cluster.until(() => cluster.raft('C').inspect().role === 'candidate');
      cluster.partition(['A', 'B'], ['C']);
      cluster.run(100 * TICKS);
      const { term } = cluster.raft('A').inspect();
      cluster.heal();
      cluster.run(50 * TICKS);
      return cluster.raft('A').inspect().term === term;
    },
  },
  {
    bug: 'reply-term-ignored',
    story: 'a node that returns with a higher term gets a leader again',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], timeoutTicks: { A: 11, B: 15, C: 20 } });
      cluster.elect(['A']);
      cluster.run(10 * TICKS);
      // C raises its term, but its requests for votes are lost.
      cluster.blocked = (from) => from === 'C';
      cluster.after('A', (raft) => raft.transferLeadership('C'));
      cluster.run(20 * TICKS);
      cluster.heal();
      cluster.run(100 * TICKS);
      return cluster.raft('C').inspect().leader !== null;
    },
  },
  {
    bug: 'first-heartbeat-late',
    story: 'the followers learn of a new leader within a tick',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], heartbeatTicks: 5, timeoutTicks: { A: 11, B: 15, C: 20 } });
      cluster.until(() => cluster.raft('A').inspect().role === 'leader');
      cluster.run(TICKS);
      return cluster.raft('B').inspect().leader === 'A';
    },
  },
  {
    bug: 'fixed-timeouts',
    story: 'nodes that start at the same instant elect a leader all the same',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'] });
      cluster.run(200 * TICKS);
      return cluster.leader() !== null;
    },
  },
  {
    bug: 'no-prevote',
    story: 'a node that was cut off for long returns without a change of term',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], timeoutTicks: { A: 11, B: 60, C: 15 } });
      const leader = cluster.elect();
      const { term } = cluster.raft(leader).inspect();
      cluster.partition(['A', 'B'], ['C']);
      cluster.run(100 * TICKS);
      cluster.heal();
      cluster.run(50 * TICKS);
      return cluster.raft(leader).inspect().term === term && cluster.leader() === leader;
    },
  },
  {
    bug: 'no-check-quorum',
    story: 'a leader that can send but not receive steps down',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], timeoutTicks: { A: 11, B: 15, C: 20 } });
      cluster.elect(['A']);
      cluster.blocked = (_from, to) => to === 'A';
      return commits(cluster, ['B', 'C'], 100 * TICKS);
    },
  },
  {
    bug: 'candidate-ignores-append',
    // With PreVote its next attempt fails quietly, and it follows after all.
    without: { preVote: false },
    story: 'the loser of two candidates follows the winner',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], timeoutTicks: { A: 12, B: 60, C: 12 } });
      // A's request reaches B first; C's is late.
      cluster.blocked = (from, to, message) => message.type === 'vote' && (from === 'C' || to === 'C');
      cluster.until(() => cluster.leader() === 'A', 1000, 'the election of A');
      cluster.heal();
      cluster.run(100 * TICKS);
      return cluster.leader() === 'A' && cluster.raft('A').inspect().term === 1;
    },
  },
  {
    bug: 'commit-stops-at-old-term',
    story: 'a new leader commits the uncommitted tail of its log',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], timeoutTicks: { A: 11, B: 20, C: 40 } });
      cluster.elect(['A']);
      cluster.blocked = (_from, to) => to === 'A';
      cluster.propose('A');
      cluster.run(5 * TICKS);
      cluster.crash('A');
      cluster.heal();
      cluster.run(60 * TICKS);
      return commits(cluster, ['B'], 50 * TICKS);
    },
  },
  {
    bug: 'removed-server-disrupts',
    story: 'a removed node that goes on campaigning deposes nobody',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], timeoutTicks: { A: 11, B: 60, C: 15 } });
      cluster.elect(['A']);
      cluster.partition(['A', 'B'], ['C']);
      cluster.after('A', (raft) => raft.proposeMembership({ voters: ['A', 'B'], learners: [] }));
      cluster.run(20 * TICKS);
      cluster.heal();
      cluster.run(100 * TICKS);
      return cluster.leader() === 'A' && cluster.raft('A').inspect().term === 1;
    },
  },
  {
    bug: 'large-entry-never-sent',
    story: 'an entry that is larger than a message commits',
    isWell: (start) => {
      const cluster = start({ founders: ['A', 'B', 'C'], limits: { appendBytesMax: 200 } });
      const leader = cluster.elect();
      cluster.propose(leader, 'x'.repeat(200));
      return commits(cluster, [leader], 20 * TICKS);
    },
  },
  {
    bug: 'learner-campaigns',
    story: 'a new learner that loses its leader asks for no votes',
    isWell: (start) => {
      const cluster = start({
        founders: ['A', 'B', 'C'],
        joiners: ['D'],
        timeoutTicks: { A: 11, B: 20, C: 40, D: 15 },
      });
      cluster.elect(['A']);
      cluster.partition(['A', 'D'], ['B', 'C']);
      cluster.after('A', (raft) => raft.proposeMembership({ voters: ['A', 'B', 'C'], learners: ['D'] }));
      let hasAsked = false;
      cluster.onSend = (from, _to, { type }) => {
        hasAsked ||= from === 'D' && type === 'pre-vote';
      };
      cluster.run(100 * TICKS);
      return !hasAsked;
    },
  },
  {
    bug: 'joint-never-left',
    story: 'a new leader leaves a joint membership that its predecessor committed',
    isWell: (start) => {
      const limits = { appendEntriesMax: 1, inflightMax: 1 };
      const cluster = start({ founders: ['A', 'B', 'C', 'D'], limits, timeoutTicks: { A: 11, B: 20, C: 40, D: 40 } });
      cluster.elect(['A']);
      cluster.run(10 * TICKS);
      cluster.after('A', (raft) => raft.proposeMembership({ voters: ['A', 'B', 'C'], learners: [] }));
      // These entries tell B of the commit before the new membership reaches it.
      for (let i = 0; i < 5; i++) cluster.propose('A');
      const b = cluster.raft('B').inspect();
      cluster.until(() => b.membership.outgoing !== null && b.commit >= b.membershipIndex);
      cluster.crash('A');
      cluster.run(100 * TICKS);
      return b.membership.outgoing === null;
    },
  },
];

describe.each(SITUATIONS)('$bug', ({ bug, story, without, isWell }) => {
  it(`breaks the expectation that ${story}`, () => {
    const under = (rules: RaftRules): boolean =>
      isWell((options) => new Cluster({ ...options, rules: { ...rules, ...without } }));
    expect(under(CORRECT_RULES)).toBe(true);
    expect(under(rulesFor([bug]).raft)).toBe(false);
  });
});

it('every liveness-only bug in the core has a scenario', () => {
  const expected = BUGS.filter((bug) => bug.raft !== undefined && bug.breaks.join() === 'liveness');
  expect(SITUATIONS.map(({ bug }) => bug).sort()).toEqual(expected.map((bug) => bug.name).sort());
});

describe('a membership change', () => {
  it('is abandoned if a new voter never catches up, and that node stays a learner', () => {
    const cluster = new Cluster({ founders: ['A', 'B', 'C'], joiners: ['D'] });
    const leader = cluster.elect();
    cluster.crash('D');
    cluster.after(leader, (raft) => raft.proposeMembership({ voters: ['A', 'B', 'C', 'D'], learners: [] }));
    const again = (): unknown =>
      cluster.after(leader, (raft) => raft.proposeMembership({ voters: ['A', 'B', 'C'], learners: [] }));
    cluster.run(100 * TICKS);
    expect(again()).toMatchObject({ accepted: false, refusal: 'change-in-progress' });
    cluster.run(300 * TICKS);
    expect(cluster.marks.get('change-abandoned')).toBe(1);
    expect(cluster.raft(leader).inspect().membership).toMatchObject({ learners: ['D'] });
    expect(again()).toMatchObject({ accepted: true });
    cluster.run(20 * TICKS);
    expect(cluster.raft(leader).inspect().membership).toEqual({
      voters: ['A', 'B', 'C'],
      outgoing: null,
      learners: [],
    });
  });
});
