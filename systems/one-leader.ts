/**
 * Checks Raft's Election Safety (at most one leader in a term) on the roles and terms that nodes report. It needs no
 * access to their state, so it works on real processes as well as in the simulator. Each shard or role is checked
 * separately, and only the first violation is reported.
 */

import { groupOfEvent } from '../history/trial-records.ts';
import { oneLeaderPerTerm } from '../world/raft-rules/election-safety.ts';
import type { SystemObserver } from './running-system.ts';

/**
 * Adds the check to an observer. Not every `term` is Raft's, so if `isRaft` is undefined, a leader counts only if it
 * was a candidate in the same term or reports a commit index.
 */
export function withElectionSafetyCheck(observer: SystemObserver, isRaft: boolean | undefined): SystemObserver {
  if (isRaft === false) return observer;
  const candidateTerms = new Map<string, number>();
  let now = 0;
  let hasReported = false;
  const rulesByGroup = new Map<string, ReturnType<typeof oneLeaderPerTerm>>();
  const createRule = () =>
    oneLeaderPerTerm({
      get now() {
        return now;
      },
      reportViolation(invariant, summary, nodes, facts) {
        hasReported = true;
        observer.invariantBroken({ invariant, kind: 'safety', summary, nodes, event: null, at: now, facts }, null);
      },
    });
  return {
    ...observer,
    nodeEvent(event) {
      observer.nodeEvent(event);
      const { kind, node, term, commitIndex } = event;
      const role = event.role?.toLowerCase();
      if (hasReported || kind !== 'status' || term === null || term === 0) return;
      now = event.at;
      if (role === 'candidate') candidateTerms.set(node, term);
      const recordLeader = rulesByGroup.get(groupOfEvent(event)) ?? createRule();
      rulesByGroup.set(groupOfEvent(event), recordLeader);
      if (role === 'leader' && (isRaft || commitIndex !== null || candidateTerms.get(node) === term))
        recordLeader(node, term);
    },
  };
}
