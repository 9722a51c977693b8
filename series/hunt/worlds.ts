/**
 * Plans a hunt (a search for violations through many seeds) and chooses its world: the deterministic simulator, real
 * processes, or both. driver.ts runs the result. Unless the user gives `--world`, one rule decides:
 *
 * A hunt uses the simulator where that works. It then goes on to processes, because only they interrupt a thread
 * between two system calls; hosted nodes have no threads, and skip that. If the simulator does not work for the system,
 * or not within the hunt's limits, the hunt says why and uses processes alone.
 *
 * With `--world simulator` there is no fallback, so a failed determinism check is an error.
 */

import { because, reasonFor } from '../../history/reasons/reason.ts';
import { describeUnknownName, InputError } from '../../trial/input-error.ts';
import { chooseDate } from '../../trial/spec/date.ts';
import { namedSystem, type SpecNames, systemOf } from '../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import type { WorldName } from '../../world/name.ts';
import { WORLD_NAMES } from '../../world/name.ts';
import { ensureTracerBuilt } from '../../world/simulator/programs/build.ts';
import type { Runner } from '../runner.ts';
import { GRACE_MS } from './budget.ts';
import { tryShapesFirst } from './first-shapes.ts';
import type { Hunt } from './hunt.ts';
import { createHostedHunt } from './planning/hosted.ts';
import type { HuntPlanOptions } from './planning/plan.ts';
import { chooseDefaultWorld, planHunt } from './planning/plan.ts';
import { planProgramHunt } from './planning/programs.ts';
import type { ServerPlanOptions } from './planning/servers.ts';
import { planServerHunt } from './planning/servers.ts';
import type { Scenario } from './scenarios/scenario.ts';
import { findScenario, listScenariosOf, listSuitableScenarios, SCENARIOS } from './scenarios/table.ts';
import type { HuntTarget } from './target.ts';
import { withParsedOptions } from './target.ts';

export interface HuntPartsOptions extends HuntPlanOptions {
  /** The value of `--world`, if the user gave one. */
  readonly world?: WorldName | undefined;
  /** The planted bugs to enable. */
  readonly bugs: readonly string[];
  /** The value of `--scenario`. */
  readonly scenario?: string | undefined;
  readonly seedsMax?: number | undefined;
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

const CALIBRATION_MIN_MS = GRACE_MS - 1000;
/** If the hunt can fall back to processes, calibration must leave them most of the budget. */
const CALIBRATION_SHARE = 0.4;

/**
 * Calibration and each simulated seed of servers take seconds, and those seeds cannot be ordered by what is untested.
 * So a shorter hunt tests more on processes.
 */
export const SIMULATED_SERVERS_MIN = { budgetMs: 30_000, seeds: 10 };

/** Whether a hunt without `--world` tries the simulator, and then processes. */
export function hasBothWorlds(target: SpecNames): boolean {
  const { runsPrograms = false, runsServers = false, worlds } = systemOf(withParsedOptions(target));
  return (runsPrograms || runsServers) && worlds.simulator !== undefined;
}

/** May run a few trials. Throws InputError. */
export async function planHuntParts(target: HuntTarget, runner: Runner, options: HuntPartsOptions): Promise<HuntParts> {
  if (options.scenario === undefined) return planWorlds(target, runner, options);
  const scenario = requireScenario(options.scenario);
  const { name, needs } = scenario;
  const world = chooseWorldOfScenario(target, scenario, options.world);
  const { main, onProcesses, unsimulated } = await planWorlds(target, runner, { ...options, world });
  const planned = [main, ...(onProcesses ? [onProcesses] : [])];
  const [first, second] = planned.filter((part) => listSuitableScenarios(part).includes(scenario));
  if (first === undefined) {
    const names = [...new Set(planned.flatMap(listSuitableScenarios))].map((suitable) => suitable.name).join(', ');
    const problem = `does not suit this system, its size or these flags${needs ? ` (it needs ${needs})` : ''}`;
    throw new InputError(`--scenario: "${name}" ${problem}; these do: ${names}`);
  }
  return {
    main: { ...first, scenario: options.scenario },
    ...(second && { onProcesses: { ...second, scenario: options.scenario } }),
    ...(unsimulated !== undefined && { unsimulated }),
  };
}

function requireScenario(wanted: string): Scenario {
  const scenario = findScenario(wanted);
  const names = SCENARIOS.map(({ name }) => name);
  if (scenario === undefined) throw new InputError(`--scenario: ${describeUnknownName('scenario', wanted, names)}`);
  return scenario;
}

/** Undefined if the hunt may use both worlds, or neither has the scenario. Throws if only the other world has it. */
function chooseWorldOfScenario(target: HuntTarget, scenario: Scenario, given?: WorldName): WorldName | undefined {
  const canSimulate = hasBothWorlds(target) || chooseDefaultWorld(target) === 'simulator';
  const [only, other] = WORLD_NAMES.filter(
    (world) =>
      (canSimulate || world === 'processes') && listScenariosOf(worldKindOf({ ...target, world })).includes(scenario),
  );
  if (only === undefined || other !== undefined) return given;
  if ((given ?? only) !== only) throw new InputError(`--scenario: "${scenario.name}" needs --world ${only}`);
  return only;
}

async function planWorlds(target: HuntTarget, runner: Runner, options: HuntPartsOptions): Promise<HuntParts> {
  if (options.world === undefined && hasBothWorlds(target)) return planBothWorlds(target, runner, options);
  const { world = chooseDefaultWorld(target), bugs, timeMs, budgetMs = Infinity } = options;
  if (world === 'processes') return { main: await planOnProcesses(target, runner, options) };
  const { date: _, ...undated } = target;
  const { runsPrograms, runsServers } = namedSystem(target);
  // Parsed only for validation: this throws if the system or its settings do not suit the simulator.
  if (!runsServers) parseSpec({ ...undated, seed: 0, world }, (field) => (field === 'world' ? '--world' : field));
  if (runsPrograms || runsServers) {
    // Calibration need only end before the hunt is cut off.
    const { hunt, refusal } = await planTraced(target, runner, { ...options, limitMs: budgetMs + CALIBRATION_MIN_MS });
    requireSimulator(refusal, options);
    if (hunt.kind === 'servers') await tryShapesFirst(hunt, runner, options);
    return { main: hunt };
  }
  if ((options.startMs ?? options.recoveryMs) !== undefined)
    throw new InputError('--start-time and --recovery-time need --world processes');
  return { main: createHostedHunt(undated, bugs, timeMs ?? undefined) };
}

async function planOnProcesses({ date: _, ...target }: HuntTarget, runner: Runner, options: HuntPartsOptions) {
  const plan = await planHunt(target, runner, options);
  const hunt = { kind: 'processes', world: 'processes', target, bugs: options.bugs, plan } as const;
  if (!namedSystem(target).runsPrograms) await tryShapesFirst(hunt, runner, options);
  return hunt;
}

/** Plans the simulated part for programs or servers. `refusal` says why the simulator does not suit them. */
async function planTraced(
  undated: HuntTarget,
  runner: Runner,
  options: HuntPartsOptions & ServerPlanOptions,
): Promise<{ readonly hunt: Hunt; readonly refusal: string | null }> {
  // All simulated seeds and their planning get one date, however long the hunt takes.
  const target = { ...undated, date: chooseDate(undated.date) };
  const shared = { world: 'simulator', target, bugs: options.bugs } as const;
  options.onPlanning?.('checking that simulated trials replay exactly');
  if (namedSystem(target).runsServers) {
    const { plan, refusal } = await planServerHunt(target, runner, options);
    return { hunt: { kind: 'servers', ...shared, plan }, refusal };
  }
  const { plan, refusal } = await planProgramHunt(target, runner, options);
  return { hunt: { kind: 'programs', ...shared, plan }, refusal };
}

async function planBothWorlds(target: HuntTarget, runner: Runner, options: HuntPartsOptions): Promise<HuntParts> {
  const { budgetMs = Infinity, tally } = options;
  const onProcesses = await planOnProcesses(withoutSimulatorFaults(target), runner, options);
  const needsSimulator = onProcesses.target.faults?.length !== target.faults?.length;
  // The first seed will show what is wrong with the system's file.
  if (tally.outcome === 'broken') return { main: onProcesses };
  const obstacle = namedSystem(target).runsServers && !needsSimulator ? prepareSimulatedServers(options) : null;
  if (obstacle !== null) return { main: onProcesses, unsimulated: obstacle };
  const leftMs = budgetMs - tally.effort.wallMs;
  const { workloads } = onProcesses.plan;
  try {
    const { hunt, refusal } = await planTraced(target, runner, {
      ...options,
      workloads,
      mayFallBack: true,
      limitMs: Math.max(CALIBRATION_MIN_MS, needsSimulator ? leftMs : leftMs * CALIBRATION_SHARE),
    });
    return refusal === null ? { main: hunt, onProcesses } : { main: onProcesses, unsimulated: refusal };
  } catch (error) {
    // Processes have accepted these settings, so it is the simulator that lacks something, such as a named fault.
    if (!(error instanceof InputError)) throw error;
    return { main: onProcesses, unsimulated: error.message };
  }
}

/** Returns why calibration is not worth trying, or else null. */
function prepareSimulatedServers({ budgetMs = Infinity, seedsMax = Infinity, tally }: HuntPartsOptions): string | null {
  const least = SIMULATED_SERVERS_MIN;
  if (budgetMs < least.budgetMs) return `the hunt has less than ${least.budgetMs / 1000} s`;
  if (seedsMax < least.seeds) return `the hunt has fewer than ${least.seeds} seeds`;
  try {
    // Otherwise the first calibration on a machine would spend its time on the compiler, and call the store too slow.
    ensureTracerBuilt();
  } catch (error) {
    return because('simulator-unavailable', { cause: reasonFor(error).text }).text;
  }
  return budgetMs - tally.effort.wallMs < least.budgetMs / 2 ? 'planning has left too little of the budget' : null;
}

/** For the part on processes of a hunt in both worlds: leaves out the named faults that only the simulator has. */
export function withoutSimulatorFaults(target: HuntTarget): HuntTarget {
  const { faults } = target;
  if (faults === undefined) return target;
  const isPossible = (name: string, world: WorldName): boolean =>
    listPossibleFaults({ ...withParsedOptions(target), world }, faults).includes(name);
  return {
    ...target,
    faults: faults.filter((name) => isPossible(name, 'processes') || !isPossible(name, 'simulator')),
  };
}

/** Throws if the determinism check gave a reason (`refusal`) why the system cannot be simulated. */
function requireSimulator(refusal: string | null, { tally }: HuntPartsOptions): void {
  // If the check's own trials found a failure, the hunt must go on to report it.
  const hasFailed = tally.finds.size > 0 || tally.brokenOrUnknown.some(({ worlds }) => worlds !== undefined);
  if (refusal !== null && !hasFailed) throw new NotRepeatable(`--world simulator: ${refusal}`);
}

/** The part of a hunt that a trial belongs to. */
export const huntPartOf = ({ main, onProcesses }: HuntParts, { world }: { readonly world: WorldName }): Hunt =>
  onProcesses?.world === world ? onProcesses : main;

export const HARDLY_SERVED_MESSAGE = 'the program served in hardly any simulated seed; try --world processes';

export const NO_FAULT_MESSAGE = 'no fault took effect in a trial that passed';

export const describeNotSimulated = (why: string): string => `not simulated, so a failure may not reproduce: ${why}`;
