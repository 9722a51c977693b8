/** The trials without faults in which the two worlds are compared. */

import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

/** The same seed and clients, without the nemesis and without the simulator's own faults. It prints no logs. */
export function calmSpec(spec: CompleteSpec, changes: Partial<CompleteSpec> = {}): CompleteSpec {
  // A system file's options are its own, whatever their names.
  const printsLogs = (name: string) => systemOf(spec).runsPrograms && name.startsWith('log-');
  const options = Object.fromEntries(Object.entries(spec.options ?? {}).filter(([name]) => !printsLogs(name)));
  return parseSpec({ ...spec, options, faults: [], schedule: [], simulation: undefined, ...changes });
}

export const isCalm = ({ schedule, simulation }: CompleteSpec): boolean => schedule.length === 0 && !simulation;
