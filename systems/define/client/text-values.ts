/**
 * Decides whether an HTTP body such as `0.2` is a number or a string. The content type does not settle that, because
 * many stores send JSON as plain text. So this remembers what the clients wrote to each key, and assumes that a store
 * returns a value with the type that it was given.
 */

import type { Invocation, Json } from '../../../history/operation.ts';
import { hasRole, returnsFoundValue } from '../../../history/operation-names.ts';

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

/** Whether an operation's name is of a known class whose result is not a stored value, such as a write or a cas. */
const returnsNoValue = hasRole('asks', 'puts', 'counts', 'tries', 'issues', 'other');

/** All clients of a store share one. */
export class TextValues {
  readonly #byKey = new Map<string | null, WrittenValues>();
  /** Whether the store is a Kafka-style log, whose `append` returns an offset instead of a value. */
  readonly #isLog: boolean;
  /** The store has put a text in quotes, so it answers in JSON. */
  #quotesTexts = false;

  constructor(operations: ReadonlySet<string> = new Set()) {
    this.#isLog = operations.has('poll') && !operations.has('get');
  }

  onInvoke({ f, key, value }: Invocation): void {
    const stored: Json = f === 'cas' && Array.isArray(value) ? value[1] : value;
    // Neither a set nor a transaction answers with a bare value.
    if (stored === null || f === 'add' || f === 'txn') return;
    const written = this.#byKey.get(key) ?? { texts: new Set(), nonTexts: new Set(), wasAppendedTo: false };
    this.#byKey.set(key, written);
    if (typeof stored === 'string') written.texts.add(stored);
    else written.nonTexts.add(JSON.stringify(stored));
    written.wasAppendedTo ||= f === 'append' && typeof stored === 'string';
  }

  /** Returns either the body's raw text or `parsed`, which is the body read as JSON where that is possible. */
  decodeResult(operation: Invocation, parsed: Json, body: TextBody | undefined): Json {
    if (body === undefined || this.#quotesTexts || !this.#returnsValue(operation.f, body)) return parsed;
    if (this.#isText(operation, parsed, body.text)) return body.text;
    this.#quotesTexts = typeof parsed === 'string' && parsed !== body.text;
    return parsed;
  }

  #returnsValue(f: string, { claimsText }: TextBody): boolean {
    if (f === 'append') return !this.#isLog;
    if (returnsFoundValue(f) || f === 'echo') return true;
    return claimsText && !returnsNoValue(f);
  }

  #isText({ f, key, value }: Invocation, parsed: Json, text: string): boolean {
    const written = this.#byKey.get(key);
    if (written?.nonTexts.has(text.trim())) return false;
    if (written?.texts.has(text)) return true;
    if (typeof parsed !== 'number') return false;
    // Texts of the workload `kv` end with a space. A wrong answer, such as another key's text, is still a text.
    if ((f === 'get' || f === 'append') && text.endsWith(' ')) return true;
    return written?.wasAppendedTo === true && (f !== 'append' || text.includes(String(value)));
  }
}
