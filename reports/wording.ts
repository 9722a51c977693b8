/** Formats numbers, values and operations, so that they read the same in every part of a report and on the terminal. */

import type { Anomaly } from '../checker/verdict.ts';
import { operationTraitsOf } from '../history/declarations/built-in.ts';
import { type KeyEntry, listEntries } from '../history/declarations/key-reads.ts';
import { type KeyRange, limitOf, rangeOf } from '../history/declarations/keys-and-values.ts';
import {
  actsOn,
  declaresRole,
  isCompareAndSet,
  isDelete,
  isPlainRead,
  isPlainWrite,
  isReadStep,
  isTransaction,
  stepNameOf,
} from '../history/declarations/questions.ts';
import { isWatch, startRevisionOf } from '../history/declarations/watches.ts';
import { type Notation, replaceProcessMentions } from '../history/notation.ts';
import { isFinalRead, isRecord, type Json, type Operation } from '../history/operation.ts';
import { escapeInvisible } from '../runtime/escape-invisible.ts';
import { formatCount, joinWithAnd, truncate, VALUE_CHARACTERS_MAX } from '../runtime/text.ts';
import { formatWatchLabel } from './watch-label.ts';

/** Character limits for lists of keys and of transaction steps. Items beyond the limit are only counted. */
const KEYS_CHARACTERS_MAX = 40;
const STEPS_CHARACTERS_MAX = 72;
const BAR_CHARACTERS_MAX = 30;

/** Maximum characters in a proof step. Nobody reads a step that lists dozens of operations. */
export const PROOF_STEP_CHARACTERS_MAX = 480;

const NUMBERS = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];

/** Spells out numbers below ten, and uses digits for the rest. */
export function spellNumber(value: number): string {
  return NUMBERS[value] ?? formatCount(value);
}

/**
 * Formats a value as shortened JSON for use in a sentence. Hidden characters are escaped, and null becomes "nothing".
 */
export function formatValue(recorded: Json): string {
  if (recorded === null) return 'nothing';
  // Quote numeric strings, because they do not behave like numbers: "10" sorts before "9".
  const isPlain = typeof recorded === 'string' && /^[\w.:-]+$/.test(recorded) && !/^-?\d+(\.\d+)?$/.test(recorded);
  return truncate(isPlain ? recorded : JSON.stringify(recorded).replace(OMITTED_FIELDS, ELLIPSIS));
}

/** An answer as JSON, except that an absent value has the name that it has everywhere else. */
export const formatResultJson = (result: Json): string =>
  result === null ? formatValue(result) : JSON.stringify(result);

/** Shortens a text by cutting out its middle, for when both ends matter. */
export function truncateMiddle(text: string, max: number): string {
  const shown = escapeInvisible(text).replace(/\n/g, '\\n');
  if (shown.length <= max) return shown;
  const tail = Math.floor(max / 3);
  return `${[...shown].slice(0, max - tail - 3).join('')} … ${[...shown].slice(-tail).join('')}`;
}

function asPair(recorded: Json): readonly [Json, Json] | null {
  return Array.isArray(recorded) && recorded.length === 2 ? [recorded[0] ?? null, recorded[1] ?? null] : null;
}

/** A key's name in running text; null means the whole history. A blank name is quoted to make it visible. */
export function formatKeyName(key: string | null): string {
  if (key === null) return 'the whole history';
  return key.trim() === '' ? truncate(`“${key}”`, 32) : truncate(key, 32);
}

/** Like `formatKeyName`, but puts "key" before a numeric name so that it is not mistaken for a value. */
export function describeKey(key: string | null): string {
  return key !== null && /^[-+]?\d[\d.]*$/.test(key) ? `key ${formatKeyName(key)}` : formatKeyName(key);
}

/**
 * Keeps as many items as fit in `max` characters, but at least one. The rest are replaced by a count such as "12 more".
 */
function limitItems(items: readonly string[], max: number): readonly string[] {
  let shown = items.length;
  while (shown > 1 && items.slice(0, shown).join(', ').length > max) shown--;
  return shown === items.length ? items : [...items.slice(0, shown), `${items.length - shown} more`];
}

/**
 * Turns the checker's comma-separated name for a group of keys into a phrase: "keys account-0, account-1 and 12 more".
 */
export function formatKeyList(joined: string): string {
  const names = joined.split(', ').map(formatKeyName);
  return `keys ${joinWithAnd(limitItems(names, KEYS_CHARACTERS_MAX))}`;
}

/**
 * Formats each step of a transaction with its result, e.g. "w x 1" or "get y → 2". Returns null for other operations.
 */
function formatTransactionSteps(
  { f, value: argument, outcome, result }: Operation,
  withResults: boolean,
): readonly string[] | null {
  if (!isTransaction({ f }) || !Array.isArray(argument) || argument.length === 0) return null;
  const steps: string[] = [];
  for (const [i, step] of argument.entries()) {
    if (!Array.isArray(step) || typeof step[0] !== 'string' || step.length < 2) return null;
    const [, key = null, ...rest] = step;
    const name = stepNameOf(step);
    const reads = isReadStep(step);
    const request = [name, formatShortValue(key), ...(reads ? [] : rest.map(formatShortValue))].join(' ');
    const answer = withResults && outcome === 'ok' && Array.isArray(result) ? (result[i] ?? null) : undefined;
    // If the result echoes the steps, the value read is in the argument's position.
    const found = Array.isArray(answer) && stepNameOf(answer) === name ? (answer[2] ?? null) : answer;
    steps.push(
      reads && found !== undefined
        ? `${request} → ${truncate(formatListExcerpt(found) ?? formatValue(found), 20)}`
        : request,
    );
  }
  return steps;
}

/** Placeholder for omitted list elements. For omitted fields, it is both the name and the value of a field. */
export const ELLIPSIS = '…';

const OMITTED_FIELDS = /"…":"…"/g;

/** Formats a shortened list, e.g. "[… 5, 6]". Returns null for any other value. */
function formatListExcerpt(found: Json): string | null {
  if (!Array.isArray(found) || !found.includes(ELLIPSIS)) return null;
  const elements = found.map((element) => (element === ELLIPSIS ? ELLIPSIS : formatShortValue(element as Json)));
  return `[${elements.join(', ').replace('…, ', '… ').replace(', …', ' …')}]`;
}

/** Returns the noun for a type of operation, e.g. "read" or "compare-and-set". */
export function operationNounOf(f: string): string {
  return operationTraitsOf({ f }).noun ?? truncate(f, 24);
}

/**
 * Describes a request without its client or time: "read of k7", "write of 15 to k7", "compare-and-set 3→4 on k7",
 * "enqueue of 5", "dequeue". A history without keys acts on a single object, which needs no name.
 */
export function describeRequest(operation: Operation): string {
  const { f, key, value: argument } = operation;
  const of = key === null ? '' : ` of ${describeKey(key)}`;
  const noun = operationNounOf(f);
  if (isPlainRead(operation) || isDelete(operation)) return `${noun}${of}`;
  if (isPlainWrite(operation) || actsOn(operation, 'text'))
    return `${noun} of ${formatValue(argument)}${key === null ? '' : ` to ${describeKey(key)}`}`;
  if (isWatch(operation) && Array.isArray(argument)) return `${noun} after revision ${startRevisionOf(operation)}`;
  const range = rangeOf(operation);
  if (range !== null) return `${noun}${of} ${describeRangeEnd(operation, range)}`;
  const on = key === null ? '' : ` on ${describeKey(key)}`;
  const cas = isCompareAndSet(operation) ? asPair(argument) : null;
  if (cas !== null) return `${noun} ${formatValue(cas[0])}→${formatValue(cas[1])}${on}`;
  const steps = formatTransactionSteps(operation, false);
  if (steps !== null) return `${noun} (${limitItems(steps, STEPS_CHARACTERS_MAX).join('; ')})`;
  // A lock operation's argument is the holder, not the thing locked.
  const argumentPhrase =
    argument === null ? '' : ` ${actsOn(operation, 'lock') ? 'for' : 'of'} ${formatValue(argument)}`;
  return `${noun}${argumentPhrase}${on}`;
}

function describeRangeEnd(operation: Operation, { to }: KeyRange): string {
  const limit = limitOf(operation);
  return `up to ${to === null ? 'the last key' : describeKey(to)}${limit === null ? '' : ` with a limit of ${limit}`}`;
}

/** Whether the operation is called for its result, as a read or a dequeue is. */
const returnsValue = declaresRole('reads', 'asks', 'takes', 'issues');

/** Returns a short label for an operation's bar, e.g. "read → 12", "cas 3→4 ✗" or "write 7 ?". */
export function formatOperationLabel(operation: Operation): string {
  if (isWatch(operation) && rangeOf(operation) !== null) return formatWatchLabel(operation);
  const cas = isCompareAndSet(operation) ? asPair(operation.value) : null;
  // Bars are short, so keep the abbreviation. The caption explains "cas".
  let text =
    isCompareAndSet(operation) || isTransaction(operation) ? operation.f : truncate(operationNounOf(operation.f), 16);
  const steps = formatTransactionSteps(operation, true);
  const range = rangeOf(operation);
  if (cas !== null) text += ` ${cas.map(formatShortValue).join('→')}`;
  else if (steps !== null) text += ` ${limitItems(steps, BAR_CHARACTERS_MAX).join('; ')}`;
  else if (range !== null) text += ` ${describeRangeEnd(operation, range)}`;
  else if (isFinalRead(operation)) text = `final ${text}`;
  else if (operation.value !== null) text += ` ${formatShortValue(operation.value)}`;
  if (operation.outcome === 'fail') return `${text} ✗`;
  if (operation.outcome === 'info') return `${text} ?`;
  const { value, result } = operation;
  // An empty result is an answer too, unless the history stores the answer in the argument field.
  const hasAnswer = isPlainRead(operation) || (returnsValue(operation) && (result !== null || value === null));
  const isMereAcknowledgement = result === null || result === value || result === true;
  const isSimpleOperation = steps === null && cas === null;
  const entries = listEntries(operation);
  if (entries !== null) return `${text} → ${formatEntries(entries, BAR_CHARACTERS_MAX)}`;
  if (hasAnswer || (isSimpleOperation && !isMereAcknowledgement)) text += ` → ${formatShortValue(result)}`;
  return text;
}

/** The answer for many keys: "k1-a: 5, k1-c: 7". */
export function formatEntries(entries: readonly KeyEntry[], max = STEPS_CHARACTERS_MAX): string {
  const items = entries.map(([key, value]) => `${formatKeyName(key)}: ${formatShortValue(value)}`);
  return items.length === 0 ? 'nothing' : limitItems(items, max).join(', ');
}

/** Such a value is shown whole where it fits, because each of its few fields matters. */
export const isSmallRecord = (recorded: Json): boolean =>
  isRecord(recorded) && JSON.stringify(recorded).length <= VALUE_CHARACTERS_MAX;

function formatShortValue(recorded: Json): string {
  return isSmallRecord(recorded) ? formatValue(recorded) : truncate(formatValue(recorded), 20);
}

/** A client's name in its file, or else its process number. A client gets a new number after each unknown outcome. */
export function clientNameOf(process: number, notation?: Notation): string {
  return truncate(notation?.clients?.[process] ?? String(process));
}

/** "client 3", "client ann", or "a client" if the file names none. */
export function formatClient({ process }: Pick<Operation, 'process'>, notation?: Notation): string {
  return notation?.anonymous ? 'a client' : `client ${clientNameOf(process, notation)}`;
}

/** What the `describe` of a user's model calls an operation of the anomaly's core. */
export const findDescription = ({ facts }: Anomaly, { index }: Operation): string | undefined =>
  facts.descriptions?.find(({ operation }) => operation === index)?.text || undefined;

/** Returns the letter for a core's n-th operation, counting from 0: "A", "B", …, "Z", "AA". */
export function letterOf(n: number): string {
  const last = String.fromCharCode(65 + (n % 26));
  return n < 26 ? last : letterOf(Math.floor(n / 26) - 1) + last;
}

/** Capitalises the first letter, except in a name such as n1, or in that of one of the `nodes`. */
export function capitalize(text: string, nodes: readonly string[] = []): string {
  const [firstWord = ''] = /^[\w-]*/.exec(text) ?? [];
  if (/\d/.test(firstWord) || nodes.includes(firstWord)) return text;
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

/** Replaces the checker's term "process 3" with the page's term "client 3". */
export function nameProcessesAsClients(text: string, notation?: Notation): string {
  return replaceProcessMentions(
    text,
    (process, isFirst) => `${isFirst ? 'Client' : 'client'} ${clientNameOf(process, notation)}`,
  );
}
