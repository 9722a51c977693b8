/** Notifies removed nodes, so that they stop instead of starting disruptive elections. */

import type { Core } from './core.ts';
import { isMember } from './membership.ts';
import type { Removed } from './messages.ts';
import { becomeFollower } from './roles.ts';
import type { NodeId } from './types.ts';

/**
 * Sends `node` a removal notice if it is in neither the committed nor the latest membership. Returns true if one was
 * sent.
 */
export function tellRemoved(core: Core, node: NodeId): boolean {
  if (!core.rules.tellsRemoved || core.isMember(node)) return false;
  const { index, term, membership } = core.committedConfiguration;
  if (index === 0 || isMember(membership, node)) return false;
  core.tell(node, { type: 'removed', term: core.term, index, indexTerm: term, membership });
  return true;
}

/**
 * Accepts the notice only if its membership is at least as new as any in this node's log, comparing term first, then
 * index.
 */
export function handleRemoved(core: Core, message: Removed): void {
  const own = core.configurations.latest;
  const newer = message.indexTerm > own.term || (message.indexTerm === own.term && message.index >= own.index);
  if (!newer || isMember(message.membership, core.id) || core.removed) return;
  core.mark('removed-told');
  becomeFollower(core, Math.max(core.term, message.term), null);
  core.removed = true;
  core.statusChanged = true;
}
