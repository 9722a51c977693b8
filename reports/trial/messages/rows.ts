/**
 * Builds the rows of a report's sequence diagram, in order of time: the chosen messages, and between them client calls,
 * faults, role changes, log lines and the anomaly. `lanes` are the nodes that the diagram shows.
 */

import { diagnose } from '../../../diagnosis/diagnose.ts';
import { findFaultsDuring, showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import { type FaultPeriod, isDownAt } from '../../../diagnosis/faults/periods.ts';
import type { DiagramFocus } from '../../../diagnosis/focus.ts';
import { type NodeSpan, nodeStateAt } from '../../../diagnosis/nodes/timeline.ts';
import { keepLowestRanked } from '../../../history/lists.ts';
import type { LogLine, MessageRecord } from '../../../history/trial-records.ts';
import { crashesNodes, dropsUnsynced, stopsCleanly, stopsNodes } from '../../../nemesis/lookup.ts';
import { joinWithAnd, truncate } from '../../../runtime/text.ts';
import { html, type Markup } from '../../escape.ts';
import { describeLine } from '../../log/structured.ts';
import { formatDuration } from '../../times.ts';
import { capitalize, describeRequest, formatClient, formatOperationLabel } from '../../wording.ts';
import { faultNameOf } from '../faults/describe.ts';
import { describeGap, describeNodeState, formatNodeName, sortNodeNames } from '../nodes/describe.ts';
import { termClassOf } from '../raft/logs.ts';
import type { ReportContext } from '../sentence/context.ts';
import { anomalyTitleOf } from '../sentence/verdict.ts';
import { contentOf, describeUndelivered, formatMessageField, isStillInFlight, termOf, timeOf } from './content.ts';
import type { DecisiveNote } from './decisive.ts';

export interface DiagramRow {
  readonly kind: 'message' | 'decisive' | 'state' | 'log' | 'client' | 'fault' | 'anomaly';
  readonly at: number;
  /** The time whose node states the lanes show, if it is not `at`. */
  readonly statesAt?: number;
  /** The nodes whose lines get a mark. */
  readonly nodes: readonly string[];
  /** The text beside the lanes. */
  readonly caption: Markup;
  readonly arrow?: DiagramArrow;
  readonly message?: MessageRecord;
  readonly isRestart?: boolean;
}

export interface DiagramArrow {
  readonly from: string;
  /** Null for the node's own disk. */
  readonly to: string | null;
  /** `pending` is not known to have arrived, nor to be lost. `held` has met a partition. */
  readonly end: 'arrived' | 'pending' | 'held' | 'lost' | 'synced';
  readonly term?: number | null;
}

const FIELDS_MAX = 12;
const TEXT_MAX = 200;
/** A message that took longer says when it was sent. */
const SLOW_NS = 50e6;
const LOG_NEAR_NS = 250e6;
const SIMULTANEOUS_NS = 1e6;

/**
 * `focus` holds the anomaly with its time, operations and clues (violated Raft rules). The `decisive` messages are
 * those that violated a rule, and are highlighted.
 */
export function buildDiagramRows(
  context: ReportContext,
  focus: DiagramFocus,
  messages: readonly MessageRecord[],
  lanes: readonly string[],
  decisive: ReadonlyMap<MessageRecord, DecisiveNote>,
): DiagramRow[] {
  const { data, spans } = context;
  const mainRows = [
    ...messages.map((message) => buildMessageRow(context, message, decisive.get(message))),
    ...buildClientRows(focus),
  ];
  const times = [...mainRows.map(({ at }) => at), focus.at];
  const from = Math.min(...times);
  const to = Math.max(...times);
  const distance = ({ at }: { readonly at: number }): number => Math.min(...times.map((time) => Math.abs(time - at)));
  const isShown = (at: number, node: string): boolean => at >= from && at <= to && lanes.includes(node);
  const contextRowsMax = Math.max(8, Math.ceil(messages.length / 2));

  const states = lanes.flatMap((node) =>
    buildStateRows(spans.get(node) ?? [], diagnose(data).periods).filter(({ at }) => isShown(at, node)),
  );
  const lines = data.logs.filter(({ at, node }) => isShown(at, node));
  // A talkative node must not fill the diagram, so each row gets only the nearest line of each of its nodes.
  const nearestLines = new Set(
    [...mainRows, ...keepLowestRanked(states, contextRowsMax, distance), ...buildAnomalyRows(context, focus)].flatMap(
      ({ at, nodes, message }) =>
        (message === undefined ? nodes : [message.to]).flatMap((node) =>
          keepLowestRanked(
            lines.filter((line) => line.node === node && Math.abs(line.at - at) <= LOG_NEAR_NS),
            1,
            (line) => Math.abs(line.at - at),
          ),
        ),
    ),
  );
  const relevantLines = lines.length <= contextRowsMax ? lines : lines.filter((line) => nearestLines.has(line));
  const logs = keepLowestRanked(relevantLines.reverse(), contextRowsMax, distance).reverse().map(buildLogRow);
  const undelivered = mainRows.filter(({ message }) => message?.arrivedAt === null);
  // The sort is stable, so at one instant an arrival comes before what it caused.
  const rows = [
    ...buildFaultRows(context, from, to, contextRowsMax / 2),
    ...mainRows.filter((row) => !undelivered.includes(row)),
    ...keepLowestRanked(states, 2 * contextRowsMax, distance),
    ...logs,
    ...undelivered,
    ...buildAnomalyRows(context, focus),
  ].sort((a, b) => a.at - b.at);
  return mergeRestarts(rows);
}

/** Nodes that restart together share a row, unless another row comes between them. */
export function mergeRestarts(rows: readonly DiagramRow[]): DiagramRow[] {
  const merged: DiagramRow[] = [];
  for (const row of rows) {
    const last = merged.at(-1);
    if (row.isRestart && last?.isRestart && row.at - last.at <= SIMULTANEOUS_NS) {
      const nodes = sortNodeNames([...last.nodes, ...row.nodes]);
      merged[merged.length - 1] = {
        ...last,
        nodes,
        statesAt: row.at,
        caption: html`<b>${joinWithAnd(nodes)} restart</b>`,
      };
    } else merged.push(row);
  }
  return merged;
}

export function buildLogRow(line: LogLine): DiagramRow {
  const caption = html`${line.node} logs: <code>${truncate(describeLine(line), TEXT_MAX)}</code>`;
  return { kind: 'log', at: line.at, nodes: [line.node], caption };
}

function buildMessageRow(
  { data, spans }: ReportContext,
  message: MessageRecord,
  decisive: DecisiveNote | undefined,
): DiagramRow {
  const { id, from, to, type, sentAt, arrivedAt } = message;
  const at = decisive?.isOfSender ? sentAt : timeOf(message);
  const term = termOf(message);
  const fields = Object.entries(contentOf(message))
    .filter(([name]) => name !== 'term' || term === null)
    .map(([name, field]) => `${truncate(name, 30)}=${formatMessageField(field, TEXT_MAX)}`);
  const senderAtSend = nodeStateAt(spans, from, sentAt);
  const senderAtRow = nodeStateAt(spans, from, at);
  const formerRole =
    senderAtSend?.term !== senderAtRow?.term || senderAtSend?.up !== senderAtRow?.up
      ? describeNodeState(senderAtSend)
      : '';
  const isDuplicate = data.messages.some(
    (other) => other.id === id && other.arrivedAt !== null && other.arrivedAt < at,
  );
  const notes = [
    arrivedAt === null && describeUndelivered(message),
    isDuplicate && 'a duplicate',
    (at - sentAt > SLOW_NS || formerRole !== '') &&
      `sent ${formatDuration(at - sentAt)} earlier${formerRole && `, as ${formerRole}`}`,
  ].filter((note) => note !== false);
  const content = html`<code>${fields.slice(0, FIELDS_MAX).join(' ')}${fields.length > FIELDS_MAX ? ' …' : ''}</code>`;
  const caption = [
    html`${formatNodeName(from)} → ${formatNodeName(to)} <b>${truncate(type, 40)}</b>${renderTerm(term)} ${content}`,
    notes.length === 0 ? null : html` <em>${notes.join('; ')}</em>`,
    decisive?.note ? html` <strong class="grave">${capitalize(decisive.note)}.</strong>` : null,
  ];
  const kind = decisive === undefined ? 'message' : 'decisive';
  const end = arrivedAt !== null ? 'arrived' : isStillInFlight(message) ? 'pending' : 'lost';
  return { kind, at, nodes: [], caption: html`${caption}`, arrow: { from, to, end, term }, message };
}

function renderTerm(term: number | null): Markup | null {
  return term ? html` <span class="term ${termClassOf(term)}">term ${term}</span>` : null;
}

export function buildClientRows({ operations, at: end }: DiagramFocus): DiagramRow[] {
  return operations.flatMap((operation) => {
    const { node, invokedAt, completedAt, outcome } = operation;
    const who = capitalize(formatClient(operation));
    const row = (at: number, caption: Markup): DiagramRow => ({
      kind: 'client',
      at,
      nodes: node === null ? [] : [node],
      caption,
    });
    const call = row(invokedAt, html`${who} asks ${node ?? 'the store'}: <b>${describeRequest(operation)}</b>`);
    if (completedAt === null || completedAt > end) return [call];
    const outcomePhrase = { ok: 'is answered', fail: 'is refused', info: 'gives up' }[outcome];
    return [
      call,
      row(completedAt, html`${who} ${outcomePhrase}: <b>${truncate(formatOperationLabel(operation), TEXT_MAX)}</b>`),
    ];
  });
}

export function buildStateRows(spans: readonly NodeSpan[], periods: readonly FaultPeriod[]): DiagramRow[] {
  return spans.flatMap((span, position): DiagramRow[] => {
    const before = spans[position - 1] ?? span;
    const change = before.up && !span.up ? describeExit(span, spans, periods) : describeStateChange(before, span);
    const isRestart = !before.up && span.up;
    const caption = html`<b>${span.node} ${change}</b>${renderTerm(before.gap ? null : span.term)}`;
    return change === null ? [] : [{ kind: 'state', at: span.from, nodes: [span.node], caption, isRestart }];
  });
}

/** Only a node's first exit in a fault is Ordeal's doing. A second is a failed restart. */
function describeExit(exit: NodeSpan, spans: readonly NodeSpan[], periods: readonly FaultPeriod[]): string {
  const cause = periods
    .filter(
      (period) => crashesNodes(period) && period.restart?.wasKilled !== false && isDownAt(period, exit.node, exit.from),
    )
    .find(({ startedAt }) => spans.find(({ up, from }) => !up && from >= startedAt) === exit);
  if (cause === undefined) return 'goes down';
  if (stopsCleanly(cause)) return 'exits after SIGTERM';
  return dropsUnsynced(cause) ? 'loses power' : 'is killed';
}

/** Other changes show in the colour of the node's line. */
function describeStateChange(before: NodeSpan, now: NodeSpan): string | null {
  if (!before.up && now.up) return 'restarts';
  if (before.paused !== now.paused) return now.paused ? 'is paused' : 'resumes';
  const { gap } = before;
  if (gap && before !== now && [gap.before?.role, gap.after?.role].includes('leader'))
    return `is polled: ${describeGap(gap)}`;
  if (gap || now.gap) return null;
  if (now.role === 'leader') return 'becomes leader';
  return before.role === 'leader' ? 'steps down' : null;
}

/** Kills, power cuts and pauses are left out, because they show as states of their nodes. */
export function selectDiagramFaults({ data }: ReportContext, from: number, to: number) {
  return findFaultsDuring(diagnose(data).periods, from, to).filter(
    (period) => !showsNoEffect(period) && !stopsNodes(period),
  );
}

export function buildFaultRows(context: ReportContext, from: number, to: number, max: number): DiagramRow[] {
  return selectDiagramFaults(context, from, to)
    .slice(-max)
    .flatMap((fault) => {
      const row = (at: number, event: string): DiagramRow => ({
        kind: 'fault',
        at,
        nodes: [],
        caption: html`The ${faultNameOf(fault)} ${event}`,
      });
      const { startedAt, endedAt } = fault;
      return [row(startedAt, 'begins'), ...(endedAt === null || endedAt > to ? [] : [row(endedAt, 'ends')])];
    });
}

export function buildAnomalyRows({ data }: ReportContext, { anomaly, at, nodes, clues }: DiagramFocus): DiagramRow[] {
  if (anomaly === null) return [];
  const { summary } = anomaly.facts;
  const caption = html`<b>${anomalyTitleOf(data, anomaly)}</b>${typeof summary === 'string' ? `: ${truncate(summary, 2 * TEXT_MAX)}` : null}`;
  const clueRows = clues
    .filter(({ text }) => text !== '')
    .map(
      (clue): DiagramRow => ({
        kind: 'anomaly',
        at: clue.at,
        nodes: clue.nodes.slice(0, 1),
        caption: html`<b>${clue.text}</b>`,
      }),
    );
  return [...clueRows, { kind: 'anomaly', at: anomaly.shape === 'invariant' ? anomaly.at : at, nodes, caption }];
}
