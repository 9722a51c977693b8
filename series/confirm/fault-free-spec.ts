/**
 * Derives the fault-free version of a trial. It is used to compare how a program behaves in the simulator and on real
 * processes.
 */

import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

export const NO_FAULTS = { faults: [], schedule: [] };

/** The same seed and clients, without any fault. */
export const buildFaultFreeSpec = (spec: CompleteSpec, changes: Partial<CompleteSpec> = {}): CompleteSpec =>
  buildAuxiliarySpec(spec, { ...NO_FAULTS, ...changes });

/** The same trial without the simulator's own faults. It prints no logs. */
export function buildAuxiliarySpec(spec: CompleteSpec, changes: Partial<CompleteSpec>): CompleteSpec {
  // Only for Maelstrom programs do the log-* options print logs. In a user's system file they may mean anything, and
  // stay.
  const printsLogs = (name: string) => systemOf(spec).runsPrograms && name.startsWith('log-');
  const options = Object.fromEntries(Object.entries(spec.options ?? {}).filter(([name]) => !printsLogs(name)));
  return parseSpec({ ...spec, options, simulation: undefined, ...changes });
}

export const isFaultFree = ({ schedule, simulation }: CompleteSpec): boolean => schedule.length === 0 && !simulation;
