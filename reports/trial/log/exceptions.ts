/** The exceptions in the nodes' logs. A node whose thread has died looks, from outside, like one that is stuck. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { groupBy } from '../../../history/lists.ts';
import { findStackTraces } from '../../../history/stack-trace.ts';
import type { LogLine } from '../../../history/trial-records.ts';
import { field, textField } from '../../json-field.ts';
import { stripAnsiColours } from '../../log/filter.ts';
import { moment } from '../../times.ts';
import { count, listed, shortened } from '../../wording.ts';
import { inOrder } from '../nodes/timeline.ts';
import type { TrialData } from '../trial-data.ts';

interface Thrown {
  readonly at: number;
  readonly node: string;
  readonly error: string;
  readonly place: string | undefined;
  readonly lines: readonly LogLine[];
  /** The node did not start again afterwards. */
  readonly isOfLastRun: boolean;
}

/** One example of an exception that may have been logged many times. */
export interface LoggedException extends Thrown {
  readonly times: number;
  readonly nodes: readonly string[];
}

const SENTENCES_MAX = 2;
const ERROR_CHARS_MAX = 160;

const known = new WeakMap<TrialData, readonly Thrown[]>();

function thrownIn(data: TrialData): readonly Thrown[] {
  const thrown =
    known.get(data) ??
    [...groupBy(data.logs, ({ node }) => node)].flatMap(([node, lines]) => thrownBy(data, node, lines));
  known.set(data, thrown);
  return thrown;
}

function thrownBy({ nodeEvents }: TrialData, node: string, logged: readonly LogLine[]): Thrown[] {
  const startedAt = nodeEvents.findLast((event) => event.node === node && event.kind === 'started')?.at ?? 0;
  // A hosted node logs a whole trace in one call.
  const texts: string[] = [];
  const owners: LogLine[] = [];
  for (const line of logged)
    for (const text of stripAnsiColours(line.text).split('\n')) {
      texts.push(text);
      owners.push(line);
    }
  return findStackTraces(texts).map(({ from, to, error, place }) => {
    const { at } = owners[from] as LogLine;
    return { at, node, error, place, lines: [...new Set(owners.slice(from, to))], isOfLastRun: at >= startedAt };
  });
}

/** The likeliest causes come first: those that no restart followed, then the rare ones, since a thread dies once. */
export function exceptionsIn(data: TrialData): LoggedException[] {
  const byRun = (a: Thrown, b: Thrown): number => Number(b.isOfLastRun) - Number(a.isOfLastRun);
  const thrown = thrownIn(data).toSorted((a, b) => byRun(a, b) || a.at - b.at);
  return [...groupBy(thrown, ({ error, place }) => `${place} ${error.replace(/\d+/g, '')}`).values()]
    .map((all) => ({ ...(all[0] as Thrown), times: all.length, nodes: [...new Set(all.map(({ node }) => node))] }))
    .sort((a, b) => byRun(a, b) || a.times / a.nodes.length - b.times / b.nodes.length);
}

/** What the verdict on a stall or a crash adds. */
export function exceptionSentences(data: TrialData, { violation, facts }: Anomaly): string[] {
  if (violation === 'liveness') return exceptionsIn(data).slice(0, SENTENCES_MAX).map(exceptionSentence);
  if (violation !== 'crash') return [];
  const node = textField(field(facts, 'detail'), 'node');
  const last = thrownIn(data).findLast((one) => one.node === node && one.isOfLastRun);
  // The reason quotes the exception already, unless many lines followed it.
  if (last === undefined || String(facts.reason).includes(last.error)) return [];
  return [exceptionSentence({ ...last, times: 1, nodes: [last.node] })];
}

export function exceptionSentence({ at, node, error, place, times, nodes }: LoggedException): string {
  const others = inOrder(nodes.filter((one) => one !== node));
  return [
    `At ${moment(at)}, ${shortened(node)} logged “${shortened(error, ERROR_CHARS_MAX)}”`,
    place === undefined ? '' : ` (${shortened(place, 80)})`,
    others.length === 0 ? '' : `; so did ${shortened(listed(others), 80)}`,
    times > nodes.length ? `, ${count(times)} times in all.` : '.',
  ].join('');
}
