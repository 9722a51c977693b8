/** An entry of the leader's term commits once a quorum has made it durable (the paper, sections 5.3 and 5.4). */

import { advanceChange, notifyRemovedNodes } from './change.ts';
import type { Core } from './core.ts';
import { reachedByQuorum } from './quorum.ts';

/** Advances a leader's commit index as far as acknowledgements allow. */
export function advanceCommit(core: Core): void {
  if (core.role !== 'leader' || core.commit === core.log.lastIndex) return;
  const quorumIndex = reachedByQuorum(
    core.votingSets,
    (node) => (node === core.id ? core.durableIndex : (core.progress.get(node)?.match ?? 0)),
    core.rules.majority,
  );
  if (quorumIndex <= core.commit) return;
  const commit = core.rules.leaderCommit({
    quorumIndex,
    commit: core.commit,
    currentTerm: core.term,
    termAt: (index) => core.log.termAt(index),
  });
  if (commit <= core.commit) {
    // A quorum holds an entry of an earlier term, which must not commit yet. The mark counts this for coverage.
    core.mark('figure-8');
    return;
  }
  const hadUncommittedConfiguration = core.configurations.latest.index > core.commit;
  core.commit = commit;
  if (core.reads.waiting.length > 0) core.flushNeeded = true;
  if (hadUncommittedConfiguration && core.removalNoticesLeft.size > 0) notifyRemovedNodes(core);
  advanceChange(core, hadUncommittedConfiguration);
}
