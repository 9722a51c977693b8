/** The trials of the hunt for a missed crash site (site-hunt.ts), and how they are aimed at other sites. */

import { callOfSite, isRecoverySite } from '../../../history/crash-sites.ts';
import { crashPointOf, withCrashPoint } from '../../../nemesis/crash-point.ts';
import { isRecoveryPoint } from '../../../nemesis/faults/at-crash-point.ts';
import { compactsLogs } from '../../../nemesis/lookup.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { buildOriginalSpec } from '../../../trial/spec/original.ts';
import { listPossibleFaults } from '../../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { buildSeedSpec, type Hunt } from '../../hunt/hunt.ts';
import type { SiteCrash } from './reached.ts';

/** Enough for each template of a hunt to have had its turn. */
const HUNT_SEEDS = 40;
const POINT_SITES_MAX = 100;

/**
 * The failure's own trials come first, because they have all else that it needs. Then come those seeds of a hunt that
 * choose their crash sites, one for each way to wait for timers, write large values or compact.
 */
export function* generateScenarios(spec: CompleteSpec, crashKind: string): Generator<CompleteSpec> {
  yield spec;
  const original = buildOriginalSpec(spec);
  if (original?.world === 'simulator') yield original;
  const { system, options, workload, model, expect, holdMs, check, nodes, deletes, largeValues, definitions } = spec;
  const { startMs, recoveryMs, environment } = spec;
  const faults = [crashKind, ...listPossibleFaults(spec).filter(compactsLogs)];
  const hunt: Hunt = {
    kind: 'servers',
    world: 'simulator',
    bugs: [],
    target: {
      system,
      options,
      workload,
      model,
      expect,
      holdMs,
      check,
      nodes,
      deletes,
      largeValues,
      definitions,
      faults,
    },
    plan: { workloads: [workload], sizes: [nodes], faults, timeMs: null, startMs, recoveryMs, leftOut: {} },
  };
  const styles = new Set<string>();
  for (let seed = 0; seed < HUNT_SEEDS; seed++) {
    const scenario = buildSeedSpec(seed, hunt);
    const point = scenario.schedule.map(crashPointOf).find(Boolean);
    const style = `${point?.choose} ${point?.limitNs} ${scenario.valueBytes}`;
    if (point !== undefined && !styles.has(style)) yield { ...scenario, environment };
    styles.add(style);
  }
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
    return point !== undefined && isRecoveryPoint(point) === isRecoverySite(missed.site);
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
