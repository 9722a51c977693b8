import type { NodeEvent } from '../../history/trial-records.ts';
import { field } from '../json-field.ts';
import { inOrder } from '../trial/nodes/timeline.ts';
import { listed } from '../wording.ts';

/** A hint for the nodes whose programs Ordeal started and never heard. Hosted nodes do not buffer. */
export function bufferingHint(events: readonly NodeEvent[], heard: ReadonlySet<string>): string | null {
  const started = events.filter(
    ({ kind, detail }) =>
      kind === 'started' && field(detail, 'commands') !== null && field(detail, 'isHosted') !== true,
  );
  const silent = inOrder([...new Set(started.map(({ node }) => node))]).filter((node) => !heard.has(node));
  if (silent.length === 0) return null;
  return (
    `${listed(silent)} logged nothing. A program that buffers its output loses it when it is killed: ` +
    'flush after each line, or log to standard error.'
  );
}
