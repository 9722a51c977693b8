/** Describes isolation anomalies in terms of the data: "process 3 read x without process 2's append of 7". */

import { mentionProcess, type Notation, replaceProcessMentions } from '../../history/notation.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { boundsOf, type IsolationExpectation } from '../expectations.ts';
import {
  type Anomaly,
  type EdgeKind,
  findVersionOrderReads,
  isAtLeast,
  type ProvenEdge,
  type StepReference,
} from '../isolation/src/index.ts';
import { shortJson, stripColon } from '../models/history-model.ts';
import type { IsolationVerdict } from '../verdict.ts';

/** Looks up an example's operation by its index. */
export type OperationAt = (index: number) => Operation | undefined;

/** The maximum number of a cycle's edges that a sentence describes; the rest are only counted. */
const EDGES_TOLD = 4;
/** The maximum number of transactions outside a cycle that a sentence names. */
const NAMES_TOLD = 2;
/** How many list elements to show on each side of the relevant one. */
const NEIGHBOURS = 2;

/** Describes the anomaly in one sentence, without the full stop. `apart` formats a duration. */
export const exampleSentence = (example: Anomaly, at: OperationAt, apart?: (ns: number) => string): string => {
  const words = new Words(example, at);
  const [first, ...others] = example.circle;
  if (first === undefined) return words.ofSteps(example);
  const assumed = words.ofOtherOrders(example);
  return `${circleSentence(first, others, words, at, apart)}${assumed === null ? words.ofConflict(example) : `; ${assumed.text}`}`;
};

const circleSentence = (
  first: ProvenEdge,
  others: readonly ProvenEdge[],
  words: Words,
  at: OperationAt,
  apart?: (ns: number) => string,
): string => {
  const [only] = others;
  if (first.kind === 'rw' && others.length === 1 && only !== undefined && isOfTime(only)) {
    const writer = at(only.from);
    const reader = at(only.to);
    const ns = Math.max(0, (reader?.invokedAt ?? 0) - (writer?.completedAt ?? 0));
    const missed = writer?.process === reader?.process ? words.ownMissed(first) : words.ofEdge(first);
    return `${missed}, acknowledged ${apart === undefined ? '' : `${apart(ns)} `}before`;
  }
  const sawPart = words.ofParts([first, ...others]);
  if (sawPart !== null) return sawPart;
  const joint = first.kind === 'rw' && others.every(({ kind }) => kind !== 'rw') ? 'although' : 'and';
  const told = others.slice(0, EDGES_TOLD - 1).map((edge) => words.ofEdge(edge));
  const more = others.length - told.length;
  return `${words.ofEdge(first)}, ${joint} ${told.join(', and ')}${more > 0 ? `, and so on over ${more} more` : ''}`;
};

/**
 * Adds its sentence to each example, with the clients' names from the file. `operations` may be only those that the
 * examples name.
 */
export const withSentences = (
  examples: readonly Anomaly[],
  operations: readonly Operation[],
  notation?: Notation,
): readonly (Anomaly & { readonly sentence: string })[] => {
  const at: OperationAt = (index) =>
    operations[index]?.index === index ? operations[index] : operations.find((one) => one.index === index);
  const client = (process: number): string => `client ${notation?.clients?.[process] ?? process}`;
  return examples.map((example) => ({
    ...example,
    sentence: `${capital(replaceProcessMentions(exampleSentence(example, at), client))}.`,
  }));
};

/** Describes an acknowledged append that no later read saw. */
export const lostSentence = (
  { read, other, overwrittenBy, of = null, missing = null }: { readonly [fact: string]: Json },
  at: OperationAt,
  apart: (ns: number) => string,
): string => {
  const reader = at(Number(read));
  const writer = at(Number(other ?? overwrittenBy));
  const ns = Math.max(0, (reader?.invokedAt ?? 0) - (writer?.completedAt ?? 0));
  return `${mentionProcess(reader?.process)} read ${keyWords(of)} without the append of ${missing} by ${mentionProcess(writer?.process)}, acknowledged ${apart(ns)} before${other === undefined ? '' : ', and nobody found it later'}`;
};

/** Formats a level's name for a sentence, such as "strict serializability". */
export const levelWords = (level: IsolationExpectation): string =>
  level.replace('serializable', 'serializability').replaceAll('-', ' ');

/**
 * Summarises the levels, as in "snapshot isolation is the strongest level that holds; strict serializability was
 * expected".
 */
export const levelsSentence = ({
  strongest,
  holds,
  broken,
  undecided,
  expected,
}: Pick<IsolationVerdict, 'strongest' | 'holds' | 'broken' | 'undecided' | 'expected'>): string => {
  if (undecided.includes('read-uncommitted'))
    return broken.length > 0
      ? `${broken.map(levelWords).join(' and ')} does not hold; weaker levels are undecided, because values were written more than once`
      : 'no level is decided: values were written more than once, and the search for a serial order gave up';
  const isOpen = (level: IsolationExpectation): boolean => undecided.some((open) => open === level);
  const unknown = expected.filter(
    (level) => isOpen(boundsOf(level).weaker ?? level) || isOpen(boundsOf(level).stronger),
  );
  const mayBeStronger = undecided.some((open) => strongest !== 'none' && isAtLeast(open, strongest));
  const held =
    strongest === 'none'
      ? 'no isolation level holds'
      : `${levelWords(strongest)} is the strongest level that ${mayBeStronger ? 'was proved' : 'holds'}`;
  const [promised, ...more] = expected;
  // `strongest` has no "strong-" or "strong-session-" prefix, so also check that the promised variant holds.
  const isAsExpected =
    promised !== undefined &&
    more.length === 0 &&
    [promised, promised.replace(/^strong-(session-)?/, '')].includes(strongest) &&
    holds.some((level) => isAtLeast(level, boundsOf(promised).stronger));
  const expectation = `; ${expected.map(levelWords).join(' and ')} ${more.length === 0 ? 'was' : 'were'} expected`;
  const limit = `; ${unknown.map(levelWords).join(' and ')} could not be decided within --budget and --memory`;
  return `${held}${isAsExpected ? ', as expected' : expectation}${unknown.length === 0 ? '' : limit}`;
};

/**
 * The steps that an example relies on, each with the relevant value. For a read, that is the value it saw or missed.
 */
export const stepsThatMatter = (
  { name, steps, circle }: Anomaly,
  at: OperationAt,
): readonly (readonly [transaction: number, step: number, value: Json])[] => {
  const valueAt = ({ transaction, step }: StepReference): Json => {
    const operation = at(transaction);
    return (operation === undefined ? undefined : stepsOf(operation)[step]?.[2]) ?? null;
  };
  if (circle.length === 0) {
    const values = steps.map(valueAt);
    const written = values.find((value) => !Array.isArray(value)) ?? null;
    // A lost update also involves the reads that preceded the writes.
    const reads = name !== 'lost-update' ? [] : steps.flatMap((step) => readBefore(step, at));
    return [...reads, ...steps].map(({ transaction, step }) => [transaction, step, written]);
  }
  const onCircle = circle.flatMap(({ kind, from, to, fromStep, toStep }) => {
    if (fromStep === undefined || toStep === undefined) return [];
    const written = valueAt(kind === 'wr' ? { transaction: from, step: fromStep } : { transaction: to, step: toStep });
    const before = kind === 'ww' ? valueAt({ transaction: from, step: fromStep }) : written;
    return [[from, fromStep, before] as const, [to, toStep, written] as const];
  });
  const others = steps.map(({ transaction, step }) => [transaction, step, null] as const);
  const orders = circle.flatMap(({ kind, to, toStep = 0, proof }) =>
    kind === 'ww' && proof !== undefined
      ? [[proof.transaction, proof.step, valueAt({ transaction: to, step: toStep })] as const]
      : [],
  );
  // Where a step is listed twice, the later value counts.
  return [...others, ...orders, ...onCircle];
};

/** Explains why each transaction in a cycle precedes the next. Returns nothing for an anomaly without a cycle. */
export const exampleArgument = (
  example: Anomaly,
  at: OperationAt,
): readonly { readonly text: string; readonly operations: readonly number[] }[] => {
  const words = new Words(example, at);
  if (example.circle.length === 0) return [];
  const edges = example.circle.map((edge) => ({
    text: `${capital(words.ofEdge(edge))}: ${COMES_FIRST[edge.kind]}.`,
    operations: [edge.from, edge.to],
  }));
  const assumed = words.ofOtherOrders(example);
  return assumed === null ? edges : [...edges, { ...assumed, text: `${capital(assumed.text)}.` }];
};

/** The ordering that each kind of edge implies. */
const COMES_FIRST: { readonly [kind in EdgeKind]: string } = {
  rw: 'the read comes before the write',
  wr: 'the write comes before the read',
  ww: 'their transactions took effect in that order',
  process: 'a client runs its transactions in sequence',
  realtime: 'an acknowledged transaction precedes those that begin later',
};

/** The example's transactions in order of appearance, without duplicates. */
export const transactionsOf = ({ steps, circle }: Anomaly): readonly number[] => [
  ...new Set([
    ...circle.map(({ from }) => from),
    ...[...steps, ...findVersionOrderReads({ circle })].map(({ transaction }) => transaction),
  ]),
];

/** Finds the transaction's first read of the key that this step writes. Only reads before the step count. */
const readBefore = ({ transaction, step }: StepReference, at: OperationAt): readonly StepReference[] => {
  const operation = at(transaction);
  const all = operation === undefined ? [] : stepsOf(operation);
  const key = JSON.stringify(all[step]?.[1]);
  const read = all.findIndex(([f, of]) => stripColon(String(f)) === 'r' && JSON.stringify(of) === key);
  return read < 0 || read > step ? [] : [{ transaction, step: read }];
};

/** Whether a reader saw a write, but not the one that its writer had seen. */
export const isCauseUnseen = (circle: readonly ProvenEdge[]): boolean => {
  const [missed, seen] = circle;
  return circle.map(({ kind }) => kind).join(' ') === 'rw wr wr' && missed?.toStep === seen?.fromStep;
};

const isOfTime = ({ kind }: ProvenEdge): boolean => kind === 'process' || kind === 'realtime';

const capital = (text: string): string => text.slice(0, 1).toUpperCase() + text.slice(1);

const ORDINALS = ['first', 'second', 'third', 'fourth', 'fifth', 'sixth'];

class Words {
  private readonly at: OperationAt;
  /** Display names by transaction. Transactions of the same client are distinguished by ordinals. */
  private readonly names = new Map<number, string>();
  private readonly withOrdinal = new Set<number>();

  constructor(example: Anomaly, at: OperationAt) {
    this.at = at;
    const transactions = [...transactionsOf(example)].sort((a, b) => a - b);
    for (const transaction of transactions) {
      const process = at(transaction)?.process;
      const ofClient = transactions.filter((one) => at(one)?.process === process);
      const which = ORDINALS[ofClient.indexOf(transaction)] ?? 'another';
      const isOnlyClient = ofClient.length === transactions.length;
      if (ofClient.length > 1) this.withOrdinal.add(transaction);
      if (ofClient.length === 1) this.names.set(transaction, mentionProcess(process));
      else this.names.set(transaction, `${isOnlyClient ? 'the' : `${mentionProcess(process)}'s`} ${which} transaction`);
    }
  }

  ofEdge({ kind, from, to, key, fromStep = 0, toStep = 0, proof }: ProvenEdge): string {
    const first = this.name(from);
    const second = this.name(to);
    switch (kind) {
      case 'process':
        return `${first} was done before ${second} began`;
      case 'realtime':
        return `${this.transaction(from)} was acknowledged before ${this.transaction(to)} began`;
      case 'rw':
        return `${first} read ${keyWords(key)} without ${this.write(to, toStep)} by ${second}`;
      case 'wr':
        return `${second} saw ${this.write(from, fromStep)} to ${keyWords(key)} by ${first}`;
      case 'ww':
        return `${this.write(from, fromStep)} by ${first} came before ${this.write(to, toStep)} by ${second} in ${keyWords(key)}${proof === undefined ? '' : `, as ${this.name(proof.transaction)} read`}`;
    }
  }

  /**
   * Describes read skew, an unseen cause and long fork: readers that saw one write but not another. Null for other
   * cycles.
   */
  ofParts(circle: readonly ProvenEdge[]): string | null {
    const kinds = circle.map(({ kind }) => kind).join(' ');
    const [missed, seen, third, fourth] = circle;
    if (missed === undefined || seen === undefined) return null;
    const put = ({ kind, from, to, key, fromStep = 0, toStep = 0 }: ProvenEdge): string =>
      `${kind === 'wr' ? this.write(from, fromStep) : this.write(to, toStep)} to ${keyWords(key)}`;
    if (kinds === 'rw wr')
      return `${this.name(missed.from)} saw ${put(seen)} but not ${put(missed)}, both by ${this.name(seen.from)}`;
    if (third !== undefined && isCauseUnseen(circle))
      return `${this.name(missed.from)} saw ${put(third)} by ${this.name(seen.to)}, but not ${put(missed)}, although ${this.name(seen.to)} had seen it`;
    if (kinds !== 'rw wr rw wr' || third === undefined || fourth === undefined) return null;
    return `${this.name(missed.from)} saw ${put(fourth)} but not ${put(missed)}, and ${this.name(third.from)} saw ${put(seen)} but not ${put(third)}`;
  }

  /** Names the transactions outside a cycle that it relies on; null if there are none. */
  ofOtherOrders({ steps }: Anomaly): { readonly text: string; readonly operations: readonly number[] } | null {
    const operations = [...new Set(steps.map(({ transaction }) => transaction))];
    if (operations.length === 0) return null;
    const who =
      operations.length > NAMES_TOLD
        ? `${operations.length} more transactions`
        : operations.map((one) => this.transaction(one)).join(' and ');
    return {
      text: `${who} ${operations.length === 1 ? 'rules' : 'rule'} out any other order of the writes`,
      operations,
    };
  }

  /**
   * Below serializability, two transactions may miss each other's writes, unless they wrote the same key. Empty for
   * other cycles.
   */
  ofConflict({ name, circle }: Anomaly): string {
    if (name.startsWith('G2') || circle.map(({ kind }) => kind).join(' ') !== 'rw rw') return '';
    const [one = [], other = []] = circle.map(({ from }) => {
      const operation = this.at(from);
      const steps = operation === undefined ? [] : stepsOf(operation);
      return steps.filter((_, step) => !this.isRead({ transaction: from, step })).map(([, key]) => keyWords(key));
    });
    const both = one.find((key) => other.includes(key));
    return both === undefined ? '' : `, although both wrote to ${both}`;
  }

  /** Describes a client that missed its own write. */
  ownMissed({ from, to, key, toStep = 0 }: ProvenEdge): string {
    const own = this.write(to, toStep, 'its own');
    return `${mentionProcess(this.at(from)?.process)} read ${keyWords(key)} without ${own}`;
  }

  ofSteps({ name, steps, value: unwritten = null }: Anomaly): string {
    const [one, two, three] = steps;
    if (one === undefined) return 'transactions contradict each other';
    const who = this.name(one.transaction);
    const [, key = null, value = null] = this.step(one);
    const of = keyWords(key);
    const other = two === undefined ? '' : `${this.write(two.transaction, two.step)} by ${this.name(two.transaction)}`;
    switch (name) {
      case 'garbage-read':
        return `${who} read ${shortJson(unwritten)} in ${of}, but nobody ever wrote that`;
      case 'duplicate-elements':
        return `${who} appended ${shortJson(value)} to ${of} once, and ${two === undefined ? 'it was there' : `${this.name(two.transaction)} found it`} twice`;
      case 'incompatible-order': {
        if (two === undefined) return `${who} read ${of} = ${shownList(value)}, which no other read agrees with`;
        const [, , found = null] = this.step(two);
        const at = firstDifference(value, found);
        return `${who} read ${of} = ${shownList(value, at)}, and ${this.name(two.transaction)} read ${shownList(found, at)}`;
      }
      case 'disordered-appends':
        return `${who} appended ${shortJson(two === undefined ? null : (this.step(two)[2] ?? null))} to ${of}, then ${shortJson(value)}, but the second ${three === undefined ? 'was there' : `was what ${this.name(three.transaction)} found`} first`;
      case 'G1a':
        return `${who} saw ${other} to ${of}, although that transaction failed`;
      case 'dirty-update':
        return `${who} ${this.isAppend(one) ? 'appended' : 'wrote'} ${shortJson(value)} to ${of} on top of ${other}, although that transaction failed${three === undefined ? '' : `, as ${this.name(three.transaction)} read`}`;
      case 'G1b':
        return `${who} saw ${other} to ${of}, but not what the same transaction wrote there later`;
      case 'future-read':
        return `${who} read a value of ${of} that its own transaction wrote only later`;
      case 'internal': {
        const read = `${who} read ${of} = ${shownList(value)}`;
        if (two === undefined) return `${read}, but had just found something else`;
        const [, , before = null] = this.step(two);
        if (this.isRead(two)) return `${read}, but had read ${shownList(before)} before, in the same transaction`;
        if (this.isAppend(two)) return `${who} read ${of} without its own append of ${shortJson(before)}`;
        return `${read}, but had written ${shortJson(before)} there before, in the same transaction`;
      }
      case 'lost-update':
        return `${who} and ${two === undefined ? 'another client' : this.name(two.transaction)} read the same version of ${of}, and both ${this.isAppend(one) ? 'appended to it' : 'replaced it'}, each without the other's change`;
      case 'no-order':
        return 'no order of these transactions explains their reads';
      default:
        return 'transactions contradict each other';
    }
  }

  /** Names a transaction, as in "process 3's transaction", without doubling the word "transaction". */
  private transaction(transaction: number): string {
    const name = this.name(transaction);
    return this.withOrdinal.has(transaction) ? name : `${name}'s transaction`;
  }

  private name(transaction: number): string {
    return this.names.get(transaction) ?? `operation ${transaction}`;
  }

  private write(transaction: number, step: number, whose = 'the'): string {
    const [, , value = null] = this.step({ transaction, step });
    return `${whose} ${this.isAppend({ transaction, step }) ? 'append' : 'write'} of ${shortJson(value)}`;
  }

  private isRead(step: StepReference): boolean {
    return stripColon(String(this.step(step)[0])) === 'r';
  }

  private isAppend(step: StepReference): boolean {
    return String(this.step(step)[0]).endsWith('append');
  }

  private step({ transaction, step }: StepReference): readonly Json[] {
    const operation = this.at(transaction);
    return operation === undefined ? [] : (stepsOf(operation)[step] ?? []);
  }
}

/** Returns a transaction's steps. If it committed, they include the values read. */
export const stepsOf = ({ outcome, value, result }: Operation): readonly (readonly Json[])[] =>
  (outcome === 'ok' && result !== null ? result : value) as readonly (readonly Json[])[];

/** Prefixes a numeric key with the word "key". */
const keyWords = (key: Json | undefined): string => {
  const name = stripColon(String(key ?? 'a key'));
  return /^[-+]?\d/.test(name) ? `key ${name}` : name;
};

/** Shows the part of a list around index `at`, as in "[… 5, 6, 7 …]". By default it shows the end. */
export const shownList = (value: Json, at = Number.POSITIVE_INFINITY): string => {
  if (!Array.isArray(value)) return value === null ? 'nothing' : shortJson(value);
  const middle = Math.min(at, value.length - 1);
  const from = Math.max(0, middle - NEIGHBOURS);
  const to = Math.min(value.length, middle + NEIGHBOURS + 1);
  const shown = value.slice(from, to).map((element) => shortJson(element as Json));
  return `[${from > 0 ? '… ' : ''}${shown.join(', ')}${to < value.length ? ' …' : ''}]`;
};

const firstDifference = (one: Json, other: Json): number => {
  if (!Array.isArray(one) || !Array.isArray(other)) return 0;
  const at = one.findIndex((element, i) => JSON.stringify(element) !== JSON.stringify(other[i]));
  return at < 0 ? one.length : at;
};
