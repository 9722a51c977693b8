/** Draws how the end of a trial examines the replicas (the spec's `examineReplicas`). */

import { crashesOnly, findBuiltInFault } from '../../../nemesis/lookup.ts';
import { chance, namedDraws } from '../../../runtime/draw.ts';
import { namedSystem, type SpecNames } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { hasServers } from '../../../trial/spec/world-kind.ts';

/** A restart shows the damage on a replica's disk, but repairs that in its memory. So some seeds do without. */
const RESTART_PPM = 750_000;
const FAILOVER_PPM = 500_000;

export function drawReplicaExamination(
  spec: CompleteSpec,
  faults: readonly string[],
  alwaysRestarts = false,
): Pick<CompleteSpec, 'examineReplicas'> {
  if (!hasServers(spec)) return {};
  const draw = namedDraws(spec.seed, 'hunt.examination', ['restart', 'failover']);
  // The plain kill may hit all nodes at once anyway. One that names a role allows nothing for the others.
  const allowsKills = faults.includes(findBuiltInFault(crashesOnly).name);
  return {
    examineReplicas: {
      ...(allowsKills && (alwaysRestarts || chance(draw('restart'), RESTART_PPM)) && { restart: true }),
      ...(allowsKills && spec.nodes > 1 && chance(draw('failover'), FAILOVER_PPM) && { failover: true }),
    },
  };
}

/**
 * The simulator's own faults excuse any outage of a user's node until they stop. So only a failover at the end can show
 * whether a majority serves. The built-in cluster has invariants for that.
 */
export function drawHostedFailover(
  seed: number,
  target: SpecNames,
  faults: readonly string[],
): Pick<CompleteSpec, 'examineReplicas'> {
  const { guarantees, selfTest } = namedSystem(target);
  const isWanted = guarantees?.majorityServes && selfTest === undefined && faults.some(crashesOnly);
  const draw = namedDraws(seed, 'hunt.examination', ['restart', 'failover']);
  return isWanted && chance(draw('failover'), FAILOVER_PPM) ? { examineReplicas: { failover: true } } : {};
}
