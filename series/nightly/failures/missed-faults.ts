/** Keeps a nightly run from passing if expected failures ended a system's trials before any fault took effect. */

import { groupBy } from '../../../history/lists.ts';
import { because } from '../../../history/reasons/reason.ts';
import type { NightlyItem } from '../../../history/store/nightly-run.ts';
import { fingerprintOfReason } from '../fingerprint.ts';
import { buildVacuousResult } from '../item.ts';
import type { PlanItem } from '../plan-item.ts';

/** Returns one vacuous item for each such system. */
export function buildMissedFaultItems(planned: readonly PlanItem[], items: readonly NightlyItem[]): NightlyItem[] {
  const faultsById = new Map(planned.map((item) => [item.id, item.kind === 'trial' ? item.spec.faults : []]));
  const trialsAndHunts = items.filter(({ kind }) => kind === 'trial' || kind === 'hunt');
  return [...groupBy(trialsAndHunts, ({ system = '' }) => system)].flatMap(([system, own]) => {
    const requested = new Set(own.flatMap(({ id }) => faultsById.get(id) ?? []));
    const hadEffect = own.some(
      ({ measures, tested }) => measures.faultsBit > 0 || tested?.some((name) => requested.has(name)),
    );
    const excused = own.find(({ id, isExpected }) => isExpected && faultsById.get(id)?.length);
    if (hadEffect || excused === undefined || own.some(({ outcome }) => outcome === 'vacuous')) return [];
    const { kind, systemName, node, check, shard, state, startedAt } = excused;
    const result = buildVacuousResult(
      excused,
      fingerprintOfReason('vacuous', because('expected-before-faults'), system),
    );
    return { ...result, kind, system, systemName, node, check, shard, state, startedAt, wallMs: 0 };
  });
}
