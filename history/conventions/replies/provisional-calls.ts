/** A file's operations with their signals, by position, which the passes of this folder correct in place. */

import type { HistoryBuilder } from '../../formats/builder/builder.ts';
import type { Dialect } from '../../formats/dialect/dialect.ts';
import type { RecordFields } from '../../formats/dialect/fields.ts';
import type { AnswerKind } from '../../formats/file-history.ts';
import { FINAL_READ, type MutableOperation } from '../../operation.ts';
import { ReplySignals } from './signals.ts';

export class ProvisionalCalls {
  readonly builder: HistoryBuilder;
  readonly dialect: Dialect;
  readonly fields: RecordFields;
  readonly replies = new ReplySignals();
  readonly answers = new Set<AnswerKind>();

  constructor(builder: HistoryBuilder) {
    this.builder = builder;
    this.dialect = builder.dialect;
    this.fields = builder.fields;
  }

  /** This makes an object of each operation, so a pass first makes sure that it has something to correct. */
  get operations(): MutableOperation[] {
    return this.builder.history.objects;
  }

  at(position: number): MutableOperation {
    return this.operations[position] as MutableOperation;
  }

  /** Notes for the user that an operation's completion was read under the assumption `what`. */
  assume(position: number, what: string): void {
    this.builder.audit.assume(what, this.builder.completionLines.at(position) as number);
  }

  /** Gives an operation an unknown outcome, and says why. */
  markIndeterminate(position: number, why: string): void {
    Object.assign(this.at(position), { outcome: 'info', result: null });
    this.assume(position, why);
  }

  /** Uses a read's value field as its result, because its result field turned out to hold something else. */
  takeValueAsResult(position: number): void {
    const read = this.at(position);
    read.result = this.replies.valueFields[position] ?? null;
    if (read.value !== FINAL_READ || read.result === FINAL_READ) read.value = null;
  }
}
