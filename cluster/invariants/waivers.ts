/**
 * A trial ends at its first violation, so a check that noticed a planted bug sooner would change the traces of that
 * bug's stored trials. Such a check is waived for that bug, and the invariant that they name still finds it.
 */

import type { SimulatorState } from '../../world/simulator/state.ts';
import { AID_ONLY_PREFIX, BUGS } from '../bugs/catalogue.ts';
import type { RaftMessage } from '../raft/messages.ts';
import type { RaftProtocol } from '../replica/host.ts';

type WaivableCheck =
  | `refused ${RaftMessage['type']}`
  | 'log at a change of role'
  | 'first heartbeat'
  | 'withdrawn vote'
  | 'fields of messages'
  | 'counted round';

const ALL_BUGS = BUGS.flatMap(({ name }) => [name, AID_ONLY_PREFIX + name]);

const WAIVERS: { readonly [check in WaivableCheck]?: readonly string[] } = {
  'refused pre-vote': ['log-check-by-length'],
  'refused pre-vote-reply': ['joint-quorums-pooled'],
  'refused append': ['candidate-ignores-append', 'first-index-ambiguous'],
  'refused snapshot': ['candidate-ignores-append', 'older-snapshot-installed'],
  'log at a change of role': ['truncate-without-conflict', 'commit-past-new-entries', 'commit-previous-term'],
  // This aid removes the no-op, which is a leader's first message.
  'first heartbeat': ['vote-reset-leader', 'aid-of-vote-reset-leader'],
  'withdrawn vote': ['vote-reset-follower', 'vote-reset-leader'],
  'counted round': ['stale-reply-counted'],
  // Bugs of every group damage a node's state in ways that its messages can show.
  'fields of messages': ALL_BUGS,
};

export function isWaived(check: WaivableCheck, { options }: SimulatorState<RaftProtocol>): boolean {
  return options.settings.bugs.some((bug) => WAIVERS[check]?.includes(bug));
}
