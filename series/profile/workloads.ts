/** Finds the workloads that a client has the methods for. Each of those methods must then work as documented. */

import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { chooseClaimedWorkloads } from '../hunt/workloads.ts';
import type { Runner } from '../runner.ts';
import type { Tally } from '../tally.ts';

interface FindOptions {
  readonly tally: Tally;
  readonly signal?: AbortSignal;
  readonly onPlanning?: (step: string) => void;
}

/** Starts the system if only a connected client shows its methods. Throws InputError. */
export async function findWorkloads(spec: CompleteSpec, runner: Runner, options: FindOptions): Promise<string[]> {
  const { tally, signal, onPlanning } = options;
  const { operations } = systemOf(spec);
  if (operations !== undefined) return chooseClaimedWorkloads(spec, operations);
  onPlanning?.('starting the system');
  const faultFree = parseSpec({ ...spec, timeMs: 100, faults: [], schedule: [] });
  const { methods } = (await runner.run(faultFree, { purpose: 'planning', tally, onlyStart: true, signal })) ?? {};
  // The hunt's first trial will show, with a report, why the system does not start.
  return methods === undefined ? [spec.workload] : chooseClaimedWorkloads(spec, new Set(methods.offered));
}
