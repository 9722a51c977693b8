/**
 * Decides whether an HTTP body such as `0.2` is a number or a string. The content type does not settle that, because
 * many stores send JSON as plain text. So this remembers what the clients wrote to each key, and assumes that a store
 * returns a value with the type that it was given.
 */

import { operationTraitsOf } from '../../../history/declarations/built-in.ts';
import { listWrites } from '../../../history/declarations/keys-and-values.ts';
import {
  actsOn,
  declaresRole,
  isPlainRead,
  isSetWrite,
  isTransaction,
} from '../../../history/declarations/questions.ts';
import type { Invocation, Json } from '../../../history/operation.ts';

/** The body of a response that does not claim to be JSON. */
export interface TextBody {
  readonly text: string;
  /** Whether its content type is `text/…`. */
  readonly claimsText: boolean;
}

interface WrittenValues {
  readonly texts: Set<string>;
  /** The JSON of the values that are not text. */
  readonly nonTexts: Set<string>;
  wasAppendedTo: boolean;
}

/** Whether an operation is of a known class whose result is not a stored value, such as a write or a cas. */
const returnsNoValue = declaresRole('asks', 'puts', 'counts', 'tries', 'issues', 'other');

/** All clients of a store share one. */
export class TextValues {
  readonly #byKey = new Map<string | null, WrittenValues>();
  /** Whether the store is a Kafka-style log, whose `append` returns an offset instead of a value. */
  readonly #isLog: boolean;
  readonly #canAppend: boolean;
  /** The store has put a text in quotes, so it answers in JSON. */
  #quotesTexts = false;

  constructor(operations: ReadonlySet<string> = new Set()) {
    this.#isLog = operations.has('poll') && !operations.has('get');
    this.#canAppend = operations.has('get');
  }

  onInvoke(invocation: Invocation): void {
    const [[key, stored] = [null, null]] = listWrites(invocation);
    // Neither a set nor a transaction answers with a bare value.
    if (stored === null || isSetWrite(invocation) || isTransaction(invocation)) return;
    const written = this.#byKey.get(key) ?? { texts: new Set(), nonTexts: new Set(), wasAppendedTo: false };
    this.#byKey.set(key, written);
    if (typeof stored === 'string') written.texts.add(stored);
    else written.nonTexts.add(JSON.stringify(stored));
    written.wasAppendedTo ||= actsOn(invocation, 'text') && typeof stored === 'string';
  }

  /** Returns either the body's raw text or `parsed`, which is the body read as JSON where that is possible. */
  decodeResult(operation: Invocation, parsed: Json, body: TextBody | undefined): Json {
    if (body === undefined || this.#quotesTexts || !this.#returnsValue(operation, body)) return parsed;
    if (this.#isText(operation, parsed, body.text)) return body.text;
    this.#quotesTexts = typeof parsed === 'string' && parsed !== body.text;
    return parsed;
  }

  #returnsValue(operation: Invocation, { claimsText }: TextBody): boolean {
    if (actsOn(operation, 'text')) return !this.#isLog;
    return operationTraitsOf(operation).answer === 'value' || (claimsText && !returnsNoValue(operation));
  }

  #isText(operation: Invocation, parsed: Json, text: string): boolean {
    const { key, value } = operation;
    const appends = actsOn(operation, 'text');
    const written = this.#byKey.get(key);
    if (written?.nonTexts.has(text.trim())) return false;
    if (written?.texts.has(text)) return true;
    if (typeof parsed !== 'number') return false;
    // Texts of the workload `kv` end with a space. A wrong answer, such as another key's text, is still a text.
    if ((appends || (isPlainRead(operation) && this.#canAppend)) && text.endsWith(' ')) return true;
    return written?.wasAppendedTo === true && (!appends || text.includes(String(value)));
  }
}
