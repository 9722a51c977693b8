/** What a night has not put to the test. */

import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { describeGaps, intersectGaps, type SharedGaps } from '../shared-gaps.ts';
import { listed } from '../wording.ts';
import { systemOfItem, systemsOf } from './systems.ts';

/** Pass `earlier` oldest first. */
export function gapsOfNight(night: NightlyRun, earlier: readonly NightlyRun[]): string[] {
  const systems = systemsOf(night);
  const ofSystems = systems.flatMap((system) => {
    const shared = sharedGaps(night, system) ?? {};
    const gaps = [...describeGaps(shared), ...newlySilent(shared, system, earlier), ...unusedFaults(night, system)];
    return gaps.map((gap) => (systems.length === 1 ? gap : `${system}: ${gap}`));
  });
  return [...ofSystems, ...(night.noHunt === undefined ? [] : [NO_HUNT[night.noHunt]])];
}

export const NO_HUNT = {
  off: 'this night has no hunt, because hunt.share is 0',
  'no-time': 'this night has no hunt, because its share of the budget is too short for a trial: raise --budget',
};

const itemsOf = (night: NightlyRun, system: string): NightlyItem[] =>
  night.items.filter((item) => systemOfItem(night, item) === system);

/** The gaps that all passes of a system have in common. Null if it has no pass. */
function sharedGaps(night: NightlyRun, system: string): SharedGaps | null {
  // A regression covers one scenario, and closes no gap. A hunt that failed has the gaps of its trials that passed.
  const passes: SharedGaps[] = itemsOf(night, system).filter(
    ({ kind, outcome, gaps }) => kind !== 'corpus' && gaps !== undefined && (outcome === 'pass' || gaps.length > 0),
  );
  return passes.length === 0 ? null : passes.reduce(intersectGaps);
}

function newlySilent({ silentNodes = [] }: SharedGaps, system: string, earlier: readonly NightlyRun[]): string[] {
  if (silentNodes.length === 0) return [];
  for (const night of earlier.toReversed()) {
    const before = sharedGaps(night, system);
    const nodes = before === null ? [] : silentNodes.filter((node) => !before.silentNodes?.includes(node));
    if (nodes.length > 0) return [`${listed(nodes)} fell silent after the night of ${night.date}`];
  }
  return [];
}

function unusedFaults(night: NightlyRun, system: string): string[] {
  const used = new Set(itemsOf(night, system).flatMap(({ tested = [] }) => tested));
  const unused = (night.possibleFaults?.[system] ?? []).filter((name) => !used.has(name));
  if (unused.length === 0 || night.endedAt === null) return [];
  return [`faults that took effect in no trial: ${unused.join(', ')}`];
}
