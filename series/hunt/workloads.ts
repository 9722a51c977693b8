/**
 * Chooses the built-in workloads of a hunt from the methods that the system's client has. Several workloads can use the
 * same methods but check different consistency models. A hunt must not check more than the system claims, or it would
 * report false violations.
 */

import { isAtLeast } from '../../checker/isolation/src/index.ts';
import { resolveModel } from '../../checker/models/registry.ts';
import { whyOptionsUnsupported } from '../../checker/models/settings.ts';
import { chance, draws, pick } from '../../runtime/draw.ts';
import { InputError } from '../../trial/input-error.ts';
import { DEFAULT_WORKLOAD } from '../../trial/project/layers.ts';
import { namedSystem, systemOf, workloadOf } from '../../trial/spec/definitions.ts';
import { parseExpectations } from '../../trial/spec/expect.ts';
import { chooseLeaseOptions, knownHoldMs } from '../../trial/spec/hold-time.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { listSupportedWorkloads } from '../../trial/spec/supported.ts';
import { buildJudgeOptions } from '../../trial/verdict/judging.ts';
import { lease } from '../../workload/lease.ts';
import { WORKLOADS } from '../../workload/registry.ts';
import type { WorkloadTraits } from '../../workload/traits.ts';
import type { HuntTarget } from './target.ts';

/**
 * How often the first workload, usually the register, is taken outright, in parts per million. Its history shows the
 * most about reads, and is the quickest to check.
 */
const FIRST_WORKLOAD_PPM = 500_000;

export const isRegister = (workload: string): boolean => WORKLOADS.get(workload)?.traits.isRegister === true;
export const hasExpiry = (workload: string): boolean => WORKLOADS.get(workload)?.traits.expiry === 'allowed';
export const isOptional = (workload: string): boolean => WORKLOADS.get(workload)?.traits.isOptional === true;

/** False for a workload that checks only eventual consistency. */
const isStrict = (workload: string): boolean => workloadOf({ workload }).agreesInMs === undefined;
/** Whether the workload's locks may expire. Null if it tests no locks. */
const expiryOf = (workload: string) => workloadOf({ workload }).traits.expiry;
const requiredMethodsOf = (workload: string): readonly string[] => workloadOf({ workload }).needs ?? [];

/** The workloads that the client has methods for, without those that test nothing more than another one. */
export function findSupportedWorkloads(spec: CompleteSpec, operations: ReadonlySet<string>): string[] {
  const all = listSupportedWorkloads({ ...systemOf(spec), operations });
  const locks = all.filter((workload) => expiryOf(workload) !== null);
  const lock = locks.find((workload) => expiryOf(workload) === inferLockExpiry(spec)) ?? locks[0];
  return all.filter((workload) =>
    locks.includes(workload) ? workload === lock : workloadOf({ workload }).traits.variantOf === null,
  );
}

/** Locks and leases have the same methods. Only a hold time tells them apart. */
function inferLockExpiry(spec: CompleteSpec): WorkloadTraits['expiry'] {
  const holdMs = knownHoldMs(spec);
  if (holdMs === undefined) return 'unknown';
  return holdMs === 0 ? 'never' : 'allowed';
}

/** Adds `lease` if the system's locks expire only in that workload, unless the user has chosen whether they do. */
export function addLeaseWorkload(target: HuntTarget, baseSpec: CompleteSpec, workloads: readonly string[]): string[] {
  const hasLeases = chooseLeaseOptions({ ...target, workload: lease.name }) !== undefined;
  return hasLeases && supportsExpectedModel(baseSpec, lease.name) ? [...workloads, lease.name] : [...workloads];
}

/** Whether both this workload and one of the others test locks. */
export const isOtherLock = (workload: string, others: readonly string[]): boolean =>
  expiryOf(workload) !== null && others.some((other) => WORKLOADS.get(other)?.traits.expiry);

/**
 * The workloads of a simulated hunt of hosted nodes, which do all I/O through Ordeal. Only the built-in cluster is
 * known to satisfy every workload that fits: the `add` of a user's node may be meant for an eventually consistent set.
 */
export function chooseHostedWorkloads(target: HuntTarget): readonly string[] {
  const { workload, model, expect } = target;
  const system = namedSystem(target);
  const varies = system.selfTest !== undefined && (workload ?? model ?? expect) === undefined;
  // Convergence takes a read from each node, and this cluster's clients turn to the leader.
  const isEligible = (name: string): boolean => isStrict(name) && expiryOf(name) !== 'unknown';
  return varies ? listSupportedWorkloads(system).filter(isEligible) : [workload ?? DEFAULT_WORKLOAD];
}

export function drawWorkload(seed: number, workloads: readonly string[]): string {
  const draw = draws(seed, 'hunt.workload');
  if (chance(draw(1), FIRST_WORKLOAD_PPM)) return pick(draw(0), workloads.slice(0, 1));
  // Optional workloads have a draw of their own, so that adding one leaves most seeds as they were.
  const any = pick(draw(2), workloads);
  const usual = workloads.filter((name) => !isOptional(name));
  return isOptional(any) || usual.length === 0 ? any : pick(draw(0), usual);
}

/** Whether a workload only asks less of the same methods than one of the others, as `g-set` does beside `set`. */
export const isWeakerVariant = (workload: string, others: readonly string[]): boolean =>
  !isStrict(workload) &&
  others
    .filter(isStrict)
    .some((other) => requiredMethodsOf(workload).every((method) => requiredMethodsOf(other).includes(method)));

function supportsExpectedModel({ expect }: CompleteSpec, workload: string): boolean {
  if (expect === undefined) return true;
  return (
    whyOptionsUnsupported(resolveModel(workloadOf({ workload }).model), { expect: parseExpectations(expect) }) === null
  );
}

/**
 * The workloads that fit the client and check no stronger consistency model than the system claims. Throws InputError.
 */
export function chooseClaimedWorkloads(baseSpec: CompleteSpec, operations: ReadonlySet<string>): string[] {
  const supported = findSupportedWorkloads(baseSpec, operations).filter((name) =>
    supportsExpectedModel(baseSpec, name),
  );
  if (supported.length === 0) {
    const methods = [...operations].join(', ') || 'no method';
    throw new InputError(`no built-in workload fits a client with ${methods}: name yours with --workload`);
  }
  const withLevels = supported.filter(
    (workload) => buildJudgeOptions({ ...baseSpec, workload, expect: undefined }).expect !== undefined,
  );
  if (withLevels.length === 0) return dropWeakerWorkloads(supported);
  const strict = supported.filter((name) => isStrict(name) && !withLevels.includes(name));
  // A set or a counter may be meant to be eventually consistent. As below, only a register speaks against that.
  const isUnambiguous = (name: string): boolean => !supported.some((weaker) => isWeakerVariant(weaker, [name]));
  const others = strict.some(isRegister) ? strict : strict.filter(isUnambiguous);
  return claimsAtomicOperations(baseSpec) ? [...withLevels, ...others] : withLevels;
}

/**
 * Whether the claimed isolation level makes a single operation linearizable. That needs the order of real time, and
 * that no update is lost.
 */
function claimsAtomicOperations(spec: CompleteSpec): boolean {
  const isolation = systemOf(spec).guarantees?.isolation;
  return isolation !== undefined && isAtLeast(isolation, 'strong-snapshot-isolation');
}

function dropWeakerWorkloads(supported: readonly string[]): string[] {
  // Drop an eventually consistent workload that shares a method with a strict one, since one `read` cannot serve both.
  const strictMethods = supported.filter(isStrict).flatMap(requiredMethodsOf);
  const selected = supported.filter(
    (name) => isStrict(name) || !requiredMethodsOf(name).some((method) => strictMethods.includes(method)),
  );
  // Dropping one is a guess, which is accepted only in favour of a register. Otherwise the user must choose.
  if (selected.length === supported.length || selected.some(isRegister)) return selected;
  throw new InputError(
    `the workloads ${supported.join(', ')} fit, but check different guarantees: choose one with --workload`,
  );
}
