/**
 * Before a violation is told of a history that others recorded, it is judged again as it may also be meant: with other first values,
 * with numbers and texts alike, as a queue without an order. If one of these explains it, its owner must know.
 */

import { sameJson } from '../history/formats/same-json.ts';
import type { Json, Operation } from '../history/operation.ts';
import { COLLECTION_ORDER_NOTE } from './collection-models.ts';
import { COLLECTIONS, type FirstValues, likelyFirstValues, openingWith } from './first-values.ts';
import { DEFAULT_TIME_MS, judge } from './judge.ts';
import type { JudgeOptions } from './judge-options.ts';
import { OFFERED_MODELS } from './models.ts';
import type { Verdict } from './verdict.ts';

/** Each other reading takes no longer, and all of them what the verdict left of the time. */
const READING_MS = 5000;
const SHOWN_MAX = 5;

/** What else would explain a violation, one sentence each. */
export async function otherReadings(
  operations: readonly Operation[],
  verdict: Verdict,
  options: JudgeOptions,
  initialGiven: boolean,
): Promise<string[]> {
  const model = OFFERED_MODELS.find(({ name }) => name === verdict.model);
  if (model === undefined || model.name === 'bank') return [];
  // What transactions found was there before, or was written otherwise, only if nobody wrote it.
  if (verdict.isolation?.anomalies.every(({ name }) => name !== 'garbage-read')) return [];
  const until = performance.now() + (options.timeMs ?? DEFAULT_TIME_MS) - verdict.statistics.ms;
  const passes = async (read: readonly Operation[], other: JudgeOptions = {}): Promise<boolean> => {
    const timeMs = Math.min(READING_MS, until - performance.now());
    if (timeMs <= 0) return false;
    // That reading of nil is tried only after a confirmed violation.
    const onlyPass = options.nilReads !== 'any if 0 at first';
    return (await judge(read, { ...options, model: model.name, timeMs, onlyPass, ...other })).outcome === 'pass';
  };
  if (!initialGiven) {
    const values = likelyFirstValues(operations, model);
    const lists = [...values.values()];
    const [one = null] = lists[0] ?? [];
    const isOne = lists.length > 0 && lists.every((list) => list.length === 1 && sameJson(list[0] as Json, one));
    if (
      isOne &&
      !COLLECTIONS.has(model.name) &&
      typeof one !== 'object' &&
      (await passes(operations, { initial: one }))
    )
      return [heldAtFirst(values, model.name, one)];
    const opening = openingWith(values, model, operations);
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
  if (model.name === 'queue' && (await passes(operations, { model: 'unordered-queue' })))
    return [COLLECTION_ORDER_NOTE];
  return [];
}

/** "x did not hold 130 at first", with the flag that says that it did: `one` if that is one value for all. */
function heldAtFirst(values: FirstValues, model: string, one: Json): string {
  const shown = [...values].slice(0, SHOWN_MAX).map(([key, list]) => {
    const held = list.slice(0, SHOWN_MAX).map((value) => JSON.stringify(value));
    return `${key === null ? `the ${model.replace('cas-', '')}` : key} did not hold ${held.join(', ')}${list.length > SHOWN_MAX ? ', …' : ''}`;
  });
  const told = `a violation only if ${shown.join(' or ')}${values.size > SHOWN_MAX ? ', …' : ''} before the test`;
  if (COLLECTIONS.has(model)) return `${told}: was the store emptied?`;
  const flag = one ?? Object.fromEntries([...values].map(([key, [value = null]]) => [key, value]));
  return `${told}; if so, say it: --initial ${quoted(JSON.stringify(flag))}`;
}

/** As a shell takes it. */
const quoted = (json: string): string => (/^[\w.-]+$/.test(json) ? json : `'${json.replaceAll("'", "'\\''")}'`);

/** The history with numbers in place of texts that print one; null if none was written as the one and read as the other. */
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
