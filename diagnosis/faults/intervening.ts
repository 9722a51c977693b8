/** Finds the partitions and stops that surely began between an acknowledged write and an answer that lacks it. */

import { endTimeOf, type Operation } from '../../history/operation.ts';
import { blocksLinks, crashesOnly, stopsCleanly } from '../../nemesis/lookup.ts';
import { diagnose } from '../diagnose.ts';
import { hasGroups } from '../nodes/groups.ts';
import type { TrialRecord } from '../record.ts';
import { stallNsOf, toPeriod } from './find-periods.ts';
import { showsNoEffect } from './nearby.ts';
import { isSameAttack } from './periods.ts';

/** `at` is when the fault had reached all its nodes. */
export function findInterveningFaults(record: TrialRecord, write: Operation, answer: Operation) {
  const { periods } = diagnose(record);
  const unrecorded = periods.filter(({ strike, restart }) => strike !== undefined || restart?.wasKilled);
  return [...record.faults.map(toPeriod), ...unrecorded].flatMap((attack) => {
    const parts = periods.filter((period) => isSameAttack(period, attack));
    const targets = attack.targets.filter((node) => parts.some((part) => part.targets.includes(node)));
    const fault = { ...attack, targets };
    const { startedAt, facts } = fault;
    const starts = parts.map((period) => period.startedAt);
    // An exit is seen late, so only the time at which it was due shows that the write came first.
    const dueAt = startedAt + stallNsOf(fault);
    const earliest = facts.struckAt ?? (starts.every((at) => at >= dueAt) ? dueAt : startedAt);
    if (showsNoEffect(fault) || earliest <= endTimeOf(write) || earliest >= endTimeOf(answer)) return [];
    const hitsAll = record.trial.nodes.length > 1 && record.trial.nodes.every((node) => targets.includes(node));
    // With shards or proxies, any node may hold the data.
    const hitsData = hitsAll || hasGroups(record) || targets.some((node) => [write.node, answer.node].includes(node));
    const matters = blocksLinks(fault)
      ? startedAt <= answer.invokedAt
      : (crashesOnly(fault) || stopsCleanly(fault)) && targets.length > 0 && hitsData;
    return matters ? [{ fault, at: Math.max(earliest, ...starts), hitsAll }] : [];
  });
}
