/** Describes elections and exits of nodes, which the `ordeal cluster` REPL prints as they happen. */

import type { NodeEvent } from '../../history/trial-records.ts';
import { field, textField } from '../../reports/json-field.ts';
import type { NodeId } from '../../world/world.ts';

/** The returned function takes every event, and gives null for one that is not worth a line. */
export function createEventDescriber(): (event: NodeEvent) => string | null {
  const latest = new Map<NodeId, NodeEvent>();
  return (event) => {
    const { kind, node, role, term, detail } = event;
    if (kind === 'exited') {
      latest.delete(node);
      if (field(detail, 'asked') === true) return null;
      if (field(field(detail, 'halt'), 'code') === 'removed') return `${node} stops, because it is no longer a member`;
      if (field(detail, 'signal') === 'SIGKILL') return `${node} was killed from outside`;
      return `${node} ${textField(detail, 'reason')}`;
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
