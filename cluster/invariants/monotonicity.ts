/**
 * Between restarts, a node's term, commit index and applied index never decrease. Within a term, a leader's match
 * indexes never decrease, and each next index exceeds its match index. The index of the snapshot on disk never
 * decreases, even across restarts. The applied index never passes the commit index.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { ProgressView } from '../raft/raft.ts';
import type { RaftNodeId } from '../raft/types.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import type { ObservedReplica } from './observed-replica.ts';

export function monotonicity(context: InvariantContext): Invariant {
  const reportDecrease = (id: RaftNodeId, what: string, before: number, now: number): void =>
    context.reportViolation('monotonicity', `the ${what} of ${id} fell from ${before} to ${now}`, [id], {
      what,
      before,
      now,
    });

  /** For each node, the term in which it leads, and its followers' last seen match indexes. */
  interface MatchIndexes {
    term: number;
    readonly match: Map<RaftNodeId, number>;
  }
  const matches: MatchIndexes[] = context.nodes.map(() => ({ term: -1, match: new Map() }));

  // `checkProgress` runs for each follower on every message to a leader, so it shares this state instead of allocating
  // a closure.
  let leader = context.nodes[0] as ObservedReplica;
  let match = new Map<RaftNodeId, number>();
  const checkProgress = (progress: ProgressView, follower: RaftNodeId): void => {
    if (progress.next <= progress.match)
      context.reportViolation(
        'monotonicity',
        `${leader.id} would send ${follower} entry ${progress.next} next, although it is known to hold ${progress.match}`,
        [leader.id, follower],
        { index: progress.next, match: progress.match, term: leader.view.term },
      );
    const before = match.get(follower);
    if (before === progress.match) return;
    if (before !== undefined && progress.match < before)
      reportDecrease(
        leader.id,
        `match index (at the leader of term ${leader.view.term}, for ${follower})`,
        before,
        progress.match,
      );
    match.set(follower, progress.match);
  };

  return {
    started(node) {
      matches[node.node.index] = { term: -1, match: new Map() };
      if (node.hasDamagedDisk || node.view.snapshotIndex >= node.snapshotIndex) return;
      // `node.snapshotIndex` was in-memory state, but only durable state has to survive a restart.
      if (node.view.snapshotIndex < node.durable.snapshotIndex)
        reportDecrease(node.id, 'snapshot on disk', node.durable.snapshotIndex, node.view.snapshotIndex);
    },
    changed(node) {
      const { id, view } = node;
      const { applied, commit } = view;
      if (applied > commit)
        context.reportViolation(
          'state-machine safety',
          `${id} applied ${applied}, beyond its commit index ${commit}`,
          [id],
          {
            applied,
            commit,
          },
        );
      if (view.term < node.term) reportDecrease(id, 'term', node.term, view.term);
      if (view.commit < node.commit) reportDecrease(id, 'commit index', node.commit, view.commit);
      if (view.applied < node.applied) reportDecrease(id, 'applied index', node.applied, view.applied);
      if (view.snapshotIndex < node.snapshotIndex)
        reportDecrease(id, 'snapshot index', node.snapshotIndex, view.snapshotIndex);
      if (view.membershipIndex === node.membershipIndex) return;
      // A removed follower starts from zero if it rejoins. Forget it here, since a leader left on its own receives no
      // messages.
      const { match: known } = matches[node.node.index] as MatchIndexes;
      for (const follower of known.keys()) if (!view.progress.has(follower)) known.delete(follower);
    },
    afterLeaderMessage(node) {
      const { view } = node;
      const known = matches[node.node.index] as MatchIndexes;
      if (known.term !== view.term) {
        known.term = view.term;
        known.match.clear();
      }
      leader = node;
      match = known.match;
      view.progress.forEach(checkProgress);
    },
  };
}
