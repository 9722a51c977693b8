/**
 * Plans the hunts of a nightly run: random searches in the time that remains. A matrix says which faults the store is
 * meant to survive with that matrix's options, size and consistency model. So matrices share a hunt only if they agree
 * on these settings.
 */

import { draws, shuffle } from '../../runtime/draw.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import type { Config, Matrix } from '../../trial/project/config.ts';
import { listDefaultWorkloads } from '../../trial/project/default-trials.ts';
import { keepsName } from '../../trial/project/layers.ts';
import { resolveEntry, specFieldsOf, type TestTarget, withoutUndefined } from '../../trial/project/project.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { listFaultsOfAll } from '../../trial/spec/possible-faults.ts';
import { hasServers } from '../../trial/spec/world-kind.ts';
import { hashOf } from '../hash.ts';
import { chooseDefaultWorld } from '../hunt/planning/plan.ts';
import { chooseHostedWorkloads } from '../hunt/workloads.ts';
import { hasBothWorlds, SIMULATED_SERVERS_MIN } from '../hunt/worlds.ts';
import { QUICK_HUNT_MS } from './budget.ts';
import { listMainMatrices } from './build-items.ts';
import { parseConfiguredSpec } from './matrix.ts';
import type { HuntItem } from './plan-item.ts';

/** Estimates for the shortest hunt whose seeds take seconds. */
const SHORTEST_HUNT = { planningMs: 3000, trialMs: 3000, failovers: 3 };

/** Divides `share` of the budget evenly. The date decides the order, since a short run may not reach every hunt. */
export function buildHuntItems(config: Config, day: number, bugs: readonly string[], share: number): HuntItem[] {
  if (share === 0) return [];
  const groups = groupBySettings(config);
  const hunts = [...(groups.size === 0 ? new Map<string, Matrix[]>([['', []]]) : groups)].map(([hash, matrices]) => {
    const names = [...new Set(matrices.map(({ name }) => name))].join(', ');
    const id = groups.size > 1 ? `hunt-${hash}` : 'hunt';
    const title = groups.size > 1 ? `hunting with the settings of ${names}` : 'hunting in the time that remains';
    return buildHunt(config, matrices, {
      id,
      title,
      seed: draws(day, `nightly.${id}`)(),
      bugs,
      share: share / Math.max(1, groups.size),
    });
  });
  return shuffle(draws(day, 'nightly.hunts'), 0, hunts);
}

/** The matrices to hunt, by a hash of their settings. */
function groupBySettings(config: Config): ReadonlyMap<string, Matrix[]> {
  const hashSettings = (matrix: Matrix): string => {
    const { target, nodes } = resolveHuntSettings(config, matrix);
    return hashOf([specFieldsOf({ ...target, network: undefined, definitions: undefined }), nodes]);
  };
  const matrices = listMainMatrices(config);
  const withoutWorkloads = matrices.filter(({ workloads }) => workloads === undefined).map(hashSettings);
  // A hunt of the built-in cluster draws its own workloads and faults, so these alone are no reason for another hunt.
  const isCovered = (matrix: Matrix): boolean =>
    matrix.workloads !== undefined &&
    isBuiltIn(resolveEntry(config, matrix).target) &&
    withoutWorkloads.includes(hashSettings({ ...matrix, workloads: undefined }));
  return Map.groupBy(
    matrices.filter((matrix) => !isCovered(matrix)),
    hashSettings,
  );
}

/** The built-in cluster must survive every fault at every size, whatever its matrices try. */
const isBuiltIn = ({ system = DEFAULT_SYSTEM }: TestTarget): boolean => system === DEFAULT_SYSTEM;

/** `nodes` is undefined if the hunt chooses the sizes. */
function resolveHuntSettings(config: Config, matrix: Matrix | undefined) {
  const { target } = resolveEntry(config, matrix === undefined ? {} : chooseWorkload(config, matrix));
  return { target, nodes: !isBuiltIn(target) && matrix?.nodes?.length === 1 ? matrix.nodes[0] : undefined };
}

/** Prefers the project's workload, which is hunted even if no matrix has it. */
function chooseWorkload(config: Config, matrix: Matrix): TestTarget {
  if (matrix.workloads === undefined) return matrix;
  const { workload = matrix.workloads[0] } = resolveEntry(config, matrix).target;
  const hasWorkload = ({ workloads }: Matrix): boolean =>
    workloads?.some((name) => keepsName('workload', { workload }, { workload: name })) ?? true;
  if (hasWorkload(matrix)) return { ...matrix, workload };
  if (listMainMatrices(config).some(hasWorkload)) return { ...matrix, workload: matrix.workloads[0] };
  // A matrix's `model` and `expect` apply only to its own workloads.
  return { ...matrix, workload, model: undefined, expect: undefined };
}

/** The hunt of matrices that have the same settings. */
function buildHunt(
  config: Config,
  matrices: readonly Matrix[],
  given: Pick<HuntItem, 'id' | 'title' | 'seed' | 'bugs' | 'share'>,
): HuntItem {
  const { target, nodes } = resolveHuntSettings(config, matrices[0]);
  const { time = null, finds, world = chooseDefaultWorld(target) } = config.hunt;
  const matrixFaults =
    !isBuiltIn(target) && matrices.length > 0 && matrices.every(({ faults }) => faults)
      ? matrices.flatMap(({ faults = [] }) => faults.flat())
      : null;
  const [workload] = listDefaultWorkloads(target);
  const fields = {
    ...specFieldsOf(target),
    ...withoutUndefined({ nodes, faults: config.hunt.faults, largeValues: config.hunt.largeValues }),
  };
  const input = { ...fields, workload, world, timeMs: time ?? undefined, seed: 0, bugs: [...given.bugs] };
  const faultFree = parseConfiguredSpec('the hunt', { ...input, faults: [] });
  const { runsServers, failoverMs = 0 } = systemOf(faultFree);
  const isTooShort = runsServers && given.share * config.budget < SIMULATED_SERVERS_MIN.budgetMs;
  const wantsBothWorlds = config.hunt.world === undefined && hasBothWorlds(faultFree);
  const mayUseBothWorlds = wantsBothWorlds && !isTooShort;
  // With namespaces, some faults are possible only in the simulated part of the hunt.
  const faultWorld = mayUseBothWorlds && faultFree.network === 'namespaces' ? 'simulator' : world;
  const spec = parseConfiguredSpec('the hunt', { ...input, world: faultWorld });
  const { planningMs, trialMs, failovers } = SHORTEST_HUNT;
  const choosesWorkloads = hasServers(faultFree) || chooseHostedWorkloads(fields).length > 1;
  const testedFields = {
    ...(matrixFaults !== null && {
      faults: listFaultsOfAll(spec, matrixFaults).filter(
        (name) => matrixFaults.includes(name) || matrixFaults.includes('all'),
      ),
    }),
    ...(!choosesWorkloads && { workload: spec.workload }),
    ...fields,
  };
  return {
    ...given,
    kind: 'hunt',
    system: spec.system,
    world,
    ...(mayUseBothWorlds && { mayUseBothWorlds }),
    ...(wantsBothWorlds && isTooShort && { isTooShortToSimulate: true }),
    check: hashOf(['hunt', world, { ...testedFields, network: undefined }]),
    hunted: testedFields,
    timeMs: time,
    finds,
    asked: config.hunt.faults && spec.faults,
    leastMs: hasServers(faultFree) ? planningMs + (time ?? trialMs) + failovers * failoverMs : QUICK_HUNT_MS,
    estimateMs: 0,
    limitMs: Number.MAX_SAFE_INTEGER,
  };
}
