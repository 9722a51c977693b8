/**
 * The trials of the standard scenarios: the few that found most published bugs. Each is a fixed list of faults on
 * processes, with a client load that exposes their damage.
 */

import { MS } from '../../../history/time-units.ts';
import type { FaultParams } from '../../../history/trial-records.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import type { FaultPredicate } from '../../../nemesis/lookup.ts';
import { isConfined } from '../../../nemesis/lookup.ts';
import { buildAimParams, drawParams, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { draws } from '../../../runtime/draw.ts';
import type { TrialSystem } from '../../../systems/running-system.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import type { Hunt } from '../hunt.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import type { LoadChoices } from './load.ts';
import { drawLoad, SPARSE_LOAD } from './load.ts';
import { listFaults } from './spec.ts';

const TRIAL_MIN_MS = 5000;
/** The system serves for this long before and after each fault. */
const FAULT_FREE_MS = 1200;
const OPERATION_TIMEOUT_MS = 1000;
/** A restart shows its damage only if the right operation comes just before or after it. */
export const RESTARTS = 3;
export const DOWN_NS = 300 * MS;

export const STEADY_LOAD: LoadChoices = {
  keys: [8],
  clients: [12],
  rates: [200],
  readPercents: [undefined],
  registerLoads: [SPARSE_LOAD],
};

/** Mostly reads, because the first write after a restart may overwrite the damage. */
export const RESTART_LOAD: LoadChoices = {
  ...STEADY_LOAD,
  rates: [400],
  hasReaders: true,
  registerLoads: [{ readPercent: 90, operationsPerKey: 500 }],
};

export interface StandardCluster {
  readonly seed: number;
  readonly system: TrialSystem;
  readonly nodes: readonly string[];
  /** The faults that the hunt may use. */
  readonly faults: readonly Fault[];
}

interface StandardOutline {
  /** Null if the system or the hunt's faults rule the scenario out. */
  buildFaults(cluster: StandardCluster): ScheduledFault[] | null;
  readonly load: LoadChoices;
  /**
   * The workload to use if the hunt includes it, instead of the hunt's first one. If it is also the first, the trial
   * lasts `timeMs`.
   */
  readonly preferred?: { readonly workload: string; readonly timeMs: number };
}

/** The parts of a scenario that follow from its outline. */
export const defineStandard = (outline: StandardOutline): Required<Pick<Scenario, 'suits' | 'draw'>> => ({
  suits: (hunt) => buildStandardSpec(0, hunt, outline) !== null,
  draw: ({ seed, hunt, scenario }) => ({
    ...(buildStandardSpec(seed, hunt, outline) as CompleteSpec),
    scenario: scenario.name,
  }),
});

/** Null if the system, the hunt's faults or its `--time` rule it out. */
function buildStandardSpec(seed: number, hunt: Hunt, outline: StandardOutline): CompleteSpec | null {
  const { target, plan, bugs, world } = hunt;
  const { workloads, sizes, startMs, recoveryMs } = plan;
  const { buildFaults, load, preferred } = outline;
  const workload = workloads.find((candidate) => candidate === preferred?.workload) ?? workloads[0];
  const baseFields = { ...target, seed, world, workload, nodes: sizes[0], bugs, startMs, recoveryMs };
  const baseSpec = parseSpec({ ...baseFields, faults: [], schedule: [] });
  const faults = buildFaults({ seed, system: systemOf(baseSpec), nodes: nodesOf(baseSpec), faults: listFaults(hunt) });
  if (faults === null) return null;
  const { schedule, endMs, heldMs } = scheduleSequentially(faults, baseSpec.recoveryMs);
  const timeMs = Math.max(endMs, preferred && preferred.workload === workloads[0] ? preferred.timeMs : TRIAL_MIN_MS);
  if (plan.timeMs !== null && plan.timeMs < timeMs + heldMs) return null;
  return parseSpec({
    ...baseFields,
    ...drawLoad(seed, load, baseSpec),
    deletes: target.deletes ?? true,
    ...(plan.timeMs === null ? { timeMs, overtimeMs: heldMs } : { timeMs: plan.timeMs }),
    operationTimeoutMs: OPERATION_TIMEOUT_MS,
    faults: undefined,
    schedule,
  });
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

/**
 * Takes all nodes down at once, several times. If the hunt may hit only certain roles, it takes down one whole role at
 * a time.
 */
export function buildTotalOutages(
  { seed, nodes, faults }: StandardCluster,
  isWanted: FaultPredicate,
  params: FaultParams,
): ScheduledFault[] | null {
  const wanted = faults.filter(isWanted);
  if (wanted.length === 0) return null;
  const total = wanted.find(({ name }) => !isConfined(name));
  const roleFaults = wanted.filter(({ name }) => isConfined(name));
  return Array.from({ length: Math.max(RESTARTS, roleFaults.length) }, (_, index) => {
    const fault = total ?? (roleFaults[index % roleFaults.length] as Fault);
    const drawn = total ? { order: [...nodes] } : drawParams(fault, draws(seed, 'hunt.classic'), index, nodes);
    return planFault(fault.name, 0, DOWN_NS, { ...drawn, ...params, ...buildAimParams(fault, 'all') });
  });
}
