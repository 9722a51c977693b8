/** The workloads and faults that a nightly run tests if the configuration names none. */

import {
  CONVERGENCE_FAULT_SETS,
  DEFAULT_FAULT_SETS,
  HUNT_FAULTS,
  MEMBER_AND_DISK_FAULT_SETS,
} from '../../nemesis/lists.ts';
import { dropsUnsynced } from '../../nemesis/lookup.ts';
import { DEFAULT_SYSTEM, SYSTEMS } from '../../systems/registry.ts';
import { BUILT_IN_DEFINITIONS, systemOf, workloadOf } from '../spec/definitions.ts';
import { listPossibleFaults } from '../spec/possible-faults.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { listSupportedWorkloads } from '../spec/supported.ts';
import type { TestTarget } from './project.ts';

const DEFAULT_WORKLOADS = ['register', 'kv'];

export function listDefaultWorkloads({
  system = DEFAULT_SYSTEM,
  workload,
  model,
  expect,
  definitions = BUILT_IN_DEFINITIONS,
}: TestTarget): string[] {
  const definition = definitions.systems.get(system);
  if (workload !== undefined || (model ?? expect) !== undefined || definition?.operations === undefined)
    return [workload ?? 'register'];
  const possible = listSupportedWorkloads(definition);
  const defaults = DEFAULT_WORKLOADS.filter((name) => possible.includes(name));
  return defaults.length > 0 ? defaults : [possible[0] ?? 'register'];
}

/**
 * Further matrices (combinations of workloads and faults) for the built-in cluster, the only system with `selfTest`.
 * They add the faults that DEFAULT_FAULT_SETS lacks, and the eventually consistent workloads (those with `agreesInMs`).
 */
export function listExtraMatrices({ system = DEFAULT_SYSTEM, workload, model, expect }: TestTarget): object[] {
  const definition = SYSTEMS.get(system);
  if (definition?.selfTest === undefined || (workload ?? model ?? expect) !== undefined) return [];
  const converging = listSupportedWorkloads(definition).filter(
    (name) => workloadOf({ workload: name }).agreesInMs !== undefined,
  );
  return [
    {
      name: 'members-and-disks',
      workloads: ['register'],
      faults: MEMBER_AND_DISK_FAULT_SETS,
    },
    // Their one key grows throughout a trial, so the rate is low.
    { name: 'converging', world: 'simulator', workloads: converging, faults: CONVERGENCE_FAULT_SETS, rate: 30 },
  ];
}

/** The usual sets of faults, without those that the system does not support or does not claim to survive. */
export function listDefaultFaultSets(spec: CompleteSpec): string[][] {
  const tolerated = systemOf(spec).faults?.(spec.workload);
  const unlisted = tolerated?.filter((name) => !HUNT_FAULTS.includes(name));
  const possible = listPossibleFaults(spec, unlisted).filter((name) => tolerated?.includes(name) ?? true);
  // A power cut tests nothing in a store that keeps no files.
  const powerCuts = systemOf(spec).syncsWithFsync ? possible.filter(dropsUnsynced) : [];
  const sets = [...DEFAULT_FAULT_SETS, powerCuts, tolerated ?? []].map((set) =>
    set.filter((name) => possible.includes(name)),
  );
  const distinct = new Map(sets.filter((set) => set.length > 0).map((set) => [set.join(), set]));
  return distinct.size === 0 ? [[]] : [...distinct.values()];
}
