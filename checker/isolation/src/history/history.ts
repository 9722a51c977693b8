/**
 * A transaction history and its builder. A transaction is a list of steps (Elle's micro-operations), each a read or a
 * write of one key. Parsers supply one event or step at a time. The data is stored in typed arrays, with clients, keys
 * and values replaced by numbers, so that a file of a million transactions never becomes a million objects.
 *
 * A list read is stored as just its length, provided it agrees with the longest list read from that key so far.
 */

import { createByteList, createInt32List } from '../growing-array.ts';
import { ValueNumbers } from './value-numbers.ts';

/** Keys, clients, list elements and register values. Pass other data as strings. */
export type Value = string | number | boolean | null;

export type HistoryKind = 'list-append' | 'rw-register';

/** ok: committed. fail: definitely not committed. info: outcome unknown. */
export type Outcome = 'ok' | 'fail' | 'info';

/** Kinds of steps. */
export const READ = 0;
export const WRITE = 1;
/** A read that contradicts the longest list read from its key. */
export const INCOMPATIBLE_READ = 2;
/** A read in a transaction that failed or whose outcome is unknown. */
export const UNKNOWN_READ = 3;

export const OUTCOMES: readonly Outcome[] = ['ok', 'fail', 'info'];
export const OK = 0;
export const FAIL = 1;
export const INFO = 2;

/** Cap on the stored elements of contradictory lists; more are not needed to report the anomaly. */
const INCOMPATIBLE_ELEMENTS_MAX = 10_000_000;

export interface TransactionHistory {
  readonly kind: HistoryKind;
  /** The number of transactions. They are numbered from 0 in invocation order. */
  readonly size: number;
  readonly client: Int32Array;
  /** OK, FAIL or INFO. */
  readonly outcome: Uint8Array;
  /** The events in recorded order. Transaction t appears as t for its invocation and as ~t for its completion. */
  readonly events: Int32Array;
  /** Transaction t has the steps from stepsFrom[t] up to, not including, stepsTo[t]. */
  readonly stepsFrom: Int32Array;
  readonly stepsTo: Int32Array;
  readonly stepKind: Uint8Array;
  /** For each step, the index into `keys`. */
  readonly stepKey: Int32Array;
  /** For a write or a register read: the index into `values`. For a list read of the kind READ: the list's length. */
  readonly stepValue: Int32Array;
  readonly keys: readonly Value[];
  readonly values: readonly Value[];
  /** Maps each value to its index in `values`. */
  readonly valueNumbers: Pick<ValueNumbers<Value>, 'get'>;
  /** For each key, the longest list that was read. */
  readonly lists: readonly (readonly Value[])[];
  /** The reads that contradict their key's longest list, indexed by step. Only a limited number are kept. */
  readonly incompatibleReads: ReadonlyMap<number, readonly Value[]>;
}

/** A history that can't be judged, and why. */
export class HistoryRefused extends Error {
  /** The transactions that are to blame. */
  readonly transactions: readonly number[];

  constructor(message: string, transactions: readonly number[] = []) {
    super(message);
    this.name = 'HistoryRefused';
    this.transactions = transactions;
  }
}

export class HistoryBuilder {
  private readonly kind: HistoryKind;
  private readonly client;
  private readonly outcome;
  private readonly events;
  private readonly stepsFrom;
  private readonly stepsTo;
  private readonly stepKind;
  private readonly stepKey;
  private readonly stepValue;
  private readonly clientNumbers;
  private readonly keyNumbers;
  private readonly valueNumbers;
  private readonly lists: Value[][] = [];
  private readonly incompatibleReads = new Map<number, readonly Value[]>();
  private incompatibleElements = 0;
  /** The transaction that receives the next steps. */
  private current = -1;

  /** The expected numbers of transactions and steps only save time. */
  constructor(kind: HistoryKind, transactions = 256, steps = 1024) {
    this.kind = kind;
    this.client = createInt32List(transactions);
    this.outcome = createByteList(transactions);
    this.events = createInt32List(2 * transactions);
    this.stepsFrom = createInt32List(transactions);
    this.stepsTo = createInt32List(transactions);
    this.stepKind = createByteList(steps);
    this.stepKey = createInt32List(steps);
    this.stepValue = createInt32List(steps);
    this.clientNumbers = new ValueNumbers<Value>(transactions);
    this.keyNumbers = new ValueNumbers<Value>(steps);
    this.valueNumbers = new ValueNumbers<Value>(steps);
  }

  /** A client begins a transaction. Returns its number. */
  invoke(client: Value): number {
    const transaction = this.client.length;
    this.client.push(this.clientNumbers.intern(client));
    this.outcome.push(INFO);
    this.stepsFrom.push(0);
    this.stepsTo.push(0);
    this.events.push(transaction);
    return transaction;
  }

  /**
   * Ends a transaction. Supply its steps next, in order: from the response if it committed, otherwise from the request.
   * Complete unfinished transactions last, with "info".
   */
  complete(transaction: number, outcome: Outcome): void {
    this.current = transaction;
    this.outcome.values[transaction] = OUTCOMES.indexOf(outcome);
    this.stepsFrom.values[transaction] = this.stepKind.length;
    this.stepsTo.values[transaction] = this.stepKind.length;
    if (outcome !== 'info') this.events.push(~transaction);
  }

  /** An append to a list, or a write of a register. */
  write(key: Value, value: Value): void {
    this.addStep(WRITE, this.keyNumbers.intern(key), this.valueNumbers.intern(value));
  }

  readRegister(key: Value, value: Value): void {
    this.addStep(READ, this.keyNumbers.intern(key), this.valueNumbers.intern(value));
  }

  /** A read that found the first `length` of these values. */
  readList(key: Value, values: readonly Value[], length = values.length): void {
    const keyNumber = this.keyNumbers.intern(key);
    const list = this.outcome.values[this.current] === OK ? this.listOf(keyNumber) : [];
    const common = Math.min(length, list.length);
    let matched = 0;
    while (matched < common && list[matched] === values[matched]) matched++;
    // If one list is a prefix of the other, the longer one becomes the key's longest list.
    if (matched === common) while (matched < length) list.push(values[matched++]!);
    else if (this.incompatibleElements < INCOMPATIBLE_ELEMENTS_MAX) {
      this.incompatibleReads.set(this.stepKind.length, values.slice(0, length));
      this.incompatibleElements += length;
    }
    this.addStep(matched === length ? READ : INCOMPATIBLE_READ, keyNumber, matched);
  }

  finish(): TransactionHistory {
    for (let key = 0; key < this.keyNumbers.values.length; key++) this.listOf(key);
    return {
      kind: this.kind,
      size: this.client.length,
      client: this.client.used,
      outcome: this.outcome.used,
      events: this.events.used,
      stepsFrom: this.stepsFrom.used,
      stepsTo: this.stepsTo.used,
      stepKind: this.stepKind.used,
      stepKey: this.stepKey.used,
      stepValue: this.stepValue.used,
      keys: this.keyNumbers.values,
      values: this.valueNumbers.values,
      valueNumbers: this.valueNumbers,
      lists: this.lists,
      incompatibleReads: this.incompatibleReads,
    };
  }

  private addStep(kind: number, key: number, value: number): void {
    const isKnown = kind === WRITE || this.outcome.values[this.current] === OK;
    this.stepKind.push(isKnown ? kind : UNKNOWN_READ);
    this.stepKey.push(key);
    this.stepValue.push(value);
    this.stepsTo.values[this.current] = this.stepKind.length;
  }

  private listOf(key: number): Value[] {
    while (this.lists.length <= key) this.lists.push([]);
    return this.lists[key]!;
  }
}
