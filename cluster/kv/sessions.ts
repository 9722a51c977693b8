/**
 * Replicated client sessions (Raft dissertation, section 6.3): they make a retried command apply at most once. A
 * session remembers the sequence number and the outcome of its last command; a client has one command in flight at a
 * time, so only the last one can be retried.
 *
 * Everything here is decided by the log alone. Session numbers and last-use times are log indexes, so all nodes agree
 * on which session is the least recently used and is closed to make room.
 */

import type { Json } from '../../history/operation.ts';
import { type RecordHash, SetHash } from './state-hash.ts';
import type { KvOutcome } from './store.ts';

/** How a sequence number compares with the last one that a session applied. */
export type SequenceVerdict = 'new' | 'repeat' | 'stale';

/** The decisions about sessions that a planted bug may replace. */
export interface SessionRules {
  /** `last` is 0 in a session that has applied nothing. Only a new command is applied (dissertation, section 6.3). */
  readonly judgeSequence: (last: number, sequence: number) => SequenceVerdict;
}

export const CORRECT_SESSION_RULES: SessionRules = {
  judgeSequence: (last, sequence) => (sequence > last ? 'new' : sequence === last ? 'repeat' : 'stale'),
};

interface Session {
  readonly number: number;
  readonly nonce: string;
  /** Log index at which it was opened or last used. */
  lastUsedIndex: number;
  sequence: number;
  /** Outcome of `sequence`; null before the first command. */
  outcome: KvOutcome | null;
  hash: RecordHash;
}

/** A session as a snapshot stores it. */
export type SessionRecord = readonly [
  number: number,
  nonce: string,
  lastUsedIndex: number,
  sequence: number,
  outcome: KvOutcome | null,
];

export class Sessions {
  /** The open sessions, keyed by number. The least recently used comes first. */
  readonly #open = new Map<number, Session>();
  readonly #byNonce = new Map<string, number>();
  readonly #hash = new SetHash();

  get size(): number {
    return this.#open.size;
  }

  /**
   * Opens a session at a log index, or returns the one this nonce already opened. Evicts the least recently used to
   * stay within `max`.
   */
  open(index: number, nonce: string, max: number): number {
    const known = this.#byNonce.get(nonce);
    if (known !== undefined) {
      this.touch(known, index);
      return known;
    }
    while (this.#open.size > 0 && this.#open.size >= max) this.#closeOldest();
    this.load([index, nonce, index, 0, null]);
    return index;
  }

  has(number: number): boolean {
    return this.#open.has(number);
  }

  /** Sequence and outcome of the last command applied in a session; undefined for a session that is not open. */
  last(number: number): { readonly sequence: number; readonly outcome: KvOutcome | null } | undefined {
    return this.#open.get(number);
  }

  /** Marks a session as used at a log index. */
  touch(number: number, index: number): void {
    this.#update(number, index, null);
  }

  /** Remembers the outcome of a command that was applied at a log index. */
  recordOutcome(number: number, index: number, sequence: number, outcome: KvOutcome): void {
    this.#update(number, index, { sequence, outcome });
  }

  /** All sessions, least recently used first. */
  records(): SessionRecord[] {
    return [...this.#open.values()].map(recordOf);
  }

  /** Adds a session as the most recently used one. */
  load(record: SessionRecord): void {
    const [number, nonce, lastUsedIndex, sequence, outcome] = record;
    this.#open.set(number, { number, nonce, lastUsedIndex, sequence, outcome, hash: this.#hash.add(asJson(record)) });
    this.#byNonce.set(nonce, number);
  }

  hash(): number {
    return this.#hash.value();
  }

  #update(number: number, index: number, applied: { sequence: number; outcome: KvOutcome } | null): void {
    const session = this.#open.get(number);
    if (session === undefined) return;
    this.#hash.remove(session.hash);
    session.lastUsedIndex = index;
    if (applied !== null) {
      session.sequence = applied.sequence;
      session.outcome = applied.outcome;
    }
    session.hash = this.#hash.add(asJson(recordOf(session)));
    this.#open.delete(number);
    this.#open.set(number, session);
  }

  #closeOldest(): void {
    for (const oldest of this.#open.values()) {
      this.#hash.remove(oldest.hash);
      this.#open.delete(oldest.number);
      this.#byNonce.delete(oldest.nonce);
      return;
    }
  }
}

function recordOf(session: Session): SessionRecord {
  return [session.number, session.nonce, session.lastUsedIndex, session.sequence, session.outcome];
}

/** The state hash covers all of a session. An outcome holds plain JSON only, so the record is JSON too. */
function asJson(record: SessionRecord): Json {
  return record as unknown as Json;
}
