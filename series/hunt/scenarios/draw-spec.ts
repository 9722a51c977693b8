/** Draws the spec of a seed from its scenario: the workload, the cluster size, the client load and the faults. */

import type { Fault } from '../../../nemesis/fault.ts';
import { delaysAnyLink, stopsCleanly } from '../../../nemesis/lookup.ts';
import { chance, pick } from '../../../runtime/draw.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import { drawClientCrashes } from '../hosted/draw-scenario.ts';
import type { ProcessPlan } from '../processes/plan.ts';
import { NOTHING_LEARNED } from '../servers/learned.ts';
import type { HuntTarget } from '../target.ts';
import { hasExpiry } from '../workloads.ts';
import { drawReplicaExamination } from './examination.ts';
import { weighFeeds } from './feeds.ts';
import { createScenarioDraw, type DrawnFaults, type PlannedHunt } from './generator.ts';
import { drawLoad } from './load.ts';
import type { ScenarioTurn } from './scenario.ts';

const GUESSED_FAILOVER_MS = 1000;

/** How often a seed takes the first workload and size outright. Rounds are long, so cheaper trials try the others. */
const DEFAULT_PPM = { rounds: { workload: 800_000, size: 750_000 }, other: { workload: 300_000, size: 500_000 } };

/** Leases go wrong in a failover, so they get a fixed share of the rounds, and the third of a simulated hunt. */
const LEASE_SEEDS = { period: 16, slot: 5 };

/**
 * Whether scenarios with no fault but network delays may be used. A user who names the faults expects them in every
 * trial.
 */
export const allowsDelaysOnly = ({ faults }: HuntTarget, plan: ProcessPlan): boolean =>
  faults === undefined || plan.faults.some(delaysAnyLink);

export function drawScenarioSpec(
  seed: number,
  { scenario, turnSeed, pairTurn }: ScenarioTurn,
  hunt: PlannedHunt,
  learned = NOTHING_LEARNED,
): CompleteSpec {
  const { target, plan, bugs, world, electionMs } = hunt;
  const draw = createScenarioDraw(seed);
  const { workloads, sizes, startMs, recoveryMs } = plan;
  const { hasRounds } = scenario.faults.traits;
  const defaultPpm = DEFAULT_PPM[hasRounds ? 'rounds' : 'other'];
  const leases = hasRounds && seed % LEASE_SEEDS.period === LEASE_SEEDS.slot ? workloads.find(hasExpiry) : undefined;
  const workload =
    leases ??
    pick(
      draw('workload'),
      chance(draw('isFirstWorkload'), defaultPpm.workload) ? workloads.slice(0, 1) : weighFeeds(workloads),
    );
  const nodes = pick(draw('size'), chance(draw('isFirstSize'), defaultPpm.size) ? sizes.slice(0, 1) : sizes);
  const clientTimeoutMs = pick(draw('timeout'), scenario.load.timeoutsMs);
  const baseFields = { ...target, seed, world, workload, nodes, bugs, startMs, recoveryMs };
  const specWith = (faults: readonly Fault[]): CompleteSpec =>
    parseSpec({ ...baseFields, faults: [...new Set(faults.map(({ name }) => name))], schedule: [] });
  const faultFree = specWith([]);
  const buildSpec = ({ delayMaxMs = 0, ...drawn }: DrawnFaults): CompleteSpec =>
    parseSpec({
      ...baseFields,
      ...drawLoad(seed, scenario.load, faultFree),
      ...drawn,
      scenario: scenario.name,
      ...(systemOf(faultFree).selfTest && drawClientCrashes(seed)),
      ...drawReplicaExamination(faultFree, plan.faults),
      deletes: target.deletes ?? true,
      operationTimeoutMs: Math.max(8 * delayMaxMs, clientTimeoutMs),
      faults: undefined,
    });
  const failoverMs = electionMs ?? systemOf(faultFree).failoverMs;
  const drawn = scenario.faults.draw({
    ...hunt,
    seed,
    turnSeed,
    pairTurn,
    learned,
    possible: listDrawableFaults(hunt, faultFree),
    failover: { failoverMs: failoverMs || GUESSED_FAILOVER_MS, isStated: failoverMs !== undefined },
    clientTimeoutMs,
    faultFree,
    specWith,
    buildSpec,
  });
  if (drawn === null) throw new Error(`the scenario ${scenario.name} needs a generator that always fits`);
  return buildSpec(drawn);
}

/**
 * A store may never close, which would make each such trial slow and vacuous. So clean stops have their own scenarios,
 * and join the others only if the user has named them.
 */
function listDrawableFaults({ target, plan, world }: PlannedHunt, spec: CompleteSpec): Fault[] {
  const faultsByName = faultsOf(systemOf(spec), world);
  return plan.faults
    .flatMap((name) => faultsByName.get(name) ?? [])
    .filter((fault) => target.faults !== undefined || !stopsCleanly(fault));
}
