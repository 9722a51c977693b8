/** Explains an empty node log: the usual cause is output that was still buffered when the node was killed. */

import type { NodeEvent } from '../../history/trial-records.ts';
import { joinWithAnd } from '../../runtime/text.ts';
import { sortNodeNames } from '../trial/nodes/describe.ts';

/**
 * Returns a hint about the nodes that Ordeal started and that logged nothing, or null if there are none. Hosted nodes
 * (JavaScript modules that Ordeal's own runtime runs) are exempt, because they do not buffer.
 */
export function describeSilentNodes(events: readonly NodeEvent[], nodesWithOutput: ReadonlySet<string>): string | null {
  const started = events.filter(({ kind, detail }) => kind === 'started' && detail?.commands && !detail.isHosted);
  const silent = sortNodeNames([...new Set(started.map(({ node }) => node))]).filter(
    (node) => !nodesWithOutput.has(node),
  );
  if (silent.length === 0) return null;
  return (
    `${joinWithAnd(silent)} logged nothing. A program that buffers its output loses it when it is killed: ` +
    'flush after each line, or log to standard error.'
  );
}
