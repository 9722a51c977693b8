/**
 * Derives the fault-free version of a trial. It is used to compare how a program behaves in the simulator and on real
 * processes.
 */

import { systemOf } from '../../trial/spec/definitions.ts';
import { countFinalFaults, withoutFinalFaults } from '../../trial/spec/final-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

/** The changes that remove a trial's faults, including those after its final reads. */
export const removeFaults = (spec: CompleteSpec): Partial<CompleteSpec> => ({
  faults: [],
  schedule: [],
  examineReplicas: withoutFinalFaults(spec).examineReplicas,
});

/** The same seed and clients, without any fault. */
export const buildFaultFreeSpec = (spec: CompleteSpec, changes: Partial<CompleteSpec> = {}): CompleteSpec =>
  buildAuxiliarySpec(spec, { ...removeFaults(spec), ...changes });

/** The same trial without the simulator's own faults. It prints no logs. */
export function buildAuxiliarySpec(spec: CompleteSpec, changes: Partial<CompleteSpec>): CompleteSpec {
  // Only for Maelstrom programs do the log-* options print logs. In a user's system file they may mean anything, and
  // stay.
  const printsLogs = (name: string) => systemOf(spec).runsPrograms && name.startsWith('log-');
  const options = Object.fromEntries(Object.entries(spec.options ?? {}).filter(([name]) => !printsLogs(name)));
  return parseSpec({ ...spec, options, simulation: undefined, ...changes });
}

/** For a spec that was derived from `original` by the functions above. */
export const lacksOnlyFaults = (spec: CompleteSpec, original: CompleteSpec): boolean =>
  isFaultFree(spec) && spec.world === original.world && spec.seed === original.seed && spec.timeMs === original.timeMs;

export const isFaultFree = (spec: CompleteSpec): boolean =>
  spec.schedule.length === 0 && !spec.simulation && countFinalFaults(spec) === 0;
