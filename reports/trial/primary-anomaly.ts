/** Picks the most convincing anomaly to open the report with. The checker itself does not rank anomalies. */

import type { Anomaly } from '../../checker/verdict.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import { showsNoEffect } from './faults/describe.ts';
import { faultPeriodsOf } from './faults/periods.ts';
import { lossOf } from './loss/loss.ts';
import { attendance } from './nodes/timeline.ts';
import { type SentenceContext, sentenceContext, witnessesOf } from './sentence/context.ts';
import type { TrialData } from './trial-data.ts';

/** Both shapes mean that an acknowledged write is missing. Only these are ranked. */
const MISSING_WRITE: ReadonlySet<Anomaly['shape']> = new Set(['stale-read', 'nil-after-write']);
/** The most operations that a reader can take in at a glance. */
const FEW = 4;
/** If a write was acknowledged less than this long before a fault began, a reader may doubt their order. */
const CLEAR_NS = 50e6;
/** Only this many anomalies are ranked; further ones are unlikely to be better. */
const WEIGHED_MAX = 200;

const orders = new WeakMap<TrialData, readonly Anomaly[]>();

/**
 * Moves the most convincing anomaly to the front. Among those that clients saw, a loss comes first. Missing writes are
 * ranked by these criteria, in order: a second method confirmed it; it has few operations; the write was acknowledged
 * well before any fault; no node changed state during a call; the gap between write and read is long, compared in
 * powers of two; a leader answered.
 */
export function anomaliesInOrder(data: TrialData): readonly Anomaly[] {
  const known = orders.get(data);
  if (known !== undefined) return known;
  const { anomalies } = data.verdict;
  const first = anomalies[0];
  const some = first?.violation === 'linearizability' && anomalies.length > 1 ? anomalies.slice(0, WEIGHED_MAX) : [];
  const losses = some.filter((anomaly) => lossOf(data, anomaly) !== null);
  const rivals = losses.length > 0 ? losses : MISSING_WRITE.has(first?.shape ?? 'no-order') ? some : [];
  const weighed = rivals
    .filter(({ shape }) => MISSING_WRITE.has(shape))
    .map((anomaly) => ({ anomaly, weight: weightOf(data, anomaly) }));
  // The sort is stable, so ties keep the checker's order.
  weighed.sort((a, b) => compared(b.weight, a.weight));
  const [best] = weighed;
  const primary =
    first !== undefined && losses[0] === first && !MISSING_WRITE.has(first.shape)
      ? first
      : (best?.anomaly ?? losses[0]);
  const order = primary === undefined ? anomalies : [primary, ...anomalies.filter((anomaly) => anomaly !== primary)];
  orders.set(data, order);
  return order;
}

/** Scores that are compared lexicographically; higher is better. */
function weightOf(data: TrialData, anomaly: Anomaly): readonly number[] {
  const context = sentenceContext(data, anomaly);
  const witnesses = witnessesOf(context);
  if (witnesses === null || witnesses.other === null) return [];
  const { seen, other } = witnesses;
  const acknowledged = endTimeOf(other);
  const clear = !faultPeriodsOf(data).some(
    (fault) => !showsNoEffect(fault) && fault.startedAt >= acknowledged && fault.startedAt - acknowledged < CLEAR_NS,
  );
  const margin = Math.max(1, seen.invokedAt - acknowledged);
  const { call, end } = attendance(context.spans, seen);
  const size = anomaly.core.length;
  return [
    Number(anomaly.confirmedBy !== null),
    Number(size <= FEW),
    Number(clear),
    -changes(context, seen) - changes(context, other),
    Math.floor(Math.log2(margin)),
    Number(call?.role === 'leader' || end?.role === 'leader'),
    -size,
    margin,
  ];
}

/** Scores how much a node changed during an operation. A new role, a new term and a pause each add to the score. */
function changes({ spans }: SentenceContext, operation: Operation): number {
  const { call, end, pausedMeanwhile } = attendance(spans, operation);
  const stood = Number(pausedMeanwhile || call?.paused === true);
  // A node that was still starting had not reported a role yet.
  if (call === null || call.role === null) return stood;
  return stood + Number(call.role !== end?.role) + Number(call.term !== end?.term);
}

function compared(a: readonly number[], b: readonly number[]): number {
  if (a.length !== b.length) return a.length - b.length;
  for (let i = 0; i < a.length; i++) {
    const difference = (a[i] as number) - (b[i] as number);
    if (difference !== 0) return difference;
  }
  return 0;
}
