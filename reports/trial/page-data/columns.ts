/**
 * Packs the operations that a report embeds into columns of bytes. A list of records repeats every field name and
 * compresses badly; a column of similar numbers compresses well and decodes without building strings. This file both
 * encodes (in Node) and decodes (in the browser).
 *
 * Layout: the number of operations, the length of each part, the string dictionary as JSON, and then the columns.
 */

import type { Json, Operation, OperationOutcome } from '../../../history/operation.ts';

const OUTCOMES: readonly OperationOutcome[] = ['ok', 'fail', 'info'];
const COLUMN_COUNT = 13;
/** The encoder looks for an answer among this many of its key's most recently written values. */
const RECENT_MAX = 12;
/** How a value is encoded. A compare-and-set's [expected, new] has the tag `pair` plus the tag of `expected`. */
const TAG = { null: 0, integer: 1, json: 2, recent: 3, pair: 4 } as const;

const createColumns = <C>(column: (position: number) => C) =>
  Array.from({ length: COLUMN_COUNT }, (_, position) => column(position)) as [C, C, C, C, C, C, C, C, C, C, C, C, C];

/** Keeps small negative numbers short: 0, -1, 1, -2, … become 0, 1, 2, 3, … */
const zigzag = (value: number): number => (value < 0 ? -2 * value - 1 : 2 * value);
const unzigzag = (value: number): number => (value % 2 === 1 ? -(value + 1) / 2 : value / 2);

/** Appends integers of up to 53 bits as LEB128: seven bits a byte, low ones first. */
class ByteWriter {
  #bytes = new Uint8Array(1024);
  #length = 0;

  varint(value: number): void {
    if (this.#length + 8 > this.#bytes.length) {
      const larger = new Uint8Array(this.#bytes.length * 2);
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    let rest = value;
    while (rest >= 128) {
      this.#bytes[this.#length++] = (rest % 128) + 128;
      rest = Math.floor(rest / 128);
    }
    this.#bytes[this.#length++] = rest;
  }

  signed(value: number): void {
    this.varint(zigzag(value));
  }

  bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }
}

class ByteReader {
  readonly #bytes: Uint8Array;
  #position = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  varint(): number {
    let value = 0;
    let scale = 1;
    for (;;) {
      const byte = this.#bytes[this.#position++];
      if (byte === undefined) throw new RangeError('the packed operations end too early');
      value += (byte & 127) * scale;
      if (byte < 128) return value;
      scale *= 128;
    }
  }

  signed(): number {
    return unzigzag(this.varint());
  }

  take(length: number): Uint8Array {
    const part = this.#bytes.subarray(this.#position, this.#position + length);
    this.#position += length;
    return part;
  }
}

/** Assigns ids to strings in order of first appearance. 0 is null. */
class Dictionary {
  readonly strings: string[] = [];
  readonly #ids = new Map<string, number>();

  intern(text: string | null): number {
    if (text === null) return 0;
    const known = this.#ids.get(text);
    if (known !== undefined) return known;
    this.strings.push(text);
    this.#ids.set(text, this.strings.length);
    return this.strings.length;
  }
}

/** Lossless: `unpackOperations` restores every field. */
export function packOperations(operations: readonly Operation[]): Uint8Array {
  const dictionary = new Dictionary();
  const columns = createColumns(() => new ByteWriter());
  const [index, process, f, key, valueTag, value, outcome, resultTag, result, error, invokedAt, completedAt, node] =
    columns;
  const predictor = new ValuePredictor();
  let lastIndex = -1;
  let lastInvokedAt = 0;
  for (const operation of operations) {
    index.signed(operation.index - lastIndex - 1);
    lastIndex = operation.index;
    process.signed(operation.process);
    f.varint(dictionary.intern(operation.f));
    key.varint(dictionary.intern(operation.key));
    packArgument(operation, predictor, valueTag, value, dictionary);
    outcome.varint(OUTCOMES.indexOf(operation.outcome));
    packJson(operation.result, predictor.recent(operation.key), resultTag, result, dictionary);
    predictor.learn(operation);
    error.varint(dictionary.intern(operation.error));
    invokedAt.signed(operation.invokedAt - lastInvokedAt);
    lastInvokedAt = operation.invokedAt;
    if (operation.completedAt === null) completedAt.varint(0);
    else completedAt.varint(1 + zigzag(operation.completedAt - operation.invokedAt));
    node.varint(dictionary.intern(operation.node));
  }
  const strings = new TextEncoder().encode(JSON.stringify(dictionary.strings));
  const header = new ByteWriter();
  header.varint(operations.length);
  const parts = [strings, ...columns.map((column) => column.bytes())];
  for (const part of parts) header.varint(part.length);
  return concatBytes([header.bytes(), ...parts]);
}

/**
 * The encoder and decoder both remember recent values, so that new ones can be stored as small numbers. This works
 * because an answer usually repeats a recent write to its key, and a client's arguments grow in small steps.
 */
class ValuePredictor {
  readonly #recent = new Map<string | null, number[]>();
  readonly #lastArgument = new Map<number, number>();

  /** Integers recently written to the key, newest first. */
  recent(key: string | null): readonly number[] {
    return this.#recent.get(key) ?? [];
  }

  lastArgument(process: number): number {
    return this.#lastArgument.get(process) ?? 0;
  }

  learn({ process, key, value }: Pick<Operation, 'process' | 'key' | 'value'>): void {
    const written = isCasPair(value) ? value[1] : value;
    if (!isPackableInteger(written)) return;
    this.#lastArgument.set(process, written);
    const list = this.#recent.get(key);
    if (list === undefined) this.#recent.set(key, [written]);
    else {
      list.unshift(written);
      if (list.length > RECENT_MAX) list.pop();
    }
  }
}

function isPackableInteger(json: Json): json is number {
  return typeof json === 'number' && Number.isSafeInteger(json) && Math.abs(json) < 2 ** 50 && !Object.is(json, -0);
}

function isCasPair(json: Json): json is readonly [Json, number] {
  return (
    Array.isArray(json) &&
    json.length === 2 &&
    isPackableInteger(json[1] as Json) &&
    (json[0] === null || isPackableInteger(json[0] as Json))
  );
}

/** Writes a tagged value. An integer that was recently written to the key is stored as its position in `recent`. */
function packJson(
  json: Json,
  recent: readonly number[],
  tags: ByteWriter,
  values: ByteWriter,
  dictionary: Dictionary,
): void {
  if (json === null) tags.varint(TAG.null);
  else if (isPackableInteger(json)) {
    const position = recent.indexOf(json);
    tags.varint(position < 0 ? TAG.integer : TAG.recent);
    if (position < 0) values.signed(json);
    else values.varint(position);
  } else {
    tags.varint(TAG.json);
    values.varint(dictionary.intern(JSON.stringify(json)));
  }
}

/** Writes a tagged argument. An integer is stored as the difference from the client's last argument. */
function packArgument(
  operation: Operation,
  predictor: ValuePredictor,
  tags: ByteWriter,
  values: ByteWriter,
  dictionary: Dictionary,
): void {
  const { value, process, key } = operation;
  if (isPackableInteger(value)) {
    tags.varint(TAG.integer);
    values.signed(value - predictor.lastArgument(process));
  } else if (isCasPair(value)) {
    const inner = new ByteWriter();
    packJson(value[0], predictor.recent(key), inner, values, dictionary);
    tags.varint(TAG.pair + (inner.bytes()[0] ?? 0));
    values.signed(value[1] - predictor.lastArgument(process));
  } else packJson(value, [], tags, values, dictionary);
}

function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const out = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    out.set(part, at);
    at += part.length;
  }
  return out;
}

/** The reverse of `packOperations`. Throws RangeError when bytes are missing. */
export function unpackOperations(bytes: Uint8Array): Operation[] {
  const reader = new ByteReader(bytes);
  const count = reader.varint();
  const lengths = Array.from({ length: COLUMN_COUNT + 1 }, () => reader.varint());
  const strings = JSON.parse(new TextDecoder().decode(reader.take(lengths[0] ?? 0))) as string[];
  const [index, process, f, key, valueTag, value, outcome, resultTag, result, error, invokedAt, completedAt, node] =
    createColumns((position) => new ByteReader(reader.take(lengths[1 + position] ?? 0)));
  const lookUpString = (number: number): string | null => (number === 0 ? null : (strings[number - 1] ?? null));
  const readJson = (tag: number, values: ByteReader, recent: readonly number[]): Json => {
    if (tag === TAG.null) return null;
    if (tag === TAG.integer) return values.signed();
    const number = values.varint();
    return tag === TAG.recent ? (recent[number] ?? null) : (JSON.parse(lookUpString(number) ?? 'null') as Json);
  };
  const predictor = new ValuePredictor();
  const readArgument = (processId: number, operationKey: string | null): Json => {
    const tag = valueTag.varint();
    if (tag === TAG.integer) return predictor.lastArgument(processId) + value.signed();
    if (tag < TAG.pair) return readJson(tag, value, []);
    const expected = readJson(tag - TAG.pair, value, predictor.recent(operationKey));
    return [expected, predictor.lastArgument(processId) + value.signed()];
  };
  const operations: Operation[] = [];
  let lastIndex = -1;
  let lastInvokedAt = 0;
  for (let i = 0; i < count; i++) {
    lastIndex += 1 + index.signed();
    lastInvokedAt += invokedAt.signed();
    const durationCode = completedAt.varint();
    const elapsed = durationCode === 0 ? null : durationCode - 1;
    const processId = process.signed();
    const operationKey = lookUpString(key.varint());
    const operation: Operation = {
      index: lastIndex,
      process: processId,
      f: lookUpString(f.varint()) ?? '',
      key: operationKey,
      value: readArgument(processId, operationKey),
      outcome: OUTCOMES[outcome.varint()] ?? 'info',
      result: readJson(resultTag.varint(), result, predictor.recent(operationKey)),
      error: lookUpString(error.varint()),
      invokedAt: lastInvokedAt,
      completedAt: elapsed === null ? null : lastInvokedAt + unzigzag(elapsed),
      node: lookUpString(node.varint()),
    };
    predictor.learn(operation);
    operations.push(operation);
  }
  return operations;
}
