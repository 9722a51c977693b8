/**
 * An entry committed in a term is in the logs of the leaders of all later terms (Raft paper, figure 3). By log matching
 * it is enough to look for the last such entry.
 */

import type { CommittedHistory } from './committed-history.ts';
import type { RaftGroup, RaftRule } from './rule.ts';

export function leaderCompleteness(group: RaftGroup, history: CommittedHistory): RaftRule {
  return {
    becameLeader({ id, view }) {
      const index = history.lastCommittedBefore(view.term);
      // `view` is the new leader's state. Entries up to `baseIndex` are in its snapshot, and cannot be compared.
      if (index <= view.baseIndex) return;
      const { entryTerm: committedTerm, node, committedAt: at } = history.at(index);
      const term = view.termAt(index);
      // Term 0 means that the committed entry was never observed.
      if (committedTerm === 0 || term === committedTerm) return;
      const instead = term === null ? '' : ` (its own is of term ${term}, not ${committedTerm})`;
      group.reportViolation(
        'leader completeness',
        `${id} became leader of term ${view.term} without committed entry ${index}${instead}`,
        [id, node],
        { index, committedTerm, term: view.term, committedAt: at, foundTerm: term, lastIndex: view.lastIndex },
      );
    },
  };
}
