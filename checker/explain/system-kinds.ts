/** Anomalies observed in the system itself, not in its responses to clients. The detector describes each one in `facts.summary`. */

import { type Facts, kind } from './kind.ts';

const seen = (_: unknown, { summary, reason, message }: Facts): string =>
  String(summary ?? reason ?? message ?? 'no details were recorded').replace(/[.\s]+$/, '');

export const SYSTEM_KINDS = {
  invariant: kind({
    title: 'Broken invariant',
    meaning: 'This property of the protocol must hold at all times. Without it clients can lose data.',
    roles: [],
    sentence: seen,
  }),
  'no-progress': kind({
    title: 'No progress',
    meaning: 'Faults may stop a cluster. Once a majority is healthy and connected, it must serve again.',
    roles: [],
    sentence: (_, facts) => (facts.summary === undefined ? 'no client was served' : seen(_, facts)),
  }),
  'needless-election': kind({
    title: 'Needless election',
    meaning:
      'A leader whose heartbeats reach a majority must stay leader. This one was replaced, and clients had to wait.',
    roles: [],
    sentence: seen,
  }),
  'disrupted-leader': kind({
    title: 'Leader deposed by a removed node',
    meaning: 'A node that is no longer a member must not be able to depose a healthy leader. This one did.',
    roles: [],
    sentence: seen,
  }),
  'cut-off-leader': kind({
    title: 'Leader without a majority',
    meaning: 'A leader that no majority answers must step down soon. Until it does, its clients wait for nothing.',
    roles: [],
    sentence: seen,
  }),
  'no-leader': kind({
    title: 'No leader',
    meaning: 'Where a majority is running and connected, one of them must soon lead and commit.',
    roles: [],
    sentence: seen,
  }),
  'overdue-campaign': kind({
    title: 'Overdue campaign',
    meaning:
      'A voter that hears no leader must start an election within two election timeouts. Until it does, there may be no leader.',
    roles: [],
    sentence: seen,
  }),
  'left-behind': kind({
    title: 'Member that never caught up',
    meaning:
      'A leader must bring every member up to date that it can reach. One that stays behind is of no use when another one fails.',
    roles: [],
    sentence: seen,
  }),
  crash: kind({
    title: 'Crash',
    meaning: 'A node ended although nobody stopped it.',
    roles: [],
    sentence: seen,
  }),
};

/** Titles and meanings of the invariants that the simulator checks. Other invariants supply their own descriptions. */
export const INVARIANTS: { readonly [name: string]: { readonly title: string; readonly meaning: string } } = {
  'current reads': {
    title: 'Read from an old state',
    meaning:
      'A node may answer a read only from a state with everything that was committed when the read came in. Older answers can be stale.',
  },
  'durable before visible': {
    title: 'Promise that was not on disk',
    meaning:
      'A node may promise something (a vote, a copy of an entry, a commit) only once it is safe on disk. Otherwise a crash takes it back, and acknowledged writes with it.',
  },
  'election safety': {
    title: 'Two leaders in one term',
    meaning:
      'Raft allows one leader in a term. Two of them accept different writes at the same place in the log (split brain), and acknowledged writes vanish.',
  },
  'election won': {
    title: 'Elected node that did not lead',
    meaning:
      'A candidate with the votes of a majority must lead. If it does not, the cluster has to wait for another election.',
  },
  'forgotten requests': {
    title: 'Clients that got no answer',
    meaning:
      'A leader that steps down must tell its clients that it does not know what became of their commands. Otherwise they wait for nothing.',
  },
  'higher term followed': {
    title: 'Node that ignored a newer term',
    meaning:
      'A node that hears of a newer term must take it over. Otherwise an old leader goes on although another one has been elected.',
  },
  'log cut': {
    title: 'Log that only grows',
    meaning: 'A snapshot takes the place of old entries in the log. A log that is never cut fills the disk in the end.',
  },
  'justified acknowledgement': {
    title: 'Acknowledged entry that the leader does not have',
    meaning:
      'A node may acknowledge an entry only if the leader has the same one. Otherwise the leader counts copies that do not exist, and acknowledged writes vanish.',
  },
  'justified answer': {
    title: 'Answer before the command was applied',
    meaning:
      'A client may be told that its command is done only once it has been applied, an operator that the members have changed once that has committed. An earlier answer may never come true.',
  },
  'justified campaign': {
    title: 'Campaign without support',
    meaning:
      'A node asks first whether a majority would vote for it. A campaign without that disturbs a leader that works.',
  },
  'justified change of members': {
    title: 'Change of members that was not allowed',
    meaning:
      'Members change one committed step at a time, and voters only through a configuration that needs both majorities. Otherwise there can be two leaders.',
  },
  'justified commit': {
    title: 'Commit without a reason',
    meaning:
      'A leader counts copies only of entries of its own term, and a follower commits only what its leader committed. Anything else can be overwritten later: an acknowledged write vanishes.',
  },
  'justified cut': {
    title: 'Entries removed without a reason',
    meaning:
      'A node removes entries from its log only where the leader sent others for their place. Otherwise it may lose the copy that an acknowledged write depends on.',
  },
  'justified hand-over': {
    title: 'Leadership handed to a node that lacks entries',
    meaning:
      'A leader hands over only to a node that has its whole log. Another one cannot win the election, and clients wait for nothing.',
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
  'justified pre-vote': {
    title: 'Promise to vote for an outdated node',
    meaning:
      'A node may promise its vote only to a node whose log is at least as new as its own. Others could not win, and would only disturb the leader.',
  },
  'justified read': {
    title: 'Read that nobody confirmed',
    meaning:
      'Before a leader answers a read, a majority must confirm that it still leads. Otherwise another node may have taken over, and the answer can be stale.',
  },
  'justified refusal': {
    title: 'Vote refused without a reason',
    meaning:
      'A node refuses its vote only if it gave it to another one or has the newer log. Otherwise elections fail that should succeed.',
  },
  'justified removal': {
    title: 'Member that left without being removed',
    meaning:
      'A node may leave the cluster only after a committed change of members without it. Otherwise the cluster loses a node that it counts on.',
  },
  'justified term': {
    title: 'Term that nobody announced',
    meaning:
      'A node enters a new term only if it hears of it or campaigns itself. Anything else deposes leaders that work.',
  },
  'justified vote': {
    title: 'Vote without a reason',
    meaning:
      'A node votes only for a candidate that asked, and whose log is at least as new as its own. Otherwise the new leader may lack committed entries.',
  },
  'leader append-only': {
    title: 'Leader that changed its log',
    meaning: 'A leader only adds to its log. If it changes or removes entries, acknowledged writes can vanish.',
  },
  'leader followed': {
    title: 'Leader that a node did not follow',
    meaning: 'A node that hears the leader of its own term must follow it. Otherwise it disturbs a leader that works.',
  },
  'leader completeness': {
    title: 'Leader without a committed entry',
    meaning:
      'Every new leader must have all committed entries. One without them overwrites them, and acknowledged writes vanish.',
  },
  'leader left out': {
    title: 'Leader without a vote',
    meaning: 'A leader must step down once a change of members without it has committed.',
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
      'A snapshot must name the members as of its place in the log. Otherwise who starts from it counts votes wrongly, and there can be two leaders.',
  },
  monotonicity: {
    title: 'Node that went back',
    meaning:
      'A node’s term, commit index and applied index only grow. If one goes back, the node has forgotten a vote or an acknowledged write.',
  },
  'one vote per term': {
    title: 'Two votes of one node',
    meaning: 'A node has one vote in a term, also after a restart. With two votes there can be two leaders.',
  },
  'snapshot equals replay': {
    title: 'Nodes with different states',
    meaning:
      'A state restored from a snapshot must equal the state built from all commands. Otherwise two nodes answer clients differently.',
  },
  'state-machine safety': {
    title: 'Committed entry that did not stay',
    meaning:
      'A committed entry stays in its place in the log, the same on every node. Otherwise nodes apply different commands, and their answers differ.',
  },
  'stuck change': {
    title: 'Change of members or leader that never ends',
    meaning:
      'A change of members or a transfer is done or given up after some time. A leader that refuses all others after that lets nobody repair the cluster.',
  },
  'vote near a leader': {
    title: 'Vote against a leader that works',
    meaning:
      'A node that heard from a leader a moment ago must not help to replace it. Reads under a lease rely on that, too.',
  },
};
