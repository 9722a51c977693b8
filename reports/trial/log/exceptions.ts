/**
 * Finds the stack traces in the nodes' logs and describes them for a report. They often explain a stall: from outside,
 * a node whose thread has died looks like one that is stuck.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { listFailingNodes } from '../../../diagnosis/record.ts';
import { findStackTraces } from '../../../history/stack-trace.ts';
import type { LogLine } from '../../../history/trial-records.ts';
import { formatCount, truncate } from '../../../runtime/text.ts';
import { stripAnsiColours } from '../../log/filter.ts';
import { formatTime } from '../../times.ts';
import { formatNodeList, formatNodeName, sortNodeNames } from '../nodes/describe.ts';
import type { TrialData } from '../trial-data.ts';

interface ThrownException {
  readonly at: number;
  readonly node: string;
  readonly error: string;
  /** The source location that the stack trace gives. */
  readonly place: string | undefined;
  readonly lines: readonly LogLine[];
  /** The node did not start again afterwards. */
  readonly isOfLastIncarnation: boolean;
  /** A panic, or an exception that ended a thread or the program. */
  readonly isUncaught: boolean;
}

/** One example of an exception that may have been logged many times. */
export interface LoggedException extends ThrownException {
  readonly times: number;
  readonly nodes: readonly string[];
}

const SENTENCES_MAX = 2;
const ERROR_CHARS_MAX = 160;

const exceptionCache = new WeakMap<TrialData, readonly ThrownException[]>();

function findAllThrown(data: TrialData): readonly ThrownException[] {
  const thrown =
    exceptionCache.get(data) ??
    [...Map.groupBy(data.logs, ({ node }) => node)].flatMap(([node, lines]) => findThrownByNode(data, node, lines));
  exceptionCache.set(data, thrown);
  return thrown;
}

function findThrownByNode({ nodeEvents }: TrialData, node: string, logged: readonly LogLine[]): ThrownException[] {
  const startedAt = nodeEvents.findLast((event) => event.node === node && event.kind === 'started')?.at ?? 0;
  // One log record may hold a whole trace, so split it and remember the record that each line came from.
  const texts: string[] = [];
  const sourceRecords: LogLine[] = [];
  for (const line of logged)
    for (const text of stripAnsiColours(line.text).split('\n')) {
      texts.push(text);
      sourceRecords.push(line);
    }
  return findStackTraces(texts).map(({ from, to, error, place, isUncaught }) => {
    const { at } = sourceRecords[from] as LogLine;
    return {
      at,
      node,
      error,
      place,
      isUncaught,
      lines: [...new Set(sourceRecords.slice(from, to))],
      isOfLastIncarnation: at >= startedAt,
    };
  });
}

/**
 * Groups equal exceptions. The likeliest causes come first: those that no restart followed, then the uncaught ones,
 * then the rare ones, since a thread dies only once.
 */
export function findLoggedExceptions(data: TrialData, until = Infinity): LoggedException[] {
  const likeliestFirst = (a: ThrownException, b: ThrownException): number =>
    Number(b.isOfLastIncarnation) - Number(a.isOfLastIncarnation) || Number(b.isUncaught) - Number(a.isUncaught);
  const thrown = findAllThrown(data)
    .filter(({ at }) => at <= until)
    .sort((a, b) => likeliestFirst(a, b) || a.at - b.at);
  return [
    ...Map.groupBy(
      thrown,
      ({ error, place: sourceLocation }) => `${sourceLocation} ${error.replace(/\d+/g, '')}`,
    ).values(),
  ]
    .map((group) => ({
      ...(group[0] as ThrownException),
      times: group.length,
      nodes: [...new Set(group.map(({ node }) => node))],
    }))
    .sort((a, b) => likeliestFirst(a, b) || a.times / a.nodes.length - b.times / b.nodes.length);
}

/**
 * The sentences about exceptions that belong to an anomaly, the likeliest cause first. Any exception may explain a
 * stall. Beside a wrong answer, only an uncaught one is worth naming.
 */
export function describeRelatedExceptions(data: TrialData, anomaly: Anomaly): string[] {
  const { violation, facts } = anomaly;
  if (violation === 'liveness') return findLoggedExceptions(data).slice(0, SENTENCES_MAX).map(describeException);
  if (violation !== 'crash') {
    const uncaught = findUncaughtException(data, anomaly.at);
    return uncaught === undefined ? [] : [describeException(uncaught)];
  }
  const [node] = listFailingNodes(anomaly);
  const last = findAllThrown(data).findLast((thrown) => thrown.node === node && thrown.isOfLastIncarnation);
  // The reason quotes the exception already, unless many lines followed it.
  if (last === undefined || facts.reason?.includes(last.error)) return [];
  return [describeException({ ...last, times: 1, nodes: [last.node] })];
}

/** The likeliest cause among the panics and uncaught exceptions until then. */
export const findUncaughtException = (data: TrialData, until = Infinity): LoggedException | undefined =>
  findLoggedExceptions(data, until).find(({ isUncaught }) => isUncaught);

export function describeException({ at, node, error, place: sourceLocation, times, nodes }: LoggedException): string {
  const others = sortNodeNames(nodes.filter((other) => other !== node));
  return [
    `At ${formatTime(at)}, ${formatNodeName(node)} logged “${truncate(error, ERROR_CHARS_MAX)}”`,
    sourceLocation === undefined ? '' : ` (${truncate(sourceLocation, 80)})`,
    others.length === 0 ? '' : `; so did ${formatNodeList(others)}`,
    times > nodes.length ? `, ${formatCount(times)} times in all.` : '.',
  ].join('');
}
