import type { Json } from '../operation.ts';
import { fieldsOf } from './stored-json.ts';

export function upgradeSpec<Spec extends object>(stored: Spec): Spec {
  const { guessedWorkload: _, ...spec } = stored as { guessedWorkload?: boolean };
  return addSystemRecovery(upgradeVersion(spec as Spec));
}

/**
 * Up to 0.6.0, a spec did not say where its recovery time came from. The built-in default was hardly given by hand.
 * Any other value may have been, so it stays.
 */
function addSystemRecovery<Spec extends object>(spec: Spec): Spec {
  const { version, recoveryMs, systemRecoveryMs } = fieldsOf(spec as Json);
  const tookDefault = version === 3 && systemRecoveryMs === undefined && recoveryMs === 30_000;
  return tookDefault ? { ...spec, systemRecoveryMs: recoveryMs } : spec;
}

/** Specs of versions 1 and 2 run by today's rules. Those from before there were dates began in early 2025. */
function upgradeVersion<Spec extends object>(spec: Spec): Spec {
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
