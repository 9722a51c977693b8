/**
 * Decides which faults a spec may ask for. The system must have the capabilities that a fault lists in `needs`, such as
 * links between nodes. This machine must provide the facility that it names in `uses`, such as a FUSE mount.
 */

import type { Fault } from '../../nemesis/fault.ts';
import { ALL_FAULTS, DEFAULT_FAULTS, HUNT_FAULTS, SERVER_HUNT_FAULTS } from '../../nemesis/lists.ts';
import type { TrialSystem } from '../../systems/running-system.ts';
import type { Capability, HostRequirement } from '../../world/capabilities.ts';
import type { WorldName } from '../../world/name.ts';
import { describeUnknownName, InputError } from '../input-error.ts';
import { type SpecNames, systemOf } from './definitions.ts';
import { requireNetworkSupport } from './network.ts';
import type { CompleteSpec, Spec } from './schema.ts';
import { faultsOf, whyNotOnMachine, whyNotOnSystem, whyOptIn } from './system-faults.ts';

type SpecInWorld = SpecNames & Pick<Spec, 'world'> & { readonly nodes?: number | undefined };

/** The possible faults that `--faults all` still leaves out of a single trial, with the reason. */
export function explainLeftOutOfAll(spec: SpecInWorld): Map<string, string> {
  const system = systemOf(spec);
  const names = listHuntFaults(system).filter((name) => !ALL_FAULTS.includes(name) && !system.ownFaults?.[name]);
  const reason = 'must be named, so that the seeds of "all" keep their trials; hunts include it';
  return new Map(names.map((name) => [name, reason]));
}

const listHuntFaults = ({ runsServers }: TrialSystem): string[] => [
  ...HUNT_FAULTS,
  ...(runsServers ? SERVER_HUNT_FAULTS : []),
];

export const expandAllFaults = (spec: SpecInWorld): string[] =>
  listPossibleFaults(spec).filter((name) => !explainLeftOutOfAll(spec).has(name));

/**
 * The faults that the system and this machine allow. Opt-in faults and those for one role are
 * included only if the user has `named` them.
 */
export function listPossibleFaults(spec: SpecInWorld, named: readonly string[] = []): string[] {
  const leftOut = explainExcludedFaults(spec, named);
  return listCandidates(spec, named)
    .map(({ name }) => name)
    .filter((name) => !leftOut.has(name));
}

/** What "all" means in a comparison or in the hunt of a nightly run, beside the other faults that are `named`. */
export function listFaultsOfAll(spec: SpecInWorld, named: readonly string[]): string[] {
  const unlisted = SERVER_HUNT_FAULTS.filter((name) => !named.includes(name) && explainLeftOutOfAll(spec).has(name));
  return listPossibleFaults(spec, named).filter((name) => !unlisted.includes(name));
}

/** The faults that hunts choose from, the system's own, and those that the user has `named`. */
function listCandidates(spec: SpecInWorld, named: readonly string[]): Fault[] {
  const system = systemOf(spec);
  const names = [...listHuntFaults(system), ...Object.keys(system.ownFaults ?? {}), ...named];
  return [...faultsOf(system, spec.world).values()].filter(({ name }) => names.includes(name));
}

/** The faults that "all" leaves out. Each reason continues the sentence "the fault X …". */
export function explainExcludedFaults(spec: SpecInWorld, named: readonly string[] = []): Map<string, string> {
  const system = systemOf(spec);
  const reasons = new Map<string, string>();
  for (const fault of listCandidates(spec, named)) {
    const { name } = fault;
    const optInReason = named.includes(name) ? null : whyOptIn(fault, system, spec.nodes, spec.world);
    const reason = whyUnsupported(fault, system, spec) ?? optInReason ?? whyNotOnMachine(fault, system, spec.world);
    if (reason !== null) reasons.set(name, reason);
  }
  return reasons;
}

/** The faults that a hunt would give this system on another machine. */
export function listUnavailableFaults(spec: SpecInWorld): string[] {
  const system = systemOf(spec);
  return listCandidates(spec, [])
    .filter(
      (fault) => (whyUnsupported(fault, system, spec) ?? whyOptIn(fault, system, spec.nodes, spec.world)) === null,
    )
    .filter((fault) => whyNotOnMachine(fault, system, spec.world) !== null)
    .map(({ name }) => name);
}

function whyUnsupported(fault: Fault, system: TrialSystem, { world, nodes }: SpecInWorld): string | null {
  if (nodes === 1 && fault.needs.includes('links')) return 'needs at least 2 nodes';
  return whyNotOnSystem(fault, system, world, nodes, capabilitiesOf(system, world));
}

interface DefaultFaults {
  readonly taken: string[];
  /** Those that this system does not get. Faults with a host requirement, such as a FUSE mount, are never a default. */
  readonly leftOut: string[];
  /** Those that it would get on another machine, each with a reason that follows its name. */
  readonly unavailableHere: ReadonlyMap<string, string>;
}

export function chooseDefaultFaults(spec: SpecInWorld & Pick<Spec, 'workload'>): DefaultFaults {
  const system = systemOf(spec);
  const faults = faultsOf(system, spec.world);
  const taken: string[] = [];
  const leftOut: string[] = [];
  const unavailableHere = new Map<string, string>();
  for (const name of system.faults?.(spec.workload) ?? DEFAULT_FAULTS) {
    const fault = faults.get(name);
    const fits = fault !== undefined && fault.uses === undefined && whyUnsupported(fault, system, spec) === null;
    const refusal = fits ? whyNotOnMachine(fault, system, spec.world) : null;
    if (refusal !== null) unavailableHere.set(name, refusal);
    else (fits ? taken : leftOut).push(name);
  }
  return { taken, leftOut, unavailableHere };
}

/** Throws InputError for a world that the system does not run in. */
export function capabilitiesOf(system: TrialSystem, world: WorldName): ReadonlySet<Capability> {
  const capabilities = system.worlds[world];
  if (capabilities !== undefined) return capabilities;
  const why = system.whyNotSimulated === undefined ? '' : `: ${system.whyNotSimulated}`;
  throw new InputError(
    `the system "${system.name}" runs on ${Object.keys(system.worlds).join(' and ')} only, not with --world ${world}${why}`,
  );
}

type SpecWithFaults = SpecInWorld & Pick<CompleteSpec, 'system' | 'faults' | 'schedule'>;

/** The kinds that a spec asks for or has scheduled. */
function listRequestedFaults(spec: SpecWithFaults): Fault[] {
  const faults = faultsOf(systemOf(spec), spec.world);
  return [...new Set([...spec.faults, ...spec.schedule.map(({ kind }) => kind)])].map((name) => {
    const fault = faults.get(name);
    if (fault === undefined) throw new InputError(describeUnknownName('fault', name, [...faults.keys()]));
    return fault;
  });
}

/** Throws InputError for a fault that the system does not support. */
export function requireSupportedFaults(spec: SpecWithFaults, capabilities?: ReadonlySet<Capability>): void {
  const system = { ...systemOf(spec), name: spec.system };
  for (const fault of listRequestedFaults(spec)) {
    const refusal = whyNotOnSystem(fault, system, spec.world, spec.nodes, capabilities);
    if (refusal !== null) throw new InputError(`the fault "${fault.name}" ${refusal}`);
  }
}

/**
 * Throws InputError if this machine lacks what the spec's network or faults need. Parsing does not check that, so a
 * stored trial can be judged anywhere.
 */
export function requireHostSupport(spec: SpecWithFaults): void {
  requireNetworkSupport(spec);
  listHostRequirements(spec);
}

/** What the spec's faults need from this machine. Throws InputError if any of it is missing. */
export function listHostRequirements(spec: SpecWithFaults): HostRequirement[] {
  return listRequestedFaults(spec).flatMap((fault) => {
    const refusal = whyNotOnMachine(fault, systemOf(spec), spec.world);
    if (refusal !== null) throw new InputError(`the fault "${fault.name}" ${refusal}`);
    // Nodes may bypass the links, which only a log of their connections shows.
    return fault.uses ?? (fault.needs.includes('links') ? 'connection-log' : []);
  });
}
