/** Which faults a spec may ask for, on any machine and on this one. */

import type { Fault } from '../../nemesis/fault.ts';
import type { TrialSystem } from '../../systems/running-system.ts';
import type { Capability, HostRequirement } from '../../world/capabilities.ts';
import type { WorldKind } from '../../world/traits.ts';
import { describeUnknownName, InputError } from '../input-error.ts';
import { type Named, systemOf } from './definitions.ts';
import { type CompleteSpec, DEFAULT_FAULTS, type Spec } from './schema.ts';
import { faultsOf, onlyByName, refusalByMachine, refusalBySystem } from './system-faults.ts';

type Tested = Named & Pick<Spec, 'world'> & { readonly nodes?: number };

/** What "all" means: the faults that the system and this machine allow. Some count only if they are among `named`. */
export function possibleFaults(spec: Tested, named: readonly string[] = []): string[] {
  const leftOut = leftOutOfAll(spec, named);
  const faults = [...faultsOf(systemOf(spec), spec.world).values()];
  const wanted = faults.filter(({ name, kind }) => kind === undefined || named.includes(name));
  return wanted.map(({ name }) => name).filter((name) => !leftOut.has(name));
}

/** The other faults, each with a reason that follows its name. */
export function leftOutOfAll(spec: Tested, named: readonly string[] = []): Map<string, string> {
  const system = systemOf(spec);
  const reasons = new Map<string, string>();
  for (const [name, fault] of faultsOf(system, spec.world)) {
    if (fault.kind !== undefined && !named.includes(name)) continue;
    const unnamed = named.includes(name) ? null : onlyByName(fault, system, spec.nodes, spec.world);
    const reason = unfitting(fault, system, spec) ?? unnamed ?? refusalByMachine(fault, system, spec.world);
    if (reason !== null) reasons.set(name, reason);
  }
  return reasons;
}

function unfitting(fault: Fault, system: TrialSystem, { world, nodes }: Tested): string | null {
  if (nodes === 1 && fault.needs.includes('links')) return 'needs at least 2 nodes';
  return refusalBySystem(fault, system, world, nodes, capabilitiesOf(system, world));
}

interface DefaultFaults {
  readonly taken: string[];
  /** Those that this system does not get. Faults that need equipment are never a default. */
  readonly leftOut: string[];
  /** Those that it would get on another machine, each with a reason that follows its name. */
  readonly notHere: ReadonlyMap<string, string>;
}

export function defaultFaults(spec: Tested & Pick<Spec, 'workload'>): DefaultFaults {
  const system = systemOf(spec);
  const faults = faultsOf(system, spec.world);
  const taken: string[] = [];
  const leftOut: string[] = [];
  const notHere = new Map<string, string>();
  for (const name of system.faults?.(spec.workload) ?? DEFAULT_FAULTS) {
    const fault = faults.get(name);
    const fits = fault !== undefined && fault.uses === undefined && unfitting(fault, system, spec) === null;
    const refusal = fits ? refusalByMachine(fault, system, spec.world) : null;
    if (refusal !== null) notHere.set(name, refusal);
    else (fits ? taken : leftOut).push(name);
  }
  return { taken, leftOut, notHere };
}

/** Throws InputError for a world that the system does not run in. */
export function capabilitiesOf(system: TrialSystem, world: WorldKind): ReadonlySet<Capability> {
  const capabilities = system.worlds[world];
  if (capabilities !== undefined) return capabilities;
  const why = system.whyNotSimulated === undefined ? '' : `: ${system.whyNotSimulated}`;
  throw new InputError(
    `the system "${system.name}" runs on ${Object.keys(system.worlds).join(' and ')} only, not with --world ${world}${why}`,
  );
}

type Faulted = Tested & Pick<CompleteSpec, 'system' | 'faults' | 'schedule'>;

/** The kinds that a spec asks for or has scheduled. */
function faultsIn(spec: Faulted): Fault[] {
  const faults = faultsOf(systemOf(spec), spec.world);
  return [...new Set([...spec.faults, ...spec.schedule.map(({ kind }) => kind)])].map((name) => {
    const fault = faults.get(name);
    if (fault === undefined) throw new InputError(describeUnknownName('fault', name, [...faults.keys()]));
    return fault;
  });
}

/** Throws InputError for a fault that the system does not support. */
export function refuseImpossibleFaults(spec: Faulted, capabilities?: ReadonlySet<Capability>): void {
  const system = { ...systemOf(spec), name: spec.system };
  for (const fault of faultsIn(spec)) {
    const refusal = refusalBySystem(fault, system, spec.world, spec.nodes, capabilities);
    if (refusal !== null) throw new InputError(`the fault "${fault.name}" ${refusal}`);
  }
}

/**
 * Throws InputError if this machine lacks some of it. Parsing does not check that, so a stored trial can be judged
 * anywhere.
 */
export function requireEquipment(spec: Faulted): HostRequirement[] {
  return faultsIn(spec).flatMap((fault) => {
    const refusal = refusalByMachine(fault, systemOf(spec), spec.world);
    if (refusal !== null) throw new InputError(`the fault "${fault.name}" ${refusal}`);
    return fault.uses ?? [];
  });
}
