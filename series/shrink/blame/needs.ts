/** Lists the faults of a reduced trial in the form that a verdict's `blame` has. */

import type { Blame } from '../../../checker/verdict.ts';
import { MS } from '../../../history/time-units.ts';
import { crashPointOf } from '../../../nemesis/crash-point.ts';
import { stopsNodes } from '../../../nemesis/lookup.ts';
import { qualifiedFaultName, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import type { FrozenFault } from '../../observed/freeze.ts';
import { endOf } from '../../schedules.ts';
import { SINGLED_OUT_MAX } from '../steps/kinds-of-fault.ts';
import { listBackgroundFaults } from '../steps/settings.ts';
import { type FailingRun, listAllFaults } from '../steps/step.ts';

const SAME_TIME_NS = MS;

/** `blamed` is the trial whose verdict gets the list: the reduced one itself, or the one that it came from. */
export function listNeeds(reduced: FailingRun, blamed: FailingRun): Blame['needs'] {
  const background = listBackgroundFaults(reduced.spec).map((group) => ({ kind: `background:${group}` }));
  const faults = listAllFaults(reduced).map(({ fault }) => fault);
  if (faults.length > SINGLED_OUT_MAX)
    return [...[...new Set(faults.map(qualifiedFaultName))].map((kind) => ({ kind })), ...background];
  const needs = faults.map((fault) => {
    const site = siteOf(fault);
    const index = findOrigin(fault, listAllFaults(blamed))?.index;
    return { kind: qualifiedFaultName(fault), ...(site && { site }), ...(index !== undefined && { index }) };
  });
  return [...needs, ...background];
}

const siteOf = (fault: ScheduledFault): string | undefined => crashPointOf(fault)?.sites?.[0];

/** Most steps keep a fault's start or its end. */
function findOrigin(fault: ScheduledFault, originals: readonly FrozenFault[]): FrozenFault | undefined {
  const site = siteOf(fault);
  const alike = originals.filter((original) => stopsNodes(original.fault) === stopsNodes(fault));
  const atSite = alike.filter((original) => site !== undefined && siteOf(original.fault) === site);
  const atTime = (atSite.length > 0 ? atSite : alike).filter(
    ({ fault: other }) => Math.min(Math.abs(other.at - fault.at), Math.abs(endOf(other) - endOf(fault))) < SAME_TIME_NS,
  );
  return [atSite, atTime, alike].find(({ length }) => length === 1)?.[0];
}
