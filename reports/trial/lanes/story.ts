/**
 * Decides what a violation's first picture shows: a lane for each node with its roles and the operations of the proof
 * that it served, the faults, and the times to tell apart. An operation without a node gets its client's lane.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import { type FaultPeriod, isStall } from '../../../diagnosis/faults/periods.ts';
import { findPartitionSides } from '../../../diagnosis/nodes/partition-sides.ts';
import { listFailingNodes } from '../../../diagnosis/record.ts';
import { blocksLinks, crashesNodes } from '../../../nemesis/lookup.ts';
import { joinWithAnd, pluralize } from '../../../runtime/text.ts';
import type { Band, StaticLane, StaticTimeline } from '../../static-timeline/timeline.ts';
import { listNamedFaults, selectFaultsToDraw, toBand, toNamedBand } from '../faults/selection.ts';
import { sortNodeNames } from '../nodes/describe.ts';
import type { SentenceContext } from '../sentence/context.ts';
import { chooseAnomalyScale } from '../sentence/precision.ts';
import { anomalyTitleOf } from '../sentence/verdict.ts';
import type { TrialData } from '../trial-data.ts';
import { type LaneMark, listOperationMarks } from './marks.ts';

/** Nodes that have no part in the anomaly are added up to this many lanes. */
const NODES_MAX = 9;
/** The axis makes room for this many changes of leader, the latest ones. */
const ELECTIONS_MAX = 4;
/** Names up to this length fit into a caption on a phone. */
const CUT_OFF_CHARACTERS_MAX = 22;
/** How much is shown before an anomaly that has no operations. */
const LEAD_IN_NS = 1e9;

export function buildStory(context: SentenceContext): Required<StaticTimeline> {
  const { data, anomaly, spans } = context;
  const operationMarks = listOperationMarks(context);
  const hasProof = anomaly.core.length > 0 || operationMarks.length > 0;
  const marks = hasProof ? operationMarks : listFindingMarks(data, anomaly);
  const markTimes = marks
    .toSorted((a, b) => Number(b.isWrong) - Number(a.isWrong))
    .flatMap(({ from, to }) => [to ?? from, from]);
  const bounds = [...markTimes, ...listNamedFaults(data, anomaly).map(({ startedAt }) => startedAt)];
  if (!hasProof) bounds.push(Math.max(0, Math.min(anomaly.at - LEAD_IN_NS, anomaly.facts.sinceAt ?? Infinity)));
  const from = Math.min(...bounds);
  const to = Math.max(...bounds);
  const isShown = (at: number | null): at is number => at !== null && at >= from && at <= to;
  const { faults, note } = selectFaultsToDraw(data, anomaly, from, to);
  const marksByLane = Map.groupBy(marks, ({ lane }) => lane);
  const { names, omittedCount } = chooseLaneNames(context, [...marksByLane.keys()]);
  const lanes = names.map((name): StaticLane => {
    const allSpans = spans.get(name) ?? [];
    const restarts = allSpans.filter(({ up }, position) => up && allSpans[position - 1]?.up === false);
    return {
      name,
      marks: marksByLane.get(name) ?? [],
      spans: allSpans.filter((span) => span.to >= from && span.from <= to),
      shades: faults.flatMap((fault) => findHit(data, fault, name) ?? []),
      restarts: restarts.map((span) => span.from).filter(isShown),
    };
  });
  const faultTimes = faults.flatMap(({ startedAt, endedAt }) => [startedAt, endedAt]);
  const notes = [note, omittedCount > 0 && `Not drawn: ${pluralize(omittedCount, 'other node')}`];
  return {
    title: 'What happened, in order of time',
    bands: faults.map((fault) => toNamedBand(fault)),
    lanes,
    note: notes.filter(Boolean).join('. ') || null,
    times: [...new Set([from, to, ...markTimes, ...faultTimes, ...listRoleChanges(lanes)].filter(isShown))],
    scale: chooseAnomalyScale(data, anomaly),
  };
}

/** Marks a crash or a broken invariant at its time, and an outage for as long as Ordeal waited, on the nodes named. */
function listFindingMarks(data: TrialData, anomaly: Anomaly): LaneMark[] {
  const { healedAt, waitedNs, sinceNs, withinNs, invariant } = anomaly.facts;
  const from = healedAt ?? sinceNs ?? anomaly.at;
  const to = from + (waitedNs ?? withinNs ?? 0);
  const involved = listFailingNodes(anomaly);
  // An invariant names the node that broke it first, and then its witnesses. Of two leaders, neither is more to blame.
  const hasWitnesses = anomaly.shape === 'invariant' && invariant !== 'election safety';
  const named = [...new Set(hasWitnesses ? involved.slice(0, 1) : involved)];
  const isOfAll = named.length === 0 || (named.length > 2 && named.length === data.trial.nodes.length);
  const label = anomalyTitleOf(data, anomaly);
  return (isOfAll ? ['system'] : named).map((lane) => ({ lane, from, to, label, note: '', isWrong: true }));
}

/** Lanes that are no nodes come first. A node of which nothing is known gets no lane. */
function chooseLaneNames(
  { data, spans }: SentenceContext,
  marked: readonly string[],
): { readonly names: readonly string[]; readonly omittedCount: number } {
  const isNode = (name: string): boolean => spans.has(name) || data.trial.nodes.includes(name);
  const bystanders = sortNodeNames([...spans.keys()].filter((node) => !marked.includes(node)));
  const added = bystanders.slice(0, Math.max(0, NODES_MAX - marked.length));
  return {
    names: [...marked.filter((name) => !isNode(name)), ...sortNodeNames([...marked.filter(isNode), ...added])],
    omittedCount: bystanders.length - added.length,
  };
}

/** A partition hits the nodes whose links it cut, except a side with a majority. Any other fault hits its targets. */
export function findHit({ trial: { nodes } }: TrialData, fault: FaultPeriod, node: string): Band | null {
  if (showsNoEffect(fault)) return null;
  // The strip of roles already says that a node is paused.
  const stop = crashesNodes(fault) && fault.restart?.wasKilled !== false ? fault.traits.words?.label : undefined;
  const label = stop ?? (isStall(fault) ? 'syncs stalled' : '');
  const ofTarget = fault.targets.includes(node) ? { ...toBand(fault), label } : null;
  if (!blocksLinks(fault)) return ofTarget;
  const side = findPartitionSides(fault, nodes)?.find((members) => members.includes(node));
  if (side !== undefined && 2 * side.length > nodes.length) return null;
  const links = new Set(fault.evidence.blockedLinks);
  const others = nodes.filter((other) =>
    side === undefined ? links.has(`${node}>${other}`) && links.has(`${other}>${node}`) : !side.includes(other),
  );
  if (others.length === 0) return ofTarget;
  const names = joinWithAnd(others);
  // The fault's band names them all.
  const from = names.length <= CUT_OFF_CHARACTERS_MAX ? names : pluralize(others.length, 'node');
  return { ...toBand(fault), label: `cut off from ${from}` };
}

/** When the latest leaders took over, and when each node entered the state in which it ended a mark. */
function listRoleChanges(lanes: readonly StaticLane[]): number[] {
  const leaders = lanes.flatMap(({ spans = [] }) => spans.filter(({ role }) => role === 'leader'));
  const underMarks = lanes.flatMap(({ marks = [], spans = [] }) =>
    marks.flatMap(({ from, to }) => spans.findLast((span) => span.from <= (to ?? from)) ?? []),
  );
  return [...leaders.sort((a, b) => b.from - a.from).slice(0, ELECTIONS_MAX), ...underMarks].map(({ from }) => from);
}
