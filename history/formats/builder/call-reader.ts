import type { Json, MutableOperation } from '../../operation.ts';
import type { ReportedOutcome } from '../dialect/vocabulary.ts';
import type { AnswerKind } from '../file-history.ts';
import type { ParseSummary } from '../read-audit.ts';

/** Fills in operations from the builder's current record. */
export interface CallReader {
  readonly answers?: ReadonlySet<AnswerKind>;
  nameFunction(name: string): string;
  /** The value that an event invokes, with its key if it holds one. `isCompletion` if the invocation is missing. */
  readInvokedValue(f: string, isCompletion: boolean): Json;
  /** Sets the key and the argument. */
  readInvocation(operation: MutableOperation, invokedValue: Json): void;
  /** Sets the outcome and the answer. `isType` if the status is the event's type. */
  readCompletion(
    operation: MutableOperation,
    status: ReportedOutcome | null,
    invokedValue: Json,
    isType: boolean,
  ): void;
  /** Does both for a whole operation. Returns the outcome that the record reports. */
  readOperation(operation: MutableOperation, status: ReportedOutcome | null): ReportedOutcome | null;
  /** The answer in a record that has no end time. */
  findAnswer(f: string): Json | undefined;
  mayBeUpdate(name: string): boolean;
  /** Whether this mark in `--columns` stands for the answer false or null, rather than an outcome. */
  isMarkAnswer(meaning: 'refused' | 'absent', f: string): boolean;
  /** Whether it is a transaction that `finish` will not change, so that its steps may be packed. */
  isSettled(operation: MutableOperation): boolean;
  /** Called after the last record. Returns notes for the user. */
  finish(parseSummary: ParseSummary): string[];
}
