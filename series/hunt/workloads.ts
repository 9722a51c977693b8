/** Which of the built-in workloads a client's methods stand for. */

import { resolveModel } from '../../checker/models/registry.ts';
import { whyOptionsUnsupported } from '../../checker/models/settings.ts';
import { chance, draws, pick } from '../../seed/draw.ts';
import { InputError } from '../../trial/input-error.ts';
import { DEFAULT_WORKLOAD } from '../../trial/project/layers.ts';
import { namedSystem, systemOf, workloadOf } from '../../trial/spec/definitions.ts';
import { parseExpectations } from '../../trial/spec/expect.ts';
import { knownHoldMs } from '../../trial/spec/hold-time.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { listSupportedWorkloads } from '../../trial/spec/supported.ts';
import { buildJudgeOptions } from '../../trial/verdict/judging.ts';
import { WORKLOADS } from '../../workload/registry.ts';
import type { WorkloadTraits } from '../../workload/traits.ts';
import type { Hunted } from './hunted.ts';

/** A register's history shows the most about reads, and is the quickest to check. */
const FIRST_WORKLOAD_PPM = 500_000;

export const isRegister = (workload: string): boolean => workloadOf({ workload }).traits.isRegister;
const isStrict = (workload: string): boolean => workloadOf({ workload }).agreesInMs === undefined;
const expiryOf = (workload: string) => workloadOf({ workload }).traits.expiry;
const needsOf = (workload: string): readonly string[] => workloadOf({ workload }).needs ?? [];

/** The workloads that the client has methods for, without those that test nothing more than another one. */
export function fittingWorkloads(spec: CompleteSpec, operations: ReadonlySet<string>): string[] {
  const all = listSupportedWorkloads({ ...systemOf(spec), operations });
  const locks = all.filter((workload) => expiryOf(workload) !== null);
  const lock = locks.find((workload) => expiryOf(workload) === expiryMeant(spec)) ?? locks[0];
  return all.filter((workload) =>
    locks.includes(workload) ? workload === lock : workloadOf({ workload }).traits.variantOf === null,
  );
}

/** Locks and leases have the same methods. Only a hold time tells them apart. */
function expiryMeant(spec: CompleteSpec): WorkloadTraits['expiry'] {
  const holdMs = knownHoldMs(spec);
  if (holdMs === undefined) return 'unknown';
  return holdMs === 0 ? 'never' : 'allowed';
}

/** Whether both this workload and one of the others test locks. */
export const isOtherLock = (workload: string, others: readonly string[]): boolean =>
  expiryOf(workload) !== null && others.some((other) => WORKLOADS.get(other)?.traits.expiry);

/**
 * The workloads of a simulated hunt of hosted nodes. Only the built-in cluster is known to keep the promise of every
 * workload that fits: the `add` of a user's node may be meant for a set that converges later.
 */
export function hostedWorkloads(hunted: Hunted): readonly string[] {
  const { workload, model, expect } = hunted;
  const system = namedSystem(hunted);
  const varies = system.selfTest !== undefined && (workload ?? model ?? expect) === undefined;
  // Convergence takes a read from each node, and this cluster's clients turn to the leader.
  const isTaken = (name: string): boolean => isStrict(name) && expiryOf(name) !== 'unknown';
  return varies ? listSupportedWorkloads(system).filter(isTaken) : [workload ?? DEFAULT_WORKLOAD];
}

export function drawWorkload(seed: number, workloads: readonly string[]): string {
  const draw = draws(seed, 'hunt.workload');
  return pick(draw(0), chance(draw(1), FIRST_WORKLOAD_PPM) ? workloads.slice(0, 1) : workloads);
}

/** Whether a workload only asks less of the same methods than one of the others, as `g-set` does beside `set`. */
export const isWeakerTwin = (workload: string, others: readonly string[]): boolean =>
  !isStrict(workload) &&
  others.filter(isStrict).some((other) => needsOf(workload).every((method) => needsOf(other).includes(method)));

function canExpect({ expect }: CompleteSpec, workload: string): boolean {
  if (expect === undefined) return true;
  return (
    whyOptionsUnsupported(resolveModel(workloadOf({ workload }).model), { expect: parseExpectations(expect) }) === null
  );
}

/** The workloads that fit the client and ask no more than the system promises. Throws InputError. */
export function promisedWorkloads(usual: CompleteSpec, operations: ReadonlySet<string>): string[] {
  const fitting = fittingWorkloads(usual, operations).filter((name) => canExpect(usual, name));
  if (fitting.length === 0) {
    const methods = [...operations].join(', ') || 'no method';
    throw new InputError(`no built-in workload fits a client with ${methods}: name yours with --workload`);
  }
  const withLevels = fitting.filter(
    (workload) => buildJudgeOptions({ ...usual, workload, expect: undefined }).expect !== undefined,
  );
  if (withLevels.length > 0) return withLevels;
  // A method cannot keep two promises: `read` returns either a register's value, or sooner or later all jobs.
  const strictMethods = fitting.filter(isStrict).flatMap(needsOf);
  const taken = fitting.filter((name) => isStrict(name) || !needsOf(name).some((f) => strictMethods.includes(f)));
  if (taken.length === fitting.length || taken.some(isRegister)) return taken;
  throw new InputError(
    `the workloads ${fitting.join(', ')} fit, but promise different things: choose one with --workload`,
  );
}
