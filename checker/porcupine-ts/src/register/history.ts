/**
 * A register history encoded as integers for the register search: each operation becomes a kind and two value ids.
 * Operations that constrain nothing, such as a read with an unknown outcome, are ignored.
 */

import type { Value } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import type { Relaxation } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { Interner } from '../value.ts';

/** Constrains nothing and may take effect anywhere. */
export const IGNORED = 0;
/** Observes the value `from`. */
export const READ = 1;
/** Sets the register to `to` unconditionally. */
export const WRITE = 2;
/** Found `from` and wrote `to`. */
export const CAS = 3;
/** Found something other than `from`. */
export const MISMATCH = 4;
/** Returned with an unknown answer: either a CAS or a MISMATCH. */
export const CAS_UNKNOWN = 5;

export interface RegisterHistory {
  readonly timeline: Timeline<unknown, unknown>;
  readonly kinds: Int32Array;
  /**
   * The value that the operation reads or compares against. If it has none, this holds ~i, where i is the index of its
   * call event.
   */
  readonly from: Int32Array;
  /** The value it writes; -1 for none. */
  readonly to: Int32Array;
  readonly initial: number;
  /** 1 for operations that may be left out though they returned. */
  readonly optional: Uint8Array | null;
  /** Operations that never returned may take effect any number of times. */
  readonly unlimited: boolean;
  /** Value ids are below this. */
  readonly valueCount: number;
}

/** Records an operation's kind and the values it reads and writes. */
export interface RegisterEncoder {
  read(value: Value): void;
  write(value: Value): void;
  /** @param output true, false (did not match) or undefined */
  cas(expected: Value, value: Value, output: unknown): void;
}

/** @param encode describes an operation to the encoder; called once per operation, in call order */
export const encodeRegister = <I, O>(
  timeline: Timeline<I, O>,
  initial: Value,
  encode: (operation: CheckOperation<I, O>, encoder: RegisterEncoder) => void,
  relaxation: Relaxation<unknown> = {},
): RegisterHistory => {
  const { operations, events } = timeline;
  const { optional = null, unlimited = false } = relaxation;
  const encoding = new Encoding(operations.length);
  const initialId = encoding.values.idOf(initial);
  for (let position = 0; position < events.length; position++) {
    const index = events[position]!;
    // A negative event is a return.
    if (index < 0) continue;
    const operation = operations[index]!;
    encoding.begin(index, position, operation.return === null);
    encode(operation, encoding);
  }
  const { kinds, from, to, values } = encoding;
  if (optional !== null)
    for (let at = 0; at < optional.length; at++) if (optional[at] === 1) kinds[at] = KIND_IF_OPTIONAL[kinds[at]!]!;
  const history = { timeline, kinds, from, to, initial: initialId, optional, unlimited, valueCount: values.size };
  if (timeline.completed < operations.length) ignoreUnobservedWrites(history);
  return history;
};

/** Maps each kind to the more permissive kind that is used when the operation is optional. */
const KIND_IF_OPTIONAL = [IGNORED, IGNORED, WRITE, CAS_UNKNOWN, IGNORED, CAS_UNKNOWN];

/** Builds the encoded arrays, one operation at a time. */
class Encoding implements RegisterEncoder {
  readonly kinds: Int32Array;
  readonly from: Int32Array;
  readonly to: Int32Array;
  readonly values: Interner;
  private at = 0;
  private isUnreturned = false;

  constructor(operations: number) {
    this.kinds = new Int32Array(operations);
    this.from = new Int32Array(operations);
    this.to = new Int32Array(operations);
    this.values = new Interner();
  }

  begin(index: number, position: number, isUnreturned: boolean): void {
    this.at = index;
    this.isUnreturned = isUnreturned;
    this.from[index] = ~position;
    this.to[index] = -1;
  }

  read(value: Value): void {
    if (this.isUnreturned) return;
    this.kinds[this.at] = READ;
    this.from[this.at] = this.values.idOf(value);
  }

  write(value: Value): void {
    this.kinds[this.at] = WRITE;
    this.to[this.at] = this.values.idOf(value);
  }

  cas(expected: Value, value: Value, output: unknown): void {
    const { at, isUnreturned } = this;
    const expectedId = this.values.idOf(expected);
    const writtenId = this.values.idOf(value);
    if (output === false) {
      if (isUnreturned) return;
      this.kinds[at] = MISMATCH;
      this.from[at] = expectedId;
    } else if (expectedId === writtenId) {
      if (isUnreturned || output === undefined) return;
      this.kinds[at] = READ;
      this.from[at] = expectedId;
    } else {
      // An unreturned cas that did not match is the same as one that never happened, so only a match matters.
      this.kinds[at] = isUnreturned || output !== undefined ? CAS : CAS_UNKNOWN;
      this.from[at] = expectedId;
      this.to[at] = writtenId;
    }
  }
}

/**
 * An unreturned operation whose value is never read need not have happened. This does not apply if any cas may have
 * failed to match, because a mismatch can observe any change of value.
 */
const ignoreUnobservedWrites = ({ kinds, from, to, timeline, valueCount }: RegisterHistory): void => {
  const isRead = new Uint8Array(valueCount);
  for (let at = 0; at < kinds.length; at++) {
    if (kinds[at] === MISMATCH || kinds[at] === CAS_UNKNOWN) return;
    if (from[at]! >= 0) isRead[from[at]!] = 1;
  }
  const end = timeline.events.length;
  for (let at = 0; at < kinds.length; at++)
    if (timeline.returns[at] === end && to[at]! >= 0 && isRead[to[at]!] === 0) kinds[at] = IGNORED;
};
