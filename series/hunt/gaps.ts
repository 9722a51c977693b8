/** The gaps of a hunt as a whole. Those that all its trials share are in its tally. */

import { createGap, type Gap } from '../../history/gaps/gap.ts';
import { crashesOnly, dropsUnsynced, faultTraits, stopsCleanly } from '../../nemesis/lookup.ts';
import { listSharedGaps } from '../../reports/shared-gaps.ts';
import { takesBulkKeys } from '../../trial/shapes/shapes.ts';
import { selfTestOf } from '../../trial/spec/choices.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { listUnavailableFaults } from '../../trial/spec/possible-faults.ts';
import { WORKLOADS } from '../../workload/registry.ts';
import { buildSeedSpec, type Hunt, listPlannedFaults, slowPlanOf } from './hunt.ts';
import type { HuntTally } from './hunt-tally.ts';
import { computeStandardCoverage } from './processes/standard/progress.ts';
import { listShapedWorkloads } from './scenarios/shapes.ts';
import { computeSiteCoverage } from './servers/site-coverage.ts';
import { findOmissions } from './untested.ts';
import type { HuntParts } from './worlds.ts';

/** The user's settings that a remedy may ask to drop, as the calling command names them. */
export interface LimitNames {
  /** The fixed length of the trials. */
  readonly time: string;
  /** Undefined if the number of seeds has no limit. */
  readonly seeds?: string | undefined;
}

/** Faults that do not apply to the store, or that the user did not name, are no gaps. */
export function listHuntGaps(parts: HuntParts, tally: HuntTally, limitNames: LimitNames): Gap[] {
  const { main, unsimulated = tally.simulatorRefusal } = parts;
  const { untested, untestedMethods, leftOut } = findOmissions(main, tally);
  const inFailures = new Set(
    [...tally.finds.keys()].flatMap(({ tested, methods }) => [...tested, ...(methods?.succeeded ?? [])]),
  );
  const isInNoFailure = (name: string): boolean => !inFailures.has(name);
  const scenarios = listUntestedScenarios(parts, tally);
  const lacksScenario = (name: string): boolean => !scenarios.includes(scenarioOf(name));
  const { idleFaults } = tally;
  // A longer hunt would only repeat a fault that had no effect.
  const idleNames = [...idleFaults.keys()].flatMap((name) => [name, scenarioOf(name)]);
  const { budgetMs = null } = computeStandardCoverage(main, tally) ?? {};
  const names = [
    ...(budgetMs === null ? scenarios : []),
    ...untested.filter(isInNoFailure).filter(lacksScenario),
  ].filter((name) => !idleNames.includes(name));
  const timeLimit = slowPlanOf(parts.onProcesses ?? main)?.timeMs ? limitNames.time : null;
  const limits = [limitNames.seeds ?? [], timeLimit ?? []].flat();
  const shapes = listUntriedShapes(parts, tally);
  const methods = untestedMethods.filter(isInNoFailure);
  const unchosen = Object.keys(leftOut).filter((name) => WORKLOADS.has(name));
  const choosesFaults = main.target.faults === undefined;
  const unavailable = choosesFaults ? listUnavailableFaults(buildSeedSpec(0, main)) : [];
  const unreached = listUnreachedStates(main, tally).length;
  return [
    tally.peersConnected === false && createGap('peers-unconnected'),
    choosesFaults && listPlannedFaults(main).length === 0 && createGap('no-fault-possible'),
    ...[...idleFaults].map(([name, sentence]) =>
      stopsCleanly(name) ? createGap('closing-untested', sentence) : createGap('fault-without-effect', name, sentence),
    ),
    main.scenario === undefined
      ? names.length > 0 && createGap('untested', names)
      : createGap('one-scenario', main.scenario),
    budgetMs !== null && createGap('scenarios-missed', scenarios, budgetMs / 1000, limits),
    ...unavailable.map((name) => createGap('fault-unavailable', name)),
    computeSiteCoverage(main, tally)?.onlyAppends === true && createGap('no-checkpoint'),
    tally.clientsKeepState && createGap('clients-keep-state'),
    main.scenario === undefined && shapes.length > 0 && createGap('shapes-untried', shapes, timeLimit),
    unchosen.length > 0 && createGap('workload-unchosen', unchosen),
    methods.length > 0 && createGap('methods-uncalled', methods),
    unsimulated !== undefined && createGap('not-simulated', unsimulated),
    unreached > 0 && createGap('states-unreached', unreached),
    tally.stopped.length > 0 && createGap('seeds-stopped', tally.stopped.length),
  ].filter((gap) => gap !== false);
}

/** The gaps that all passes share, without the advice to add a fault that the hunt has. `listHuntGaps` names that. */
export function listGapsOfPasses({ main, onProcesses = main }: HuntParts, tally: HuntTally): Gap[] {
  const planned = [main, onProcesses].flatMap(listPlannedFaults);
  const isPlanned = ({ code }: Gap): boolean =>
    (code === 'no-power-loss' && planned.some(dropsUnsynced)) || (code === 'no-restart' && planned.some(crashesOnly));
  return listSharedGaps({ ...tally.gaps.shared, uncalledMethods: [] }).filter((gap) => !isPlanned(gap));
}

/** The scenario "power cut" stands for the fault "power". */
const scenarioOf = (fault: string): string => faultTraits(fault).words?.noun ?? '';

/** Only hunts on processes and of simulated servers draw shapes. Maelstrom's protocol has none. */
function listUntriedShapes({ main, onProcesses = main }: HuntParts, tally: HuntTally): string[] {
  const plan = slowPlanOf(main) ?? (tally.onProcesses > 0 ? slowPlanOf(onProcesses) : null);
  const { target } = main;
  if (plan === null || tally.hasRefusedShapes || namedSystem(target).runsPrograms) return [];
  const workloads = listShapedWorkloads('lengths', target, { ...plan, timeMs: null });
  const possible = [
    ...(workloads.length > 0 ? ['long keys', 'long values'] : []),
    ...(workloads.some((workload) => takesBulkKeys({ ...target, workload })) ? ['bulk keys'] : []),
  ];
  return possible.filter((name) => !tally.triedShapes.has(name));
}

/** The simulator has scenarios like the standard ones, except for full speed. */
function listUntestedScenarios({ main, onProcesses = main }: HuntParts, tally: HuntTally): string[] {
  const { missed = [], inconclusive = [] } = computeStandardCoverage(onProcesses, tally) ?? {};
  const hasSimulated = tally.counted > tally.onProcesses;
  return [...missed, ...inconclusive].filter((name) => !hasSimulated || name === 'full speed');
}

export function listUnreachedStates(hunt: Hunt, { marks }: HuntTally): string[] {
  const rareStates = hunt.kind === 'hosted' ? (selfTestOf(hunt.target.system).marks ?? []) : [];
  return rareStates.filter((name) => !marks.has(name));
}
