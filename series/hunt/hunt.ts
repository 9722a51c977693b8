/** What a seed means in one hunt. A worker on another machine gets the same. */

import { z } from 'zod';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { formatFlags, type SpecFields } from '../../trial/spec/fields.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import { type CompleteSpec, specSchema } from '../../trial/spec/schema.ts';
import type { Hunted } from './hunted.ts';
import { type ProcessPlan, planSchema } from './processes/plan.ts';
import { processSpec } from './processes/scenario.ts';
import { programPlanSchema } from './programs/plan.ts';
import { programSpec } from './programs/scenario.ts';
import { scenarioSpec } from './scenario-spec.ts';
import { serverSpec } from './servers/scenario.ts';
import { hostedWorkloads } from './workloads.ts';

const simulated = { world: z.literal('simulator'), timeMs: specSchema.shape.timeMs };

/** Hosted nodes, Maelstrom programs or servers in the simulator, or anything on real processes. */
export const scenariosSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('hosted'), ...simulated }),
  z.object({ kind: z.literal('programs'), ...simulated, plan: programPlanSchema }),
  z.object({ kind: z.literal('servers'), world: z.literal('simulator'), plan: planSchema }),
  z.object({ kind: z.literal('processes'), world: z.literal('processes'), plan: planSchema }),
]);

export type Hunt = Readonly<z.output<typeof scenariosSchema>> & {
  readonly hunted: Hunted;
  readonly bugs: readonly string[];
};

export const hostedHunt = (hunted: Hunted, bugs: readonly string[], timeMs: number): Hunt => ({
  kind: 'hosted',
  world: 'simulator',
  hunted,
  bugs,
  timeMs,
});

export function specOfSeed(seed: number, hunt: Hunt): CompleteSpec {
  switch (hunt.kind) {
    case 'hosted':
      return scenarioSpec(seed, hunt);
    case 'programs':
      return programSpec(seed, hunt.hunted, hunt.plan, hunt.timeMs);
    case 'servers':
      return serverSpec(seed, hunt);
    case 'processes':
      return processSpec(seed, hunt.hunted, hunt.plan, hunt.bugs);
  }
}

/** The plan of a hunt whose seeds are few and take seconds: on processes, or of simulated servers. */
export const slowPlanOf = (hunt: Hunt): ProcessPlan | null =>
  hunt.kind === 'processes' || hunt.kind === 'servers' ? hunt.plan : null;

/** The workloads that the seeds choose from. */
export function plannedWorkloads(hunt: Hunt): readonly string[] {
  if (hunt.kind === 'hosted') return hostedWorkloads(hunt.hunted);
  return hunt.kind === 'programs' ? [specOfSeed(0, hunt).workload] : hunt.plan.workloads;
}

/** The faults that the seeds choose from. */
export function plannedFaults(hunt: Hunt): readonly string[] {
  if (hunt.kind !== 'hosted') return hunt.plan.faults;
  const { faults = ['all'], nodes = namedSystem(hunt.hunted).size.usual } = hunt.hunted;
  return faults.includes('all') ? listPossibleFaults({ ...specOfSeed(0, hunt), nodes }, faults) : faults;
}

/** The faults and the workload that the hunt was asked for. */
export const askedOf = ({ faults = [], workload }: Hunted): string[] => [
  ...faults,
  ...(workload === undefined ? [] : [workload]),
];

/** The command that tries these seeds again. */
export function huntCommandOf(hunt: Hunt, from: number, seeds: number, ...more: readonly string[]): string {
  const { hunted, world, bugs } = hunt;
  const flags = formatFlags({ system: DEFAULT_SYSTEM, ...hunted, world, ...timesOf(hunt), bugs: [...bugs] });
  return ordealCommand('hunt', ...flags, '--seed', from, '--seeds', seeds, ...more);
}

function timesOf(hunt: Hunt): SpecFields {
  if (hunt.kind === 'hosted') return { timeMs: hunt.timeMs };
  const { startMs, recoveryMs } = hunt.plan;
  return { timeMs: hunt.kind === 'programs' ? hunt.timeMs : (hunt.plan.timeMs ?? undefined), startMs, recoveryMs };
}
