import type { RaftOptions } from '../../../cluster/raft/options.ts';
import { Raft } from '../../../cluster/raft/raft.ts';
import { CORRECT_RULES } from '../../../cluster/raft/rules.ts';
import { DEFAULT_LIMITS } from '../../../cluster/replica/options.ts';

export const THREE_VOTERS = { voters: ['n1', 'n2', 'n3'], outgoing: null, learners: [] };

/**
 * A standalone n1, by default one of three members. Its disk holds term 3, a vote for n2, and a snapshot up to index 8.
 */
export function followerInTerm3(
  voters: readonly string[] = THREE_VOTERS.voters,
  options: Partial<RaftOptions> = {},
): Raft {
  return new Raft(
    {
      id: 'n1',
      heartbeatTicks: 2,
      electionTicks: 10,
      reads: 'read-index',
      maxClockDriftPpm: 0,
      snapshotChunkBytes: 1000,
      limits: DEFAULT_LIMITS,
      random: () => 0,
      mark: () => {},
      rules: CORRECT_RULES,
      ...options,
    },
    {
      hardState: { term: 3, vote: 'n2', commit: 8 },
      snapshot: { index: 8, term: 3, membership: { ...THREE_VOTERS, voters } },
      entries: [],
    },
    [],
  );
}
