/** The rows of the diagram: the chosen messages, and between them what clients, faults and nodes did. */

import type { MessageRecord } from '../../../history/trial-records.ts';
import { html, type Markup } from '../../escape.ts';
import { duration } from '../../times.ts';
import { asked, capital, client, label, shortened } from '../../wording.ts';
import { faultNameOf, findFaultsDuring, showsNoEffect } from '../faults/describe.ts';
import { faultPeriodsOf } from '../faults/periods.ts';
import { type NodeSpan, nodeStateAt, roleWords } from '../nodes/timeline.ts';
import { nearest } from '../page-data/selection.ts';
import { termClass } from '../raft/logs.ts';
import type { Context } from '../sentence/context.ts';
import { anomalyTitle } from '../sentence/sentence.ts';
import { contentOf, describeUndelivered, formatMessageField, termOf, timeOf } from './content.ts';
import type { DecisiveNote } from './decisive.ts';
import type { DiagramFocus } from './focus.ts';

export interface Row {
  readonly kind: 'message' | 'decisive' | 'state' | 'log' | 'client' | 'fault' | 'anomaly';
  readonly at: number;
  /** The nodes whose lines get a mark. */
  readonly nodes: readonly string[];
  readonly words: Markup;
  readonly message?: MessageRecord;
}

const FIELDS_MAX = 12;
const TEXT_MAX = 200;
/** A message that took longer says when it was sent. */
const SLOW_NS = 50e6;
const LOG_NEAR_NS = 250e6;

export function rowsOf(
  context: Context,
  focus: DiagramFocus,
  messages: readonly MessageRecord[],
  lanes: readonly string[],
  decisive: ReadonlyMap<MessageRecord, DecisiveNote>,
): Row[] {
  const { data, spans } = context;
  const main = [
    ...messages.map((message) => messageRow(context, message, decisive.get(message))),
    ...clientRows(focus),
  ];
  const times = [...main.map(({ at }) => at), focus.at];
  const from = Math.min(...times);
  const to = Math.max(...times);
  const distance = ({ at }: { readonly at: number }): number => Math.min(...times.map((time) => Math.abs(time - at)));
  const isShown = (at: number, node: string): boolean => at >= from && at <= to && lanes.includes(node);
  const room = Math.max(8, Math.ceil(messages.length / 2));

  const states = lanes.flatMap((node) => stateRows(spans.get(node) ?? []).filter(({ at }) => isShown(at, node)));
  const lines = data.logs.filter(({ at, node }) => isShown(at, node));
  // A talkative node must not fill the diagram, so each row gets only the nearest line of each of its nodes.
  const beside = new Set(
    [...main, ...nearest(states, room, distance), ...anomalyRows(context, focus)].flatMap(({ at, nodes, message }) =>
      (message === undefined ? nodes : [message.to]).flatMap((node) =>
        nearest(
          lines.filter((line) => line.node === node && Math.abs(line.at - at) <= LOG_NEAR_NS),
          1,
          (line) => Math.abs(line.at - at),
        ),
      ),
    ),
  );
  const telling = lines.length <= room ? lines : lines.filter((line) => beside.has(line));
  const logs = nearest(telling.reverse(), room, distance)
    .reverse()
    .map(
      ({ at, node, text }): Row => ({
        kind: 'log',
        at,
        nodes: [node],
        words: html`${node} logs: <code>${shortened(text, TEXT_MAX)}</code>`,
      }),
    );
  const undelivered = main.filter(({ message }) => message?.arrivedAt === null);
  // The sort is stable, so at one instant an arrival comes before what it caused.
  return [
    ...faultRows(context, from, to, room / 2),
    ...main.filter((row) => !undelivered.includes(row)),
    ...nearest(states, 2 * room, distance),
    ...logs,
    ...undelivered,
    ...anomalyRows(context, focus),
  ].sort((a, b) => a.at - b.at);
}

function messageRow({ data, spans }: Context, message: MessageRecord, decisive: DecisiveNote | undefined): Row {
  const { id, from, to, type, sentAt, arrivedAt } = message;
  const at = decisive?.isOfSender ? sentAt : timeOf(message);
  const term = termOf(message);
  const fields = Object.entries(contentOf(message))
    .filter(([name]) => name !== 'term' || term === null)
    .map(([name, field]) => `${shortened(name, 30)}=${formatMessageField(field, TEXT_MAX)}`);
  const [then, now] = [sentAt, at].map((time) => nodeStateAt(spans, from, time));
  const role = then?.term !== now?.term || then?.up !== now?.up ? roleWords(then ?? null) : '';
  const isCopy = data.messages.some((one) => one.id === id && one.arrivedAt !== null && one.arrivedAt < at);
  const notes = [
    arrivedAt === null && describeUndelivered(message),
    isCopy && 'a duplicate',
    (at - sentAt > SLOW_NS || role !== '') && `sent ${duration(at - sentAt)} earlier${role && `, as ${role}`}`,
  ].filter((note) => note !== false);
  const content = html`<code>${fields.slice(0, FIELDS_MAX).join(' ')}${fields.length > FIELDS_MAX ? ' …' : ''}</code>`;
  const words = [
    html`${shortened(from, 16)} → ${shortened(to, 16)} <b>${shortened(type, 40)}</b>${termWords(term)} ${content}`,
    notes.length === 0 ? null : html` <em>${notes.join('; ')}</em>`,
    decisive?.note ? html` <strong class="grave">${capital(decisive.note)}.</strong>` : null,
  ];
  return { kind: decisive === undefined ? 'message' : 'decisive', at, nodes: [], words: html`${words}`, message };
}

function termWords(term: number | null): Markup | null {
  return term ? html` <span class="term ${termClass(term)}">term ${term}</span>` : null;
}

function clientRows({ operations, at: end }: DiagramFocus): Row[] {
  return operations.flatMap((operation) => {
    const { node, invokedAt, completedAt, outcome } = operation;
    const who = capital(client(operation));
    const row = (at: number, words: Markup): Row => ({ kind: 'client', at, nodes: node === null ? [] : [node], words });
    const call = row(invokedAt, html`${who} asks ${node ?? 'the store'}: <b>${asked(operation)}</b>`);
    if (completedAt === null || completedAt > end) return [call];
    const how = { ok: 'is answered', fail: 'is refused', info: 'gives up' }[outcome];
    return [call, row(completedAt, html`${who} ${how}: <b>${shortened(label(operation), TEXT_MAX)}</b>`)];
  });
}

function stateRows(spans: readonly NodeSpan[]): Row[] {
  return spans.flatMap((span, at): Row[] => {
    const change = changeOf(spans[at - 1] ?? span, span);
    const words = html`<b>${span.node} ${change}</b>${termWords(span.term)}`;
    return change === null ? [] : [{ kind: 'state', at: span.from, nodes: [span.node], words }];
  });
}

/** Other changes show in the colour of the node's line. */
function changeOf(before: NodeSpan, now: NodeSpan): string | null {
  if (before.up !== now.up) return now.up ? 'restarts' : 'goes down';
  if (before.paused !== now.paused) return now.paused ? 'is paused' : 'resumes';
  if (now.role === 'leader') return 'becomes leader';
  return before.role === 'leader' ? 'steps down' : null;
}

/** Kills, power cuts and pauses are left out, because they show as states of their nodes. */
export function faultsShown({ data }: Context, from: number, to: number) {
  return findFaultsDuring(faultPeriodsOf(data), from, to).filter(
    (one) => !showsNoEffect(one) && !['kill', 'power', 'pause'].includes(one.kind),
  );
}

function faultRows(context: Context, from: number, to: number, max: number): Row[] {
  return faultsShown(context, from, to)
    .slice(-max)
    .flatMap((fault) => {
      const row = (at: number, what: string): Row => ({
        kind: 'fault',
        at,
        nodes: [],
        words: html`The ${faultNameOf(fault)} ${what}`,
      });
      const { startedAt, endedAt } = fault;
      return [row(startedAt, 'begins'), ...(endedAt === null || endedAt > to ? [] : [row(endedAt, 'ends')])];
    });
}

function anomalyRows({ data }: Context, { anomaly, at, nodes, clues }: DiagramFocus): Row[] {
  if (anomaly === null) return [];
  const { summary } = anomaly.facts;
  const words = html`<b>${anomalyTitle(data, anomaly)}</b>${typeof summary === 'string' ? `: ${shortened(summary, 2 * TEXT_MAX)}` : null}`;
  const beside = clues
    .filter(({ text }) => text !== '')
    .map(
      (clue): Row => ({
        kind: 'anomaly',
        at: clue.at,
        nodes: clue.nodes.slice(0, 1),
        words: html`<b>${clue.text}</b>`,
      }),
    );
  return [...beside, { kind: 'anomaly', at, nodes, words }];
}
