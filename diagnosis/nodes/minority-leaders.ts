/** Finds leaders that were elected on the minority side of a partition. Such an election proves a split brain. */

import type { Witnesses } from '../../checker/loss/fate.ts';
import { isReadOnlyOperation } from '../../history/declarations/questions.ts';
import { endTimeOf } from '../../history/operation.ts';
import { diagnose } from '../diagnose.ts';
import type { TrialRecord } from '../record.ts';
import { findPartitionAt, measureSide, type SideShare } from './partition-sides.ts';
import { isSameRole, lastReportOf, type NodeSpan, nodeStateAt } from './timeline.ts';

/** A node's report of a role change is assumed to arrive within this time. */
const STATUS_DELAY_MAX_NS = 100e6;

export interface MinorityLeader {
  readonly node: string;
  readonly term: number;
  /** When it first reported that it leads. */
  readonly electedAt: number;
  readonly isPolled: boolean;
  /** The largest part of the cluster that the leader could reach. */
  readonly share: SideShare;
  /** When its leadership or the partition ended, whichever came first. */
  readonly until: number;
  /** How many writes it acknowledged while it led the minority. */
  readonly acknowledgedWrites: number;
}

/** Lists the leaders cut off from a majority at these times, one entry per node and term. */
export function findMinorityLeaders(
  record: TrialRecord,
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  times: readonly number[],
): readonly MinorityLeader[] {
  const found = new Map<string, MinorityLeader>();
  for (const at of times)
    for (const node of spans.keys()) {
      const leader = findMinorityLeader(record, spans, node, at);
      if (leader !== null) found.set(`${leader.node} ${leader.term}`, leader);
    }
  return [...found.values()];
}

function findMinorityLeader(
  record: TrialRecord,
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  node: string,
  at: number,
): MinorityLeader | null {
  const state = nodeStateAt(spans, node, at);
  if (state === null || state.paused) return null;
  const { role, term } = lastReportOf(state);
  if (role !== 'leader' || term === null) return null;
  const spansOfNode = spans.get(node) ?? [];
  const first = spansOfNode.findIndex((span) => isSameRole(lastReportOf(span), { role, term }));
  // The previous role must be known; otherwise the node may have been elected much earlier.
  const before = spansOfNode[first - 1];
  if (before === undefined || lastReportOf(before).role === null) return null;
  const { from: electedAt } = spansOfNode[first] as NodeSpan;
  const partition = findPartitionAt(record, electedAt);
  const side = partition?.sides.find((nodes) => nodes.includes(node));
  // An election that was reported just after the partition began may have been won before it.
  const earliest = before.gap ? findGapStart(spansOfNode, first - 1) : electedAt - STATUS_DELAY_MAX_NS;
  if (partition === null || side === undefined || earliest <= partition.fault.startedAt) return null;
  const share = measureSide(record, side, electedAt, node);
  if (share.isMajority) return null;
  const until = Math.min(
    partition.fault.endedAt ?? record.trial.durationNs,
    findLeadershipEnd(spansOfNode, first, term),
  );
  const acknowledgedWrites = record.operations.filter(
    (operation) =>
      operation.node === node &&
      operation.outcome === 'ok' &&
      !isReadOnlyOperation(operation) &&
      operation.completedAt !== null &&
      operation.completedAt > electedAt &&
      operation.completedAt <= until,
  ).length;
  return { node, term, electedAt, isPolled: before.gap !== undefined, share, until, acknowledgedWrites };
}

/** A pause splits a gap into several spans. */
function findGapStart(spansOfNode: readonly NodeSpan[], last: number): number {
  let first = last;
  while (isSameRole(spansOfNode[first - 1]?.gap?.before, spansOfNode[last]?.gap?.before)) first--;
  return spansOfNode[first]?.from ?? 0;
}

function findLeadershipEnd(spansOfNode: readonly NodeSpan[], first: number, term: number): number {
  let end = spansOfNode[first]?.from ?? 0;
  for (const span of spansOfNode.slice(first)) {
    if (span.role !== 'leader' || span.term !== term) break;
    end = span.to;
  }
  return end;
}

/** Finds leaders that had no majority while the anomaly's operations ran. */
export function findSplitBrain(record: TrialRecord, witnesses: Witnesses | null): readonly MinorityLeader[] {
  if (witnesses === null) return [];
  const { impossible, contradicted } = witnesses;
  const times = [...(contradicted === null ? [] : [endTimeOf(contradicted)]), impossible.invokedAt];
  return findMinorityLeaders(record, diagnose(record).spans, times);
}
