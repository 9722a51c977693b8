/** Describes an operation, a fault, a node or a message in words, for the details pane. */

import { countLeading } from '../../history/lists.ts';
import { ended, type Operation } from '../../history/operation.ts';
import type { MessageRecord } from '../../history/trial-records.ts';
import { field } from '../json-field.ts';
import { duration, gap, moment, stretch, tellingApart } from '../times.ts';
import { showsNoEffect } from '../trial/faults/words.ts';
import { fateOf } from '../trial/messages/content.ts';
import { nodeStateAt, roleWords, whereWords } from '../trial/nodes/timeline.ts';
import { offsetAt } from '../trial/page-data/clocks.ts';
import type { PageFault } from '../trial/page-data/page-data.ts';
import { asked, client, count, isRead, listed, plural, value } from '../wording.ts';
import { type Model, placeOf } from './model.ts';
import { orderOf } from './order.ts';
import type { Selection } from './timeline/view.ts';

/** A fact without a text does not apply, and is not shown. */
type Fact = readonly [name: string, text: string | null | false | undefined];

export interface Described {
  readonly title: string;
  readonly facts: readonly Fact[];
  readonly raw: object | null;
  readonly node: string | null;
  /** The item's start and end. Log times are shown relative to `at`. */
  readonly since: number;
  readonly at: number;
  readonly key: string | null;
}

const PERIODS_MAX = 8;

const OUTCOMES = {
  ok: '✓ ok: it happened, and was answered',
  fail: '✗ fail: it did not happen',
  info: '? info: no answer came, so it may or may not have happened',
};

/** Null if the page does not contain the selected item. */
export function describe(model: Model, selection: Selection): Described | null {
  switch (selection.kind) {
    case 'op': {
      const operation = model.byIndex.get(selection.index);
      return operation === undefined ? null : describeOperation(model, operation);
    }
    case 'fault': {
      const { index, band } = selection;
      const [first, ...others] = model.bands.filter((one, at) => one.index === index && (band ?? at) === at);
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

function describeOperation(model: Model, operation: Operation): Described {
  const { index, completedAt, invokedAt, node, outcome, key } = operation;
  const { trial, anomalies } = model.page;
  const at = ended(operation);
  const scale = tellingApart(model.scale, invokedAt, at);
  const facts: Fact[] = [
    ['outcome', OUTCOMES[outcome]],
    ['answer', outcome === 'ok' && (isRead(operation) || operation.result !== null) && value(operation.result)],
    ['error', operation.error],
    ['began', moment(invokedAt, scale)],
    ['ended', completedAt === null ? 'the client received no answer' : moment(completedAt, scale)],
    ['took', completedAt !== null && !trial.timeless && gap(completedAt - invokedAt, model.scale)],
    ['node', whereWords(model.spans, operation)],
    ['in the file', placeOf(model, operation)],
    ['in the order', inOrder(model, operation)],
    ['part of', anomalies.find((anomaly) => anomaly.core.includes(index))?.title],
  ];
  const title = `${client(operation, trial.notation)}: ${asked(operation)}`;
  return { title, facts, raw: operation, node, since: invokedAt, at, key };
}

function inOrder(model: Model, operation: Operation): string | null {
  const order = orderOf(model, operation.key);
  if (order === null) return null;
  const { steps, states, stuck } = order;
  if (operation === stuck)
    return `it fits nowhere; the longest order has ${plural(steps.length, 'step')} and ends in the state ${states.at(-1)}`;
  const step = steps.findIndex((one) => one.operation === operation);
  if (step < 0) return null;
  const before = states[step];
  const after = states[step + 1];
  const change = before === after ? `stays ${after}` : `changes from ${before} to ${after}`;
  return `step ${count(step + 1)} of ${count(steps.length)}; the state ${change}`;
}

function describeFault({ scale, end }: Model, first: PageFault, others: readonly PageFault[]): Described {
  const all = [first, ...others];
  const when = ({ startedAt, endedAt }: PageFault): string =>
    endedAt === null ? `from ${moment(startedAt, scale)} to the end` : stretch(startedAt, endedAt, scale);
  const isOne = others.length === 0;
  const times: Fact[] = isOne
    ? [
        ['time', when(first)],
        ['lasted', duration((first.endedAt ?? end) - first.startedAt)],
      ]
    : all.slice(0, PERIODS_MAX).map((one, i) => [`period ${i + 1}`, `${one.words}, ${when(one)}`]);
  const effect = all.every(showsNoEffect) ? '✗ none was seen' : 'not known: it was still active when the record ended';
  const facts: Fact[] = [
    ['nodes', listed([...new Set(all.flatMap(({ targets }) => targets))])],
    ...times,
    ['and', all.length > PERIODS_MAX && `${count(all.length - PERIODS_MAX)} more`],
    ['effect', all.some(({ bit }) => bit) ? '✓ it took effect' : effect],
  ];
  return {
    title: isOne
      ? first.words
      : `${listed([...new Set(all.map(({ kind }) => kind))])}: ${plural(all.length, 'period')}`,
    facts,
    raw: { asked: first.asked, effect: first.effect },
    node: first.targets[0] ?? null,
    since: first.startedAt,
    at: first.startedAt,
    key: null,
  };
}

function describeNode(model: Model, node: string, at: number): Described {
  const events = model.events.get(node) ?? [];
  const past = events.slice(
    0,
    countLeading(events, (event) => event.at <= at),
  );
  const state = nodeStateAt(model.spans, node, at);
  const status = past.findLast((event) => event.kind === 'status' && event.commitIndex !== null);
  const known = status?.commitIndex === 0 ? undefined : status;
  const offset = Math.round(
    offsetAt(Object.hasOwn(model.page.clocks, node) ? (model.page.clocks[node] ?? []) : [], at) ?? 0,
  );
  const facts: Fact[] = [
    ['at', moment(at, model.scale)],
    ['state', roleWords(state) || (state === null ? 'not started yet' : 'running')],
    ['committed', known && `up to entry ${known.commitIndex}, as reported ${duration(at - known.at)} earlier`],
    ['applied', typeof known?.appliedIndex === 'number' && `up to entry ${known.appliedIndex}`],
    ['clock', offset !== 0 && `${duration(Math.abs(offset))} ${offset > 0 ? 'ahead' : 'behind'}`],
    ['two leaders', model.atOnce.find((one) => one.from <= at && at < one.to)?.words],
  ];
  return { title: `node ${node}`, facts, raw: past.at(-1) ?? null, node, since: at, at, key: null };
}

function describeMessage(model: Model, message: MessageRecord): Described {
  const { id, type, from, to, term, sentAt, arrivedAt } = message;
  const content = field(message.detail, 'message');
  const scale = tellingApart(model.scale, sentAt, arrivedAt ?? sentAt);
  const facts: Fact[] = [
    ['content', content !== null && JSON.stringify(content)],
    ['term', content === null && term > 0 && String(term)],
    ['sent', moment(sentAt, scale)],
    arrivedAt === null ? ['outcome', fateOf(message)] : ['arrived', moment(arrivedAt, scale)],
    ['took', arrivedAt !== null && duration(arrivedAt - sentAt)],
    ['duplicated', model.messages.some((one) => one !== message && one.id === id) && 'it arrived more than once'],
  ];
  return {
    title: `${type}, ${from} → ${to}`,
    facts,
    raw: message,
    node: to,
    since: sentAt,
    at: arrivedAt ?? sentAt,
    key: null,
  };
}
