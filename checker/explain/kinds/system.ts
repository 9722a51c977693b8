/**
 * Anomalies observed in the system itself, not in its responses to clients. The detector describes each one in
 * `facts.summary`.
 */

import type { AnomalyFacts } from '../../../history/schemas/anomaly-facts.ts';
import { defineKind } from './kind.ts';

const describeFromSummary = (_: unknown, { summary, reason, message }: AnomalyFacts): string =>
  String(summary ?? reason ?? message ?? 'no details were recorded').replace(/[.\s]+$/, '');

export const SYSTEM_KINDS = {
  invariant: defineKind({
    title: 'Broken invariant',
    meaning: 'This property of the protocol must hold at all times. Without it clients can lose data.',
    roles: [],
    sentence: describeFromSummary,
  }),
  'no-progress': defineKind({
    title: 'No progress',
    meaning: 'Faults may stop a cluster. Once they are healed, it must take reads and writes again, as it did before.',
    roles: [],
    sentence: (_, facts) => (facts.summary === undefined ? 'no client was served' : describeFromSummary(_, facts)),
  }),
  'no-failover': defineKind({
    title: 'Majority did not serve',
    meaning: 'The store promises to serve while a minority of its nodes is down or cut off. The healthy nodes did not.',
    roles: [],
    sentence: describeFromSummary,
  }),
  unreadable: defineKind({
    title: 'Unreadable data',
    meaning: 'The store serves again, but fails to read data that it had acknowledged.',
    roles: [],
    sentence: describeFromSummary,
  }),
  'needless-election': defineKind({
    title: 'Needless election',
    meaning:
      'A leader whose heartbeats reach a majority must stay leader. This one was replaced, and clients had to wait.',
    roles: [],
    sentence: describeFromSummary,
  }),
  'disrupted-leader': defineKind({
    title: 'Leader deposed by a removed node',
    meaning: 'A node that is no longer a member must not be able to depose a healthy leader. This one did.',
    roles: [],
    sentence: describeFromSummary,
  }),
  'cut-off-leader': defineKind({
    title: 'Leader without a majority',
    meaning: 'A leader that cannot reach a majority must step down promptly. Until it does, its clients wait in vain.',
    roles: [],
    sentence: describeFromSummary,
  }),
  'no-leader': defineKind({
    title: 'No leader',
    meaning:
      'While a majority of nodes is running and connected, one of them must soon become leader and commit entries.',
    roles: [],
    sentence: describeFromSummary,
  }),
  'overdue-campaign': defineKind({
    title: 'Overdue campaign',
    meaning:
      'A voter that hears no leader must start an election within two election timeouts. Until it does, there may be no leader.',
    roles: [],
    sentence: describeFromSummary,
  }),
  'left-behind': defineKind({
    title: 'Member that never caught up',
    meaning:
      'A leader must bring every reachable member up to date. A member that stays behind cannot help when another one fails.',
    roles: [],
    sentence: describeFromSummary,
  }),
  unavailable: defineKind({
    title: 'Too little availability',
    meaning: 'A share of the operations was required to succeed. Errors and timeouts both count against it.',
    roles: [],
    sentence: describeFromSummary,
  }),
  'protocol-error': defineKind({
    title: 'Protocol error',
    meaning: 'A node sent something that the Maelstrom protocol does not allow.',
    roles: [],
    sentence: describeFromSummary,
  }),
  'sanitizer-report': defineKind({
    title: 'Sanitizer report',
    meaning: 'A sanitizer or race detector in a node found a bug, whether or not clients saw its effect.',
    roles: [],
    sentence: describeFromSummary,
  }),
  crash: defineKind({
    title: 'Crash',
    meaning: 'A node exited unexpectedly.',
    roles: [],
    sentence: describeFromSummary,
  }),
};

/** Titles and meanings of the invariants that the simulator checks. Other invariants supply their own descriptions. */
export const INVARIANTS: { readonly [name: string]: { readonly title: string; readonly meaning: string } } = {
  'current reads': {
    title: 'Read from an old state',
    meaning:
      'A node may answer a read only after applying every entry that was committed when the read arrived. Otherwise the answer can be stale.',
  },
  'durable before visible': {
    title: 'Promise that was not on disk',
    meaning:
      'A node may confirm a vote, an entry or a commit only once it is on disk. Otherwise a crash can undo it and lose acknowledged writes.',
  },
  'early timer': {
    title: 'Timer that fired too early',
    meaning:
      'A node must wait for its whole timeout before it campaigns, resends or gives up. Otherwise it disrupts a healthy leader, or abandons work that would succeed.',
  },
  'election safety': {
    title: 'Two leaders in one term',
    meaning:
      'Raft allows one leader per term. Two leaders can accept different writes at the same log index (split brain), and acknowledged writes vanish.',
  },
  'message term': {
    title: 'Message with a wrong term',
    meaning:
      'A leader’s message must carry the term that its sender leads. Otherwise followers reject it, or mistake it for another leader’s.',
  },
  'election won': {
    title: 'Elected node that did not lead',
    meaning:
      'A candidate with the votes of a majority must lead. If it does not, the cluster has to wait for another election.',
  },
  'forgotten requests': {
    title: 'Clients that got no answer',
    meaning: 'A node must answer every request, even if it steps down as leader. Otherwise clients wait in vain.',
  },
  'ignored message': {
    title: 'Node that ignored a peer',
    meaning:
      'A node must reply to the requests of its peers and act on their other messages, unless it has a reason such as an outdated term. Otherwise replication, reads and elections stall.',
  },
  'higher term followed': {
    title: 'Node that ignored a newer term',
    meaning:
      'A node that sees a higher term must adopt it. Otherwise an old leader stays active after a new one has been elected.',
  },
  leak: {
    title: 'Counter or resource that leaks',
    meaning: 'A node must free what finished work has used. Otherwise it runs out of room, and refuses requests.',
  },
  'limit kept': {
    title: 'Limit exceeded',
    meaning: 'No message, queue or table may exceed its limit. Otherwise load can exhaust the memory of a node.',
  },
  'log cut': {
    title: 'Log that only grows',
    meaning: 'A snapshot must replace old log entries. A log that is never compacted eventually fills the disk.',
  },
  'justified acknowledgement': {
    title: 'Acknowledged entry that the leader does not have',
    meaning:
      'A node may acknowledge an entry only if the leader has the same one. Otherwise the leader counts copies that do not exist, and acknowledged writes vanish.',
  },
  'justified answer': {
    title: 'Answer before the command was applied',
    meaning:
      'A node may acknowledge a command only after applying it, and a membership change only after it commits. Until then, either can still be lost.',
  },
  'justified campaign': {
    title: 'Campaign without support',
    meaning:
      'A node may start an election only after a majority grants its PreVote. Otherwise it can disrupt a healthy leader.',
  },
  'justified change of members': {
    title: 'Change of members that was not allowed',
    meaning:
      'Membership must change one committed step at a time, and voters only through joint consensus. Otherwise there can be two leaders.',
  },
  'justified commit': {
    title: 'Commit without a reason',
    meaning:
      'A leader may commit only up to an entry of its own term that a majority holds (figure 8 of the Raft paper), and a follower may commit only entries that its leader committed. Other entries can still be overwritten, which loses acknowledged writes.',
  },
  'justified cut': {
    title: 'Entries removed without a reason',
    meaning:
      'A node may truncate its log only where it conflicts with entries from the leader. Otherwise it may lose the copy that an acknowledged write depends on.',
  },
  'justified error': {
    title: 'Request refused without a reason',
    meaning: 'A node may refuse a request only if the error that it gives is true, such as a limit being reached.',
  },
  'justified hand-over': {
    title: 'Leadership handed to a node that lacks entries',
    meaning:
      'A leader may transfer leadership only to a node that has its whole log. A lagging node can lose the election, leaving clients waiting.',
  },
  'justified leader': {
    title: 'Leader without a majority of votes',
    meaning:
      'A node leads a term only after a majority voted for it in that term. Otherwise there can be two leaders, and acknowledged writes vanish.',
  },
  'justified match': {
    title: 'Copies counted that nobody confirmed',
    meaning:
      'A leader counts only copies that a node acknowledged in the same term. Otherwise it confirms writes that a majority does not have.',
  },
  'justified message': {
    title: 'Message that misstates its sender’s state',
    meaning:
      'What a message says about its sender’s log, commit index, role or campaign must be true. Its receiver acts on it, and may depose a healthy leader or commit the wrong entries.',
  },
  'justified pre-vote': {
    title: 'Promise to vote for an outdated node',
    meaning:
      'A node may grant a PreVote only to a candidate whose log is at least as up to date as its own. Otherwise candidates that cannot win disrupt the leader.',
  },
  'justified read': {
    title: 'Read that nobody confirmed',
    meaning:
      'Before a leader answers a read, a majority must confirm that it still leads. Otherwise another node may have taken over, and the answer can be stale.',
  },
  'justified refusal': {
    title: 'Peer refused without a reason',
    meaning:
      'A node may refuse a vote, entries, a snapshot or a read index only for a reason that Raft gives, such as an outdated term or log. Otherwise the cluster can stall although a majority is up.',
  },
  'justified removal': {
    title: 'Member that left without being removed',
    meaning:
      'A node may leave the cluster only after its removal has committed. Otherwise the cluster loses a node that it counts on.',
  },
  'justified round': {
    title: 'Heartbeat counted that nobody confirmed',
    meaning:
      'A leader counts a round of heartbeats only for the nodes that replied to it. Otherwise it answers reads after another node has taken over.',
  },
  'justified step-down': {
    title: 'Leader or candidate that gave up without a reason',
    meaning:
      'A leader that hears from a majority must stay leader, and a candidate must await its answers. Otherwise clients wait for needless elections.',
  },
  'justified term': {
    title: 'Term that nobody announced',
    meaning:
      'A node may enter a new term only by seeing it in a message or by starting an election. Otherwise it can depose a healthy leader.',
  },
  'justified vote': {
    title: 'Vote without a reason',
    meaning:
      'A node votes only for a candidate that asked, and whose log is at least as new as its own. Otherwise the new leader may lack committed entries.',
  },
  'late timer': {
    title: 'Timer that fired too late',
    meaning:
      'A node must send heartbeats, resend and give up on time. Otherwise followers start needless elections, and clients wait.',
  },
  'leader append-only': {
    title: 'Leader that changed its log',
    meaning: 'A leader only adds to its log. If it changes or removes entries, acknowledged writes can vanish.',
  },
  'leader followed': {
    title: 'Leader that a node did not follow',
    meaning:
      'A node that hears from the leader of its own term must become a follower. Otherwise it disrupts a healthy leader.',
  },
  'leader completeness': {
    title: 'Leader without a committed entry',
    meaning:
      'Every new leader must have all committed entries. One without them overwrites them, and acknowledged writes vanish.',
  },
  'leader left out': {
    title: 'Leader without a vote',
    meaning: 'A leader must step down once its removal from the voters has committed.',
  },
  'log matching': {
    title: 'Logs that contradict each other',
    meaning:
      'If two logs have the same entry, everything before it must be the same, too. Otherwise nodes answer clients differently.',
  },
  'membership from the log': {
    title: 'Votes counted by the wrong membership',
    meaning:
      'A node must count votes by the latest membership in its log. Otherwise two majorities need not overlap, and there can be two leaders.',
  },
  'membership of a snapshot': {
    title: 'Snapshot with the wrong members',
    meaning:
      'A snapshot must record the membership as of its last index. Otherwise a node that restores it miscounts votes, and there can be two leaders.',
  },
  monotonicity: {
    title: 'Node that went back',
    meaning:
      'A node’s term, commit index and applied index only grow. If one goes back, the node has forgotten a vote or an acknowledged write.',
  },
  'nothing forgotten': {
    title: 'State forgotten in a restart',
    meaning:
      'A node must sync its term, vote and log before it answers, and restore them when it starts. Otherwise it can vote twice or lose acknowledged writes.',
  },
  'one vote per term': {
    title: 'Two votes of one node',
    meaning: 'A node may vote only once per term, even across a restart. Otherwise there can be two leaders.',
  },
  'only voters campaign': {
    title: 'Campaign by a node without a vote',
    meaning: 'Only a voter may ask for votes. Otherwise a learner can disrupt elections, or become leader.',
  },
  'snapshot equals replay': {
    title: 'Nodes with different states',
    meaning:
      'A state restored from a snapshot must equal the state built from all commands. Otherwise two nodes answer clients differently.',
  },
  'state-machine safety': {
    title: 'Committed entry that did not stay',
    meaning:
      'A committed entry must never change, and must have the same index on every node. Otherwise nodes apply different commands, and their answers differ.',
  },
  'time to catch up': {
    title: 'New voter that had no time to catch up',
    meaning:
      'A leader must wait until new voters have nearly all of its log. Otherwise the cluster stalls until they do, or cannot grow.',
  },
  'stuck change': {
    title: 'Change of members or leader that never ends',
    meaning:
      'A membership change or leadership transfer must eventually finish or be aborted. Otherwise the leader refuses further changes, and operators cannot repair the cluster.',
  },
  'stuck queue': {
    title: 'Work that is never done',
    meaning: 'A node must write, send, commit and apply once nothing prevents it. Otherwise clients wait in vain.',
  },
  'vote kept': {
    title: 'Vote cleared within its term',
    meaning:
      'A node must remember its vote until the term ends. Otherwise it can vote twice, and there can be two leaders.',
  },
  'vote near a leader': {
    title: 'Vote against a leader that works',
    meaning: 'A node that recently heard from a leader must not vote to replace it. Lease reads also rely on this.',
  },
};
