/** The operations of a file while it is read: their lines, clients, keys and functions. */

import { push } from '../../lists.ts';
import type { GrowingOperation, Json } from '../../operation.ts';
import { findsSomething } from '../../operation-names.ts';
import { bareName, functionNamed } from '../dialect/words.ts';
import { HistoryError, READ_LIMITS } from '../format.ts';
import { Integers } from './integers.ts';
import { KeyNames } from './key-names.ts';

/** A process number or name; undefined if the record names no client. */
export type Who = number | string | undefined;

export class OperationList {
  /** In the order of the file. */
  readonly operations: GrowingOperation[] = [];
  /** The lines of each operation's invocation and completion, by position. */
  readonly lines = new Integers();
  readonly answers = new Integers();
  readonly keys = new KeyNames();
  /** The standard name of each function, by its spelling in the file. */
  readonly functions = new Map<Json, string>();
  /** The positions of each named client's operations, of those without a client, and of reads that do not say what they found. */
  readonly #named = new Map<string, number[]>();
  readonly unnamed: number[] = [];
  readonly untold: number[] = [];
  hasRenamedTransactions = false;
  #processMax = -1;

  functionNamed(f: string | number): string {
    let name = this.functions.get(f);
    if (name === undefined) {
      name = functionNamed(bareName(String(f)));
      this.functions.set(f, name);
    }
    return name;
  }

  /** For an operation whose steps show that it is a transaction, whatever it is called. */
  asTransaction(): string {
    this.hasRenamedTransactions = true;
    return this.functionNamed('txn');
  }

  begin(who: Who, f: string, key: string | null, value: Json, invokedAt: number, line: number): GrowingOperation {
    const index = this.operations.length;
    if (index >= READ_LIMITS.operationsMax)
      throw new HistoryError(`more than ${READ_LIMITS.operationsMax} operations`, line);
    if (typeof who === 'string') push(this.#named, who, index);
    else if (who === undefined) this.unnamed.push(index);
    else if (who > this.#processMax) this.#processMax = who;
    const operation: GrowingOperation = {
      index,
      process: typeof who === 'number' ? who : -1,
      f,
      key,
      value,
      outcome: 'info',
      result: null,
      error: null,
      invokedAt,
      completedAt: null,
      node: null,
    };
    this.operations.push(operation);
    this.lines.push(line);
    this.answers.push(line);
    return operation;
  }

  /** An operation succeeded, and its record has no value. */
  sayNothing(position: number): void {
    if (findsSomething((this.operations[position] as GrowingOperation).f)) this.untold.push(position);
  }

  /** For files that give each operation's index. */
  sortByIndex(operations: GrowingOperation[]): void {
    if (operations.every(({ index }, at) => at === 0 || (operations[at - 1] as GrowingOperation).index < index)) return;
    const lines = new Map<number, number>();
    this.operations.forEach(({ index }, at) => {
      const [line, other] = [this.lines.at(at) as number, lines.get(index)];
      if (other !== undefined)
        throw new HistoryError(`two operations have the index ${index}; the other is on line ${other}`, line);
      lines.set(index, line);
    });
    operations.sort((a, b) => a.index - b.index);
  }

  /** Named clients get the numbers above all others, and then each operation without a client gets one. Returns the names by number. */
  numberClients(): { [process: string]: string } {
    const names: { [process: string]: string } = {};
    let process = this.#processMax;
    for (const [name, positions] of this.#named) {
      names[++process] = name;
      for (const at of positions) (this.operations[at] as GrowingOperation).process = process;
    }
    for (const at of this.unnamed) (this.operations[at] as GrowingOperation).process = ++process;
    return names;
  }
}
