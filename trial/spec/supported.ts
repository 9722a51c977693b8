/** Which workloads and faults a system supports. */

import type { TrialSystem } from '../../systems/running-system.ts';
import type { KnownWorkload } from '../../workload/registry.ts';
import { WORLD_NAMES, type WorldName } from '../../world/name.ts';
import { InputError } from '../input-error.ts';
import { BUILT_IN_DEFINITIONS } from './definitions.ts';
import { faultsOf, whyNotOnSystem } from './system-faults.ts';

/**
 * Lists the workloads that the system supports. If its operations are unknown until a client connects, lists all
 * workloads.
 */
export function listSupportedWorkloads(
  { operations, unsupportedWorkloads }: TrialSystem,
  { workloads } = BUILT_IN_DEFINITIONS,
): string[] {
  return [...workloads].flatMap(([name, workload]) =>
    !unsupportedWorkloads?.has(name) &&
    (operations === undefined || findMissingOperations(workload, operations).length === 0)
      ? name
      : [],
  );
}

/** Lists the faults that the system supports in `world`. If `world` is omitted, any world counts. */
export function listSupportedFaults(system: TrialSystem, world?: WorldName): string[] {
  const worlds = WORLD_NAMES.filter((kind) => system.worlds[kind] !== undefined && kind === (world ?? kind));
  const supported = worlds.flatMap((kind) =>
    [...faultsOf(system, kind).values()].filter((fault) => whyNotOnSystem(fault, system, kind) === null),
  );
  return [...new Set(supported.map(({ name }) => name))];
}

/** Throws InputError if the workload needs an operation that is not in `operations`. */
export function requireSupportedWorkload(
  workload: KnownWorkload,
  system: string,
  operations: ReadonlySet<string>,
): void {
  const missing = findMissingOperations(workload, operations);
  if (missing.length > 0)
    throw new InputError(
      `the workload "${workload.name}" needs ${missing.join(' and ')}, which the client of the system "${system}" lacks; it has ${[...operations].join(', ') || 'no method'}`,
    );
}

function findMissingOperations(
  { needs: requiredOperations = [] }: KnownWorkload,
  operations: ReadonlySet<string>,
): readonly string[] {
  return requiredOperations.filter((name) => !operations.has(name));
}
