/** The trials of the hunt for a missed crash site (site-hunt.ts), and how they are aimed at other sites. */

import { callOfSite, phaseOfSite } from '../../../history/crash-sites.ts';
import { MS, SECOND } from '../../../history/time-units.ts';
import { crashPointOf, withCrashPoint } from '../../../nemesis/crash-point.ts';
import { phaseOfPoint } from '../../../nemesis/faults/at-crash-point.ts';
import { compactsLogs, crashesAbruptly } from '../../../nemesis/lookup.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { buildOriginalSpec } from '../../../trial/spec/original.ts';
import { listPossibleFaults } from '../../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { hasPickedOperations } from '../../../trial/spec/script.ts';
import { selectTestedFields } from '../../../trial/spec/tested.ts';
import { givenRecoveryMs } from '../../../trial/spec/timing.ts';
import { worldKindOf } from '../../../trial/spec/world-kind.ts';
import type { Hunt } from '../../hunt/hunt.ts';
import { crashes } from '../../hunt/scenarios/crashes.ts';
import { largeValues } from '../../hunt/scenarios/large-values.ts';
import { longLog } from '../../hunt/scenarios/long-log.ts';
import { mixed } from '../../hunt/scenarios/mixed.ts';
import { rounds } from '../../hunt/scenarios/rounds.ts';
import type { Scenario } from '../../hunt/scenarios/scenario.ts';
import { listSuitableScenarios } from '../../hunt/scenarios/table.ts';
import { timers } from '../../hunt/scenarios/timers.ts';
import { NOTHING_LEARNED } from '../../hunt/search/learned.ts';
import type { SiteCrash } from '../../observed/reached.ts';

/** A scenario of a hunt, and the number of the turn that has the wanted variant. */
type Variant = readonly [Scenario, turn: number];

/** These run long enough for a checkpoint. The last costs the most. */
// biome-ignore format: a table
const LONG_SCENARIOS: readonly Variant[] = [[crashes, 3], [timers, 0], [timers, 2], [largeValues, 0]];
/** These crash the store at its sites. */
// biome-ignore format: a table
const CRASHING_SCENARIOS: readonly Variant[] = [[rounds, 0], [crashes, 2], [mixed, 0], ...LONG_SCENARIOS, [longLog, 0]];
/** Just over ten minutes, a common period of timers. */
const LONG_WAIT_NS = 660 * SECOND;
const LONGER_BY = 4;
const POINT_SITES_MAX = 100;

/** The failure's own trials come first, because they have all else that it needs. */
export function* generateScenarios(spec: CompleteSpec, crashKind: string): Generator<CompleteSpec> {
  yield spec;
  // After its last call, a script can wait for a timer at little cost.
  if (spec.script !== undefined) yield { ...spec, schedule: spec.schedule.map(withLongWait) };
  const original = buildOriginalSpec(spec);
  if (original !== null && worldKindOf(original) === 'servers') yield original;
  yield* listHuntScenarios(spec, crashKind, CRASHING_SCENARIOS);
}

/** Trials that may come to a rare checkpoint. They add no kill or power cut, which the store need not survive. */
export function* generateLongScenarios(spec: CompleteSpec): Generator<CompleteSpec> {
  const own = buildOriginalSpec(spec) ?? spec;
  if (worldKindOf(own) === 'servers' && !hasPickedOperations(own))
    yield { ...own, timeMs: Math.max(own.timeMs, Math.min(LONGER_BY * own.timeMs, LONG_WAIT_NS / MS)) };
  const crashKind = listPossibleFaults(spec).find(crashesAbruptly);
  for (const scenario of crashKind === undefined ? [] : listHuntScenarios(spec, crashKind, LONG_SCENARIOS)) {
    const { limitNs = 0 } = scenario.schedule.map(crashPointOf).find(Boolean) ?? {};
    const timeMs = scenario.timeMs + Math.ceil(limitNs / MS);
    yield { ...scenario, timeMs, faults: [], schedule: [], examineReplicas: undefined };
  }
}

function withLongWait(fault: ScheduledFault): ScheduledFault {
  const point = crashPointOf(fault);
  return point?.sites === undefined || phaseOfPoint(point) !== 'service'
    ? fault
    : withCrashPoint(fault, { ...point, limitNs: LONG_WAIT_NS });
}

/** One seed of each of these scenarios that suits the store. */
function listHuntScenarios(spec: CompleteSpec, crashKind: string, variants: readonly Variant[]): CompleteSpec[] {
  const { workload, nodes, date, check, deletes, largeValues, startMs, environment } = spec;
  const recoveryMs = givenRecoveryMs(spec);
  const faults = [crashKind, ...listPossibleFaults(spec).filter(compactsLogs)];
  const hunt: Hunt = {
    kind: 'servers',
    world: 'simulator',
    bugs: [],
    target: { ...selectTestedFields(spec), nodes, date, check, deletes, largeValues, faults },
    plan: { workloads: [workload], sizes: [nodes], faults, timeMs: null, startMs, recoveryMs, leftOut: {} },
  };
  const suitable = listSuitableScenarios(hunt);
  const turn = { hunt, workloadNumber: null, learned: NOTHING_LEARNED };
  return variants
    .filter(([scenario]) => suitable.includes(scenario))
    .map(([scenario, number], seed) => ({ ...scenario.draw({ ...turn, scenario, number, seed }), environment }));
}

/**
 * Aims the faults that waited for the missed site at the targets, in turn; without such faults, all of its kind. Null
 * if there are none either. A failure may need two crashes, so `follow` gives the present names of the others' sites.
 */
export function aimScenario(
  spec: CompleteSpec,
  missed: SiteCrash,
  targets: readonly string[],
  follow: (site: string) => readonly string[],
): CompleteSpec | null {
  const ofKind = spec.schedule.filter((fault) => fault.kind === missed.kind);
  const waiting = ofKind.filter((fault) => crashPointOf(fault)?.sites?.includes(missed.site));
  const isInPhase = (fault: ScheduledFault): boolean => {
    const point = crashPointOf(fault);
    // A node that catches up may be recovering or not.
    if (point?.during === 'catch-up') return true;
    return point !== undefined && phaseOfPoint(point) === phaseOfSite(missed.site);
  };
  const aimed = waiting.length > 0 ? waiting : ofKind.filter(isInPhase);
  if (aimed.length === 0) return null;
  const schedule = spec.schedule.map((fault) => {
    const point = crashPointOf(fault);
    if (point === undefined) return fault;
    if (!aimed.includes(fault)) {
      const sites = point.sites?.flatMap(follow).slice(0, POINT_SITES_MAX) ?? [];
      return sites.length === 0 ? fault : withCrashPoint(fault, { ...point, sites });
    }
    const site = targets[aimed.indexOf(fault) % targets.length] as string;
    const { call: _call, choose: _choose, to: _to, while: _while, ...wait } = point;
    const count = callOfSite(site) === callOfSite(missed.site) ? point.count : 1;
    return withCrashPoint(fault, { ...wait, sites: [site], when: missed.when, count });
  });
  return { ...spec, schedule };
}
