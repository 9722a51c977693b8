/**
 * Chooses what a report's sequence diagram of messages is about: the time of the first anomaly, and the nodes,
 * operations, elections and log entry that led to it.
 */

import type { Anomaly, RaftClue } from '../checker/verdict.ts';
import type { Operation } from '../history/operation.ts';
import { isPolledStatus, type NodeEvent } from '../history/trial-records.ts';
import type { FaultPeriod } from './faults/periods.ts';
import type { Findings } from './findings.ts';
import { findInAnomaly, listFailingNodes, type TrialRecord } from './record.ts';

export interface DiagramFocus {
  readonly anomaly: Anomaly | null;
  readonly at: number;
  /** If two events together violate an invariant, the time of the earlier one. */
  readonly sinceAt: number | null;
  readonly nodes: readonly string[];
  readonly operations: readonly Operation[];
  /** The events in which nodes became leader, most relevant first. */
  readonly elections: readonly NodeEvent[];
  /** The position in the log that a broken invariant names. */
  readonly logIndex: number | null;
  /** The rules that messages broke, each with those messages. */
  readonly clues: readonly RaftClue[];
}

/** The most messages that are stored or shown around these moments. */
export const MESSAGES_MAX = 12_000;

/** Everything this close to an anomaly is kept. */
export const NEAR_NS = 2e9;

/** The diagram has a lane for each node. More than this do not fit on a phone. */
export const LANES_MAX = 9;

const OPERATIONS_MAX = 4;
const ELECTIONS_MAX = 3;
/**
 * Without an anomaly, the diagram ends this long after the first fault that took effect, to show how the nodes reacted.
 */
const REACTION_NS = 1e9;

export function chooseDiagramFocus(record: TrialRecord, first: Findings | undefined): DiagramFocus {
  if (first === undefined) {
    const { durationNs, nodes } = record.trial;
    const at = Math.min(
      durationNs,
      (record.faults.find(({ tookEffect }) => tookEffect)?.startedAt ?? durationNs / 2) + REACTION_NS,
    );
    const elections = findElectionsUntil(record, at).slice(0, 1);
    return { anomaly: null, at, sinceAt: null, nodes, operations: [], elections, logIndex: null, clues: [] };
  }
  // Messages show how a rule came to break, rather than what clients made of it.
  const anomaly = first.cause ?? first.anomaly;
  const { facts } = anomaly;
  const { core, culprit } = first.anomaly;
  const operationIndexes = [culprit, first.offendingCall?.index, ...core.slice(-OPERATIONS_MAX)];
  const operations = record.operations
    .filter(({ index }) => operationIndexes.includes(index))
    .flatMap(({ index }) => findInAnomaly(record, first.anomaly, index) ?? []);
  const answers = core.length === 0 ? [] : operations.filter(({ outcome }) => outcome === 'ok');
  const at = Math.max(anomaly.at, ...answers.map(({ completedAt }) => completedAt ?? 0));
  const nodes = [...new Set([...listFailingNodes(anomaly), ...operations.flatMap(({ node }) => node ?? [])])];
  // `facts` holds the anomaly's details by name. Elections in a term that they mention rank first, then those of an
  // involved node.
  const terms = Object.entries(facts).flatMap(([name, fact]) => (/term/i.test(name) ? fact : []));
  const relevance = ({ node, term }: NodeEvent): number => 2 * +terms.includes(term) + +nodes.includes(node);
  const [latest, ...earlier] = findElectionsUntil(record, at);
  const elections = latest === undefined ? [] : [latest, ...earlier.sort((a, b) => relevance(b) - relevance(a))];
  return {
    anomaly,
    at,
    sinceAt: facts.sinceAt ?? null,
    nodes: nodes.length > 0 ? nodes : record.trial.nodes,
    operations,
    elections: elections.slice(0, ELECTIONS_MAX),
    logIndex: facts.index ?? null,
    clues: cluesOf(record, anomaly),
  };
}

/**
 * Returns the verdict's clues. If the anomaly itself names messages, it is added as the first clue, with no text,
 * because the diagram already has a row for the anomaly.
 */
export function cluesOf({ verdict }: TrialRecord, { at, facts }: Anomaly): RaftClue[] {
  const anomalyClue = facts.messages ? [{ text: '', at, nodes: [], messages: facts.messages }] : [];
  return [...anomalyClue, ...(verdict.clues ?? [])];
}

/** The times around which the diagram needs the messages. */
export function listMoments({ at, sinceAt, operations, elections, clues }: DiagramFocus): number[] {
  return [
    at,
    sinceAt ?? at,
    ...operations.flatMap(({ invokedAt, completedAt }) => [invokedAt, completedAt ?? invokedAt]),
    ...elections.map((election) => election.at),
    ...clues.flatMap(({ messages }) => messages.map(({ sentAt }) => sentAt)),
  ];
}

/**
 * Where a report's excerpts of the log and the messages begin: at the last fault or election before the proof. There is
 * no limit for a crash or a broken rule, because nothing shows how old its cause is.
 */
export function findExcerptStart(
  record: TrialRecord,
  periods: readonly FaultPeriod[],
  { anomaly, core, witnesses }: Findings,
): number {
  const proof = [...core, witnesses?.impossible, witnesses?.contradicted].flatMap((call) => call?.invokedAt ?? []);
  if (proof.length === 0 || cluesOf(record, anomaly).length > 0) return -Infinity;
  const proofStart = proof.reduce((first, at) => Math.min(first, at));
  const fault = periods.findLast(({ tookEffect, startedAt }) => tookEffect && startedAt <= proofStart);
  const [election] = findElectionsUntil(record, proofStart);
  return Math.max(fault?.startedAt ?? -Infinity, election ? earliestTimeOf(record, election) : -Infinity);
}

/** A poll shows only that the node was elected at some time after its previous poll or its start. */
function earliestTimeOf({ nodeEvents }: TrialRecord, election: NodeEvent): number {
  if (!isPolledStatus(election)) return election.at;
  return nodeEvents
    .filter(
      ({ node, kind, at }) => node === election.node && (kind === 'status' || kind === 'started') && at < election.at,
    )
    .reduce((last, { at }) => Math.max(last, at), -Infinity);
}

/** Latest first. */
function findElectionsUntil({ nodeEvents }: TrialRecord, at: number): NodeEvent[] {
  const elections = new Map<string, NodeEvent>();
  for (const event of nodeEvents) {
    const name = `${event.node} ${event.term}`;
    if (event.kind === 'status' && event.role === 'leader' && event.at <= at && !elections.has(name))
      elections.set(name, event);
  }
  return [...elections.values()].sort((a, b) => b.at - a.at);
}
