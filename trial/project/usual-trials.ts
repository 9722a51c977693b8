/** The workloads and faults that a night tests if the configuration names none. */

import { DEFAULT_SYSTEM, SYSTEMS } from '../../systems/registry.ts';
import { BUILT_IN, systemOf, workloadOf } from '../spec/definitions.ts';
import { workloadsFor } from '../spec/fitting.ts';
import { possibleFaults } from '../spec/possible-faults.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import type { Target } from './project.ts';

const USUAL_WORKLOADS = ['register', 'kv'];
const EACH_ALONE_AND_TOGETHER = [
  ['partition'],
  ['kill'],
  ['pause'],
  ['clock'],
  ['slow', 'lossy'],
  ['kill', 'compact'],
  ['partition', 'transfer'],
  ['partition', 'kill', 'pause', 'clock'],
];

export function usualWorkloads({
  system = DEFAULT_SYSTEM,
  workload,
  model,
  expect,
  definitions = BUILT_IN,
}: Target): string[] {
  const known = definitions.systems.get(system);
  if (workload !== undefined || (model ?? expect) !== undefined || known?.operations === undefined)
    return [workload ?? 'register'];
  const possible = workloadsFor(known);
  const usual = USUAL_WORKLOADS.filter((name) => possible.includes(name));
  return usual.length > 0 ? usual : [possible[0] ?? 'register'];
}

/** For the built-in cluster: faults that the usual matrix lacks, and the workloads that its hunt does not draw. */
export function furtherMatrices({ system = DEFAULT_SYSTEM, workload, model, expect }: Target): object[] {
  const known = SYSTEMS.get(system);
  if (known?.selfTest === undefined || (workload ?? model ?? expect) !== undefined) return [];
  const converging = workloadsFor(known).filter((name) => workloadOf({ workload: name }).agreesInMs !== undefined);
  return [
    {
      name: 'members-and-disks',
      workloads: ['register'],
      faults: [['membership'], ['disk'], ['power'], ['wipe'], ['flip']],
    },
    // Their one key grows throughout a trial, so the rate is low.
    { name: 'converging', world: 'simulator', workloads: converging, faults: [['partition', 'kill']], rate: 30 },
  ];
}

/** The usual sets of faults, without those that the system does not support or does not claim to survive. */
export function usualFaults(spec: CompleteSpec, isAllowed = (_fault: string) => true): string[][] {
  const survived = systemOf(spec).faults?.(spec.workload);
  const possible = possibleFaults(spec).filter((name) => isAllowed(name) && (survived?.includes(name) ?? true));
  const sets = [...EACH_ALONE_AND_TOGETHER, survived ?? []].map((set) => set.filter((name) => possible.includes(name)));
  const distinct = new Map(sets.filter((set) => set.length > 0).map((set) => [set.join(), set]));
  return distinct.size === 0 ? [[]] : [...distinct.values()];
}
