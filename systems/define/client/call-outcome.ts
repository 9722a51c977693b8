/**
 * Turns what a method of a user's client returned or threw into a Jepsen-style outcome: `ok`, `fail` (it did not take
 * effect) or `info` (indeterminate). System files and the library's `record()` both use it.
 */

import { isCompareAndSet, reportsFoundValue, storesValue } from '../../../history/declarations/questions.ts';
import type { Completion, Json } from '../../../history/operation.ts';
import { because, ReasonError } from '../../../history/reasons/reason.ts';
import { isResponse, messageOf } from '../../../runtime/user-code/user-results.ts';
import type { ClientAnswer } from '../../running-system.ts';
import type { TextBody } from './text-values.ts';

/** A client returned an invalid result: a mistake in the user's code, not in the system. */
export class NonsenseError extends ReasonError {
  override readonly name = 'NonsenseError';
}

export interface CallOutcome extends Completion, Pick<ClientAnswer, 'nullFor'> {
  readonly thrown?: unknown;
  /** What the result was parsed from, if it may be meant as text. */
  readonly body?: TextBody;
}

/**
 * Never throws. Only the body of an HTTP response is awaited; any other answer is copied at once, before its owner can
 * change it.
 */
export function outcomeOfCall(
  f: string,
  answer: unknown,
  isNodeDown = () => false,
): CallOutcome | Promise<CallOutcome> {
  return isResponse(answer)
    ? outcomeOfResponse(f, answer, isNodeDown).catch(outcomeOfError)
    : outcomeOfValue(f, answer);
}

/**
 * For a delete whose result is not judged. "No such key" is a success, and a driver's own result object is no mistake.
 */
export async function outcomeOfDelete(answer: unknown): Promise<CallOutcome> {
  if (answer instanceof Error) return outcomeOfError(answer);
  if (isResponse(answer)) return answer.status === 404 ? drainNotFound(answer) : outcomeOfCall('delete', answer);
  // Other HTTP libraries than fetch have responses of their own.
  const { status, statusCode = status } = Object(answer);
  if (statusCode === 404) return NOT_FOUND;
  if (statusCode >= 400) return outcomeOfError(new Error(`HTTP ${statusCode}`));
  const isInstance = typeof answer === 'object' && answer?.constructor !== Object;
  if (isInstance || statusCode >= 200) return outcomeOfValue('delete', null);
  const outcome = outcomeOfValue('delete', typeof answer === 'bigint' ? Number(answer) : answer);
  return outcome.outcome === 'ok' || typeof answer === 'function' ? outcome : outcomeOfValue('delete', null);
}

const NOT_FOUND: CallOutcome = { outcome: 'ok', result: null, error: null, nullFor: 'HTTP 404' };
const drainNotFound = (response: Response): Promise<CallOutcome> => response.text().then(() => NOT_FOUND);

/** A call that threw may still have taken effect, unless it threw NotDone. */
export function outcomeOfError(thrown: unknown): CallOutcome {
  return { outcome: isNotDone(thrown) ? 'fail' : 'info', result: null, error: messageOf(thrown), thrown };
}

async function outcomeOfResponse(f: string, response: Response, isNodeDown: () => boolean): Promise<CallOutcome> {
  if (response.status === 404 && reportsFoundValue({ f })) return drainNotFound(response);
  const text = await readSuccessText(response);
  // The status alone acknowledges a write.
  if (!storesValue({ f }) && mayBeCutOff(response, text) && isNodeDown())
    throw new Error('the node crashed while it answered, and the response has no Content-Length');
  const contentType = response.headers.get('content-type') ?? '';
  const outcome = outcomeOfValue(f, parseJsonOrText(text));
  if (outcome.outcome !== 'ok' || contentType.includes('json')) return outcome;
  return { ...outcome, body: { text, claimsText: contentType.startsWith('text/') } };
}

/** A body without a stated length ends when its connection does, so `fetch` takes a part of it for the whole. */
function mayBeCutOff({ status, headers }: Response, text: string): boolean {
  if (status === 204 || headers.has('content-length') || headers.has('transfer-encoding')) return false;
  return text === '' || parseJsonOrText(text) === text;
}

function outcomeOfValue(f: string, value: unknown): CallOutcome {
  try {
    const result = toStrictJson(value, `client.${f}`);
    if (isCompareAndSet({ f }) && typeof result !== 'boolean')
      throw new NonsenseError(because('cas-not-boolean', { answer: describeValue(result) }));
    return {
      outcome: 'ok',
      result,
      error: null,
      ...(value === undefined && reportsFoundValue({ f }) && { nullFor: 'undefined' }),
    };
  } catch (error) {
    return outcomeOfError(error);
  }
}

export async function readResponseBody(response: Response): Promise<Json> {
  return parseJsonOrText(await readSuccessText(response));
}

async function readSuccessText(response: Response): Promise<string> {
  const text = await response.text();
  if (!response.ok) throw new Error(`HTTP ${response.status}: ${text.slice(0, 200)}`);
  return text;
}

function parseJsonOrText(text: string): Json {
  if (text === '') return null;
  try {
    const value: Json = JSON.parse(text);
    // A hexadecimal id such as 12e4567 is no number.
    return typeof value === 'number' && !Number.isFinite(value) ? text : value;
  } catch {
    return text;
  }
}

/** Checks the name, because a system file may use its own copy of Ordeal. */
export function isNotDone(error: unknown): boolean {
  return error instanceof Error && error.name === 'NotDone';
}

/** Throws NonsenseError for a value that JSON cannot represent, since it would be recorded as something else. */
export function toStrictJson(value: unknown, source: string): Json {
  switch (typeof value) {
    case 'undefined':
      return null;
    case 'string':
    case 'boolean':
      return value;
    case 'bigint':
      // A smaller one would reach the model as a number, which equals no BigInt.
      if (!Number.isSafeInteger(Number(value))) return `${value}N`;
      break;
    case 'number':
      if (Number.isFinite(value)) return value;
      break;
    case 'object': {
      if (value === null) return null;
      if (Array.isArray(value)) return value.map((item) => toStrictJson(item, source));
      const prototype: unknown = Object.getPrototypeOf(value);
      if (prototype === Object.prototype || prototype === null)
        return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, toStrictJson(item, source)]));
    }
  }
  throw new NonsenseError(because('answer-not-json', { name: source, answer: describeValue(value) }));
}

function describeValue(value: unknown): string {
  if (typeof value === 'object' && value !== null && !Array.isArray(value))
    return `an object of the class ${value.constructor?.name ?? 'Object'}`;
  if (typeof value === 'bigint') return `the bigint ${value} (below 2^53, return Number(x))`;
  return typeof value === 'function' ? 'a function' : String(value);
}
