/** What a system offered, or a user asked for, and a hunt has not put to the test. */

import { groupBy } from '../../history/lists.ts';
import { describeGaps } from '../../reports/shared-gaps.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import type { TrialSystem } from '../../systems/running-system.ts';
import { namedSystem, systemOf } from '../../trial/spec/definitions.ts';
import { explainExcludedFaults, listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { listRoleFaultNames } from '../../trial/spec/system-faults.ts';
import type { Tally } from '../tally.ts';
import { type Hunt, plannedFaults, plannedWorkloads, slowPlanOf, specOfSeed } from './hunt.ts';
import { fittingWorkloads, isOtherLock, isWeakerTwin } from './workloads.ts';

export interface Omissions {
  /** The faults and workloads that seeds choose from, and that are in no trial that passed. */
  readonly untested: readonly string[];
  /** Those that no seed can choose, each with the reason. */
  readonly leftOut: { readonly [name: string]: string };
  readonly untestedMethods: readonly string[];
  readonly gaps: readonly string[];
}

export function omissionsOf(hunt: Hunt, tally: Tally): Omissions {
  const spec = specOfSeed(0, hunt);
  const system = systemOf(spec);
  // A Maelstrom node is written for one workload, although its client has the methods of all.
  const offered = system.runsPrograms ? new Set<string>() : (system.operations ?? tally.gaps.offered);
  const { nodes = system.size.usual } = hunt.hunted;
  const reasons = [
    ...otherWorkloads(hunt, fittingWorkloads(spec, offered)),
    ...otherFaults(hunt, { ...spec, nodes }),
    ...Object.entries(hunt.kind === 'hosted' ? {} : hunt.plan.leftOut),
  ];
  return {
    untested: untestedIn(hunt, tally),
    leftOut: Object.fromEntries(reasons.filter(([name]) => !tally.tested.has(name))),
    untestedMethods: tally.gaps.untestedMethods.filter((name) => offered.has(name)),
    gaps: describeGaps({ ...tally.gaps.shared, uncalledMethods: [] }),
  };
}

type LeftOut = readonly [name: string, why: string];

function otherWorkloads(hunt: Hunt, fitting: readonly string[]): LeftOut[] {
  const taken = plannedWorkloads(hunt);
  return fitting
    .filter((name) => !taken.includes(name) && !isWeakerTwin(name, fitting) && !isOtherLock(name, taken))
    .map((name) => [name, 'the client has the methods; hunt each with --workload']);
}

function otherFaults(hunt: Hunt, spec: CompleteSpec): LeftOut[] {
  const taken = plannedFaults(hunt);
  const unchosen = listPossibleFaults(spec).filter((name) => !taken.includes(name));
  if (hunt.hunted.faults !== undefined) return unchosen.map((name) => [name, 'not among the faults that were named']);
  return hunt.kind === 'hosted' ? [...explainExcludedFaults(spec)] : [];
}

function untestedIn(hunt: Hunt, tally: Tally): string[] {
  const faults = withRoles(plannedFaults(hunt), namedSystem(hunt.hunted));
  const planned = [...plannedWorkloads(hunt), ...faults, ...tally.idle];
  return [...new Set([...tally.untested, ...planned])].filter((name) => !tally.tested.has(name));
}

/** Adds the roles that faults which stop nodes should each have hit: "kill", and "kill:cache". */
function withRoles(faults: readonly string[], system: TrialSystem): string[] {
  const stopping = system.roles === undefined ? [] : faults.filter((name) => name === 'kill' || name === 'pause');
  return [...faults, ...stopping.flatMap((name) => listRoleFaultNames(system, name))];
}

/** One sentence for each reason: "left out kill, pause: …". */
export function describeLeftOut(leftOut: Omissions['leftOut']): string[] {
  const groups = groupBy(Object.keys(leftOut), (name) => leftOut[name]);
  return [...groups].map(([why, names]) => escapeToOneLine(`left out ${names.join(', ')}: ${why}`));
}

/** One sentence for each kind of omission. The faults and workloads that make a hunt vacuous are told elsewhere. */
export function describeOmissions(hunt: Hunt, tally: Tally): string[] {
  const { untested, untestedMethods, leftOut, gaps } = omissionsOf(hunt, tally);
  const isTold = (name: string) =>
    tally.outcome === 'vacuous' && tally.outcomes.pass > 0 && tally.untested.includes(name);
  const names = untested.filter((name) => !isTold(name)).join(', ');
  const advice = tally.outcomes.pass > 0 ? '; a longer hunt may reach them' : '';
  const sentences = [
    names !== '' && `untested ${names}: in no trial that passed${advice}`,
    untestedMethods.length > 0 && `untested client methods: ${untestedMethods.join(', ')}`,
    gaps.length > 0 && `gaps     ${gaps.join('; ')}`,
  ];
  return [...sentences.filter((one) => one !== false).map(escapeToOneLine), ...describeLeftOut(leftOut)];
}

/** The end of the progress line of a hunt with few seeds. */
export function describeUntested(hunt: Hunt, tally: Tally): string {
  const untested = slowPlanOf(hunt) ? untestedIn(hunt, tally) : [];
  return untested.length === 0 ? '' : `; ${untested.length} untested: ${escapeToOneLine(untested.join(', '))}`;
}
