/**
 * Checks "one leader a term" on the roles and terms that nodes report. It needs nothing else, so it works in both
 * worlds.
 */

import { groupOfEvent } from '../history/trial-records.ts';
import { oneLeaderPerTerm } from '../world/raft-rules/election-safety.ts';
import type { SystemObserver } from './running-system.ts';

/**
 * Adds the check to an observer. Not every `term` is Raft's: if `isRaft` is undefined, only leaders count that were
 * candidates in the same term or that show a Raft log.
 */
export function checkingLeaders(observer: SystemObserver, isRaft: boolean | undefined): SystemObserver {
  if (isRaft === false) return observer;
  const campaigns = new Map<string, number>();
  let now = 0;
  let reported = false;
  const rules = new Map<string, ReturnType<typeof oneLeaderPerTerm>>();
  const newRule = () =>
    oneLeaderPerTerm({
      get now() {
        return now;
      },
      reportViolation(invariant, summary, nodes, facts) {
        reported = true;
        observer.invariantBroken({ invariant, kind: 'safety', summary, nodes, event: null, at: now, facts }, null);
      },
    });
  return {
    ...observer,
    nodeEvent(event) {
      observer.nodeEvent(event);
      const { kind, node, term, commitIndex } = event;
      const role = event.role?.toLowerCase();
      if (reported || kind !== 'status' || term === null || term === 0) return;
      now = event.at;
      if (role === 'candidate') campaigns.set(node, term);
      const leads = rules.get(groupOfEvent(event)) ?? newRule();
      rules.set(groupOfEvent(event), leads);
      if (role === 'leader' && (isRaft || commitIndex !== null || campaigns.get(node) === term)) leads(node, term);
    },
  };
}
