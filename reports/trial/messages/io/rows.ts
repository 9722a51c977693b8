/**
 * Builds the diagram's rows from the chosen I/O events, and puts faults, role changes and the anomaly between them.
 * Events are ordered by number, because their times may be slightly out of order.
 */

import { diagnose } from '../../../../diagnosis/diagnose.ts';
import type { PlacedLine } from '../../../../diagnosis/io/before-answer.ts';
import { type EventFocus, findObstruction } from '../../../../diagnosis/io/event-focus.ts';
import { involvesClient, isFailedOrLost, isSend } from '../../../../diagnosis/io/event-index.ts';
import { CLIENT_NODE, CLOCK_SLACK_NS, type IoEvent } from '../../../../history/io-events.ts';
import { html } from '../../../escape.ts';
import type { ReportContext } from '../../sentence/context.ts';
import {
  buildAnomalyRows,
  buildClientRows,
  buildFaultRows,
  buildLogRow,
  buildStateRows,
  type DiagramRow,
  mergeRestarts,
} from '../rows.ts';
import { renderEventCaption } from './caption.ts';

/** `order` is an event's number, or lies between two numbers. */
type OrderedRow = DiagramRow & { readonly order: number };

/** Log lines and the ends of calls lie between two events, and are ordered there by time. */
const BETWEEN = 0.5;
const FAULTS_MAX = 6;
const STATE_ROWS_PER_NODE_MAX = 6;

export function buildEventRows(
  context: ReportContext,
  focus: EventFocus,
  events: readonly IoEvent[],
  lines: readonly PlacedLine[],
  lanes: readonly string[],
): DiagramRow[] {
  const mattersLater = (event: IoEvent): boolean =>
    !isSend(event) || focus.changes.some(({ carriers }) => carriers.has(event));
  const eventRows = events
    .flatMap((event) => [
      buildEventRow(context, focus, event),
      ...buildCompletionRows(focus, event, events, lines).filter(({ at }) => at <= focus.until || mattersLater(event)),
    ])
    .map((row) => showStatesBeforeKill(row, events))
    .sort((a, b) => a.order - b.order);
  const times = [...eventRows.map(({ at }) => at), focus.until];
  const from = Math.min(...times);
  const to = Math.max(...times);
  const isShownAsKill = ({ at, nodes }: DiagramRow): boolean =>
    events.some(
      (kill) => kill.kind === 'kill' && nodes.includes(kill.node) && Math.abs(kill.at - at) <= CLOCK_SLACK_NS,
    );
  const states = lanes
    .filter((node) => focus.participants.includes(node))
    .flatMap((node) =>
      buildStateRows(context.spans.get(node) ?? [], diagnose(context.data).periods)
        .filter((row) => row.at >= from && row.at <= to && !isShownAsKill(row))
        .slice(-STATE_ROWS_PER_NODE_MAX),
    );
  const untraced = focus.calls.filter(({ isCentral, request }) => isCentral && request === undefined);
  const logRows = lines.map((line) => ({ ...buildLogRow(line), order: line.after + BETWEEN }));
  const ownRows = [...eventRows, ...logRows].sort((a, b) => a.order - b.order);
  const contextRows = [
    ...buildFaultRows(context, from, to, FAULTS_MAX),
    ...states,
    ...buildClientRows({ ...context.focus, operations: untraced.map(({ operation }) => operation) }),
    ...buildAnomalyRows(context, { ...context.focus, at: focus.until, nodes: focus.suspects }),
  ].map((row) => ({ ...row, order: ownRows.findLast(({ at }) => at <= row.at)?.order ?? 0 }));
  return mergeRestarts([...ownRows, ...contextRows].sort((a, b) => a.order - b.order || a.at - b.at));
}

/** A node's last events may have the very time of its kill. Their rows must still show it running. */
function showStatesBeforeKill(row: OrderedRow, events: readonly IoEvent[]): OrderedRow {
  const kill = events.find(({ kind, number }) => kind === 'kill' && number >= row.order);
  return kill === undefined || kill.number === row.order ? row : { ...row, statesAt: Math.min(row.at, kill.at - 1) };
}

/** A client's request stands where the node read it. Any other event stands where it began. */
function anchorOf({ receives }: EventFocus, event: IoEvent): IoEvent {
  return event.node === CLIENT_NODE ? (receives.get(event) ?? event) : event;
}

function buildEventRow({ data }: ReportContext, focus: EventFocus, event: IoEvent): OrderedRow {
  const { number, at } = anchorOf(focus, event);
  const row = { order: number, at, nodes: [], caption: renderEventCaption(data, focus, event) };
  if (event.kind === 'kill') return { ...row, kind: 'fault', nodes: [event.node] };
  if ('file' in event) {
    const isLost = isFailedOrLost(event);
    const end = isLost ? 'lost' : event.kind === 'sync' ? 'synced' : 'arrived';
    return { ...row, kind: isLost ? 'decisive' : 'message', arrow: { from: event.node, to: null, end } };
  }
  const isOfProof = focus.calls.some(({ request, answer }) => event === request || event === answer);
  const end = findObstruction(focus, event) ? 'held' : focus.receives.has(event) ? 'arrived' : 'pending';
  return { ...row, kind: isOfProof ? 'client' : 'message', arrow: { from: event.node, to: event.peer, end } };
}

/**
 * A single row suggests that its event was complete before the next row. If the node did something else first, a second
 * row shows when it read the message, or when its write or sync ended. A held message's second row is its delivery.
 */
function buildCompletionRows(
  focus: EventFocus,
  event: IoEvent,
  shown: readonly IoEvent[],
  lines: readonly PlacedLine[],
): OrderedRow[] {
  const buildIfOvertaken = (node: string, order: number, at: number, text: string): OrderedRow[] => {
    const hasLogged = lines.some((line) => line.node === node && line.after >= event.number && line.after + 1 <= order);
    const isOvertaken =
      hasLogged ||
      shown
        .map((other) => anchorOf(focus, other))
        .some((other) => other.node === node && other.number > event.number && other.number < order);
    return isOvertaken ? [{ kind: 'log', order, at, nodes: [node], caption: html`${node} ${text}` }] : [];
  };
  if ('end' in event && event.end !== null)
    return buildIfOvertaken(
      event.node,
      event.end.after + BETWEEN,
      event.end.at,
      `ends the ${event.kind} #${event.number}`,
    );
  const receive = focus.receives.get(event);
  if (receive === undefined || involvesClient(event)) return [];
  const { node, number, at } = receive;
  const text = `reads #${event.number} from ${event.node}`;
  if (!isSend(event) || findObstruction(focus, event) === null) return buildIfOvertaken(node, number, at, text);
  const arrow = { from: event.node, to: node, end: 'arrived' } as const;
  return [{ kind: 'message', order: number, at, nodes: [], arrow, caption: html`${node} ${text}` }];
}
