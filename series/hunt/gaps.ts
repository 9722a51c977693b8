/** The gaps of a hunt as a whole. Those that all its trials share are in its tally. */

import { createGap, type Gap } from '../../history/gaps/gap.ts';
import { faultTraits } from '../../nemesis/lookup.ts';
import { selfTestOf } from '../../trial/spec/choices.ts';
import { listUnavailableFaults } from '../../trial/spec/possible-faults.ts';
import { WORKLOADS } from '../../workload/registry.ts';
import type { Tally } from '../tally.ts';
import { buildSeedSpec, type Hunt, listPlannedFaults, slowPlanOf } from './hunt.ts';
import { computeStandardCoverage } from './processes/standard/progress.ts';
import { computeSiteCoverage } from './servers/site-coverage.ts';
import { findOmissions } from './untested.ts';
import type { HuntParts } from './worlds.ts';

/** Faults that do not apply to the store, or that the user did not name, are no gaps. */
export function listHuntGaps(parts: HuntParts, tally: Tally): Gap[] {
  const { main, unsimulated = tally.simulatorRefusal } = parts;
  const { untested, untestedMethods, leftOut } = findOmissions(main, tally);
  const inFailures = new Set(
    [...tally.finds.keys()].flatMap(({ tested, methods }) => [...tested, ...(methods?.succeeded ?? [])]),
  );
  const isInNoFailure = (name: string): boolean => !inFailures.has(name);
  const scenarios = listUntestedScenarios(parts, tally);
  // The scenario "power cut" stands for the fault "power".
  const lacksScenario = (name: string): boolean => !scenarios.includes(faultTraits(name).words?.noun ?? '');
  const { budgetMs = null } = computeStandardCoverage(main, tally) ?? {};
  const names = [...(budgetMs === null ? scenarios : []), ...untested.filter(isInNoFailure).filter(lacksScenario)];
  const methods = untestedMethods.filter(isInNoFailure);
  const workloads = Object.keys(leftOut).filter((name) => WORKLOADS.has(name));
  const foreign = workloads.filter((name) => name in (slowPlanOf(main)?.leftOut ?? {}));
  const unchosen = workloads.filter((name) => !foreign.includes(name));
  const choosesFaults = main.target.faults === undefined;
  const unavailable = choosesFaults ? listUnavailableFaults(buildSeedSpec(0, main)) : [];
  const unreached = listUnreachedStates(main, tally).length;
  return [
    tally.peersConnected === false && createGap('peers-unconnected'),
    choosesFaults && listPlannedFaults(main).length === 0 && createGap('no-fault-possible'),
    ...foreign.map((name) => createGap('workload-foreign', name)),
    names.length > 0 && createGap('untested', names),
    budgetMs !== null && createGap('scenarios-missed', scenarios, budgetMs / 1000),
    ...unavailable.map((name) => createGap('fault-unavailable', name)),
    computeSiteCoverage(main, tally)?.onlyAppends === true && createGap('no-checkpoint'),
    unchosen.length > 0 && createGap('workload-unchosen', unchosen),
    methods.length > 0 && createGap('methods-uncalled', methods),
    unsimulated !== undefined && createGap('not-simulated', unsimulated),
    unreached > 0 && createGap('states-unreached', unreached),
    tally.stopped.length > 0 && createGap('seeds-stopped', tally.stopped.length),
  ].filter((gap) => gap !== false);
}

/** The simulator has scenarios like the standard ones, except for full speed. */
function listUntestedScenarios({ main, onProcesses = main }: HuntParts, tally: Tally): string[] {
  const { missed = [], inconclusive = [] } = computeStandardCoverage(onProcesses, tally) ?? {};
  const hasSimulated = tally.counted > tally.onProcesses;
  return [...missed, ...inconclusive].filter((name) => !hasSimulated || name === 'full speed');
}

export function listUnreachedStates(hunt: Hunt, { marks }: Tally): string[] {
  const rareStates = hunt.kind === 'hosted' ? (selfTestOf(hunt.target.system).marks ?? []) : [];
  return rareStates.filter((name) => !marks.has(name));
}
