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
export const SILENT = 0;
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
    if (index < 0) continue;
    const operation = operations[index]!;
    encoding.begin(index, position, operation.return === null);
    encode(operation, encoding);
  }
  const { kinds, from, to, values } = encoding;
  if (optional !== null)
    for (let at = 0; at < optional.length; at++) if (optional[at] === 1) kinds[at] = WITHOUT_ANSWER[kinds[at]!]!;
  const history = { timeline, kinds, from, to, initial: initialId, optional, unlimited, valueCount: values.size };
  if (timeline.completed < operations.length) silenceUnobserved(history);
  return history;
};

/** Maps each kind to the more permissive kind that is used when the operation is optional. */
const WITHOUT_ANSWER = [SILENT, SILENT, WRITE, CAS_UNKNOWN, SILENT, CAS_UNKNOWN];

/** Builds the encoded arrays, one operation at a time. */
class Encoding implements RegisterEncoder {
  readonly kinds: Int32Array;
  readonly from: Int32Array;
  readonly to: Int32Array;
  readonly values: Interner;
  private at = 0;
  private isOpen = false;

  constructor(operations: number) {
    this.kinds = new Int32Array(operations);
    this.from = new Int32Array(operations);
    this.to = new Int32Array(operations);
    this.values = new Interner();
  }

  begin(index: number, position: number, isOpen: boolean): void {
    this.at = index;
    this.isOpen = isOpen;
    this.from[index] = ~position;
    this.to[index] = -1;
  }

  read(value: Value): void {
    if (this.isOpen) return;
    this.kinds[this.at] = READ;
    this.from[this.at] = this.values.idOf(value);
  }

  write(value: Value): void {
    this.kinds[this.at] = WRITE;
    this.to[this.at] = this.values.idOf(value);
  }

  cas(expected: Value, value: Value, output: unknown): void {
    const { at, isOpen } = this;
    const found = this.values.idOf(expected);
    const left = this.values.idOf(value);
    if (output === false) {
      if (isOpen) return;
      this.kinds[at] = MISMATCH;
      this.from[at] = found;
    } else if (found === left) {
      if (isOpen || output === undefined) return;
      this.kinds[at] = READ;
      this.from[at] = found;
    } else {
      this.kinds[at] = isOpen || output !== undefined ? CAS : CAS_UNKNOWN;
      this.from[at] = found;
      this.to[at] = left;
    }
  }
}

/**
 * An unreturned operation whose value is never read need not have happened. This does not apply if any cas may have
 * failed to match, because a mismatch can observe any change of value.
 */
const silenceUnobserved = ({ kinds, from, to, timeline, valueCount }: RegisterHistory): void => {
  const found = new Uint8Array(valueCount);
  for (let at = 0; at < kinds.length; at++) {
    if (kinds[at] === MISMATCH || kinds[at] === CAS_UNKNOWN) return;
    if (from[at]! >= 0) found[from[at]!] = 1;
  }
  const end = timeline.events.length;
  for (let at = 0; at < kinds.length; at++)
    if (timeline.returns[at] === end && to[at]! >= 0 && found[to[at]!] === 0) kinds[at] = SILENT;
};
