/**
 * Defines a hunt: a search for violations through many short, varied trials. A `Hunt` is plain data that maps each seed
 * to the spec of one trial, so a worker on another machine derives the same trial from the same seed. For
 * simulated servers, the spec also depends on what earlier trials have shown (servers/learned.ts).
 *
 * Three terms, from general to specific:
 * - A plan is made once for a hunt. It lists what the seeds may choose from, such as faults and workloads.
 * - A scenario is a way to draw a trial from those choices: a load, and a generator of faults.
 * - A spec is what one seed has drawn: the complete settings of a trial, ready to run.
 */

import { z } from 'zod';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { formatFlags, type SpecFields } from '../../trial/spec/fields.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import { type CompleteSpec, specSchema } from '../../trial/spec/schema.ts';
import { aged } from './aged/scenario.ts';
import type { AgedStep } from './aged/steps.ts';
import { type ProcessPlan, planSchema } from './processes/plan.ts';
import { buildProcessSpec } from './processes/seed-spec.ts';
import { programPlanSchema } from './programs/plan.ts';
import { buildProgramSpec } from './programs/seed-spec.ts';
import { buildScenarioSpec } from './scenario-spec.ts';
import { countSeedsToLearnFrom, NOTHING_LEARNED } from './servers/learned.ts';
import { buildServerSpec, hasBranches } from './servers/seed-spec.ts';
import type { HuntTarget } from './target.ts';
import { chooseHostedWorkloads } from './workloads.ts';

/** `scenario` is set if the user wants only that one. */
const sharedFields = { scenario: specSchema.shape.scenario };
const simulatedFields = { ...sharedFields, world: z.literal('simulator'), timeMs: specSchema.shape.timeMs };

/**
 * The kinds of hunt, each with its own generator of scenarios. Three are simulated: hosted nodes (which do all I/O
 * through Ordeal), Maelstrom programs, and servers. The fourth runs any system on real processes.
 */
export const scenariosSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('hosted'), ...simulatedFields }),
  z.object({ kind: z.literal('programs'), ...simulatedFields, plan: programPlanSchema }),
  z.object({ kind: z.literal('servers'), ...sharedFields, world: z.literal('simulator'), plan: planSchema }),
  z.object({ kind: z.literal('processes'), ...sharedFields, world: z.literal('processes'), plan: planSchema }),
]);

export type Hunt = Readonly<z.output<typeof scenariosSchema>> & {
  /** The hunt's target: the system under test, and the settings that the user has fixed for all trials. */
  readonly target: HuntTarget;
  /** The planted bugs to enable. */
  readonly bugs: readonly string[];
  /** Whether the summaries of its violations get `fingerprints`. */
  readonly examines?: boolean | undefined;
};

export const createHostedHunt = (target: HuntTarget, bugs: readonly string[], timeMs: number): Hunt => ({
  kind: 'hosted',
  world: 'simulator',
  target,
  bugs,
  timeMs,
});

/** With `branch`, it is the spec of that branch of the seed's aged store. */
export function buildSeedSpec(
  seed: number,
  hunt: Hunt,
  learned = NOTHING_LEARNED,
  branch?: readonly AgedStep[],
): CompleteSpec {
  switch (hunt.kind) {
    case 'hosted':
      return buildScenarioSpec(seed, hunt);
    case 'programs':
      return buildProgramSpec(seed, hunt.target, hunt.plan, hunt.timeMs, hunt.scenario);
    case 'servers':
      // An expected failure must not end a trial that may hold another.
      return { ...buildServerSpec(seed, hunt, learned, branch), ...(hunt.examines && { stopsEarly: false }) };
    case 'processes':
      return buildProcessSpec(seed, hunt);
  }
}

/**
 * Returns the plan if the hunt is slow, and otherwise null, so callers also use it as a test for slowness. Hunts on
 * processes or simulated servers are slow: each trial takes seconds, so they get through few seeds.
 */
export const slowPlanOf = (hunt: Hunt): ProcessPlan | null =>
  hunt.kind === 'processes' || hunt.kind === 'servers' ? hunt.plan : null;

/** The workloads that the seeds choose from. */
export function listPlannedWorkloads(hunt: Hunt): readonly string[] {
  if (hunt.kind === 'hosted') return chooseHostedWorkloads(hunt.target);
  return hunt.kind === 'programs' ? [buildSeedSpec(0, hunt).workload] : hunt.plan.workloads;
}

/** The faults that the seeds choose from. */
export function listPlannedFaults(hunt: Hunt): readonly string[] {
  if (hunt.kind !== 'hosted') return hunt.plan.faults;
  const { faults = ['all'], nodes = namedSystem(hunt.target).size.usual } = hunt.target;
  return faults.includes('all') ? listPossibleFaults({ ...buildSeedSpec(0, hunt), nodes }, faults) : faults;
}

/** The faults and the workload that the hunt was asked for. */
export const listRequestedNames = ({ faults = [], workload }: HuntTarget): string[] => [
  ...faults,
  ...(workload === undefined ? [] : [workload]),
];

/** The command that tries these seeds again. */
export function formatHuntCommand(hunt: Hunt, from: number, seeds: number, ...extraArgs: readonly string[]): string {
  const { target, world, bugs } = hunt;
  const flags = formatFlags({
    system: DEFAULT_SYSTEM,
    ...target,
    world,
    ...timeFieldsOf(hunt),
    bugs: [...bugs],
  });
  const named = hunt.scenario === undefined ? [] : ['--scenario', hunt.scenario];
  return ordealCommand('hunt', ...flags, ...named, '--seed', from, '--seeds', seeds, ...extraArgs);
}

/** The command that tries one seed again. A seed of simulated servers needs those before it, from which it learned. */
export function formatSeedRerun(
  hunt: Hunt,
  { serverSeeds }: { readonly serverSeeds: readonly number[] },
  seed: number,
  ...extraArgs: readonly string[]
): string {
  // Its branches come only as long as there are further seeds, or if it is the only scenario.
  if (hunt.kind === 'servers' && hasBranches(seed, hunt))
    return formatHuntCommand({ ...hunt, scenario: aged.name }, seed, 1, ...extraArgs);
  const position = hunt.kind === 'servers' ? serverSeeds.indexOf(seed) : 0;
  if (countSeedsToLearnFrom(position) === 0) return formatHuntCommand(hunt, seed, 1, ...extraArgs);
  const needed = serverSeeds.slice(0, position + 1).sort((a, b) => a - b);
  const [from = seed] = needed;
  return formatHuntCommand(hunt, from, (needed.at(-1) ?? seed) - from + 1, '--keep-going', ...extraArgs);
}

function timeFieldsOf(hunt: Hunt): SpecFields {
  if (hunt.kind === 'hosted') return { timeMs: hunt.timeMs };
  const { startMs, recoveryMs } = hunt.plan;
  return { timeMs: hunt.kind === 'programs' ? hunt.timeMs : (hunt.plan.timeMs ?? undefined), startMs, recoveryMs };
}
