/**
 * Describes a trial that was shrunk on real processes: numbered steps that a maintainer can follow, and how often they
 * fail. The steps come from the record of the stored run, so their times are those of its report's picture.
 */

import { type FaultPeriod, isStall } from '../../../diagnosis/faults/periods.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import {
  blocksLinks,
  crashesOnly,
  delaysMessages,
  faultTraits,
  filtersMessages,
  type NamedFault,
  stopsCleanly,
} from '../../../nemesis/lookup.ts';
import { paramsOf } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { formatTime } from '../../../reports/times.ts';
import { joinWithAnd, pluralize } from '../../../runtime/text.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { FailureRate } from '../../repro/certainty.ts';
import type { CandidateRuns } from './repeated-test.ts';

const FAULTS_MAX = 6;

/** One failing run. Its records name the nodes that were hit, and its periods have the restarts. */
export interface FailedRun {
  readonly faults: readonly FaultRecord[];
  readonly periods?: readonly FaultPeriod[];
  /** When the anomaly was complete. */
  readonly anomalyEndNs: number;
}

const listFaultsBefore = ({ faults, anomalyEndNs }: FailedRun): FaultRecord[] =>
  faults.filter(({ startedAt }) => startedAt <= anomalyEndNs).sort((a, b) => a.startedAt - b.startedAt);

/** A record also spans the waits around its fault. The picture shows when the fault acted. */
function withPicturedTimes(record: FaultRecord, periods: readonly FaultPeriod[]): FaultRecord {
  const own = periods.filter((period) => period.index === record.index && !period.restart && !isStall(period));
  const [first] = own;
  if (first === undefined) return record;
  const endedAt = Math.max(...own.map((period) => period.endedAt ?? Infinity));
  return { ...record, startedAt: first.startedAt, endedAt: Number.isFinite(endedAt) ? endedAt : null };
}

/** Of many faults, only the last are spelled out. */
export function listScenarioSteps({ schedule, clients }: CompleteSpec, run: FailedRun): string[] {
  const { periods = [], anomalyEndNs } = run;
  const faults = listFaultsBefore(run).map((record) => withPicturedTimes(record, periods));
  const folded = faults.length > FAULTS_MAX ? faults.splice(0, faults.length - FAULTS_MAX + 1) : [];
  const exits = periods.filter(
    ({ restart, startedAt }) => restart?.partOf === null && !restart.wasKilled && startedAt <= anomalyEndNs,
  );
  const steps = [
    { at: 0, text: `start the nodes, and then ${pluralize(clients, 'client')}` },
    ...folded.slice(0, 1).map(({ startedAt }) => ({
      at: startedAt,
      text: `${pluralize(folded.length, 'earlier fault')}, which the timeline shows`,
    })),
    ...faults.map((record) => {
      const planned = record.facts.isFinal ? undefined : schedule[record.index];
      return {
        at: record.startedAt,
        text: describeFaultStep(record, planned) + describeRestarts(periods, record.index),
      };
    }),
    ...exits
      .slice(0, 1)
      .map(({ startedAt }) => ({ at: startedAt, text: `restart ${listTargets(exits)} after each exit` })),
    ...(Number.isFinite(anomalyEndNs) ? [{ at: anomalyEndNs, text: 'the anomaly shows' }] : []),
  ].sort((a, b) => a.at - b.at);
  const timeWidth = formatTime(steps.at(-1)?.at ?? 0).length;
  return steps.map(({ at, text }, position) => `${position + 1}. ${formatTime(at).padStart(timeWidth)}  ${text}`);
}

/** `control` holds the runs without faults. It is null if the trial has none. */
export function describeFailureRate(
  { same, tries }: CandidateRuns,
  control: FailureRate | null,
  run: FailedRun,
): string {
  const rate = `in ${same} of ${pluralize(tries, 'run')}`;
  if (control === null) return `Fails ${rate}. No fault is needed.`;
  const later = run.faults.length - listFaultsBefore(run).length;
  const [onlyFault, otherFault] = run.faults;
  const cause = onlyFault !== undefined && otherFault === undefined ? nounOf(onlyFault) : 'faults';
  const controlText = control.tries
    ? `without the ${cause} in ${control.same} of ${control.tries}`
    : `no time was left to try without the ${cause}`;
  return `Fails ${rate}${later === 0 ? '' : `, which have ${pluralize(later, 'later fault')} too`}; ${controlText}.`;
}

const listTargets = (periods: readonly FaultPeriod[]): string =>
  joinWithAnd([...new Set(periods.flatMap(({ targets }) => targets))].sort());

function describeRestarts(periods: readonly FaultPeriod[], faultIndex: number): string {
  const restarts = periods.filter(({ restart }) => restart?.partOf?.index === faultIndex);
  if (restarts.length === 0) return '';
  const action = restarts.some(({ restart }) => restart?.wasKilled) ? 'kills and restarts' : 'restarts';
  const isAtEnd = periods.some(({ index, traits }) => index === faultIndex && traits.files === 'failing');
  return `, ${isAtEnd ? 'after' : 'in'} which Ordeal ${action} ${listTargets(restarts)}`;
}

function nounOf(fault: NamedFault): string {
  if (blocksLinks(fault)) return 'cut';
  return delaysMessages(fault) ? 'delay' : (faultTraits(fault).words?.noun ?? 'fault');
}

/** Another node may lead in the next run, so a reader must know that it was the leader. */
function nameByRole(node: string, { facts: { leaders = [] } }: FaultRecord): string {
  if (!leaders.includes(node)) return node;
  return `${leaders.length === 1 ? 'the' : 'a'} leader (${node})`;
}

function describeFaultStep(record: FaultRecord, planned: ScheduledFault | undefined): string {
  const { kind, startedAt, endedAt, facts } = record;
  const nodes = joinWithAnd(record.targets.map((node) => nameByRole(node, record)));
  if (facts.isFinal) return `kill and restart ${nodes}`;
  const linger = planned?.lingerNs ? `${formatLength(planned.lingerNs)} after ` : '';
  const lengthNs = endedAt === null ? planned?.durationNs : endedAt - startedAt;
  const fixedLength = lengthNs === undefined ? 'until the end' : `for ${formatLength(lengthNs)}`;
  const length = planned?.until === undefined ? fixedLength : `until ${linger}another node leads`;
  const { summary } = facts;
  if (summary === undefined) return `apply the fault "${kind}" ${length}`;
  const { words } = faultTraits(record);
  if (words !== null) {
    const downtime =
      crashesOnly(record) || stopsCleanly(record)
        ? ` and keep ${record.targets.length === 1 ? 'it' : 'them'} down`
        : '';
    return `${words.begin} ${nodes}${downtime} ${length}`;
  }
  if (filtersMessages(record)) return `cause the ${summary} ${length}`;
  if (delaysMessages(record)) return `delay messages ${length} (${summary})`;
  if (!blocksLinks(record)) return `apply the fault "${kind}" ${length} (${summary})`;
  // `aim` is set if the partition targeted a role or the clients. The summary then names them.
  if (record.facts.aim !== undefined) return `partition ${summary} ${length}`;
  return /^(ring|bridge|one-way)/.test((planned && paramsOf(planned).shape) ?? '')
    ? `partition the network ${length} (${summary})`
    : `cut ${nodes} off ${length}`;
}

function formatLength(ns: number): string {
  return ns > 0 && ns < 1e9 ? `${Math.round(ns / 1e6)} ms` : `${Number((ns / 1e9).toFixed(1))} s`;
}
