/** Event types, outcomes and function names, with the synonyms that histories use for them. */

import type { Json, OperationOutcome } from '../../operation.ts';
import { decodeEdnString } from '../syntax/value-reader.ts';
import { meansAbsent } from './absence.ts';

export type EventType = 'invoke' | 'ok' | 'fail' | 'info';

/** Builds a map from each synonym to its canonical name. */
const buildSynonymMap = <Name extends string>(words: { readonly [name in Name]: string }): ReadonlyMap<string, Name> =>
  new Map(Object.entries<string>(words).flatMap(([name, all]) => all.split(' ').map((word) => [word, name as Name])));

/**
 * Other programs' words for Jepsen's event types. "failed" maps to info, because the operation may still have taken
 * effect.
 */
export const TYPES = buildSynonymMap<EventType>({
  invoke: 'invoke invoked invocation call begin start started request req sent',
  ok: 'ok return returned response complete completed success succeeded successful done end ended finish finished resp reply replied received committed acked acknowledged yes true t',
  fail: 'fail',
  info: 'info error failed failure timeout timedout unknown indeterminate no false f',
});
/** Fast path for the spellings that nearly all files use. */
const USUAL_TYPES = new Map([...TYPES, ...[...TYPES].map(([word, type]) => [`:${word}`, type] as const)]);
const FAILURE_WORD =
  /err|fail|time|exception|refused|reset|closed|abort|cancel|unavailable|lost|unknown|conflict|retry|dead/;

/** Normalises a word's Unicode form, case, and surrounding whitespace and punctuation. */
const normaliseWord = (word: string): string =>
  word
    .normalize('NFKC')
    .trim()
    .toLowerCase()
    .replace(/^:|[.:]$/g, '');

export const isYes = (value: Json | undefined): boolean =>
  typeof value === 'boolean' ? value : /^(?:true|t|yes|y|1)$/i.test(String(value));
/** Also true of an empty field and of placeholders such as "-" and "nil", unlike in `parseBoolean`. */
export const isNo = (value: Json): boolean => /^(?:|-|0|none|nil|null|no|n|false|f)$/i.test(String(value));
export const isNoError = (error: Json): boolean => !error || isNo(error) || /^ok$/i.test(String(error));

/**
 * Whether a field such as `timeout` signals a failure. A duration, or any number except 1, may just be the configured
 * limit.
 */
export const saysFailed = (value: Json | undefined): boolean =>
  isYes(value) || (typeof value === 'string' && FAILURE_WORD.test(value.toLowerCase()));

/** Whether a result is one of the few words that any tool uses as a status, such as "ok", "failed" or "timeout". */
export const isGenericStatus = (result: Json | undefined): boolean =>
  typeof result === 'string' && /^(?:(?:ok|success|succeeded)$|(?:fail|failed|failure|error|timeout)\b)/i.test(result);

/** How status words begin or end. It keeps values such as "yes" or "end" from being parsed as outcomes. */
const STATUS_START =
  /^(?::|err|no|key|un|in|time|fail|cas|conn|context|deadline|[a-z]+(?:ed|ful|ous|match|flict)$|ok$|done$|maybe$)/i;

/**
 * Whether a result reads as an outcome: a generic status, or a store's own word such as "stored" or "ErrNoKey". It may
 * still be data, if a client wrote it.
 */
export const isOutcomeWord = (result: Json): boolean =>
  typeof result === 'string' &&
  (result === 'OK' || isGenericStatus(result) || (STATUS_START.test(result) && parseOutcome(result) !== undefined));

/** Whether a logger may write this into a field that is not used. */
export const isBlank = (value: Json = null): boolean => value === null || value === '' || value === 0;

/** Undefined for anything that is neither a yes nor a no. */
export function parseBoolean(value: Json = null): boolean | undefined {
  if (value === null || typeof value === 'boolean') return value ?? undefined;
  return isYes(value) ? true : /^(?:false|f|no|n|0)$/i.test(String(value)) ? false : undefined;
}

export function parseEventType(value: Json | undefined): EventType | null {
  if (typeof value !== 'string') return null;
  if (value === ':invoke' || value === 'invoke') return 'invoke';
  if (value === ':ok' || value === 'ok') return 'ok';
  return USUAL_TYPES.get(value) ?? TYPES.get(normaliseWord(value)) ?? null;
}

export const EXPECTED_OUTCOME = '"ok", "fail" or "info"';

/** An outcome, or "absent" for "not found". */
export type ReportedOutcome = OperationOutcome | 'absent';

/**
 * Status words that are not event types. A JavaScript Promise may be rejected by a timeout, so "rejected" is
 * indeterminate.
 */
export const STATUSES = buildSynonymMap<OperationOutcome>({
  ok: 'applied stored written created updated deleted swapped found fulfilled noerror errnone',
  fail: 'mismatch casmismatch errmismatch comparefailed conditionfailed preconditionfailed notapplied notswapped',
  info: 'rejected denied declined uncertain ambiguous maybe indoubt pending incomplete notleader wrongleader noleader',
});
/** Errors and HTTP statuses which mean that the request got no definite reply: timeouts, network errors, no leader. */
const NO_ANSWER =
  /time.?out|timed.?out|deadline|conn|socket|network|host|pipe|\beof\b|unavailable|unreachable|leader|quorum|cancel|^\W*(?:info|unknown|indeterminate|uncertain|ambiguous|(?:err)?maybe|pending|3\d\d|408|499|5\d\d)\b/i;

/**
 * Whether an error is known to mean either "no reply" or a definite outcome. False for "ErrGone", which might mean "not
 * found".
 */
export const isUnderstoodError = (text: string): boolean =>
  NO_ANSWER.test(text) || (parseOutcome(text) ?? 'info') !== 'info';

const CACHE_SIZE_MAX = 1000;
const outcomeCache = new Map<Json, ReportedOutcome | undefined>();

/** Derives an operation's outcome from a word or an HTTP status. Undefined for an unrecognised word. */
export function parseOutcome(word: Json): ReportedOutcome | undefined {
  if (word === 'ok' || word === 'OK') return 'ok';
  if (outcomeCache.size === CACHE_SIZE_MAX) outcomeCache.clear();
  if (!outcomeCache.has(word)) outcomeCache.set(word, parseOutcomeText(String(word)));
  return outcomeCache.get(word);
}

/**
 * The first rule that applies decides:
 * 1. 404, or a text such as "key not found", is 'absent'.
 * 2. Any other HTTP status goes by its number.
 * 3. A word in TYPES or STATUSES has the outcome listed there, unless that is 'invoke'.
 * 4. A text that contains a FAILURE_WORD is 'info'.
 */
function parseOutcomeText(word: string): ReportedOutcome | undefined {
  const text = normaliseWord(word);
  const status = Number(/^(?:http[/\d.]* )?([2-5]\d\d)\b/.exec(text)?.[1] ?? 0);
  if (status === 404 || meansAbsent(word)) return 'absent';
  // Only a 4xx is a definite failure, except for 408 (timeout) and 499 (the client closed the connection).
  if (status > 0) return status < 300 ? 'ok' : status < 400 || status >= 499 || status === 408 ? 'info' : 'fail';
  const type = parseEventType(text) ?? STATUSES.get(text.replace(/[ _-]/g, ''));
  return type !== undefined && type !== 'invoke' ? type : FAILURE_WORD.test(text) ? 'info' : undefined;
}

/** Maps synonyms to the function names that the models use. */
export const FUNCTIONS = buildSynonymMap({
  read: 'read load',
  write: 'write store set',
  cas: 'cas compare-and-set compareandset compare-and-swap compareandswap compare_and_set compare_and_swap',
  inc: 'inc increment incr',
  dec: 'dec decrement decr',
  enqueue: 'enqueue enq offer',
  dequeue: 'dequeue deq poll',
  acquire: 'acquire lock',
  release: 'release unlock',
  ...{ get: 'get', put: 'put', append: 'append', delete: 'delete del', add: 'add' },
});

/** A function's name without its syntax, so that :read, "read" and read are the same. */
export const bareName = (f: string): string => (/^[:']/.test(f) ? f.slice(1) : decodeEdnString(f));

export const standardFunctionName = (bare: string): string =>
  FUNCTIONS.get(bare) ?? FUNCTIONS.get(normaliseWord(bare)) ?? bare;

/** Converts a numeric string to a process number. Undefined if there is no client. */
export function parseClientId(client: Json | undefined): Json | undefined {
  return typeof client === 'string' && /^[\d０-９]{1,15}$/.test(client)
    ? Number(client.normalize('NFKC'))
    : (client ?? undefined);
}
