/** Majorities, of one set of voters or of several at once (joint consensus: the paper, section 6). */

import type { RaftNodeId } from './types.ts';

type Majority = (n: number) => number;

/**
 * The highest value that a majority of every set has reached, where `reached` gives each voter's value. For match
 * indexes this is the index a leader may commit; for acknowledged rounds, the round that is confirmed. Returns
 * -Infinity if there are no sets or one is empty, since no quorum exists.
 */
export function reachedByQuorum(
  votingSets: readonly (readonly RaftNodeId[])[],
  reached: (node: RaftNodeId) => number,
  majority: Majority,
): number {
  if (votingSets.length === 0) return Number.NEGATIVE_INFINITY;
  let lowest = Number.POSITIVE_INFINITY;
  for (const voters of votingSets) lowest = Math.min(lowest, reachedByMajority(voters, reached, majority));
  return lowest;
}

function reachedByMajority(
  voters: readonly RaftNodeId[],
  reached: (node: RaftNodeId) => number,
  majority: Majority,
): number {
  if (voters.length === 0) return Number.NEGATIVE_INFINITY;
  // Insertion sort, descending: this runs on every acknowledgement, and is faster for a handful of values.
  let count = 0;
  for (const voter of voters) {
    const value = reached(voter);
    let at = count++;
    for (; at > 0 && (descending[at - 1] as number) < value; at--) descending[at] = descending[at - 1] as number;
    descending[at] = value;
  }
  const last = majority(count) - 1;
  return last >= 0 && last < count ? (descending[last] as number) : Number.NEGATIVE_INFINITY;
}

/** Scratch array, reused across calls. */
const descending: number[] = [];

export type VoteResult = 'won' | 'lost' | 'open';

/** Tallies an election. `voteOf` is true, false, or undefined for a voter that has not answered. */
export function countVotes(
  votingSets: readonly (readonly RaftNodeId[])[],
  voteOf: (node: RaftNodeId) => boolean | undefined,
  majority: Majority,
): VoteResult {
  let result: VoteResult = 'won';
  if (votingSets.length === 0) return 'lost';
  for (const voters of votingSets) {
    let granted = 0;
    let refused = 0;
    for (const voter of voters) {
      const vote = voteOf(voter);
      if (vote === true) granted++;
      else if (vote === false) refused++;
    }
    const needed = Math.max(1, majority(voters.length));
    if (granted >= needed) continue;
    if (voters.length - refused < needed) return 'lost';
    result = 'open';
  }
  return result;
}
