/**
 * The trace of a simulated world: a running hash over all its events, and on request each event by name. Runs with the
 * same seed have the same hash.
 */

import type { PeerFrame } from '../hosted-node.ts';

/** Kinds of events on the heap; the numbers are part of the trace hash. */
export const EVENT = {
  start: 1,
  message: 2,
  request: 3,
  response: 4,
  nodeTimer: 5,
  diskDone: 6,
  trialTimer: 7,
  callback: 8,
  requestTimeout: 9,
  crash: 10,
  // These effects happen within another event, so they appear in the trace but never on the heap.
  sent: 20,
  status: 21,
  killed: 22,
  exited: 23,
  paused: 24,
  resumed: 25,
  clock: 26,
  disk: 27,
  links: 28,
  wiped: 29,
} as const;

const FNV_OFFSET_BASIS = 0x811c9dc5;
export const FNV_PRIME = 0x01000193;

const EVENT_NAMES = new Map<number, string>(Object.entries(EVENT).map(([name, number]) => [number, name]));

/** One event as it is shown to a person or compared with that of another run. */
export interface TraceEvent {
  /** Position in the trace, from 0. */
  readonly number: number;
  /** Virtual nanoseconds. */
  readonly at: number;
  readonly kind: string;
  /** Index of the node it belongs to, or -1. */
  readonly node: number;
  /** Digest of the payload (message, term, size, …). */
  readonly digest: number;
  readonly text: string;
}

/** Two 32-bit lanes of multiply-and-rotate mixing; not cryptographic, but a changed word changes the outcome. */
export class TraceHash {
  /** Events absorbed so far. */
  count = 0;
  private a = FNV_OFFSET_BASIS | 0;
  private b = 0x2545f491 | 0;

  absorb(at: number, kind: number, node: number, digest: number): void {
    this.count++;
    this.mixWord(at | 0);
    this.mixWord(Math.floor(at / 4294967296) ^ (kind << 24) ^ (node << 16));
    this.mixWord(digest);
  }

  private mixWord(word: number): void {
    const a = Math.imul(this.a ^ word, FNV_PRIME);
    this.a = (a << 13) | (a >>> 19);
    const b = Math.imul(this.b + word, 0x9e3779b1);
    this.b = b ^ (b >>> 15) ^ this.a;
  }

  /** Formats the hash as 16 hexadecimal digits. */
  toHex(): string {
    return formatHex(this.a) + formatHex(this.b);
  }
}

function formatHex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}

export function nameOfEvent(kind: number): string {
  return EVENT_NAMES.get(kind) ?? `event ${kind}`;
}

/** FNV-1a over UTF-16 units: cheap, and the same on every machine. */
export function digestOfText(text: string): number {
  let hash = FNV_OFFSET_BASIS;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), FNV_PRIME);
  return hash;
}

const digests = new Map<string, number>();

/** Memoized `digestOfText`, for the few names that recur (frame types, fields). */
export function digestOfName(name: string): number {
  let digest = digests.get(name);
  if (digest === undefined) {
    digest = digestOfText(name);
    digests.set(name, digest);
  }
  return digest;
}

/**
 * Hashes plain data two levels deep. A list contributes only its length and its first and last elements. Field names
 * are omitted, since values of the same type have the same fields in the same order.
 */
export function digestOfData(value: unknown, depth = 2): number {
  switch (typeof value) {
    case 'number':
      return Math.imul(value | 0, 0x85ebca6b) ^ Math.floor(value / 4294967296);
    case 'string':
      return digestOfText(value);
    case 'boolean':
      return value ? 0x5bd1e995 : 0x1b873593;
    case 'object': {
      if (value === null) return 0x2127599b;
      if (depth === 0) return 0x165667b1;
      let hash = 0x27d4eb2f;
      if (Array.isArray(value)) {
        const { length } = value;
        hash = Math.imul(hash ^ length, FNV_PRIME);
        if (length > 0) hash = Math.imul(hash ^ digestOfData(value[0], depth - 1), FNV_PRIME);
        if (length > 1) hash = Math.imul(hash ^ digestOfData(value[length - 1], depth - 1), FNV_PRIME);
        return hash;
      }
      const record = value as { readonly [name: string]: unknown };
      for (const name in record) {
        const field = record[name];
        if (field === undefined) continue;
        hash = Math.imul(
          hash ^ (typeof field === 'number' ? Math.imul(field | 0, 0x85ebca6b) : digestOfData(field, depth - 1)),
          FNV_PRIME,
        );
        hash ^= hash >>> 13;
      }
      return hash;
    }
    default:
      return 0;
  }
}

/**
 * Digest of a peer message: its type, term, round and index. Its other fields follow from earlier events, which are
 * already in the trace.
 */
export function digestOfFrame(frame: PeerFrame): number {
  const { type, term } = frame;
  const { round, index } = frame as { readonly round?: number; readonly index?: number };
  return Math.imul(digestOfName(type) ^ term, 0x85ebca6b) ^ Math.imul((round ?? 0) + 31 * (index ?? 0), FNV_PRIME);
}
