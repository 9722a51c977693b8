/** Compares what Ordeal's output and reports say about losses and roles with the store's journal. */

import { decodeEmbeddedData } from '../../reports/embedded-data.ts';
import { textOf } from '../../reports/records.ts';
import type { Flaw } from '../case.ts';
import type { Run } from '../run-case.ts';

/** With other flaws, the final reads may lie, and no client could tell that from a loss. */
const HONEST_AT_THE_END: readonly Flaw[] = ['loses', 'forgets-on-restart', 'hides-on-restart'];

const LOSS_CLAIM = /Acknowledged write lost|Lost element|(\d+) acknowledged \w+ (?:was|were) lost/g;
/** Only the primary's role changes. */
const ROLE_CLAIM = /read of (\w+) from [^']*'s write of (\d+) \(n1, (leader|follower)\)/g;

function collectClaims({ out, stored }: Run): string {
  const reports = stored.flatMap(({ outcome, report }) => (outcome === 'violation' && report !== '' ? report : []));
  const anomalies = reports.flatMap((report) => decodeEmbeddedData(report).record.anomalies);
  return [out, ...reports.map(textOf), ...anomalies.map(({ title, sentence }) => `${title}: ${sentence}`)].join('\n');
}

export function whyLossIsUntrue(run: Run): string | null {
  const { attempt, truth } = run;
  if (truth.notes.has('forgot its data') || !attempt.flaws.every((flaw) => HONEST_AT_THE_END.includes(flaw)))
    return null;
  const losses = Math.max(0, ...truth.trials.map((trial) => trial.losses));
  const untrue = [...collectClaims(run).matchAll(LOSS_CLAIM)].find(([, count = 1]) => Number(count) > losses);
  return untrue === undefined ? null : `it says "${untrue[0]}", but the store lost ${losses}`;
}

export function whyRoleIsUntrue(run: Run): string | null {
  // Nobody can know of a change after the last poll, and on a busy machine a poll may be late.
  if (!run.truth.notes.has('reported leader') || run.attempt.faults?.length !== 0 || run.attempt.world !== 'simulator')
    return null;
  const writes = run.truth.trials.flatMap((trial) => trial.writes);
  for (const [, key, value, role] of collectClaims(run).matchAll(ROLE_CLAIM))
    if (!writes.some((write) => write.key === key && String(write.value) === value && write.role === role))
      return `n1 was no ${role} when it wrote ${value} to ${key}`;
  return null;
}
