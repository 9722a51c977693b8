/**
 * Selects node log lines for a report: a few dozen to quote beside an anomaly, and as many as fit for the page's
 * searchable log. Both prefer lines that name the anomaly's key, stack traces, lines after a restart, and lines near
 * the anomaly's time. Among those, the excerpt prefers the lines that are rare in the trial.
 */

import { deflateRawSync } from 'node:zlib';
import type { Anomaly } from '../../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { countLeading, keepLowestRanked } from '../../../history/lists.ts';
import { collectScalars, endTimeOf, type Operation } from '../../../history/operation.ts';
import type { LogLine } from '../../../history/trial-records.ts';
import { LINES_AFTER_START, listNamedKeys, sortByTime } from '../../log/entries.ts';
import { firstOf, type SimilarLines } from '../../log/excerpt-row.ts';
import { createWordMatcher, toWireKeys } from '../../log/filter.ts';
import { findNearestLines } from '../../log/nearest.ts';
import { countSimilarLines, stripTimestamp, templateOf } from '../../log/repeats.ts';
import { describeLine } from '../../log/structured.ts';
import { selectShownCore } from '../core/selection.ts';
import { createDistanceMeasure, type Selected } from '../page-data/selection.ts';
import type { TrialData } from '../trial-data.ts';
import { findLoggedExceptions } from './exceptions.ts';
import { excerptStartOf, findLinesNearAnomaly, startUpEndOf } from './nearby.ts';

/** Each reason to quote a line has its own quota, so that none crowds out another. */
const QUOTE_LIMITS = {
  exceptions: 2,
  linesPerTrace: 14,
  keyLines: 14,
  afterRestarts: 6,
  atAnswer: 6,
  rare: 10,
  repeated: 3,
};
/** Where to look for what a node has recovered, counted from its first line after a restart. */
const RECOVERY_LIMITS = { lines: 40, durationNs: 500e6 };
/** Limits for the searchable log. `packedBytes` is its size after compression. */
const PAGE_LIMITS = { lines: 20_000, forEachReason: 2000, exceptions: 20, lineChars: 2000, packedBytes: 300_000 };
const SEARCH_TERMS_MAX = 20;
/** Lines are ranked by tier × TIER_WEIGHT + distance in nanoseconds, lowest first, so the tier always dominates. */
const TIER_WEIGHT = 1e14;

/** What makes a log line relevant to an anomaly: the keys and values to look for, and its distance in time. */
export interface AnomalyTopic {
  readonly operations: readonly Operation[];
  readonly keys: readonly string[];
  readonly values: readonly string[];
  readonly distance: (record: { readonly at: number }) => number;
}

export function buildAnomalyTopic(data: TrialData, anomaly: Anomaly): AnomalyTopic {
  const { operations } = selectShownCore(data, anomaly);
  const key = diagnoseAnomaly(data, anomaly).offendingCall?.key ?? anomaly.key;
  const keys = [...new Set([...(key?.split(', ') ?? []), ...operations.flatMap(listNamedKeys)])];
  const values = operations
    .flatMap(({ value, result }) => [...collectScalars(value), ...(typeof result === 'object' ? [] : [result])])
    .filter((value) => typeof value !== 'boolean')
    .map(String);
  const times = [anomaly.at, ...operations.flatMap((operation) => [operation.invokedAt, endTimeOf(operation)])];
  return {
    operations,
    keys: keys.slice(0, SEARCH_TERMS_MAX),
    values: [...new Set(values)].slice(0, SEARCH_TERMS_MAX),
    distance: ({ at }) => times.reduce((least, time) => Math.min(least, Math.abs(at - time)), Infinity),
  };
}

export interface QuotedLines {
  /** In order of time. */
  readonly lines: readonly LogLine[];
  /** What the nodes kept repeating around the anomaly. */
  readonly repeated: readonly SimilarLines[];
}

/** The lines of any node that are nearest to the wrong answer, if the anomaly has one. */
export function selectLinesAtAnswer(data: TrialData, anomaly: Anomaly): LogLine[] {
  const { wronglyAnswered } = diagnoseAnomaly(data, anomaly);
  if (!wronglyAnswered) return [];
  const since = Math.max(startUpEndOf(data), excerptStartOf(data, anomaly));
  const namesOtherKey = createOtherKeyMatcher(data, buildAnomalyTopic(data, anomaly));
  const isNews = (line: LogLine): boolean => line.at >= since && !namesOtherKey(line);
  return sortByTime(findNearestLines(data.logs, endTimeOf(wronglyAnswered), QUOTE_LIMITS.atAnswer, isNews));
}

/** Only stack traces are quoted from before the last fault or election that preceded the proof. */
export function selectQuotedLines(data: TrialData, anomaly: Anomaly): QuotedLines {
  const topic = buildAnomalyTopic(data, anomaly);
  const since = excerptStartOf(data, anomaly);
  const isRecent = ({ at }: LogLine): boolean => at >= since;
  const keyLines = findKeyLines({ ...data, logs: data.logs.filter(isRecent) }, topic, QUOTE_LIMITS.keyLines);
  const traces = findLoggedExceptions(data)
    .slice(0, QUOTE_LIMITS.exceptions)
    .flatMap(({ lines }) => [
      ...lines.slice(0, QUOTE_LIMITS.linesPerTrace / 2),
      ...lines.slice(-QUOTE_LIMITS.linesPerTrace / 2),
    ]);
  // A line about another key is a node's usual work, and says nothing about this anomaly or about a restart.
  const namesOtherKey = createOtherKeyMatcher(data, topic);
  const rankByRarity = (line: LogLine): number =>
    countSimilarLines(data.logs, line) * TIER_WEIGHT + topic.distance(line);
  const isBanner = createBannerMatcher(data);
  const restarts = findLinesAfterRestarts(data, anomaly.violation === 'liveness' ? Infinity : anomaly.at);
  const recoveries = restarts.flatMap((lines) => {
    const candidates = lines.filter((line, position) => position === 0 || !namesOtherKey(line));
    // A short start-up is quoted whole: "recovered 0 keys" is news, even if the first start said the same.
    const news = candidates.length <= LINES_AFTER_START ? candidates : candidates.filter((line) => !isBanner(line));
    return keepLowestRanked([...Map.groupBy(news, templateOf).values()].map(firstOf), LINES_AFTER_START, rankByRarity);
  });
  const afterRestarts = keepLowestRanked(recoveries.filter(isRecent), QUOTE_LIMITS.afterRestarts, topic.distance);
  const chosen = new Set([...keyLines, ...traces, ...afterRestarts, ...selectLinesAtAnswer(data, anomaly)]);
  const banners = new Set(restarts.flat().filter(isBanner));
  const nearby = findLinesNearAnomaly(data, anomaly).filter(
    (line) =>
      isRecent(line) && !chosen.has(line) && !banners.has(line) && (keyLines.length === 0 || !namesOtherKey(line)),
  );
  const groups = [...Map.groupBy(nearby, templateOf).values()];
  const rare = groups.filter((lines) => !isRoutine(data, lines)).flat();
  for (const line of keepLowestRanked(rare, QUOTE_LIMITS.rare, rankByRarity)) chosen.add(line);
  const routine = groups.filter((lines) => isRoutine(data, lines));
  return {
    lines: sortByTime(data.logs.filter((line) => chosen.has(line))),
    repeated: keepLowestRanked(routine, QUOTE_LIMITS.repeated, (lines) => rankByRarity(firstOf(lines))),
  };
}

/** Whether a node logged several of these lines, and the trial has more of their kind than it has nodes. */
function isRoutine({ logs, trial }: TrialData, lines: SimilarLines): boolean {
  const authors = new Set(lines.map(({ node }) => node));
  return lines.length > authors.size && countSimilarLines(logs, firstOf(lines)) > trial.nodes.length;
}

/** Matches the lines that say what a node said at its first start, apart from the time and the process id. */
function createBannerMatcher(data: TrialData): (line: LogLine) => boolean {
  const contentOf = (line: LogLine): string => stripTimestamp(describeLine(line)).replace(/\bpid\W+\d+/i, '');
  const startUpEnd = startUpEndOf(data);
  const banner = new Set(data.logs.filter(({ at }) => at < startUpEnd).map(contentOf));
  return (line) => banner.has(contentOf(line));
}

/** The lines for the page's searchable log, in order of time. */
export function selectLogs(data: TrialData): Selected<LogLine> {
  const { logs } = data;
  const [anomaly] = diagnose(data).anomalies;
  const distanceOf = createDistanceMeasure(data);
  const keepNearest = (lines: readonly LogLine[]): LogLine[] =>
    keepLowestRanked(lines, PAGE_LIMITS.forEachReason, ({ at }) => distanceOf(at));
  const traces = findLoggedExceptions(data).slice(0, PAGE_LIMITS.exceptions);
  const topic = anomaly && buildAnomalyTopic(data, anomaly);
  const keyLines = topic === undefined ? [] : findKeyLines(data, topic, PAGE_LIMITS.forEachReason);
  // Highest priority first. The first tier holds the lines about the key that are also quoted beside the anomaly.
  const tiers = [
    topic === undefined ? [] : findKeyLines({ ...data, logs: keyLines }, topic, QUOTE_LIMITS.keyLines),
    keepNearest(traces.flatMap(({ lines }) => lines)),
    keepNearest(findLinesAfterRestarts(data, Infinity).flatMap((lines) => lines.slice(0, LINES_AFTER_START))),
    keyLines,
    keepNearest(logs.filter(({ level }) => level === 'warn' || level === 'error')),
  ].map((lines) => new Set(lines));
  const rank = (line: LogLine): number => {
    const tier = tiers.findIndex((lines) => lines.has(line));
    return (tier < 0 ? tiers.length : tier) * TIER_WEIGHT + distanceOf(line.at);
  };
  let kept = keepLowestRanked(logs, PAGE_LIMITS.lines, rank);
  for (;;) {
    const shown = sortByTime(kept).map(truncateLine);
    const fittingShare = PAGE_LIMITS.packedBytes / deflateRawSync(JSON.stringify(shown)).length;
    if (fittingShare >= 1) return { shown, total: logs.length };
    kept = keepLowestRanked(kept, Math.floor(kept.length * fittingShare * 0.95), rank);
  }
}

const truncateLine = (line: LogLine): LogLine =>
  line.text.length <= PAGE_LIMITS.lineChars ? line : { ...line, text: `${line.text.slice(0, PAGE_LIMITS.lineChars)}…` };

/**
 * Finds lines that name the anomaly's key, preferring those that also name one of its values. Without keys, as in a
 * queue, only the values count.
 */
function findKeyLines({ logs, trial }: TrialData, { keys, values, distance }: AnomalyTopic, max: number): LogLine[] {
  const namesValue = createWordMatcher(values);
  const namesKey = keys.length === 0 ? namesValue : createWordMatcher(toWireKeys(keys, trial.system));
  const lines = logs.filter(({ text }) => namesKey(text));
  return keepLowestRanked(lines, max, (line) => (namesValue(line.text) ? 0 : TIER_WEIGHT) + distance(line));
}

function createOtherKeyMatcher({ operations }: TrialData, { keys }: AnomalyTopic): (line: LogLine) => boolean {
  const others = new Set(operations.map(({ key }) => key));
  for (const key of keys) others.delete(key);
  return ({ text }) => (text.match(/[a-z][\w-]*/gi) ?? []).some((word) => others.has(word));
}

/** Finds a node's first lines, for each restart. */
function findLinesAfterRestarts({ logs, nodeEvents }: TrialData, until: number): LogLine[][] {
  const linesByNode = Map.groupBy(logs, ({ node }) => node);
  const starts = nodeEvents.filter(({ kind, at }) => kind === 'started' && at <= until);
  return [...Map.groupBy(starts, ({ node }) => node)].flatMap(([node, nodeStarts]) =>
    nodeStarts.slice(1).map(({ at }) => {
      const lines = linesByNode.get(node) ?? [];
      const first = countLeading(lines, (line) => line.at < at);
      const end = (lines[first]?.at ?? at) + RECOVERY_LIMITS.durationNs;
      return lines.slice(first, first + RECOVERY_LIMITS.lines).filter((line) => line.at <= end);
    }),
  );
}
