/**
 * Describes isolation anomalies in terms of the data, for verdicts and reports: "process 3 read x without process 2's
 * append of 7". The input is an example from the isolation checker: one instance of an anomaly, with the edges of its
 * dependency cycle in the stored field `circle`, and other relevant steps in `steps`.
 *
 * A step is one of Elle's micro-operations, `[f, key, value]`. A ww edge's `proof` is the read that shows the order of
 * its two writes.
 */

import { mentionProcess, type Notation, replaceProcessMentions } from '../../history/notation.ts';
import type { Json, Operation } from '../../history/operation.ts';
import type { AnomalyFacts } from '../../history/schemas/anomaly-facts.ts';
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
import { isRead } from '../transactions/steps.ts';
import type { IsolationVerdict } from '../verdict.ts';

/** Looks up an example's operation by its index. */
export type OperationAt = (index: number) => Operation | undefined;

/** The maximum number of a cycle's edges, or transactions, that a sentence describes; the rest are only counted. */
const DESCRIBED_EDGES_MAX = 4;
const DESCRIBED_STEPS_MAX = 4;
/** The maximum number of transactions outside a cycle that a sentence names. */
const NAMED_TRANSACTIONS_MAX = 2;
/** How many list elements to show on each side of the relevant one. */
const NEIGHBOURS = 2;

/** Describes the anomaly in one sentence, without the full stop. */
export const describeExample = (
  example: Anomaly,
  operationAt: OperationAt,
  formatDuration?: (gapNs: number) => string,
): string => {
  const describer = new ExampleDescriber(example, operationAt);
  const [first, ...others] = example.circle;
  if (first === undefined) return describer.describeNonCycle(example);
  const outsideTransactions = describer.describeOutsideTransactions(example);
  return `${describeCycle(first, others, describer, operationAt, formatDuration)}${outsideTransactions === null ? describer.describeWriteConflict(example) : `; ${outsideTransactions.text}`}`;
};

/** The first edge of a cycle that has a key and a value. Time alone makes no cycle. */
export const describeFirstEdge = (example: Anomaly, operationAt: OperationAt): string =>
  new ExampleDescriber(example, operationAt).describeEdge(
    example.circle.find((edge) => !isTimeEdge(edge)) as ProvenEdge,
  );

const describeCycle = (
  first: ProvenEdge,
  others: readonly ProvenEdge[],
  describer: ExampleDescriber,
  operationAt: OperationAt,
  formatDuration?: (gapNs: number) => string,
): string => {
  const [only] = others;
  // A stale read: the reader missed a write that preceded it in process order or real time.
  if (first.kind === 'rw' && others.length === 1 && only !== undefined && isTimeEdge(only)) {
    const writer = operationAt(only.from);
    const reader = operationAt(only.to);
    const gapNs = Math.max(0, (reader?.invokedAt ?? 0) - (writer?.completedAt ?? 0));
    const missed =
      writer?.process === reader?.process ? describer.describeMissedOwnWrite(first) : describer.describeEdge(first);
    return `${missed}, acknowledged ${formatDuration === undefined ? '' : `${formatDuration(gapNs)} `}before`;
  }
  const partialView = describer.describePartialView([first, ...others]);
  if (partialView !== null) return partialView;
  const conjunction = first.kind === 'rw' && others.every(({ kind }) => kind !== 'rw') ? 'although' : 'and';
  const described = others.slice(0, DESCRIBED_EDGES_MAX - 1).map((edge) => describer.describeEdge(edge));
  const omittedCount = others.length - described.length;
  return `${describer.describeEdge(first)}, ${conjunction} ${described.join(', and ')}${omittedCount > 0 ? `, and so on over ${omittedCount} more` : ''}`;
};

/**
 * Adds its sentence to each example, with the clients' names from the file. `operations` may be only those that the
 * examples name.
 */
export const addSentences = (
  examples: readonly Anomaly[],
  operations: readonly Operation[],
  notation?: Notation,
): readonly (Anomaly & { readonly sentence: string })[] => {
  const operationAt: OperationAt = (index) =>
    operations[index]?.index === index ? operations[index] : operations.find((operation) => operation.index === index);
  const client = (process: number): string => `client ${notation?.clients?.[process] ?? process}`;
  return examples.map((example) => ({
    ...example,
    sentence: `${capitalise(replaceProcessMentions(describeExample(example, operationAt), client))}.`,
  }));
};

/** Describes an acknowledged append that no later read saw. */
export const describeLostAppend = (
  { read, other, overwrittenBy, of: key = null, missing = null }: AnomalyFacts,
  operationAt: OperationAt,
  formatDuration: (gapNs: number) => string,
): string => {
  const reader = operationAt(read ?? -1);
  const writer = operationAt(other ?? overwrittenBy ?? -1);
  const gapNs = Math.max(0, (reader?.invokedAt ?? 0) - (writer?.completedAt ?? 0));
  return `${mentionProcess(reader?.process)} read ${formatKey(key)} without the append of ${missing} by ${mentionProcess(writer?.process)}, acknowledged ${formatDuration(gapNs)} before${other === undefined ? '' : ', and nobody found it later'}`;
};

/** Formats a level's name for a sentence, such as "strict serializability". */
export const formatLevel = (level: IsolationExpectation): string =>
  level.replace('serializable', 'serializability').replaceAll('-', ' ');

/**
 * Summarises the levels, as in "snapshot isolation is the strongest level that holds; strict serializability was
 * expected".
 */
export const describeLevels = ({
  strongest,
  holds,
  broken: violated,
  undecided,
  expected,
}: Pick<IsolationVerdict, 'strongest' | 'holds' | 'broken' | 'undecided' | 'expected'>): string => {
  if (undecided.includes('read-uncommitted'))
    return violated.length > 0
      ? `${violated.map(formatLevel).join(' and ')} does not hold; weaker levels are undecided, because values were written more than once`
      : 'no level is decided: values were written more than once, and the search for a serial order gave up';
  const isUndecided = (level: IsolationExpectation): boolean =>
    undecided.some((undecidedLevel) => undecidedLevel === level);
  const undecidedExpected = expected.filter(
    (level) => isUndecided(boundsOf(level).weaker ?? level) || isUndecided(boundsOf(level).stronger),
  );
  const mayBeStronger = undecided.some(
    (undecidedLevel) => strongest !== 'none' && isAtLeast(undecidedLevel, strongest),
  );
  const strongestText =
    strongest === 'none'
      ? 'no isolation level holds'
      : `${formatLevel(strongest)} is the strongest level that ${mayBeStronger ? 'was proved' : 'holds'}`;
  const [firstExpected, ...otherExpected] = expected;
  // `strongest` has no "strong-" or "strong-session-" prefix, so also check that the promised variant holds.
  const isAsExpected =
    firstExpected !== undefined &&
    otherExpected.length === 0 &&
    [firstExpected, firstExpected.replace(/^strong-(session-)?/, '')].includes(strongest) &&
    holds.some((level) => isAtLeast(level, boundsOf(firstExpected).stronger));
  const expectedText = `; ${expected.map(formatLevel).join(' and ')} ${otherExpected.length === 0 ? 'was' : 'were'} expected`;
  const undecidedText = `; ${undecidedExpected.map(formatLevel).join(' and ')} could not be decided within --budget and --memory`;
  return `${strongestText}${isAsExpected ? ', as expected' : expectedText}${undecidedExpected.length === 0 ? '' : undecidedText}`;
};

/**
 * The steps that an example relies on, each with the relevant value. For a read, that is the value it saw or missed.
 */
export const listRelevantSteps = (
  { name, steps, circle: cycle }: Anomaly,
  operationAt: OperationAt,
): readonly (readonly [transaction: number, step: number, value: Json])[] => {
  const valueAt = ({ transaction, step }: StepReference): Json => {
    const operation = operationAt(transaction);
    return (operation === undefined ? undefined : stepsOf(operation)[step]?.[2]) ?? null;
  };
  if (cycle.length === 0) {
    const values = steps.map(valueAt);
    const written = values.find((value) => !Array.isArray(value)) ?? null;
    // A lost update also involves the reads that preceded the writes.
    const reads = name !== 'lost-update' ? [] : steps.flatMap((step) => findReadBefore(step, operationAt));
    return [...reads, ...steps].map(({ transaction, step }) => [transaction, step, written]);
  }
  const onCycle = cycle.flatMap(({ kind, from, to, fromStep, toStep }) => {
    if (fromStep === undefined || toStep === undefined) return [];
    const written = valueAt(kind === 'wr' ? { transaction: from, step: fromStep } : { transaction: to, step: toStep });
    const before = kind === 'ww' ? valueAt({ transaction: from, step: fromStep }) : written;
    return [[from, fromStep, before] as const, [to, toStep, written] as const];
  });
  const others = steps.map(({ transaction, step }) => [transaction, step, null] as const);
  const orders = cycle.flatMap(({ kind, to, toStep = 0, proof }) =>
    kind === 'ww' && proof !== undefined
      ? [[proof.transaction, proof.step, valueAt({ transaction: to, step: toStep })] as const]
      : [],
  );
  // Where a step is listed twice, the later value counts.
  return [...others, ...orders, ...onCycle];
};

/** Explains why each transaction in a cycle precedes the next. Returns nothing for an anomaly without a cycle. */
export const buildExampleArgument = (
  example: Anomaly,
  operationAt: OperationAt,
): readonly { readonly text: string; readonly operations: readonly number[] }[] => {
  const describer = new ExampleDescriber(example, operationAt);
  if (example.circle.length === 0) return [];
  const edges = example.circle.map((edge) => ({
    text: `${capitalise(describer.describeEdge(edge))}: ${COMES_FIRST[edge.kind]}.`,
    operations: [edge.from, edge.to],
  }));
  const outsideTransactions = describer.describeOutsideTransactions(example);
  return outsideTransactions === null
    ? edges
    : [...edges, { ...outsideTransactions, text: `${capitalise(outsideTransactions.text)}.` }];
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
export const transactionsOf = ({ steps, circle: cycle }: Anomaly): readonly number[] => [
  ...new Set([
    ...cycle.map(({ from }) => from),
    ...[...steps, ...findVersionOrderReads({ circle: cycle })].map(({ transaction }) => transaction),
  ]),
];

/** Finds the transaction's first read of the key that this step writes. Only reads before the step count. */
const findReadBefore = ({ transaction, step }: StepReference, operationAt: OperationAt): readonly StepReference[] => {
  const operation = operationAt(transaction);
  const all = operation === undefined ? [] : stepsOf(operation);
  const key = JSON.stringify(all[step]?.[1]);
  const read = all.findIndex((other) => isRead(other) && JSON.stringify(other[1]) === key);
  return read < 0 || read > step ? [] : [{ transaction, step: read }];
};

/** Whether the cycle violates causality: T2 saw T1's write, and T3 saw T2's write but not T1's. */
export const isCauseUnseen = (cycle: readonly ProvenEdge[]): boolean => {
  const [missed, seen] = cycle;
  return cycle.map(({ kind }) => kind).join(' ') === 'rw wr wr' && missed?.toStep === seen?.fromStep;
};

const isTimeEdge = ({ kind }: ProvenEdge): boolean => kind === 'process' || kind === 'realtime';

const capitalise = (text: string): string => text.slice(0, 1).toUpperCase() + text.slice(1);

const ORDINALS = ['first', 'second', 'third', 'fourth', 'fifth', 'sixth'];

class ExampleDescriber {
  private readonly operationAt: OperationAt;
  /** Display names by transaction. Transactions of the same client are distinguished by ordinals. */
  private readonly names = new Map<number, string>();
  private readonly withOrdinal = new Set<number>();

  constructor(example: Anomaly, operationAt: OperationAt) {
    this.operationAt = operationAt;
    const transactions = [...transactionsOf(example)].sort((a, b) => a - b);
    for (const transaction of transactions) {
      const process = operationAt(transaction)?.process;
      const ofClient = transactions.filter((other) => operationAt(other)?.process === process);
      const ordinal = ORDINALS[ofClient.indexOf(transaction)] ?? 'another';
      const isOnlyClient = ofClient.length === transactions.length;
      if (ofClient.length > 1) this.withOrdinal.add(transaction);
      if (ofClient.length === 1) this.names.set(transaction, mentionProcess(process));
      else
        this.names.set(transaction, `${isOnlyClient ? 'the' : `${mentionProcess(process)}'s`} ${ordinal} transaction`);
    }
  }

  describeEdge({ kind, from, to, key, fromStep = 0, toStep = 0, proof }: ProvenEdge): string {
    const first = this.nameOf(from);
    const second = this.nameOf(to);
    switch (kind) {
      case 'process':
        return `${first} was done before ${second} began`;
      case 'realtime':
        return `${this.describeTransaction(from)} was acknowledged before ${this.describeTransaction(to)} began`;
      case 'rw':
        return `${first} read ${formatKey(key)} without ${this.describeWrite(to, toStep)} by ${second}`;
      case 'wr':
        return `${second} saw ${this.describeWrite(from, fromStep)} to ${formatKey(key)} by ${first}`;
      case 'ww':
        return `${this.describeWrite(from, fromStep)} by ${first} came before ${this.describeWrite(to, toStep)} by ${second} in ${formatKey(key)}${proof === undefined ? '' : `, as ${this.nameOf(proof.transaction)} read`}`;
    }
  }

  /**
   * Describes read skew, an unseen cause and long fork: readers that saw one write but not another. Null for other
   * cycles.
   */
  describePartialView(cycle: readonly ProvenEdge[]): string | null {
    const kinds = cycle.map(({ kind }) => kind).join(' ');
    const [missed, seen, third, fourth] = cycle;
    if (missed === undefined || seen === undefined) return null;
    const describeEdgeWrite = ({ kind, from, to, key, fromStep = 0, toStep = 0 }: ProvenEdge): string =>
      `${kind === 'wr' ? this.describeWrite(from, fromStep) : this.describeWrite(to, toStep)} to ${formatKey(key)}`;
    if (kinds === 'rw wr')
      return `${this.nameOf(missed.from)} saw ${describeEdgeWrite(seen)} but not ${describeEdgeWrite(missed)}, both by ${this.nameOf(seen.from)}`;
    if (third !== undefined && isCauseUnseen(cycle))
      return `${this.nameOf(missed.from)} saw ${describeEdgeWrite(third)} by ${this.nameOf(seen.to)}, but not ${describeEdgeWrite(missed)}, although ${this.nameOf(seen.to)} had seen it`;
    if (kinds !== 'rw wr rw wr' || third === undefined || fourth === undefined) return null;
    return `${this.nameOf(missed.from)} saw ${describeEdgeWrite(fourth)} but not ${describeEdgeWrite(missed)}, and ${this.nameOf(third.from)} saw ${describeEdgeWrite(seen)} but not ${describeEdgeWrite(third)}`;
  }

  /** Names the transactions outside a cycle that it relies on; null if there are none. */
  describeOutsideTransactions({
    steps,
  }: Anomaly): { readonly text: string; readonly operations: readonly number[] } | null {
    const operations = [...new Set(steps.map(({ transaction }) => transaction))];
    if (operations.length === 0) return null;
    const who =
      operations.length > NAMED_TRANSACTIONS_MAX
        ? `${operations.length} more transactions`
        : operations.map((transaction) => this.describeTransaction(transaction)).join(' and ');
    return {
      text: `${who} ${operations.length === 1 ? 'rules' : 'rule'} out any other order of the writes`,
      operations,
    };
  }

  /**
   * Below serializability, two transactions may miss each other's writes, unless they wrote the same key. Empty for
   * other cycles.
   */
  describeWriteConflict({ name, circle: cycle }: Anomaly): string {
    if (name.startsWith('G2') || cycle.map(({ kind }) => kind).join(' ') !== 'rw rw') return '';
    const [firstKeys = [], secondKeys = []] = cycle.map(({ from }) => {
      const operation = this.operationAt(from);
      const steps = operation === undefined ? [] : stepsOf(operation);
      return steps.filter((_, step) => !this.isRead({ transaction: from, step })).map(([, key]) => formatKey(key));
    });
    const both = firstKeys.find((key) => secondKeys.includes(key));
    return both === undefined ? '' : `, although both wrote to ${both}`;
  }

  /** Describes a client that missed its own write. */
  describeMissedOwnWrite({ from, to, key, toStep = 0 }: ProvenEdge): string {
    const own = this.describeWrite(to, toStep, 'its own');
    return `${mentionProcess(this.operationAt(from)?.process)} read ${formatKey(key)} without ${own}`;
  }

  describeNonCycle({ name, steps, value: unwritten = null }: Anomaly): string {
    const [first, second, third] = steps;
    if (first === undefined) return 'transactions contradict each other';
    const who = this.nameOf(first.transaction);
    const [, key = null, value = null] = this.step(first);
    const keyName = formatKey(key);
    const other =
      second === undefined
        ? ''
        : `${this.describeWrite(second.transaction, second.step)} by ${this.nameOf(second.transaction)}`;
    switch (name) {
      case 'garbage-read':
        return `${who} read ${shortJson(unwritten)} in ${keyName}, but nobody ever wrote that`;
      case 'duplicate-elements':
        return `${who} appended ${shortJson(value)} to ${keyName} once, and ${second === undefined ? 'it was there' : `${this.nameOf(second.transaction)} found it`} twice`;
      case 'incompatible-order': {
        if (second === undefined)
          return `${who} read ${keyName} = ${formatList(value)}, which no other read agrees with`;
        const [, , found = null] = this.step(second);
        const differsAt = findFirstDifference(value, found);
        return `${who} read ${keyName} = ${formatList(value, differsAt)}, and ${this.nameOf(second.transaction)} read ${formatList(found, differsAt)}`;
      }
      case 'disordered-appends':
        return `${who} appended ${shortJson(second === undefined ? null : (this.step(second)[2] ?? null))} to ${keyName}, then ${shortJson(value)}, but the second ${third === undefined ? 'was there' : `was what ${this.nameOf(third.transaction)} found`} first`;
      case 'G1a':
        return `${who} saw ${other} to ${keyName}, although that transaction failed`;
      case 'dirty-update':
        return `${who} ${this.isAppend(first) ? 'appended' : 'wrote'} ${shortJson(value)} to ${keyName} on top of ${other}, although that transaction failed${third === undefined ? '' : `, as ${this.nameOf(third.transaction)} read`}`;
      case 'premature-read':
        return `${who} saw ${other} to ${keyName}, but that transaction began only afterwards`;
      case 'G1b':
        return `${who} saw ${other} to ${keyName}, but not what the same transaction wrote there later`;
      case 'future-read':
        return `${who} read ${shortJson(value)} in ${keyName}, which its own transaction wrote only later`;
      case 'internal': {
        const read = `${who} read ${keyName} = ${formatList(value)}`;
        if (second === undefined) return `${read}, but had just found something else`;
        const [, , before = null] = this.step(second);
        if (this.isRead(second)) return `${read}, but had read ${formatList(before)} before, in the same transaction`;
        if (this.isAppend(second)) return `${who} read ${keyName} without its own append of ${shortJson(before)}`;
        return `${read}, but had written ${shortJson(before)} there before, in the same transaction`;
      }
      case 'lost-update':
        return `${who} and ${second === undefined ? 'another client' : this.nameOf(second.transaction)} read the same version of ${keyName}, and both ${this.isAppend(first) ? 'appended to it' : 'replaced it'} (${steps
          .slice(0, 2)
          .map((step) => shortJson(this.step(step)[2] ?? null))
          .join(' and ')}), each without the other's change`;
      case 'no-order':
        return this.describeNoOrder(steps);
      default:
        return 'transactions contradict each other';
    }
  }

  /** Tells each transaction's steps on the keys that conflict. */
  private describeNoOrder(steps: readonly StepReference[]): string {
    const describeStep = (step: StepReference): string => {
      const [, key, value = null] = this.step(step);
      return `${this.isRead(step) ? 'read' : 'wrote'} ${formatKey(key)} = ${formatList(value)}`;
    };
    // Nobody knows what an unanswered transaction read.
    const known = steps.filter((step) => !this.isRead(step) || this.operationAt(step.transaction)?.outcome === 'ok');
    const transactions = [...Map.groupBy(known, ({ transaction }) => transaction)];
    const told = transactions.slice(0, DESCRIBED_EDGES_MAX).map(([transaction, own]) => {
      const shown = own.slice(0, DESCRIBED_STEPS_MAX).map(describeStep);
      return `${this.nameOf(transaction)} ${shown.join(', ')}${own.length > shown.length ? ', …' : ''}`;
    });
    const rest = transactions.length - told.length;
    return `no order explains these transactions: ${told.join('; ')}${rest > 0 ? `; and ${rest} more` : ''}`;
  }

  /** Names a transaction, as in "process 3's transaction", without doubling the word "transaction". */
  private describeTransaction(transaction: number): string {
    const name = this.nameOf(transaction);
    return this.withOrdinal.has(transaction) ? name : `${name}'s transaction`;
  }

  private nameOf(transaction: number): string {
    return this.names.get(transaction) ?? `operation ${transaction}`;
  }

  private describeWrite(transaction: number, step: number, whose = 'the'): string {
    const [, , value = null] = this.step({ transaction, step });
    return `${whose} ${this.isAppend({ transaction, step }) ? 'append' : 'write'} of ${shortJson(value)}`;
  }

  private isRead(step: StepReference): boolean {
    return isRead(this.step(step));
  }

  private isAppend(step: StepReference): boolean {
    return String(this.step(step)[0]).endsWith('append');
  }

  private step({ transaction, step }: StepReference): readonly Json[] {
    const operation = this.operationAt(transaction);
    return operation === undefined ? [] : (stepsOf(operation)[step] ?? []);
  }
}

/** Returns a transaction's steps. If it committed, they include the values read. */
export const stepsOf = ({ outcome, value, result }: Operation): readonly (readonly Json[])[] =>
  (outcome === 'ok' && result !== null ? result : value) as readonly (readonly Json[])[];

/** Prefixes a numeric key with the word "key". */
const formatKey = (key: Json | undefined): string => {
  const name = stripColon(String(key ?? 'a key'));
  return /^[-+]?\d/.test(name) ? `key ${name}` : name;
};

/** Shows the part of a list around `focusIndex`, as in "[… 5, 6, 7 …]". By default it shows the end. */
export const formatList = (value: Json, focusIndex = Number.POSITIVE_INFINITY): string => {
  if (!Array.isArray(value)) return value === null ? 'nothing' : shortJson(value);
  const middle = Math.min(focusIndex, value.length - 1);
  const from = Math.max(0, middle - NEIGHBOURS);
  const to = Math.min(value.length, middle + NEIGHBOURS + 1);
  const shown = value.slice(from, to).map((element) => shortJson(element as Json));
  return `[${from > 0 ? '… ' : ''}${shown.join(', ')}${to < value.length ? ' …' : ''}]`;
};

const findFirstDifference = (list: Json, other: Json): number => {
  if (!Array.isArray(list) || !Array.isArray(other)) return 0;
  const index = list.findIndex((element, i) => JSON.stringify(element) !== JSON.stringify(other[i]));
  return index < 0 ? list.length : index;
};
