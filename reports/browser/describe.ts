/** Describes an operation, a fault, a node or a message in words, for the details pane. */

import { showsNoEffect } from '../../diagnosis/faults/nearby.ts';
import type { FaultPeriod } from '../../diagnosis/faults/periods.ts';
import { nodeStateAt } from '../../diagnosis/nodes/timeline.ts';
import { isPlainRead } from '../../history/declarations/questions.ts';
import { countLeading } from '../../history/lists.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { MessageRecord } from '../../history/trial-records.ts';
import { formatCount, joinWithAnd, pluralize } from '../../runtime/text.ts';
import { formatDuration, formatGap, formatTime, refineToDistinguish } from '../times.ts';
import { faultNameOf, formatPeriod } from '../trial/faults/describe.ts';
import { describeUndelivered } from '../trial/messages/content.ts';
import { describeNodeState, describeServingNode } from '../trial/nodes/describe.ts';
import { interpolateOffset } from '../trial/page-data/clocks.ts';
import { describeRequest, formatClient, formatValue } from '../wording.ts';
import { findTimedOrder } from './linearization-points.ts';
import { sourceLocationOf, type TimelineModel } from './model.ts';
import type { Selection } from './timeline/view.ts';

/** A row without a text does not apply, and is not shown. */
type DetailRow = readonly [name: string, text: string | null | false | undefined];

export interface SelectionDetails {
  readonly title: string;
  readonly rows: readonly DetailRow[];
  /** The stored record, which the pane shows on request. */
  readonly raw: object | null;
  /** The node whose log the pane quotes. */
  readonly node: string | null;
  /** The item's start and end. */
  readonly since: number;
  readonly at: number;
  readonly key: string | null;
  readonly operation?: Operation;
}

const PERIODS_MAX = 8;

const OUTCOME_DESCRIPTIONS = {
  ok: '✓ ok: it happened, and was answered',
  fail: '✗ fail: it did not happen',
  info: '? info: no answer came, so it may or may not have happened',
};

/** Null if the page does not contain the selected item. */
export function describeSelection(model: TimelineModel, selection: Selection): SelectionDetails | null {
  switch (selection.kind) {
    case 'op': {
      const operation = model.byIndex.get(selection.index);
      return operation === undefined ? null : describeOperation(model, operation);
    }
    case 'fault': {
      // `index` identifies the fault. `band` selects one of its periods; without it, all are selected.
      const { index, band } = selection;
      const [first, ...others] = model.bands.filter(
        (period, position) => period.index === index && (band ?? position) === position,
      );
      return first === undefined ? null : describeFault(model, first, others);
    }
    case 'node':
      return describeNode(model, selection.node, selection.at);
    case 'message': {
      const message = model.messages[selection.position];
      return message === undefined ? null : describeMessage(model, message);
    }
  }
}

export function describeOperation(model: TimelineModel, operation: Operation): SelectionDetails {
  const { index, completedAt, invokedAt, node, outcome, key } = operation;
  const { trial, anomalies } = model.page;
  const at = endTimeOf(operation);
  const scale = refineToDistinguish(model.scale, invokedAt, at);
  const rows: DetailRow[] = [
    ['outcome', OUTCOME_DESCRIPTIONS[outcome]],
    [
      'answer',
      outcome === 'ok' && (isPlainRead(operation) || operation.result !== null) && formatValue(operation.result),
    ],
    ['error', operation.error],
    ['began', formatTime(invokedAt, scale)],
    ['ended', completedAt === null ? 'the client received no answer' : formatTime(completedAt, scale)],
    ['took', completedAt !== null && !trial.timeless && formatGap(completedAt - invokedAt, model.scale)],
    ['node', describeServingNode(model.spans, operation)],
    ['in the file', sourceLocationOf(model, operation)],
    ['in the order', describeOrderStep(model, operation)],
    ['part of', anomalies.find((anomaly) => anomaly.core.includes(index))?.title],
  ];
  const title = `${formatClient(operation, trial.notation)}: ${describeRequest(operation)}`;
  return { title, rows, raw: operation, node, since: invokedAt, at, key, operation };
}

/** Says where the operation stands in the checker's linearization order, and how it changes the model's state. */
function describeOrderStep(model: TimelineModel, operation: Operation): string | null {
  const order = findTimedOrder(model, operation.key);
  if (order === null) return null;
  const { steps, states, stuck } = order;
  if (operation === stuck)
    return `it fits nowhere; the longest order has ${pluralize(steps.length, 'step')} and ends in the state ${states.at(-1)}`;
  const step = steps.findIndex((candidate) => candidate.operation === operation);
  if (step < 0) return null;
  const before = states[step];
  const after = states[step + 1];
  const change = before === after ? `stays ${after}` : `changes from ${before} to ${after}`;
  return `step ${formatCount(step + 1)} of ${formatCount(steps.length)}; the state ${change}`;
}

/** Describes the periods in which one fault was active. */
function describeFault(
  { scale, end }: TimelineModel,
  first: FaultPeriod,
  others: readonly FaultPeriod[],
): SelectionDetails {
  const periods = [first, ...others];
  const isSinglePeriod = others.length === 0;
  const times: DetailRow[] = isSinglePeriod
    ? [
        ['time', formatPeriod(first, scale)],
        ['lasted', formatDuration((first.endedAt ?? end) - first.startedAt)],
      ]
    : periods
        .slice(0, PERIODS_MAX)
        .map((period, i) => [`period ${i + 1}`, `${faultNameOf(period)}, ${formatPeriod(period, scale)}`]);
  const effect = periods.every(showsNoEffect)
    ? '✗ none was seen'
    : 'not known: it was still active when the record ended';
  const rows: DetailRow[] = [
    ['nodes', joinWithAnd([...new Set(periods.flatMap(({ targets }) => targets))])],
    ...times,
    ['and', periods.length > PERIODS_MAX && `${formatCount(periods.length - PERIODS_MAX)} more`],
    ['effect', periods.some(({ tookEffect }) => tookEffect) ? '✓ it took effect' : effect],
  ];
  return {
    title: isSinglePeriod
      ? faultNameOf(first)
      : `${joinWithAnd([...new Set(periods.map(({ kind }) => kind))])}: ${pluralize(periods.length, 'period')}`,
    rows,
    raw: first.raw,
    node: first.targets[0] ?? null,
    since: first.startedAt,
    at: first.startedAt,
    key: null,
  };
}

function describeNode(model: TimelineModel, node: string, at: number): SelectionDetails {
  const events = model.events.get(node) ?? [];
  const past = events.slice(
    0,
    countLeading(events, (event) => event.at <= at),
  );
  const state = nodeStateAt(model.spans, node, at);
  const status = past.findLast((event) => event.kind === 'status' && event.commitIndex !== null);
  const commitStatus = status?.commitIndex === 0 ? undefined : status;
  const offsetNs = Math.round(
    interpolateOffset(Object.hasOwn(model.page.clocks, node) ? (model.page.clocks[node] ?? []) : [], at) ?? 0,
  );
  const rows: DetailRow[] = [
    ['at', formatTime(at, model.scale)],
    ['state', describeNodeState(state) || (state === null ? 'not started yet' : 'running')],
    [
      'committed',
      commitStatus &&
        `up to entry ${commitStatus.commitIndex}, as reported ${formatDuration(at - commitStatus.at)} earlier`,
    ],
    ['applied', typeof commitStatus?.appliedIndex === 'number' && `up to entry ${commitStatus.appliedIndex}`],
    ['clock', offsetNs !== 0 && `${formatDuration(Math.abs(offsetNs))} ${offsetNs > 0 ? 'ahead' : 'behind'}`],
    ['two leaders', model.leaderOverlaps.find((overlap) => overlap.from <= at && at < overlap.to)?.description],
  ];
  return { title: `node ${node}`, rows, raw: past.at(-1) ?? null, node, since: at, at, key: null };
}

function describeMessage(model: TimelineModel, message: MessageRecord): SelectionDetails {
  const { id, type, from, to, term, sentAt, arrivedAt } = message;
  const content = message.detail?.message ?? null;
  const scale = refineToDistinguish(model.scale, sentAt, arrivedAt ?? sentAt);
  const rows: DetailRow[] = [
    ['content', content !== null && JSON.stringify(content)],
    ['term', content === null && term > 0 && String(term)],
    ['sent', formatTime(sentAt, scale)],
    arrivedAt === null ? ['outcome', describeUndelivered(message)] : ['arrived', formatTime(arrivedAt, scale)],
    ['took', arrivedAt !== null && formatDuration(arrivedAt - sentAt)],
    ['duplicated', model.messages.some((other) => other !== message && other.id === id) && 'it arrived more than once'],
  ];
  return {
    title: `${type}, ${from} → ${to}`,
    rows,
    raw: message,
    node: to,
    since: sentAt,
    at: arrivedAt ?? sentAt,
    key: null,
  };
}
