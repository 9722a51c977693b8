/**
 * Keeps a nightly run from passing if a system got none of its faults, because the budget ran out or expected failures
 * ended its trials first.
 */

import { because } from '../../../history/reasons/reason.ts';
import type { NightlyItem } from '../../../history/store/nightly-run.ts';
import { fingerprintOfReason } from '../../identity/fingerprint.ts';
import { buildFurtherResult } from '../item.ts';
import type { NightlyPlan } from '../plan.ts';
import { listFaultsBySystem } from '../possible-faults.ts';

/** Returns one vacuous item for each such system, unless its other items already keep the run from passing. */
export function buildMissedFaultItems(
  plan: Pick<NightlyPlan, 'items' | 'systemsWithFaults'>,
  items: readonly NightlyItem[],
): NightlyItem[] {
  const faultsById = new Map(plan.items.map((item) => [item.id, item.kind === 'trial' ? item.spec.faults : []]));
  const faultNames = new Set([...faultsById.values(), ...Object.values(listFaultsBySystem(plan))].flat());
  const asksForFaults = ({ id }: NightlyItem): boolean => Boolean(faultsById.get(id)?.length);
  const hadFault = (item: NightlyItem): boolean =>
    (item.outcome === 'pass' && asksForFaults(item)) ||
    item.measures.faultsBit > 0 ||
    (item.tested ?? []).some((name) => faultNames.has(name));
  const isGreen = ({ outcome, isExpected }: NightlyItem) => outcome === 'pass' || isExpected;

  const trialsAndHunts = items.filter(({ kind }) => kind === 'trial' || kind === 'hunt');
  const systems = [...plan.systemsWithFaults, ...trialsAndHunts.filter(asksForFaults).map(({ system }) => system)];
  return [...new Set(systems)].flatMap((name) => {
    const own = trialsAndHunts.filter(({ system }) => system === name);
    // A system that had no turn at all is only a gap, as long as another got its faults.
    const relevant = own.length > 0 ? own : trialsAndHunts;
    const excused = relevant.find((item) => item.isExpected && asksForFaults(item));
    const example = excused ?? relevant[0];
    if (example === undefined || relevant.some(hadFault) || !relevant.every(isGreen)) return [];
    const { kind, system = '', systemName, node, check, shard, state, startedAt } = example;
    const reason = excused ? because('expected-before-faults') : because('night-without-faults');
    const result = buildFurtherResult(example, fingerprintOfReason('vacuous', reason, system));
    return { ...result, kind, system, systemName, node, check, shard, state, startedAt, wallMs: 0 };
  });
}
