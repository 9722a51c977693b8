/**
 * Lists what a hunt (a search through many seeds) has not tested: faults, workloads and client methods that the system
 * offers or the user asked for. The hunt prints these with its result, so that a pass claims no more than it showed.
 */

import { crashesOnly, dropsUnsynced, freezesNodes } from '../../nemesis/lookup.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import type { TrialSystem } from '../../systems/running-system.ts';
import { namedSystem, systemOf } from '../../trial/spec/definitions.ts';
import { explainExcludedFaults, listPossibleFaults } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { listRoleFaultNames } from '../../trial/spec/system-faults.ts';
import type { WorldMark } from '../../world/simulator/marks.ts';
import { type Hunt, isSlow } from './hunt.ts';
import type { HuntTally } from './hunt-tally.ts';
import { buildSeedSpec } from './seed-spec.ts';
import { findSupportedWorkloads, isOtherLock, isWeakerVariant } from './workloads.ts';

/** Why a fault is left out if the user chose others. */
const UNNAMED_FAULT = 'not among the faults that were named';

export interface Omissions {
  /** The faults and workloads that seeds choose from, and that are in no trial that passed. */
  readonly untested: readonly string[];
  /** Those that no seed can choose, each with the reason. */
  readonly leftOut: { readonly [name: string]: string };
  readonly untestedMethods: readonly string[];
}

export function findOmissions(hunt: Hunt, tally: HuntTally): Omissions {
  const spec = buildSeedSpec(0, hunt);
  const system = systemOf(spec);
  // A Maelstrom node is written for one workload, although its client has the methods of all.
  const offered = system.runsPrograms ? new Set<string>() : (system.operations ?? tally.gaps.offered);
  const { nodes = system.size.usual } = hunt.target;
  const reasons = [
    ...findExcludedWorkloads(hunt, findSupportedWorkloads(spec, offered)),
    ...findExcludedFaults(hunt, { ...spec, nodes }),
    ...Object.entries(hunt.plan.leftOut),
  ];
  // The simulator also cuts the power without the nemesis, in some of its spontaneous crashes.
  const hasCutPower = tally.marks.has('crash-cut-power' satisfies WorldMark);
  const hasHappened = (name: string): boolean => tally.tested.has(name) || (hasCutPower && dropsUnsynced(name));
  return {
    untested: findUntested(hunt, tally),
    leftOut: Object.fromEntries(reasons.filter(([name]) => !hasHappened(name))),
    untestedMethods: [...tally.gaps.offered.intersection(offered).difference(tally.gaps.succeeded)],
  };
}

type LeftOutEntry = readonly [name: string, why: string];

function findExcludedWorkloads(hunt: Hunt, fitting: readonly string[]): LeftOutEntry[] {
  const planned = hunt.plan.workloads;
  return fitting
    .filter((name) => !planned.includes(name) && !isWeakerVariant(name, fitting) && !isOtherLock(name, planned))
    .map((name) => [name, 'the client has the methods; hunt each with --workload']);
}

function findExcludedFaults(hunt: Hunt, spec: CompleteSpec): LeftOutEntry[] {
  const planned = hunt.plan.faults;
  const unchosen = listPossibleFaults(spec).filter((name) => !planned.includes(name));
  if (hunt.target.faults !== undefined) return unchosen.map((name) => [name, UNNAMED_FAULT]);
  return hunt.kind === 'hosted' ? [...explainExcludedFaults(spec)] : [];
}

function findUntested(hunt: Hunt, tally: HuntTally): string[] {
  const faults = withRoles(hunt.plan.faults, namedSystem(hunt.target));
  const planned = [...hunt.plan.workloads, ...faults, ...tally.ineffectiveFaults];
  return [...new Set([...tally.untested, ...planned])].filter((name) => !tally.tested.has(name));
}

/** Adds the roles that faults which stop nodes should each have hit: "kill", and "kill:cache". */
function withRoles(faults: readonly string[], system: TrialSystem): string[] {
  const stopping = system.roles === undefined ? [] : faults.filter((name) => crashesOnly(name) || freezesNodes(name));
  return [...faults, ...stopping.flatMap((name) => listRoleFaultNames(system, name))];
}

/** One sentence for each reason: "left out kill, pause: …". */
export function describeLeftOut(leftOut: Omissions['leftOut']): string[] {
  const groups = Map.groupBy(Object.keys(leftOut), (name) => leftOut[name]);
  return [...groups].map(([why, names]) => escapeToOneLine(`left out ${names.join(', ')}: ${why}`));
}

/** The end of the progress line of a hunt with few seeds. */
export function describeUntested(hunt: Hunt, tally: HuntTally): string {
  if (!isSlow(hunt)) return '';
  const inFailures = new Set([...tally.finds.keys()].flatMap(({ tested }) => tested));
  const untested = findUntested(hunt, tally).filter((name) => !inFailures.has(name));
  return untested.length === 0 ? '' : `; ${untested.length} untested: ${escapeToOneLine(untested.join(', '))}`;
}
