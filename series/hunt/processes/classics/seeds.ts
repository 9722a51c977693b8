/** Which seeds stand for classic scenarios, and their trials. They recur, so a hunt finds them near any first seed. */

import { MS } from '../../../../history/time-units.ts';
import type { ScheduledFault } from '../../../../nemesis/scheduling/schedule.ts';
import { systemOf } from '../../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../../../trial/spec/spec.ts';
import { faultsOf } from '../../../../trial/spec/system-faults.ts';
import type { Hunted } from '../../hunted.ts';
import { drawLoad } from '../load.ts';
import type { ProcessPlan } from '../plan.ts';
import { CLASSICS, type ClassicName, type Step } from './scenarios.ts';

/** It shares no factor with the number of the other kinds, so classics replace each of those equally often. */
export const CYCLE = 24;

const PLACES = new Map<number, readonly ClassicName[]>([
  [1, ['leader cut off']],
  [2, ['restart of all nodes']],
  [3, ['power cut']],
  [4, ['full speed']],
  [17, ['leader cut off', 'restart of all nodes', 'power cut']],
]);

const LEAST_MS = 5000;
/** The system serves for this long before and after each fault. */
const CALM_MS = 1200;
const TIMEOUT_MS = 1000;

export interface SeedTrial {
  /** Its classic scenarios, if any. */
  readonly names: readonly ClassicName[];
  readonly spec: CompleteSpec;
}

/** Null for most seeds, and if the system, the hunt's faults or its `--time` rule out the seed's scenarios. */
export function classicTrial(
  seed: number,
  hunted: Hunted,
  plan: ProcessPlan,
  bugs: readonly string[] = [],
): SeedTrial | null {
  const placed = PLACES.get(seed % CYCLE);
  if (placed === undefined) return null;
  const {
    workloads,
    sizes: [nodes],
    startMs,
    recoveryMs,
  } = plan;
  const [favourite] = placed.flatMap((name) => CLASSICS[name].favourite ?? []);
  const workload = workloads.find((one) => one === favourite?.workload) ?? workloads[0];
  const given = { ...hunted, seed, world: 'processes', workload, nodes, bugs, startMs, recoveryMs };
  const usual = parseSpec({ ...given, faults: [], schedule: [] });
  const system = systemOf(usual);
  const known = faultsOf(system, 'processes');
  const cluster = { seed, system, nodes: nodesOf(usual), faults: plan.faults.flatMap((name) => known.get(name) ?? []) };
  const names = placed.filter((name) => CLASSICS[name].steps(cluster) !== null);
  const [first] = names;
  if (first === undefined) return null;
  // A slow store has time for each fault only once.
  const steps = names
    .flatMap((name) => CLASSICS[name].steps(cluster) ?? [])
    .filter(({ kind }, at, all) => names.length === 1 || all.findIndex((one) => one.kind === kind) === at);
  const { schedule, endMs, heldMs } = inSequence(steps, usual.recoveryMs);
  const timeMs = Math.max(endMs, favourite && favourite.workload === workloads[0] ? favourite.timeMs : LEAST_MS);
  if (plan.timeMs !== null && plan.timeMs < timeMs + heldMs) return null;
  const spec = parseSpec({
    ...given,
    ...drawLoad(seed, CLASSICS[first].load, usual),
    deletes: hunted.deletes ?? true,
    ...(plan.timeMs === null ? { timeMs, overtimeMs: heldMs } : { timeMs: plan.timeMs }),
    operationTimeoutMs: TIMEOUT_MS,
    faults: undefined,
    schedule,
  });
  return { names, spec };
}

/** `heldMs` is the longest time for which the schedule may stand still, waiting for a failover. */
function inSequence(steps: readonly Step[], recoveryMs: number) {
  const schedule: ScheduledFault[] = [];
  let atMs = CALM_MS;
  let heldMs = 0;
  for (const step of steps) {
    schedule.push({ ...step, at: atMs * MS, ...(schedule.length > 0 && { awaitServiceNs: recoveryMs * MS }) });
    if (step.until === undefined) atMs += step.durationNs / MS;
    else heldMs += step.durationNs / MS;
    atMs += CALM_MS;
  }
  return { schedule, endMs: atMs, heldMs };
}
