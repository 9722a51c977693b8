/**
 * Chooses where a hunt runs. Ordinary programs are hunted in both worlds: the simulator cannot show a race between two
 * of their calls.
 */

import { InputError } from '../../trial/input-error.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import type { WorldKind } from '../../world/traits.ts';
import type { Runner } from '../runner.ts';
import { GRACE_MS } from './budget.ts';
import { type Hunt, hostedHunt } from './hunt.ts';
import type { Hunted } from './hunted.ts';
import { type PlanOptions, planHunt, usualWorld } from './processes/plan.ts';
import { planProgramHunt } from './programs/plan.ts';
import { usualTimeMs } from './programs/scenario.ts';
import { planServerHunt } from './servers/plan.ts';

export interface WorldOptions extends PlanOptions {
  /** Present if the user has chosen. */
  readonly world?: WorldKind | undefined;
  readonly bugs: readonly string[];
  readonly budgetMs?: number | undefined;
}

export interface HuntParts {
  readonly main: Hunt;
  /** The hunt on processes that follows one of simulated programs. */
  readonly onProcesses?: Hunt;
  /** Why programs are hunted on processes alone. */
  readonly unsimulated?: string;
}

/** The simulator cannot do what the user has asked of it. */
export class NotRepeatable extends Error {
  override readonly name = 'NotRepeatable';
}

export const SIMULATED_MS = 5000;

/** May run a few trials. Throws InputError. */
export async function chooseWorlds(hunted: Hunted, runner: Runner, options: WorldOptions): Promise<HuntParts> {
  const { world, bugs, timeMs = null } = options;
  const onProcesses = async (): Promise<Hunt> => {
    const plan = await planHunt(hunted, runner, options);
    return { kind: 'processes', world: 'processes', hunted, bugs, plan };
  };
  const { runsPrograms = false, runsServers = false } = namedSystem(hunted);
  const mayBeBoth = runsPrograms && world === undefined;
  if (!mayBeBoth && (world ?? usualWorld(hunted)) === 'processes') return { main: await onProcesses() };
  const limitMs = probeLimitMs(options.budgetMs ?? Infinity, mayBeBoth);
  if (runsServers) {
    const { plan, refusal } = await planServerHunt(hunted, runner, { ...options, limitMs });
    requireSimulator(refusal, options);
    return { main: { kind: 'servers', world: 'simulator', hunted, bugs, plan } };
  }
  if (!mayBeBoth) {
    parseSpec({ ...hunted, seed: 0, world: world ?? 'simulator' }, (field) => (field === 'world' ? '--world' : field));
    if (!runsPrograms && (options.startMs ?? options.recoveryMs) !== undefined)
      throw new InputError('--start-time and --recovery-time need --world processes');
  }
  if (!runsPrograms) return { main: hostedHunt(hunted, bugs, timeMs ?? SIMULATED_MS) };

  const real = mayBeBoth ? await onProcesses() : undefined;
  const { plan, refusal } = await planProgramHunt(hunted, runner, { ...options, limitMs });
  if (real === undefined) requireSimulator(refusal, options);
  if (refusal !== null && real !== undefined) return { main: real, unsimulated: refusal };
  const main: Hunt = { kind: 'programs', world: 'simulator', hunted, bugs, plan, timeMs: timeMs ?? usualTimeMs(plan) };
  return real === undefined ? { main } : { main, onProcesses: real };
}

function requireSimulator(refusal: string | null, { tally }: WorldOptions): void {
  // A failure in the probe is told with its report, whatever else is wrong.
  const hasFailed = tally.finds.size > 0 || tally.spoiled.some(({ worlds }) => worlds !== undefined);
  if (refusal !== null && !hasFailed) throw new NotRepeatable(`--world simulator: ${refusal}`);
}

/** The probe leaves half of the budget to processes. Without them, it need only end before the hunt is cut off. */
function probeLimitMs(budgetMs: number, mayFallBack: boolean): number {
  const shortestMs = GRACE_MS - 1000;
  return mayFallBack ? Math.max(shortestMs, budgetMs / 2) : budgetMs + shortestMs;
}

/** The part of a hunt that a trial belongs to. */
export const partOf = ({ main, onProcesses }: HuntParts, { world }: { readonly world: WorldKind }): Hunt =>
  onProcesses?.world === world ? onProcesses : main;

export const HARDLY_SERVED = 'the program served in hardly any simulated seed; try --world processes';

export const notSimulated = (why: string): string => `not simulated, so a failure may not repeat: ${why}`;
