/** Finds what the nodes involved in an anomaly logged around its time. */

import type { Anomaly } from '../../../checker/verdict.ts';
import { groupBy } from '../../../history/lists.ts';
import { endTimeOf, type Json } from '../../../history/operation.ts';
import type { LogLine } from '../../../history/trial-records.ts';
import { nearest } from '../page-data/selection.ts';
import type { TrialData } from '../trial-data.ts';

/** Lines further from the anomaly than this are treated as unrelated. */
const AROUND_NS = 1e9;

/** Shares about `max` lines evenly among the nodes. */
export function linesAround(
  data: TrialData,
  { at, core, facts }: Anomaly,
  max: number,
  isWanted: (line: LogLine) => boolean,
): LogLine[] {
  const { clues = [] } = data.verdict;
  const members = new Set(core);
  const operations = data.operations.filter(({ index }) => members.has(index));
  const moments = [at, ...operations.flatMap((operation) => [operation.invokedAt, endTimeOf(operation)])];
  // The node that answered may only have forwarded the request.
  const leaders = moments.map((one) => leaderAt(data, one));
  moments.push(...clues.map((clue) => clue.at));
  const named = [...operations.map(({ node }) => node), ...nodesIn(facts.nodes), ...nodesIn(facts.detail)];
  named.push(...leaders, ...clues.flatMap((clue) => clue.nodes));
  const away = (line: LogLine): number =>
    moments.reduce((least, one) => Math.min(least, Math.abs(line.at - one)), Infinity);
  // With roles, the cause is often behind the node that answered.
  const { roles, client } = data.trial.provenance;
  const others = new Set([
    ...(roles === undefined ? [] : data.trial.nodes),
    ...(client === undefined ? [] : ['client']),
  ]);
  const near = data.logs.filter(
    (line) => (others.has(line.node) || named.includes(line.node)) && away(line) <= AROUND_NS && isWanted(line),
  );
  const byNode = groupBy(near, ({ node }) => node);
  return [...byNode.values()].flatMap((lines) => nearest(lines, Math.ceil(max / byNode.size), away));
}

/** The node that became leader last. */
function leaderAt({ nodeEvents }: TrialData, at: number): string | null {
  return (
    nodeEvents.findLast((event) => event.kind === 'status' && event.role === 'leader' && event.at <= at)?.node ?? null
  );
}

/** Extracts the node names from one of an anomaly's facts. */
function nodesIn(fact: Json | undefined): readonly string[] {
  if (Array.isArray(fact)) return fact.filter((node) => typeof node === 'string');
  const { node } = (fact ?? {}) as { readonly node?: Json };
  return typeof node === 'string' ? [node] : [];
}
