/**
 * Builds the spec for rerunning a recorded trial. A simulated trial needs only its stored spec. On real processes, the
 * nodes that a fault hit depended on timing, such as who was the leader. So each scheduled fault gets a `recorded`
 * field, with which the rerun can hit the same nodes or roles, and notice if it did not.
 */

import { qualifyFaultKind } from '../../history/fault-names.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { MS, SECOND } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { followsCluster } from '../../nemesis/lookup.ts';
import { readRecordedTargets } from '../../nemesis/records.ts';
import { dropRecordedTargets } from '../../nemesis/rerun/targeting.ts';
import { planFault } from '../../nemesis/scheduling/params.ts';
import { qualifiedFaultName, type ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { systemOf, type WithDefinitions } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { asVerdict, parseStoredSpec } from '../../trial/stored.ts';
import { isSimulated } from '../../world/name.ts';

/** Throws InputError if the trial cannot run again. */
export function buildRerunSpec(database: ResultsDatabase, trial: TrialRow & WithDefinitions): CompleteSpec {
  const spec = parseStoredSpec(trial);
  // A rerun that did not fail may have missed its targets, so it does not replace them.
  const isCleanRerun = trial.outcome !== 'violation' && spec.schedule.some(({ recorded }) => recorded !== undefined);
  if (isSimulated(spec) || isCleanRerun) return spec;
  const faults = database.readFaults(trial.id);
  // Without the roles of the faults' nodes, a rerun cannot tell whether it hit the same ones.
  const lacksRoles =
    faults.every(({ facts }) => facts.leaders === undefined) &&
    (systemOf(spec).roles !== undefined || database.readNodeEvents(trial.id).some(({ role }) => role === 'leader'));
  return lacksRoles ? spec : withRecordedFaults(spec, faults, findFailureTimeNs(database, trial));
}

/**
 * Annotates each fault with the nodes that it hit, and marks it `idle` if it had no effect. `failedAtNs` is on
 * the clock of the records.
 */
export function withRecordedFaults(
  spec: CompleteSpec,
  faults: readonly FaultRecord[],
  failedAtNs = Infinity,
): CompleteSpec {
  const hasLeaders = faults.some((record) => readRecordedTargets(record)?.leaders?.length);
  // On an existing cluster, the user's hooks inject the faults, and may have an effect that Ordeal cannot observe.
  const showsEffects = systemOf(spec).existingCluster === undefined;
  const schedule = [...spec.schedule.map(dropRecordedTargets), ...scheduleRecordedRetries(spec, faults)].map(
    (planned, index) => {
      const record = faults.find((fault) => fault.index === index);
      const targets = record && readRecordedTargets(record);
      if (!record || !targets) return showsEffects ? { ...planned, recorded: { nodes: [], idle: true } } : planned;
      const recorded = {
        nodes: followsCluster(record) ? [] : targets.nodes,
        ...(hasLeaders && { leaders: targets.leaders }),
        ...(showsEffects && !record.tookEffect && record.endedAt !== null && { idle: true }),
        ...(record.startedAt > failedAtNs && { afterFailure: true }),
      };
      // If the trial was a rerun itself, its nodes may have swapped names, so prefer the parameters that it ran with.
      return { ...planned, ...planFault(planned.kind, planned.at, planned.durationNs, record.params), recorded };
    },
  );
  return parseSpec({ ...spec, schedule });
}

/** Schedules the retries: faults that the nemesis added at the end, for kinds that had not yet taken effect. */
function scheduleRecordedRetries({ schedule, timeMs }: CompleteSpec, faults: readonly FaultRecord[]): ScheduledFault[] {
  const retries = faults.filter(({ index, facts }) => index >= schedule.length && !facts.isFinal);
  return retries.map(({ kind, params, facts, startedAt, endedAt }) => {
    const name = schedule.find((planned) => qualifiedFaultName(planned) === qualifyFaultKind(kind, facts))?.kind;
    const at = timeMs * MS + Math.round(startedAt - (retries[0]?.startedAt ?? 0));
    return planFault(name ?? kind, at, endedAt === null ? SECOND : Math.round(endedAt - startedAt), params);
  });
}

/** When the proof of the first anomaly was complete. Infinity if that is not known. */
function findFailureTimeNs(database: ResultsDatabase, trial: TrialRow): number {
  const [anomaly] = asVerdict(trial.verdict)?.anomalies ?? [];
  if (anomaly === undefined || anomaly.core.length === 0) return Infinity;
  const core = new Set(anomaly.core);
  let latestNs = anomaly.at;
  for (const { index, completedAt } of database.readOperations(trial.id))
    if (core.has(index)) latestNs = Math.max(latestNs, completedAt ?? 0);
  return latestNs;
}
