/** The gaps of a hunt: what its plan offered, less what its passes and violations did. */

import { createGap, expecting, findGaps, type Gap } from '../../history/gaps/gap.ts';
import { faultTraits } from '../../nemesis/lookup.ts';
import { joinWithAnd, pluralize } from '../../runtime/text.ts';
import { fitShapes, limitsOf } from '../../trial/shapes/limits.ts';
import { takesBulkKeys } from '../../trial/shapes/shapes.ts';
import { selfTestOf } from '../../trial/spec/choices.ts';
import { listUnavailableFaults } from '../../trial/spec/possible-faults.ts';
import { WORKLOADS } from '../../workload/registry.ts';
import { ALL_SHAPES, listShapedWorkloads } from './draw/shapes.ts';
import { type Hunt, isSlow } from './hunt.ts';
import type { HuntTally } from './hunt-tally.ts';
import { computeStandardCoverage } from './search/standard-coverage.ts';
import { buildSeedSpec } from './seed-spec.ts';
import { computeSiteCoverage } from './site-coverage.ts';
import { findOmissions } from './untested.ts';
import type { HuntParts } from './worlds.ts';

/** The user's settings that a remedy may ask to drop, as the calling command names them. */
export interface LimitNames {
  /** The fixed length of the trials. */
  readonly time: string;
  /** Undefined if the number of seeds has no limit. */
  readonly seeds?: string | undefined;
}

/**
 * Faults that do not apply to the store, or that the user did not name, are no gaps. `ofTrials` are the gaps that the
 * hunt's trials share.
 */
export function listHuntGaps(
  parts: HuntParts,
  tally: HuntTally,
  limitNames: LimitNames,
  ofTrials: readonly Gap[] = tally.gaps.shared,
): Gap[] {
  const { main, onProcesses = main, unsimulated = tally.simulatorRefusal } = parts;
  const { untested, untestedMethods, leftOut } = findOmissions(main, tally);
  const isWorkload = (name: string): boolean => main.plan.workloads.includes(name);
  const workloads = Object.keys(leftOut).filter((name) => WORKLOADS.has(name));
  const choosesFaults = main.target.faults === undefined;
  const unreached = listUnreachedStates(main, tally).length;
  // A named scenario is not meant to have every fault and shape.
  const drawable = main.scenario === undefined ? untested : [];
  const planned = [
    ...ofTrials,
    tally.peersConnected === false && expecting('links', ['a connection']),
    choosesFaults && main.plan.faults.length === 0 && createGap('no-fault'),
    expecting('effects', tally.idleFaults),
    expecting(
      'faults',
      drawable.filter((name) => !isWorkload(name)),
    ),
    expecting('workloads', [...drawable.filter(isWorkload), ...workloads]),
    expecting('methods', untestedMethods),
    expecting('scenarios', listUntestedScenarios(parts, tally)),
    main.scenario === undefined && expecting('shapes', listPossibleShapes(parts)),
    choosesFaults && expecting('platform-faults', listUnavailableFaults(buildSeedSpec(0, main))),
    computeSiteCoverage(main, tally)?.onlyAppends === true && createGap('no-checkpoint'),
    tally.clientsKeepState && createGap('clients-keep-state'),
    unsimulated !== undefined && expecting('worlds', [['simulator', unsimulated]]),
    tally.stopped.length > 0 &&
      expecting('items', [[pluralize(tally.stopped.length, 'seed'), 'stopped by the budget']]),
    unreached > 0 && expecting('items', [[pluralize(unreached, 'rare state'), 'not reached']]),
  ];
  const inFailures = [...tally.finds.keys()].flatMap(({ tested, methods }) => [
    ...tested,
    ...(methods?.succeeded ?? []),
  ]);
  // A longer hunt would only repeat a fault that had no effect.
  const idle = [...tally.idleFaults.keys()];
  const gaps = findGaps(planned, {
    faults: [...inFailures, ...idle],
    workloads: inFailures,
    methods: inFailures,
    scenarios: idle.map(scenarioOf),
    shapes: tally.triedShapes,
  });
  const { budgetMs = null } = computeStandardCoverage(main, tally) ?? {};
  const time = isSlow(onProcesses) && onProcesses.plan.timeMs ? [limitNames.time] : [];
  const limits = [limitNames.seeds ?? [], time].flat();
  const dropLimits = limits.length === 0 ? '' : `, and drop ${joinWithAnd(limits)}`;
  const remedies: { readonly [code: string]: string | false } = {
    scenarios:
      main.scenario === undefined
        ? budgetMs !== null && `give the hunt a budget of ${budgetMs / 1000} s${dropLimits}`
        : 'hunt without --scenario',
    shapes: time.length > 0 && `drop ${limitNames.time}, which leaves no room for them`,
  };
  return gaps.map((gap) => ({ ...gap, remedy: remedies[gap.code] || gap.remedy }));
}

/** The scenario "power cut" stands for the fault "power". */
const scenarioOf = (fault: string): string => faultTraits(fault).words?.noun ?? '';

/** Only hunts on processes and of simulated servers draw shapes. */
function listPossibleShapes({ main }: HuntParts): string[] {
  const { target, plan } = main;
  const workloads = isSlow(main) ? listShapedWorkloads('lengths', { target, plan: { ...plan, timeMs: null } }) : [];
  const { keyPrefixBytes, valueBytes } =
    workloads.length > 0 ? fitShapes(ALL_SHAPES, limitsOf(buildSeedSpec(0, main))) : {};
  return [
    ...(keyPrefixBytes ? ['long keys'] : []),
    ...(valueBytes ? ['long values'] : []),
    ...(workloads.some((workload) => takesBulkKeys({ ...target, workload })) ? ['bulk keys'] : []),
  ];
}

/** The simulator has scenarios like the standard ones, except for full speed. */
function listUntestedScenarios({ main, onProcesses = main }: HuntParts, tally: HuntTally): string[] {
  if (main.scenario !== undefined) return [`all but ${main.scenario}`];
  const { missed = [], inconclusive = [] } = computeStandardCoverage(onProcesses, tally) ?? {};
  const hasSimulated = tally.counted > tally.onProcesses;
  return [...missed, ...inconclusive].filter((name) => !hasSimulated || name === 'full speed');
}

export function listUnreachedStates(hunt: Hunt, { marks }: HuntTally): string[] {
  const rareStates = hunt.kind === 'hosted' ? (selfTestOf(hunt.target.system).marks ?? []) : [];
  return rareStates.filter((name) => !marks.has(name));
}
