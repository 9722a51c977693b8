/** Which workloads and faults a system supports. */

import type { TrialSystem } from '../../systems/running-system.ts';
import type { KnownWorkload } from '../../workload/registry.ts';
import { WORLD_KINDS, type WorldKind } from '../../world/traits.ts';
import { InputError } from '../input-error.ts';
import { BUILT_IN } from './definitions.ts';
import { faultsOf, refusalBySystem } from './system-faults.ts';

/**
 * Lists the workloads that the system supports. If its operations are unknown until a client connects, lists all
 * workloads.
 */
export function workloadsFor({ operations, unsupportedWorkloads }: TrialSystem, { workloads } = BUILT_IN): string[] {
  return [...workloads].flatMap(([name, one]) =>
    !unsupportedWorkloads?.has(name) && (operations === undefined || lacking(one, operations).length === 0) ? name : [],
  );
}

/** Lists the faults that the system supports in `world`. If `world` is omitted, any world counts. */
export function faultsFor(system: TrialSystem, world?: WorldKind): string[] {
  const worlds = WORLD_KINDS.filter((one) => system.worlds[one] !== undefined && one === (world ?? one));
  const supported = worlds.flatMap((one) =>
    [...faultsOf(system, one).values()].filter((fault) => refusalBySystem(fault, system, one) === null),
  );
  return [...new Set(supported.map(({ name }) => name))];
}

/** Throws InputError if the workload needs an operation that is not in `operations`. */
export function refuseUnfitWorkload(workload: KnownWorkload, system: string, operations: ReadonlySet<string>): void {
  const missing = lacking(workload, operations);
  if (missing.length > 0)
    throw new InputError(
      `the workload "${workload.name}" needs ${missing.join(' and ')}, which the client of the system "${system}" lacks; it has ${[...operations].join(', ') || 'no method'}`,
    );
}

function lacking({ needs = [] }: KnownWorkload, operations: ReadonlySet<string>): readonly string[] {
  return needs.filter((name) => !operations.has(name));
}
