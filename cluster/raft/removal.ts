/** Notifies removed nodes, so that they stop instead of starting disruptive elections. */

import type { Core } from './core.ts';
import { isMember } from './membership.ts';
import type { RemovalNotice } from './messages.ts';
import { becomeFollower } from './roles.ts';
import type { RaftNodeId } from './types.ts';

/**
 * Sends `node` a removal notice if it is in neither the committed nor the latest membership. Returns true if one was
 * sent.
 */
export function notifyIfRemoved(core: Core, node: RaftNodeId): boolean {
  if (!core.rules.tellsRemoved || core.isMember(node)) return false;
  const { index, term, membership } = core.committedConfiguration;
  // Index 0 is the initial membership, which has removed nobody.
  if (index === 0 || isMember(membership, node)) return false;
  core.send(node, { type: 'removed', term: core.term, index, indexTerm: term, membership });
  return true;
}

/**
 * Accepts the notice only if its membership is at least as new as any in this node's log, comparing term first, then
 * index.
 */
export function handleRemoved(core: Core, message: RemovalNotice): void {
  const latest = core.configurations.latest;
  const isAtLeastAsNew =
    message.indexTerm > latest.term || (message.indexTerm === latest.term && message.index >= latest.index);
  if (!isAtLeastAsNew || isMember(message.membership, core.id) || core.removed) return;
  core.mark('removed-told');
  becomeFollower(core, Math.max(core.term, message.term), null);
  core.removed = true;
  core.statusChanged = true;
}
