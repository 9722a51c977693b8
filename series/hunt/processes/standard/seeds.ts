/**
 * Assigns the standard scenarios (scenarios.ts) to seeds of a hunt on real processes, and builds their specs. The
 * assignment is periodic, so a hunt finds them near any first seed. All other seeds get random scenarios.
 */

import { MS } from '../../../../history/time-units.ts';
import type { ScheduledFault } from '../../../../nemesis/scheduling/schedule.ts';
import { systemOf } from '../../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../../../trial/spec/spec.ts';
import { faultsOf } from '../../../../trial/spec/system-faults.ts';
import type { PlannedHunt } from '../../scenarios/generator.ts';
import { drawLoad } from '../../scenarios/load.ts';
import type { ScenarioInfo } from '../../scenarios/scenario.ts';
import { hyphenate, STANDARD_SCENARIO_NAMES, STANDARD_SCENARIOS, type StandardScenarioName } from './scenarios.ts';

/**
 * The period is coprime to the length of the rotation in ../scenarios.ts, so standard scenarios displace each of the
 * others equally often.
 */
export const STANDARD_SEED_PERIOD = 24;

const COMBINED = {
  name: 'combined',
  happens: 'the leader is cut off, all nodes restart, and the power is cut, each once',
  finds: 'the same as those three, in a store that needs 5 s or more to start and end',
  parts: ['leader cut off', 'restart of all nodes', 'power cut'],
} as const;

export const STANDARD_CATALOGUE: readonly (ScenarioInfo & { readonly parts: readonly StandardScenarioName[] })[] = [
  ...STANDARD_SCENARIO_NAMES.map((name) => ({ ...STANDARD_SCENARIOS[name], name: hyphenate(name), parts: [name] })),
  COMBINED,
];

/** By the seed modulo the period. */
const SCENARIOS_BY_SLOT = new Map<number, readonly StandardScenarioName[]>([
  [1, ['leader cut off']],
  [2, ['restart of all nodes']],
  [3, ['power cut']],
  [4, ['full speed']],
  [5, ['clean stop']],
  [17, COMBINED.parts],
]);

export const isStandardSeed = (seed: number): boolean => SCENARIOS_BY_SLOT.has(seed % STANDARD_SEED_PERIOD);

const TRIAL_MIN_MS = 5000;
/** The system serves for this long before and after each fault. */
const FAULT_FREE_MS = 1200;
const OPERATION_TIMEOUT_MS = 1000;

export interface SeedTrial {
  /** Its standard scenarios, if any. */
  readonly names: readonly StandardScenarioName[];
  readonly spec: CompleteSpec;
}

/** Null for most seeds, and if the system, the hunt's faults or its `--time` rule out the seed's scenarios. */
export function buildStandardTrial(seed: number, hunt: Omit<PlannedHunt, 'world'>): SeedTrial | null {
  const { target, plan, bugs, scenario } = hunt;
  const assigned =
    scenario === undefined
      ? SCENARIOS_BY_SLOT.get(seed % STANDARD_SEED_PERIOD)
      : STANDARD_CATALOGUE.find(({ name }) => name === scenario)?.parts;
  if (assigned === undefined) return null;
  const {
    workloads,
    sizes: [nodes],
    startMs,
    recoveryMs,
  } = plan;
  const [preferred] = assigned.flatMap((name) => STANDARD_SCENARIOS[name].preferred ?? []);
  const workload = workloads.find((candidate) => candidate === preferred?.workload) ?? workloads[0];
  const baseFields = { ...target, seed, world: 'processes', workload, nodes, bugs, startMs, recoveryMs };
  const baseSpec = parseSpec({ ...baseFields, faults: [], schedule: [] });
  const system = systemOf(baseSpec);
  const faultsByName = faultsOf(system, 'processes');
  const cluster = {
    seed,
    system,
    nodes: nodesOf(baseSpec),
    faults: plan.faults.flatMap((name) => faultsByName.get(name) ?? []),
  };
  const names = assigned.filter((name) => STANDARD_SCENARIOS[name].buildFaults(cluster) !== null);
  const [first] = names;
  if (first === undefined) return null;
  // A combined trial has time for each kind of fault only once.
  const faults = names
    .flatMap((name) => STANDARD_SCENARIOS[name].buildFaults(cluster) ?? [])
    .filter(
      ({ kind }, index, all) => names.length === 1 || all.findIndex((candidate) => candidate.kind === kind) === index,
    );
  const { schedule, endMs, heldMs } = scheduleSequentially(faults, baseSpec.recoveryMs);
  const timeMs = Math.max(endMs, preferred && preferred.workload === workloads[0] ? preferred.timeMs : TRIAL_MIN_MS);
  if (plan.timeMs !== null && plan.timeMs < timeMs + heldMs) return null;
  const spec = parseSpec({
    ...baseFields,
    ...drawLoad(seed, STANDARD_SCENARIOS[first].load, baseSpec),
    deletes: target.deletes ?? true,
    ...(plan.timeMs === null ? { timeMs, overtimeMs: heldMs } : { timeMs: plan.timeMs }),
    operationTimeoutMs: OPERATION_TIMEOUT_MS,
    faults: undefined,
    schedule,
    scenario: names.length > 1 ? COMBINED.name : hyphenate(first),
  });
  return { names, spec };
}

/** `heldMs` is the longest time for which the schedule may stand still, waiting for a failover. */
function scheduleSequentially(faults: readonly ScheduledFault[], recoveryMs: number) {
  const schedule: ScheduledFault[] = [];
  let atMs = FAULT_FREE_MS;
  let heldMs = 0;
  for (const fault of faults) {
    schedule.push({ ...fault, at: atMs * MS, ...(schedule.length > 0 && { awaitServiceNs: recoveryMs * MS }) });
    if (fault.until === undefined) atMs += fault.durationNs / MS;
    else heldMs += fault.durationNs / MS;
    atMs += FAULT_FREE_MS;
  }
  return { schedule, endMs: atMs, heldMs };
}
