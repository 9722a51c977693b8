/**
 * Decides once what a hunt of processes or simulated servers may vary, so that a seed means the same trial everywhere.
 */

import { z } from 'zod';
import { hasPrivateNetwork } from '../../../runtime/process/private-network.ts';
import { DEFAULT_SYSTEM } from '../../../systems/registry.ts';
import { BUILT_IN_DEFINITIONS, type SpecNames, systemOf } from '../../../trial/spec/definitions.ts';
import { parseExpectations } from '../../../trial/spec/expect.ts';
import { explainExcludedFaults, listPossibleFaults, requireHostSupport } from '../../../trial/spec/possible-faults.ts';
import { type CompleteSpec, specSchema } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { listSupportedWorkloads } from '../../../trial/spec/supported.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import type { WorldKind } from '../../../world/traits.ts';
import { classifyResult } from '../../purposes.ts';
import type { Runner } from '../../runner.ts';
import type { TrialSummary } from '../../summary.ts';
import type { Tally } from '../../tally.ts';
import type { Hunted } from '../hunted.ts';
import { isRegister, promisedWorkloads } from '../workloads.ts';

const names = z.array(z.string().max(1000)).max(100);

export const planSchema = z.strictObject({
  /** The first workload and the first size are the usual ones. */
  workloads: names.min(1),
  sizes: z.array(z.number().int()).min(1).max(9),
  faults: names,
  /** The length of every trial; null lets each scenario choose. */
  timeMs: z.number().int().nullable(),
  startMs: specSchema.shape.startMs,
  recoveryMs: z.number().int().optional(),
  /** Each fault and workload that the hunt does without, and why. */
  leftOut: z.record(z.string(), z.string()),
});

export type ProcessPlan = z.output<typeof planSchema>;

export interface PlanOptions extends Partial<Pick<ProcessPlan, 'timeMs' | 'startMs' | 'recoveryMs'>> {
  /** The hunt's tally, which gets the trials of planning too. */
  readonly tally: Tally;
  readonly signal?: AbortSignal;
}

export const ONLY_BY_NAME = 'this kind of system gets it only if --faults names it';
/** Faults that only change timing, which no store may rely on. */
const TIMING_FAULTS = ['slow', 'pause'];

/** The simulator, if the system is sure to run there. */
export function usualWorld({ system = DEFAULT_SYSTEM, definitions = BUILT_IN_DEFINITIONS }: SpecNames): WorldKind {
  const { worlds, runsPrograms, runsServers } = definitions.systems.get(system) ?? {};
  return worlds?.simulator === undefined || runsPrograms || runsServers ? 'processes' : 'simulator';
}

/** May start the system, to see which operations its client has. Throws InputError. */
export async function planHunt(
  hunted: Hunted,
  runner: Runner,
  options: PlanOptions,
  world: WorldKind = 'processes',
): Promise<ProcessPlan> {
  const { timeMs = null, startMs, recoveryMs } = options;
  const { system = DEFAULT_SYSTEM, definitions = BUILT_IN_DEFINITIONS } = hunted;
  const named = definitions.systems.get(system);
  const workload = hunted.workload ?? (named && listSupportedWorkloads(named)[0]);
  const usual = parseSpec({ ...hunted, workload, startMs, recoveryMs, seed: 0, world });
  requireHostSupport(usual);
  const leftOut: Record<string, string> = {};
  const workloads = isPinned(hunted, usual) ? [usual.workload] : await workloadsOf(usual, runner, options, leftOut);
  const faults = hunted.faults === undefined ? faultsToTake(usual, leftOut) : usual.faults;
  const varies = hunted.nodes === undefined && usual.nodes >= 3 && !systemOf(usual).size.isFixed;
  return { workloads, sizes: varies ? [3, 5] : [usual.nodes], faults, timeMs, startMs, recoveryMs, leftOut };
}

function isPinned({ workload }: Hunted, usual: CompleteSpec): boolean {
  if (workload !== undefined || usual.model !== undefined) return true;
  // A Maelstrom node is written for one workload, and cannot be asked for which.
  if (usual.system === 'maelstrom') return true;
  // Stating what the system promises anyway must not narrow the hunt.
  const promised = systemOf(usual).promises?.isolation ?? 'linearizable';
  return usual.expect !== undefined && parseExpectations(usual.expect).join() !== promised;
}

function faultsToTake(spec: CompleteSpec, leftOut: Record<string, string>): string[] {
  const possible = listPossibleFaults(spec);
  const system = systemOf(spec);
  for (const [name, why] of explainExcludedFaults(spec)) {
    const isLacking = faultsOf(system, spec.world)
      .get(name)
      ?.needs.some((need) => !system.worlds[spec.world]?.has(need));
    leftOut[name] = isLacking && spec.nodes > 1 && !hasPrivateNetwork() ? 'not supported by this system' : why;
  }
  const stated = system.faults?.(spec.workload);
  if (stated === undefined) return possible;
  const taken = possible.filter((name) => stated.includes(name) || (stated.length > 0 && TIMING_FAULTS.includes(name)));
  for (const name of possible.filter((one) => !taken.includes(one))) leftOut[name] = ONLY_BY_NAME;
  return taken;
}

async function workloadsOf(
  usual: CompleteSpec,
  runner: Runner,
  { tally, signal }: PlanOptions,
  leftOut: Record<string, string>,
): Promise<string[]> {
  const { operations } = systemOf(usual);
  if (operations !== undefined) return promisedWorkloads(usual, operations);
  const tryOut = (workload: string, onlyStart: boolean) => {
    const { keys: _, operationsPerKey: __, ...rest } = usual;
    const spec = parseSpec({ ...rest, workload, timeMs: 100, faults: [], schedule: [] });
    return runner.run(spec, { purpose: 'planning', tally, onlyStart, signal });
  };
  const methods = (await tryOut(usual.workload, true))?.methods?.offered;
  // The hunt's first trial will show, with a report, why the system does not start.
  if (methods === undefined) return [usual.workload];
  const fitting = promisedWorkloads(usual, new Set(methods));
  if (fitting.length === 1) return fitting;
  // A method's name does not prove that it serves a workload: `txn` may know lists but no registers.
  const unfit = new Map<string, TrialSummary>();
  async function examine(workload: string): Promise<void> {
    const first = await tryOut(workload, false);
    if (first === null || classifyResult(first) !== 'unfit') return;
    // A workload that does not fit fails every time. Otherwise the store has given a bad answer.
    const second = isRegister(workload) ? null : await tryOut(workload, false);
    if (second !== null && classifyResult(second) === 'unfit') unfit.set(workload, first);
    else tally.spoiled.push(first);
  }
  await Promise.all(fitting.map(examine));
  if (unfit.size === fitting.length) {
    tally.spoiled.push(...unfit.values());
    return fitting;
  }
  for (const name of fitting) if (unfit.has(name)) leftOut[name] = unfit.get(name)?.summary ?? '';
  return fitting.filter((name) => !unfit.has(name));
}
