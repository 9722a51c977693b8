/**
 * The event loop and virtual clock of simulated servers. It also keeps the trace, by whose hash two runs of a seed are
 * compared: when each program ran, and all that it did to its network and its disk. Logs are left out, so that an added
 * print need not change a trace.
 */

import { crc32 } from 'node:zlib';
import type { Clock } from '../../world.ts';
import { EventHeap } from '../heap.ts';
import type { EmittedRecord } from '../programs/records.ts';
import {
  digestOfData,
  digestOfName,
  digestOfText,
  EVENT,
  FNV_PRIME,
  nameOfEvent,
  type TraceEvent,
  TraceHash,
} from '../trace.ts';

const SHOWN_BYTES_MAX = 16 * 1024;

interface Timer {
  /** Null once it is cancelled. */
  fire: (() => void) | null;
}

export class ServerTimeline implements Clock {
  readonly hash = new TraceHash();
  /** Events handled so far. */
  events = 0;
  readonly #heap = new EventHeap<Timer>();
  readonly #trace: ((event: TraceEvent) => void) | undefined;

  constructor(trace?: (event: TraceEvent) => void) {
    this.#trace = trace;
  }

  save() {
    return { time: this.now(), events: this.events, hash: { ...this.hash } };
  }

  load({ time, events, hash }: ReturnType<ServerTimeline['save']>): void {
    this.#heap.time = time;
    this.events = events;
    Object.assign(this.hash, hash);
  }

  readonly now = (): number => this.#heap.time;

  readonly after = (delayNs: number, fire: () => void): (() => void) => {
    const timer: Timer = { fire };
    this.#heap.push(this.now() + Math.max(0, Math.ceil(delayNs)), EVENT.trialTimer, -1, timer);
    return () => {
      timer.fire = null;
    };
  };

  runNextEvent(): void {
    if (!this.#heap.pop()) throw new Error('the servers and their clients all wait, and nothing is left to wake them');
    const fire = this.#heap.subject?.fire;
    if (fire) this.events++;
    fire?.();
  }

  /** `node` is the node's index. The clients come after the last node. */
  traceEvent(kind: number, node: number, text = '', digest = digestOfText(text)): void {
    const number = this.hash.count;
    const at = this.now();
    this.hash.absorb(at, kind, node, digest);
    this.#trace?.({ number, at, kind: nameOfEvent(kind), node, digest, text });
  }

  traceRecord(node: number, record: EmittedRecord): void {
    const { subject, kind, atNs, values, data } = record;
    let digest = digestOfName(subject) ^ (data.length === 0 ? 0 : crc32(data));
    for (const value of [kind, atNs, ...values]) digest = Math.imul(digest ^ digestOfData(value), FNV_PRIME);
    this.traceEvent(EVENT.sent, node, this.#trace === undefined ? '' : formatRecord(record), digest);
  }
}

/** The bytes come first, because a difference in them tells the most. */
function formatRecord({ subject, kind, atNs, values, data }: EmittedRecord): string {
  const bytes = data
    .toString('latin1', 0, SHOWN_BYTES_MAX)
    .replace(/[^ -~]/g, (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`);
  return `"${bytes}" (${subject} record ${kind}: ${values.join(', ')} at ${atNs} ns)`;
}
