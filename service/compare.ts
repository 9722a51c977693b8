/**
 * Compares two stored trials for the API and the compare page: where their specs differ, whether they had the same
 * fault schedule, and their statistics side by side.
 */

import { z } from 'zod';
import { isRecord, type Json } from '../history/operation.ts';
import type { TrialRow } from '../history/store/stored-trial.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import { hasTimeUnit } from '../reports/times.ts';
import type { HeadedSentence } from '../reports/trial/sentence/verdict.ts';
import { buildImportFields } from '../reports/trial/trial-data.ts';
import { historySourceOf, isImportedHistory } from '../trial/imported/history-source.ts';
import { asVerdict } from '../trial/stored.ts';
import type { TrialService } from './trial-service.ts';
import type { TrialSeries } from './work/background-tasks.ts';

export const differenceSchema = z.strictObject({ field: z.string(), a: z.string(), b: z.string() });
type Difference = z.output<typeof differenceSchema>;

export interface ComparedTrial {
  readonly trial: TrialRow;
  readonly sentence: HeadedSentence | null;
  /** Null for an uploaded history, whose faults are not read. */
  readonly faults: readonly FaultRecord[] | null;
  /** Null for an uploaded history whose times have no unit. */
  readonly series: TrialSeries | null;
}

export const measureSchema = z.strictObject({
  name: z.string(),
  unit: z.enum(['count', 'ns', 'ms']),
  a: z.number().nullable(),
  b: z.number().nullable(),
});
export type Measure = z.output<typeof measureSchema>;

export interface Comparison {
  readonly a: ComparedTrial;
  readonly b: ComparedTrial;
  /** Fields of the specs that differ; the schedule is compared separately. None if only one is an upload. */
  readonly spec: readonly Difference[];
  /** Null unless both have a schedule. */
  readonly sameSchedule: boolean | null;
  readonly measures: readonly Measure[];
  /** How often each trial reached each rare state. */
  readonly marks: readonly Measure[];
}

/** Throws Problem 404 if either trial is missing. */
export async function compareTrials(trialService: TrialService, a: string, b: string): Promise<Comparison> {
  const left = await loadComparedTrial(trialService, a);
  const right = await loadComparedTrial(trialService, b);
  const schedules = [left, right].map(({ trial }) => serializeSchedule(trial.spec));
  return {
    a: left,
    b: right,
    spec:
      isImportedHistory(left.trial) === isImportedHistory(right.trial)
        ? findDifferences(withoutSchedule(left.trial.spec), withoutSchedule(right.trial.spec))
        : [],
    sameSchedule: schedules.includes(null) ? null : schedules[0] === schedules[1],
    measures: buildMeasures(left, right),
    marks: compareCoverageCounters(left.trial, right.trial),
  };
}

async function loadComparedTrial(trialService: TrialService, id: string): Promise<ComparedTrial> {
  const { database, background } = trialService.parts;
  const trial = trialService.getTrial(id);
  const sentence = await trialService.describeVerdict(trial);
  return {
    trial,
    sentence,
    faults: isImportedHistory(trial) ? null : database.readFaults(id),
    series: hasRealTimes(trial) ? await background.computeTrialSeries(trial) : null,
  };
}

/** Whether the trial's times are nanoseconds. An uploaded history may have no times, or times without a unit. */
export const hasRealTimes = (trial: TrialRow): boolean =>
  hasTimeUnit(buildImportFields([], historySourceOf(trial)?.notation));

function buildMeasures(a: ComparedTrial, b: ComparedTrial): Measure[] {
  const measure = (name: string, unit: Measure['unit'], read: (trial: ComparedTrial) => number | null): Measure => ({
    name,
    unit,
    a: read(a),
    b: read(b),
  });
  const statistic =
    (name: 'operations' | 'ok' | 'fail' | 'info' | 'keys' | 'overlappingPairs' | 'concurrencyMax' | 'ms') =>
    (side: ComparedTrial): number | null =>
      asVerdict(side.trial.verdict)?.statistics[name] ?? null;
  const latency = (name: 'p50' | 'p95' | 'p99' | 'max') => (side: ComparedTrial) =>
    side.series?.overall?.[name] ?? null;
  return [
    measure('operations', 'count', statistic('operations')),
    measure('ok', 'count', statistic('ok')),
    measure('fail', 'count', statistic('fail')),
    measure('info', 'count', statistic('info')),
    measure('latency of ok, p50', 'ns', latency('p50')),
    measure('latency of ok, p95', 'ns', latency('p95')),
    measure('latency of ok, p99', 'ns', latency('p99')),
    measure('latency of ok, max', 'ns', latency('max')),
    measure('longest recovery', 'ns', ({ series }) => series?.recoveryNs ?? null),
    measure('keys', 'count', statistic('keys')),
    measure('overlapping pairs', 'count', statistic('overlappingPairs')),
    measure('peak concurrency on one key', 'count', statistic('concurrencyMax')),
    measure('faults', 'count', ({ faults }) => faults?.length ?? null),
    measure(
      'faults that took effect',
      'count',
      ({ faults }) => faults?.filter(({ tookEffect }) => tookEffect).length ?? null,
    ),
    measure('checker time', 'ms', statistic('ms')),
    measure('duration', 'ns', ({ trial, series }) => series && trial.durationNs),
  ];
}

function compareCoverageCounters(a: TrialRow, b: TrialRow): Measure[] {
  const names = [...new Set([...Object.keys(a.marks), ...Object.keys(b.marks)])].sort();
  return names.map((name) => ({ name, unit: 'count', a: a.marks[name] ?? null, b: b.marks[name] ?? null }));
}

const DIFFERENCES_MAX = 200;
const TEXT_MAX = 200;

/** The nested fields in which two values differ, with their paths. */
function findDifferences(a: Json, b: Json, path = ''): Difference[] {
  if (JSON.stringify(a) === JSON.stringify(b)) return [];
  if (isRecord(a) && isRecord(b)) {
    const names = [...new Set([...Object.keys(a), ...Object.keys(b)])];
    return names
      .flatMap((name) => findDifferences(a[name] ?? null, b[name] ?? null, path === '' ? name : `${path}.${name}`))
      .slice(0, DIFFERENCES_MAX);
  }
  return [{ field: path === '' ? 'spec' : path, a: formatValue(a), b: formatValue(b) }];
}

function formatValue(value: Json): string {
  const text = value === null ? '–' : typeof value === 'string' ? value : JSON.stringify(value);
  return text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}…` : text;
}

/**
 * The fault schedule as JSON. It leaves out the `recorded` fields that a rerun adds, so that a trial and its rerun
 * compare equal.
 */
function serializeSchedule(spec: Json): string | null {
  if (!isRecord(spec) || !Array.isArray(spec.schedule)) return null;
  return JSON.stringify(spec.schedule, (name, value) => (name === 'recorded' ? undefined : value));
}

function withoutSchedule(spec: Json): Json {
  if (!isRecord(spec)) return spec;
  const { schedule: _schedule, notation: _notation, ...rest } = spec;
  return rest;
}
