/**
 * Before reporting a violation in a third-party history, checks other interpretations: different initial values, numeric strings as
 * numbers, or a weaker promise. The user needs to know if the history passes under one of them.
 */

import type { ReadHistory } from '../../history/files/read-history.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import { judge } from '../judge.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from '../judge-options.ts';
import { tellsSomething } from '../linearizability.ts';
import { COLLECTION_ORDER_NOTE } from '../models/collections.ts';
import { COLLECTIONS, type FirstValues, likelyFirstValues, openingWith } from '../models/first-values.ts';
import { OFFERED_MODELS } from '../models/registry.ts';
import { CONVERGENCE_MODELS } from '../models/whole/convergence.ts';
import { clientsLeftOut } from '../models/whole/final-reads.ts';
import type { Verdict } from '../verdict.ts';

/** The time limit per interpretation. Together they may use only the time left over from the verdict. */
const READING_MS = 5000;
const SHOWN_MAX = 5;

/** The interpretations under which the history passes, one sentence each. */
export async function otherReadings(
  operations: readonly Operation[],
  verdict: Verdict,
  options: JudgeOptions,
  initialGiven: boolean,
): Promise<string[]> {
  const model = OFFERED_MODELS.find(({ name }) => name === verdict.model);
  if (model === undefined) return [];
  // For transactions, another initial value or value type can only explain a read of a value that was never written.
  if (verdict.isolation?.anomalies.every(({ name }) => name !== 'garbage-read')) return [];
  const until = performance.now() + (options.timeMs ?? DEFAULT_TIME_MS) - verdict.statistics.ms;
  const passes = async (read: readonly Operation[], other: JudgeOptions = {}): Promise<boolean> => {
    const timeMs = Math.min(READING_MS, until - performance.now());
    if (timeMs <= 0) return false;
    // "any if 0 at first" applies only after a confirmed violation, and `onlyPass` skips confirmation.
    const onlyPass = options.nilReads !== 'any if 0 at first';
    return (await judge(read, { ...options, model: model.name, timeMs, onlyPass, ...other })).outcome === 'pass';
  };
  if (!initialGiven && model.name !== 'bank') {
    const values = likelyFirstValues(operations, model);
    const lists = [...values.values()];
    const [one = null] = lists[0] ?? [];
    const isOne = lists.length > 0 && lists.every((list) => list.length === 1 && sameJson(list[0] as Json, one));
    const isShared = isOne && !COLLECTIONS.has(model.name) && typeof one !== 'object';
    if (isShared && (await passes(operations, { initial: one }))) return [heldAtFirst(values, model.name, one)];
    // In a history without keys, per-key initial values would only repeat the interpretation that just failed.
    const opening =
      isShared && operations.every(({ key }) => key === null) ? [] : openingWith(values, model, operations);
    const explains =
      verdict.isolation !== undefined
        ? await passes(operations, {
            initial: Object.fromEntries([...values].map(([key, [value = null]]) => [key, value])),
          })
        : opening.length > 0 && (await passes([...opening, ...operations]));
    if (explains) return [heldAtFirst(values, model.name, null)];
  }
  const alike = numbersForTexts(operations);
  if (alike !== null && (await passes(alike.operations)))
    return [
      `a violation only if ${alike.number} and "${alike.number}" differ: it was written as a ${alike.written} and read as a ${alike.written === 'number' ? 'text' : 'number'}`,
    ];
  const hasNilRead = operations.some((one) => !tellsSomething(one));
  for (const [models, other, note] of WEAKER)
    if (
      models.includes(model.name) &&
      (other.nilReads === undefined || hasNilRead) &&
      (await passes(operations, other))
    )
      return [note];
  return [];
}

const eventually = (model: string): string =>
  `a violation only if reads must be up to date; as an eventually consistent store it passes: --model ${model}`;

/** Other tools' defaults, and weaker promises that a store may have meant. */
const WEAKER: readonly (readonly [models: readonly string[], options: JudgeOptions, note: string])[] = [
  [['queue'], { model: 'unordered-queue' }, COLLECTION_ORDER_NOTE],
  [
    ['queue', 'unordered-queue'],
    { model: 'total-queue' },
    'no element was lost; if that is the whole promise, it passes: --model total-queue',
  ],
  [['set'], { model: 'g-set' }, eventually('g-set')],
  [['set'], { model: 'set-full' }, eventually('set-full')],
  [['counter'], { model: 'pn-counter' }, eventually('pn-counter')],
  [
    ['bank'],
    { negativeBalances: true },
    'the total holds; if accounts may be overdrawn, it passes: --negative-balances',
  ],
  [
    ['register', 'cas-register', 'bank'],
    { nilReads: 'any' },
    'a violation only if a read of nil found nothing; if its result is unknown, as in Knossos, it passes: --nil-reads any',
  ],
];

/** What a pass leaves open although a user would take it as checked. */
export async function limitsOfPass(
  { operations, notation }: ReadHistory,
  { model }: Verdict,
  options: JudgeOptions,
): Promise<string[]> {
  if (model === 'bank' && (options.total ?? options.initial) === undefined)
    return ['all reads agree on the total; to find money that was lost before the first read, pass --total'];
  if (CONVERGENCE_MODELS.some(({ name }) => name === model) && !notation?.anonymous) {
    const names = clientsLeftOut(operations).map((process) => `client ${notation?.clients?.[process] ?? process}`);
    const more = names.length > SHOWN_MAX ? ', …' : '';
    return names.length === 0 ? [] : [`there is no final read of ${names.slice(0, SHOWN_MAX).join(', ')}${more}`];
  }
  if (!notation?.traits?.drained || model === 'total-queue') return [];
  const { anomalies } = await judge(operations, { model: 'total-queue', drained: true, timeMs: READING_MS });
  const lost = anomalies.find(({ shape }) => shape === 'never-taken')?.argument[0]?.text;
  return lost === undefined ? [] : [`${lost} If the drain emptied the queue, that is a violation: --model total-queue`];
}

/** Describes the assumed initial values and suggests an --initial flag. `one` is the value shared by all keys, or null. */
function heldAtFirst(values: FirstValues, model: string, one: Json): string {
  const shown = [...values].slice(0, SHOWN_MAX).map(([key, list]) => {
    const held = list.slice(0, SHOWN_MAX).map((value) => JSON.stringify(value));
    return `${key === null ? `the ${model.replace('cas-', '')}` : key} did not hold ${held.join(', ')}${list.length > SHOWN_MAX ? ', …' : ''}`;
  });
  const told = `a violation only if ${shown.join(' or ')}${values.size > SHOWN_MAX ? ', …' : ''} before the test`;
  if (COLLECTIONS.has(model)) return `${told}: was the store emptied?`;
  const flag = one ?? Object.fromEntries([...values].map(([key, [value = null]]) => [key, value]));
  return `${told}; if it did, pass --initial ${quoted(JSON.stringify(flag))}`;
}

/** Quotes JSON for a shell. */
const quoted = (json: string): string => (/^[\w.-]+$/.test(json) ? json : `'${json.replaceAll("'", "'\\''")}'`);

/** Converts numeric strings to numbers. Returns null unless some value was written as one type and read as the other. */
function numbersForTexts(
  operations: readonly Operation[],
): { readonly operations: Operation[]; readonly number: string; readonly written: 'number' | 'text' } | null {
  if (!operations.some(({ value, result }) => hasText(value) || hasText(result))) return null;
  const kinds = new Map<string, Set<string>>();
  const see = (value: Json, where: string): void => {
    if (Array.isArray(value)) for (const item of value as readonly Json[]) see(item, where);
    else if (typeof value === 'number' || typeof value === 'string') {
      const text = String(value);
      if (text !== String(Number(text))) return;
      kinds.set(text, (kinds.get(text) ?? new Set()).add(`${where} ${typeof value}`));
    }
  };
  for (const { value, result, outcome } of operations) {
    see(value, 'asked');
    if (outcome === 'ok') see(result, 'found');
  }
  for (const [number, seen] of kinds)
    for (const [asked, found, written] of [
      ['number', 'string', 'number'],
      ['string', 'number', 'text'],
    ] as const)
      if (seen.has(`asked ${asked}`) && seen.has(`found ${found}`))
        return {
          number,
          written,
          operations: operations.map((one) => ({ ...one, value: numeric(one.value), result: numeric(one.result) })),
        };
  return null;
}

const hasText = (value: Json): boolean => typeof value === 'string' || (Array.isArray(value) && value.some(hasText));

function numeric(value: Json): Json {
  if (Array.isArray(value)) return (value as readonly Json[]).map(numeric);
  return typeof value === 'string' && value === String(Number(value)) ? Number(value) : value;
}
