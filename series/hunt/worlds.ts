/**
 * Plans a hunt (a search for violations through many seeds) and chooses its world: the deterministic simulator, real
 * processes, or both. driver.ts runs the result. Unless the user gives `--world`, the kind of system decides:
 *
 * - Hosted nodes, which do all I/O through Ordeal, run in the simulator.
 * - Maelstrom programs run in the simulator and then on processes, because the simulator cannot show a race between two
 *   of their system calls. If they fail the determinism check, they run only on processes.
 * - Servers and all other systems run on processes. A nightly run treats servers like Maelstrom programs.
 *
 * With `--world simulator` there is no fallback, so a failed determinism check is an error.
 */

import { InputError } from '../../trial/input-error.ts';
import { chooseDate } from '../../trial/spec/date.ts';
import { namedSystem, systemOf } from '../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { faultsOf, isRuledOutByFirewall } from '../../trial/spec/system-faults.ts';
import type { WorldKind } from '../../world/traits.ts';
import type { CalibrationOptions } from '../confirm/calibration.ts';
import type { Runner } from '../runner.ts';
import { GRACE_MS } from './budget.ts';
import { createHostedHunt, type Hunt } from './hunt.ts';
import { chooseDefaultWorld, type HuntPlanOptions, planHunt } from './processes/plan.ts';
import { planProgramHunt } from './programs/plan.ts';
import { defaultProgramTimeMs } from './programs/scenario.ts';
import { planServerHunt } from './servers/plan.ts';
import type { HuntTarget } from './target.ts';

export interface HuntPartsOptions extends HuntPlanOptions {
  /** The value of `--world`, if the user gave one. */
  readonly world?: WorldKind | undefined;
  /** Whether servers are hunted in both worlds, unless `world` is given. */
  readonly maySimulateServers?: boolean | undefined;
  /** The planted bugs to enable. */
  readonly bugs: readonly string[];
  readonly budgetMs?: number | undefined;
}

export interface HuntParts {
  /** The part that runs first, and often the only one. */
  readonly main: Hunt;
  /** The hunt on processes that follows the simulated one. */
  readonly onProcesses?: Hunt;
  /** Why programs or servers are hunted on processes alone. */
  readonly unsimulated?: string;
}

/** The simulator cannot do what the user has asked of it. */
export class NotRepeatable extends Error {
  override readonly name = 'NotRepeatable';
}

/** The default virtual length of a trial of hosted nodes. */
export const HOSTED_TRIAL_MS = 5000;

/** May run a few trials. Throws InputError. */
export async function planHuntParts(
  { date, ...target }: HuntTarget,
  runner: Runner,
  options: HuntPartsOptions,
): Promise<HuntParts> {
  // All simulated seeds and their planning get one date, however long the hunt takes.
  const dated = { ...target, date: chooseDate(date) };
  const { world, bugs, timeMs = null } = options;
  const planOnProcesses = async (realTarget = target): Promise<Hunt & { readonly kind: 'processes' }> => {
    const plan = await planHunt(realTarget, runner, options);
    return { kind: 'processes', world: 'processes', target: realTarget, bugs, plan };
  };
  const { runsPrograms = false, runsServers = false } = namedSystem(target);
  const usesBothWorlds = world === undefined && (runsPrograms || (runsServers && options.maySimulateServers === true));
  if (!usesBothWorlds && (world ?? chooseDefaultWorld(target)) === 'processes')
    return { main: await planOnProcesses() };
  const limitMs = computeCheckLimitMs(options.budgetMs ?? Infinity, usesBothWorlds);
  if (runsServers && usesBothWorlds)
    return addSimulatedServers(await planOnProcesses(withoutSimulatorFaults(target)), dated, runner, {
      ...options,
      limitMs,
    });
  if (runsServers) {
    const { plan, refusal } = await planServerHunt(dated, runner, { ...options, limitMs });
    requireSimulator(refusal, options);
    return { main: { kind: 'servers', world: 'simulator', target: dated, bugs, plan } };
  }
  if (!usesBothWorlds) {
    // Parsed only for validation: this throws if the system or its settings do not suit the simulator.
    parseSpec({ ...target, seed: 0, world: world ?? 'simulator' }, (field) => (field === 'world' ? '--world' : field));
    if (!runsPrograms && (options.startMs ?? options.recoveryMs) !== undefined)
      throw new InputError('--start-time and --recovery-time need --world processes');
  }
  if (!runsPrograms) return { main: createHostedHunt(target, bugs, timeMs ?? HOSTED_TRIAL_MS) };

  const processHunt = usesBothWorlds ? await planOnProcesses() : undefined;
  const { plan, refusal } = await planProgramHunt(dated, runner, { ...options, limitMs });
  if (processHunt === undefined) requireSimulator(refusal, options);
  else if (refusal !== null) return { main: processHunt, unsimulated: refusal };
  const main: Hunt = {
    kind: 'programs',
    world: 'simulator',
    target: dated,
    bugs,
    plan,
    timeMs: timeMs ?? defaultProgramTimeMs(plan),
  };
  return processHunt === undefined ? { main } : { main, onProcesses: processHunt };
}

/** For the part on processes of a hunt in both worlds: leaves out the named faults that namespaces rule out there. */
export function withoutSimulatorFaults(target: HuntTarget): HuntTarget {
  if (target.faults === undefined) return target;
  const system = systemOf({ ...target, options: namedSystem(target).options.safeParse(target.options ?? {}).data });
  const ruledOut = [...faultsOf(system, 'processes').values()].filter((fault) =>
    isRuledOutByFirewall(fault, system, 'processes'),
  );
  return { ...target, faults: target.faults.filter((name) => !ruledOut.some((fault) => fault.name === name)) };
}

/** Puts a hunt in the simulator before the one on processes, if the servers run there. */
async function addSimulatedServers(
  onProcesses: Hunt & { readonly kind: 'processes' },
  target: HuntTarget,
  runner: Runner,
  options: CalibrationOptions,
): Promise<HuntParts> {
  const { bugs } = onProcesses;
  const possible = listPossibleFaults({ ...target, world: 'simulator' }, target.faults);
  const simulatedTarget = {
    ...target,
    ...(target.faults && { faults: target.faults.filter((name) => name === 'all' || possible.includes(name)) }),
  };
  try {
    const { plan, refusal } = await planServerHunt(simulatedTarget, runner, {
      ...options,
      workloads: onProcesses.plan.workloads,
    });
    if (refusal !== null) return { main: onProcesses, unsimulated: refusal };
    return { main: { kind: 'servers', world: 'simulator', target: simulatedTarget, bugs, plan }, onProcesses };
  } catch (error) {
    // The same settings are valid on processes, so it is the simulator that does not support them.
    if (!(error instanceof InputError)) throw error;
    return { main: onProcesses, unsimulated: error.message };
  }
}

/** Throws if the determinism check gave a reason (`refusal`) why the system cannot be simulated. */
function requireSimulator(refusal: string | null, { tally }: HuntPartsOptions): void {
  // If the check's own trials found a failure, the hunt must go on to report it.
  const hasFailed = tally.finds.size > 0 || tally.brokenOrUnknown.some(({ worlds }) => worlds !== undefined);
  if (refusal !== null && !hasFailed) throw new NotRepeatable(`--world simulator: ${refusal}`);
}

/**
 * The time limit of the determinism check. If the hunt can fall back to processes, half of the budget is left for them.
 * Otherwise the check need only end before the hunt is cut off.
 */
function computeCheckLimitMs(budgetMs: number, mayFallBack: boolean): number {
  const shortestMs = GRACE_MS - 1000;
  return mayFallBack ? Math.max(shortestMs, budgetMs / 2) : budgetMs + shortestMs;
}

/** The part of a hunt that a trial belongs to. */
export const huntPartOf = ({ main, onProcesses }: HuntParts, { world }: { readonly world: WorldKind }): Hunt =>
  onProcesses?.world === world ? onProcesses : main;

export const HARDLY_SERVED_MESSAGE = 'the program served in hardly any simulated seed; try --world processes';

export const describeNotSimulated = (why: string): string => `not simulated, so a failure may not reproduce: ${why}`;
