/** Draws the spec of a turn from its scenario's outline: the workload, the cluster size, the load and the faults. */

import type { Fault } from '../../../nemesis/fault.ts';
import { stopsCleanly } from '../../../nemesis/lookup.ts';
import { chance, pick } from '../../../runtime/draw.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import { drawClientCrashes } from '../hosted/draw-scenario.ts';
import type { Hunt } from '../hunt.ts';
import type { ScenarioTurn } from '../scenarios/scenario.ts';
import { withParsedOptions } from '../target.ts';
import { drawReplicaExamination } from './examination.ts';
import { weighFeeds } from './feeds.ts';
import type { DrawnFaults, FaultGenerator } from './generator.ts';
import { createScenarioDraw } from './generator.ts';
import type { ScenarioLoad } from './load.ts';
import { drawLoad } from './load.ts';

const GUESSED_FAILOVER_MS = 1000;
const FIRST_SIZE_PPM = 500_000;

export interface Outline {
  readonly load: ScenarioLoad;
  readonly faults: FaultGenerator;
  /** Those of the hunt's workloads to choose from. Default, also if it is empty: all. */
  readonly workloads?: readonly string[];
  readonly sizes?: readonly number[];
  /** Further fields, such as the shapes of the data. */
  readonly finish?: (spec: CompleteSpec) => Partial<CompleteSpec>;
}

export function drawSpec(turn: ScenarioTurn, { load, faults, finish, ...choices }: Outline): CompleteSpec {
  const { seed, hunt, scenario, workloadNumber, learned } = turn;
  const { target, plan, bugs, world } = hunt;
  const { startMs, recoveryMs } = plan;
  const draw = createScenarioDraw(seed);
  const workloads = weighFeeds(choices.workloads?.length ? choices.workloads : plan.workloads);
  const workload = workloads[(workloadNumber ?? 0) % workloads.length];
  const { sizes = plan.sizes } = choices;
  const nodes = pick(draw('size'), chance(draw('isFirstSize'), FIRST_SIZE_PPM) ? sizes.slice(0, 1) : sizes);
  const clientTimeoutMs = pick(draw('timeout'), load.timeoutsMs);
  const baseFields = { ...target, seed, world, workload, nodes, bugs, startMs, recoveryMs };
  const specWith = (kinds: readonly Fault[]): CompleteSpec =>
    parseSpec({ ...baseFields, faults: [...new Set(kinds.map(({ name }) => name))], schedule: [] });
  const faultFree = specWith([]);
  const buildSpec = ({ delayMaxMs = 0, ...drawn }: DrawnFaults): CompleteSpec =>
    parseSpec({
      ...baseFields,
      ...drawLoad(seed, load, faultFree),
      ...drawn,
      scenario: scenario.name,
      ...(systemOf(faultFree).selfTest && drawClientCrashes(seed)),
      ...drawReplicaExamination(faultFree, plan.faults),
      deletes: target.deletes ?? true,
      operationTimeoutMs: Math.max(8 * delayMaxMs, clientTimeoutMs),
      faults: undefined,
      // An expected failure must not end a trial that may hold another.
      ...(hunt.kind === 'servers' && { stopsEarly: !hunt.examines }),
      ...(learned.trials > 0 && { crashCounts: learned.crashCounts }),
    });
  const failoverMs = plan.electionMs ?? systemOf(faultFree).failoverMs;
  const failover = { failoverMs: failoverMs || GUESSED_FAILOVER_MS, isStated: failoverMs !== undefined };
  // A store may never close, which would make each such trial slow and vacuous. So clean stops have their own scenario,
  // and join the others only if the user has named them.
  const possible = listFaults(hunt).filter((fault) => target.faults !== undefined || !stopsCleanly(fault));
  const spec = buildSpec(faults({ ...turn, possible, failover, clientTimeoutMs, faultFree, specWith, buildSpec }));
  return finish === undefined ? spec : parseSpec({ ...spec, ...finish(spec) });
}

/** The faults of the hunt's plan. */
export function listFaults({ target, plan, world }: Hunt): Fault[] {
  const faultsByName = faultsOf(systemOf(withParsedOptions(target)), world);
  return plan.faults.flatMap((name) => faultsByName.get(name) ?? []);
}
