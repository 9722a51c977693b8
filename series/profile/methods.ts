/** Finds the methods that a system's client has. Each of them must then work as documented. */

import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import type { TrialSummary } from '../summary.ts';

/** Calls `start` if only a connected client shows its methods. Undefined if the system does not start. */
export async function findMethods(
  spec: CompleteSpec,
  start: (spec: CompleteSpec) => Promise<TrialSummary | null>,
): Promise<ReadonlySet<string> | undefined> {
  const { operations } = systemOf(spec);
  if (operations !== undefined) return operations;
  const { methods } = (await start(parseSpec({ ...spec, timeMs: 100, faults: [], schedule: [] }))) ?? {};
  return methods && new Set(methods.offered);
}
