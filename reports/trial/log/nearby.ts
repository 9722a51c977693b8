/**
 * Finds what the nodes involved in an anomaly logged around its time, for a report to quote. Involved are the nodes
 * that served its operations or led at the time, and those named by its facts or by the verdict's clues (broken Raft
 * rules).
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { groupBy } from '../../../history/lists.ts';
import { endTimeOf, type Json } from '../../../history/operation.ts';
import type { LogLine } from '../../../history/trial-records.ts';
import { keepLowestRanked } from '../page-data/selection.ts';
import type { TrialData } from '../trial-data.ts';

/** Lines further from the anomaly than this are treated as unrelated. */
const AROUND_NS = 1e9;

/** Shares about `max` lines evenly among the nodes. */
export function findLinesNearAnomaly(
  data: TrialData,
  { at, core, facts }: Anomaly,
  max: number,
  isWanted: (line: LogLine) => boolean,
): LogLine[] {
  const { clues = [] } = data.verdict;
  const coreIndexes = new Set(core);
  const operations = data.operations.filter(({ index }) => coreIndexes.has(index));
  const times = [at, ...operations.flatMap((operation) => [operation.invokedAt, endTimeOf(operation)])];
  // The node that answered may only have forwarded the request.
  const leaders = times.map((time) => leaderAt(data, time));
  times.push(...clues.map((clue) => clue.at));
  const involvedNodes = [
    ...operations.map(({ node }) => node),
    ...extractNodeNames(facts.nodes),
    ...extractNodeNames(facts.detail),
  ];
  involvedNodes.push(...leaders, ...clues.flatMap((clue) => clue.nodes));
  const distanceNs = (line: LogLine): number =>
    times.reduce((least, time) => Math.min(least, Math.abs(line.at - time)), Infinity);
  // If nodes have different roles, such as an app and its database, the cause is often in a node that no client talks
  // to, so include them all. Include a client program's log too.
  const { roles, client } = data.trial.provenance;
  const extraSources = new Set([
    ...(roles === undefined ? [] : data.trial.nodes),
    ...(client === undefined ? [] : ['client']),
  ]);
  const nearbyLines = data.logs.filter(
    (line) =>
      (extraSources.has(line.node) || involvedNodes.includes(line.node)) &&
      distanceNs(line) <= AROUND_NS &&
      isWanted(line),
  );
  const byNode = groupBy(nearbyLines, ({ node }) => node);
  return [...byNode.values()].flatMap((lines) => keepLowestRanked(lines, Math.ceil(max / byNode.size), distanceNs));
}

/** The node that became leader last. */
function leaderAt({ nodeEvents }: TrialData, at: number): string | null {
  return (
    nodeEvents.findLast((event) => event.kind === 'status' && event.role === 'leader' && event.at <= at)?.node ?? null
  );
}

/** Extracts the node names from one of an anomaly's facts. */
function extractNodeNames(fact: Json | undefined): readonly string[] {
  if (Array.isArray(fact)) return fact.filter((node) => typeof node === 'string');
  const { node } = (fact ?? {}) as { readonly node?: Json };
  return typeof node === 'string' ? [node] : [];
}
