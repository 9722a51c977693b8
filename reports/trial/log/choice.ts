/** Chooses the log lines that a report quotes beside an anomaly, and those that it keeps of a long log. */

import { deflateRawSync } from 'node:zlib';
import type { Anomaly } from '../../../checker/verdict.ts';
import { countLeading, groupBy } from '../../../history/lists.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import type { LogLine } from '../../../history/trial-records.ts';
import { keysOf, LINES_AFTER_START, sortByTime } from '../../log/entries.ts';
import { createWordMatcher, toWireKeys } from '../../log/filter.ts';
import { coreOf } from '../core/selection.ts';
import { scalarsIn } from '../messages/content.ts';
import { nearest, nearness, type Selected } from '../page-data/selection.ts';
import { anomaliesInOrder } from '../primary-anomaly.ts';
import { lookupOf } from '../sentence/context.ts';
import { staleAnswerOf } from '../sentence/stale-answer.ts';
import type { TrialData } from '../trial-data.ts';
import { exceptionsIn } from './exceptions.ts';
import { linesAround } from './nearby.ts';

/** Each reason to quote a line has its own room, so that none crowds out another. */
const QUOTED = { exceptions: 2, ofTrace: 14, ofKey: 14, afterRestarts: 10, nearby: 12, nearbyBesideOthers: 4 };
const KEPT = { lines: 20_000, forEachReason: 2000, exceptions: 20, lineChars: 2000, packedBytes: 300_000 };
const WORDS_MAX = 20;
/** Added to a distance in nanoseconds, it puts a line behind all those without it. */
const BEHIND = 1e14;

/** What an anomaly is about. */
export interface Topic {
  readonly operations: readonly Operation[];
  readonly keys: readonly string[];
  readonly values: readonly string[];
  readonly distance: (record: { readonly at: number }) => number;
}

export function topicOf(data: TrialData, anomaly: Anomaly): Topic {
  const { operations } = coreOf(lookupOf(data).byIndex, anomaly);
  const key = staleAnswerOf(data, anomaly)?.key ?? anomaly.key;
  const keys = [...new Set([...(key?.split(', ') ?? []), ...operations.flatMap(keysOf)])];
  const values = operations
    .flatMap(({ value, result }) => [...scalarsIn(value), ...(typeof result === 'object' ? [] : [result])])
    .filter((value) => typeof value !== 'boolean')
    .map(String);
  const moments = [anomaly.at, ...operations.flatMap((one) => [one.invokedAt, endTimeOf(one)])];
  return {
    operations,
    keys: keys.slice(0, WORDS_MAX),
    values: [...new Set(values)].slice(0, WORDS_MAX),
    distance: ({ at }) => moments.reduce((least, one) => Math.min(least, Math.abs(at - one)), Infinity),
  };
}

/** In order of time. */
export function quotedLines(data: TrialData, anomaly: Anomaly): LogLine[] {
  const topic = topicOf(data, anomaly);
  const ofKey = linesOfKey(data, topic, QUOTED.ofKey);
  const traces = exceptionsIn(data)
    .slice(0, QUOTED.exceptions)
    .flatMap(({ lines }) => [...lines.slice(0, QUOTED.ofTrace / 2), ...lines.slice(-QUOTED.ofTrace / 2)]);
  // A line about another key is a node's usual work, and says nothing about this anomaly or about a restart.
  const namesOtherKey = namingOtherKeys(data, topic);
  const restarts = linesAfterRestarts(data, anomaly.violation === 'liveness' ? Infinity : anomaly.at).filter(
    ({ line, place }) => place === 0 || !namesOtherKey(line),
  );
  const afterRestarts = nearest(restarts, QUOTED.afterRestarts, (one) => one.place * BEHIND + topic.distance(one.line));
  const room = Math.max(QUOTED.nearbyBesideOthers, QUOTED.nearby - ofKey.length - traces.length);
  const nearby = linesAround(data, anomaly, room, (line) => ofKey.length === 0 || !namesOtherKey(line));
  const chosen = new Set([...ofKey, ...traces, ...afterRestarts.map(({ line }) => line), ...nearby]);
  return sortByTime(data.logs.filter((line) => chosen.has(line)));
}

/** The lines for the page's searchable log, in order of time. */
export function selectLogs(data: TrialData): Selected<LogLine> {
  const { logs } = data;
  const [anomaly] = anomaliesInOrder(data);
  const near = nearness(data);
  const some = (lines: readonly LogLine[]): LogLine[] => nearest(lines, KEPT.forEachReason, ({ at }) => near(at));
  const traces = exceptionsIn(data).slice(0, KEPT.exceptions);
  const topic = anomaly && topicOf(data, anomaly);
  const ofKey = topic === undefined ? [] : linesOfKey(data, topic, KEPT.forEachReason);
  const preferred = [
    topic === undefined ? [] : linesOfKey({ ...data, logs: ofKey }, topic, QUOTED.ofKey),
    some(traces.flatMap(({ lines }) => lines)),
    some(linesAfterRestarts(data, Infinity).map(({ line }) => line)),
    ofKey,
    some(logs.filter(({ level }) => level === 'warn' || level === 'error')),
  ].map((lines) => new Set(lines));
  const rank = (line: LogLine): number => {
    const reason = preferred.findIndex((lines) => lines.has(line));
    return (reason < 0 ? preferred.length : reason) * BEHIND + near(line.at);
  };
  let kept = nearest(logs, KEPT.lines, rank);
  for (;;) {
    const shown = sortByTime(kept).map(cutShort);
    const share = KEPT.packedBytes / deflateRawSync(JSON.stringify(shown)).length;
    if (share >= 1) return { shown, total: logs.length };
    kept = nearest(kept, Math.floor(kept.length * share * 0.95), rank);
  }
}

const cutShort = (line: LogLine): LogLine =>
  line.text.length <= KEPT.lineChars ? line : { ...line, text: `${line.text.slice(0, KEPT.lineChars)}…` };

/** Prefers those that also name a value of the anomaly. Without keys, as in a queue, only the values count. */
function linesOfKey({ logs, trial }: TrialData, { keys, values, distance }: Topic, max: number): LogLine[] {
  const namesValue = createWordMatcher(values);
  const namesKey = keys.length === 0 ? namesValue : createWordMatcher(toWireKeys(keys, trial.system));
  const lines = logs.filter(({ text }) => namesKey(text));
  return nearest(lines, max, (line) => (namesValue(line.text) ? 0 : BEHIND) + distance(line));
}

function namingOtherKeys({ operations }: TrialData, { keys }: Topic): (line: LogLine) => boolean {
  const others = new Set(operations.map(({ key }) => key));
  for (const key of keys) others.delete(key);
  return ({ text }) => (text.match(/[a-z][\w-]*/gi) ?? []).some((word) => others.has(word));
}

/** `place` counts from 0 after each restart. */
function linesAfterRestarts({ logs, nodeEvents }: TrialData, until: number): { line: LogLine; place: number }[] {
  const linesOf = groupBy(logs, ({ node }) => node);
  const starts = nodeEvents.filter(({ kind, at }) => kind === 'started' && at <= until);
  return [...groupBy(starts, ({ node }) => node)].flatMap(([node, own]) =>
    own.slice(1).flatMap(({ at }) => {
      const lines = linesOf.get(node) ?? [];
      const first = countLeading(lines, (line) => line.at < at);
      return lines.slice(first, first + LINES_AFTER_START).map((line, place) => ({ line, place }));
    }),
  );
}
