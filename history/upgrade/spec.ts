import type { Json } from '../operation.ts';
import { fieldsOf } from './stored-json.ts';

/** Specs of versions 1 and 2 run by today's rules. Those from before there were dates began in early 2025. */
export function upgradeSpec<Spec extends object>(stored: Spec): Spec {
  const { guessedWorkload: _, ...rest } = stored as { guessedWorkload?: boolean };
  const spec = rest as Spec;
  const { version, world, system, options, nodes, schedule = [] } = fieldsOf(spec as Json);
  if (version !== 1 && version !== 2) return spec;
  // Maelstrom's nodes counted from n1, which shows only in a schedule that names the last of them.
  const scheduled = JSON.stringify(schedule);
  const countsFromOne = system === 'maelstrom' && scheduled.includes(`"n${nodes}"`) && !scheduled.includes('"n0"');
  return {
    ...(world === 'simulator' && { date: '2025-01-01' }),
    ...spec,
    ...(countsFromOne && { options: { 'first-node': 1, ...fieldsOf(options) } }),
    version: 3,
  };
}
