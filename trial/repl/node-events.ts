/** Describes elections and exits of nodes, which the `ordeal cluster` REPL prints as they happen. */

import type { NodeEvent } from '../../history/trial-records.ts';
import type { NodeId } from '../../world/world.ts';

/** The returned function takes every event, and gives null for one that is not worth a line. */
export function createEventDescriber(): (event: NodeEvent) => string | null {
  const latest = new Map<NodeId, NodeEvent>();
  return (event) => {
    const { kind, node, role, term, detail } = event;
    if (kind === 'exited') {
      latest.delete(node);
      const wasRequestedByOrdeal = detail?.asked === true;
      if (wasRequestedByOrdeal) return null;
      if (detail?.halt?.code === 'removed') return `${node} stops, because it is no longer a member`;
      if (detail?.signal === 'SIGKILL') return `${node} was killed from outside`;
      return `${node} ${detail?.reason}`;
    }
    if (kind !== 'status') return null;
    const before = latest.get(node);
    latest.set(node, event);
    if (before?.role === role && before.term === term) return null;
    if (role === 'leader') return `${node} is elected leader in term ${term}`;
    if (role === 'candidate') return `${node} asks for votes in term ${term}`;
    return before?.role === 'leader' ? `${node} is no longer leader` : null;
  };
}
