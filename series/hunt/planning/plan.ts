/**
 * Plans a hunt (a search through many seeds) on real processes or simulated servers: decides which workloads, cluster
 * sizes and faults its seeds choose from. The plan is made once and sent to any
 * workers, so that a seed means the same trial everywhere.
 */

import { z } from 'zod';
import { HUNT_FAULTS } from '../../../nemesis/lists.ts';
import { blocksLinks, delaysMessages, filtersMessages, freezesNodes, isConfined } from '../../../nemesis/lookup.ts';
import { DEFAULT_SYSTEM } from '../../../systems/registry.ts';
import { BUILT_IN_DEFINITIONS, type SpecNames, systemOf } from '../../../trial/spec/definitions.ts';
import { parseExpectations } from '../../../trial/spec/expect.ts';
import { explainExcludedFaults, listPossibleFaults, requireHostSupport } from '../../../trial/spec/possible-faults.ts';
import { type CompleteSpec, specSchema } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { listSupportedWorkloads } from '../../../trial/spec/supported.ts';
import { faultsOf, isRuledOutByFirewall } from '../../../trial/spec/system-faults.ts';
import type { WorldName } from '../../../world/name.ts';
import { findMethods } from '../../profile/methods.ts';
import type { Runner } from '../../runner.ts';
import type { Tally } from '../../tally.ts';
import type { HuntTarget } from '../target.ts';
import { addLeaseWorkload, chooseClaimedWorkloads } from '../workloads.ts';

const namesSchema = z.array(z.string().max(1000)).max(100);

export const planSchema = z.strictObject({
  /** The first workload and the first cluster size are the defaults, and are drawn most often. */
  workloads: namesSchema.min(1),
  sizes: z.array(z.number().int()).min(1).max(9),
  faults: namesSchema,
  /** The length of every trial; null lets each scenario choose. */
  timeMs: z.number().int().nullable(),
  startMs: specSchema.shape.startMs,
  recoveryMs: z.number().int().optional(),
  /** The measured election timeout of simulated Maelstrom nodes that are a Raft. */
  electionMs: z.number().int().min(1).optional(),
  /** Each fault that the hunt does without, and why. */
  leftOut: z.record(z.string(), z.string()),
});

export type HuntPlan = z.output<typeof planSchema>;

export interface HuntPlanOptions extends Partial<Pick<HuntPlan, 'timeMs' | 'startMs' | 'recoveryMs'>> {
  /** The hunt's tally, which gets the trials of planning too. */
  readonly tally: Tally;
  readonly signal?: AbortSignal;
  readonly budgetMs?: number | undefined;
  /** Gets each step of planning that runs the system. */
  readonly onPlanning?: (step: string) => void;
  /** The client's workloads, if the plan for another world has already found them. */
  readonly workloads?: string[];
}

export const OPT_IN_FAULT_REASON = 'this kind of system gets it only if --faults names it';

/** The simulator if the system is sure to run there, and otherwise real processes. */
export function chooseDefaultWorld({
  system = DEFAULT_SYSTEM,
  definitions = BUILT_IN_DEFINITIONS,
}: SpecNames): WorldName {
  const { worlds, runsPrograms, runsServers } = definitions.systems.get(system) ?? {};
  return worlds?.simulator === undefined || runsPrograms || runsServers ? 'processes' : 'simulator';
}

/** May start the system, to see which operations its client has. Throws InputError. */
export async function planHunt(
  target: HuntTarget,
  runner: Runner,
  options: HuntPlanOptions,
  world: WorldName = 'processes',
): Promise<HuntPlan> {
  const { timeMs = null, startMs, recoveryMs } = options;
  const { system = DEFAULT_SYSTEM, definitions = BUILT_IN_DEFINITIONS } = target;
  const definition = definitions.systems.get(system);
  const workload = target.workload ?? (definition && listSupportedWorkloads(definition)[0]);
  const baseSpec = parseSpec({ ...target, workload, startMs, recoveryMs, seed: 0, world });
  requireHostSupport(baseSpec);
  const leftOut: Record<string, string> = {};
  const workloads = isWorkloadFixed(target, baseSpec)
    ? [baseSpec.workload]
    : (options.workloads ?? addLeaseWorkload(target, baseSpec, await findWorkloads(baseSpec, runner, options)));
  const faults = target.faults === undefined ? chooseDefaultFaults(baseSpec, leftOut) : baseSpec.faults;
  const variesSize = target.nodes === undefined && baseSpec.nodes >= 3 && !systemOf(baseSpec).size.isFixed;
  return { workloads, sizes: variesSize ? [3, 5] : [baseSpec.nodes], faults, timeMs, startMs, recoveryMs, leftOut };
}

async function findWorkloads(spec: CompleteSpec, runner: Runner, options: HuntPlanOptions): Promise<string[]> {
  const { tally, signal, onPlanning } = options;
  const methods = await findMethods(spec, (faultFree) => {
    onPlanning?.('starting the system');
    return runner.run(faultFree, { purpose: 'planning', tally, onlyStart: true, signal });
  });
  // The hunt's first trial will show, with a report, why the system does not start.
  return methods === undefined ? [spec.workload] : chooseClaimedWorkloads(spec, methods);
}

function isWorkloadFixed({ workload }: HuntTarget, baseSpec: CompleteSpec): boolean {
  if (workload !== undefined || baseSpec.model !== undefined) return true;
  // A Maelstrom node is written for one workload, and cannot be asked for which.
  if (baseSpec.system === 'maelstrom') return true;
  // Naming the consistency model that the system claims anyway must not narrow the hunt.
  const claimedModel = systemOf(baseSpec).guarantees?.isolation ?? 'linearizable';
  return baseSpec.expect !== undefined && parseExpectations(baseSpec.expect).join() !== claimedModel;
}

/** Chooses the faults if the user named none. Adds the others to `leftOut`, with the reason. */
function chooseDefaultFaults(spec: CompleteSpec, leftOut: Record<string, string>): string[] {
  const system = systemOf(spec);
  for (const [name, why] of explainExcludedFaults(spec)) {
    const fault = faultsOf(system, spec.world).get(name);
    const isUnsupported =
      fault?.needs.some((need) => !system.worlds[spec.world]?.has(need)) &&
      !isRuledOutByFirewall(fault, system, spec.world);
    leftOut[name] = isUnsupported && spec.nodes > 1 ? 'not supported by this system' : why;
  }
  // If the system declares which faults it survives, use those.
  const declared = system.faults?.(spec.workload);
  if (declared === undefined) return listPossibleFaults(spec);
  const unconfined = declared.filter((name) => !isConfined(name));
  // A declaration adds faults that are no default of hunts, but does not opt in to those that must be named.
  const unlisted = unconfined.filter((name) => !HUNT_FAULTS.includes(name));
  const possible = listPossibleFaults(spec, unlisted);
  // No store may rely on timing, and whatever survives partitions must survive lost and late messages.
  const isImplied = (name: string): boolean =>
    (declared.length > 0 && (delaysMessages(name) || freezesNodes(name))) ||
    (unconfined.some(blocksLinks) && filtersMessages(name));
  const selected = possible.filter((name) => declared.includes(name) || isImplied(name));
  for (const name of possible.filter((fault) => !selected.includes(fault))) leftOut[name] = OPT_IN_FAULT_REASON;
  return selected;
}
