/**
 * The journal holds all that a system has told its trial, in order: each result, callback and timer.
 *
 * A trial's own state lies in closures, generators and the user's workload, and cannot be copied. But it follows from
 * the spec and the journal alone. So a branch replays the journal of its image, which takes a hundredth of the time of
 * running the servers, and then has the history so far. Each call is checked, so an image that does not fit is noticed.
 */

import type { Clock } from '../../world/world.ts';

export type Callback = (...args: unknown[]) => unknown;

interface CallEntry {
  /** The function and its arguments. */
  readonly call: string;
  result: unknown;
  /** How many of the following entries happened during the call. */
  nested: number;
}

/** Callbacks and timers are numbered as the trial creates them. */
export type JournalEntry =
  | CallEntry
  | { readonly at: number; readonly callback: number; readonly args: readonly unknown[] }
  | { readonly at: number; readonly timer: number };

interface Timer {
  readonly dueAt: number;
  readonly fire: () => void;
  cancel?: () => void;
}

/** The trial must run from its start instead. */
export class UnusableImageError extends Error {}

export class Journal {
  readonly entries: JournalEntry[];
  /** Set once a replay has failed. */
  mismatch: UnusableImageError | undefined;
  /** The next entry to replay. Null once the system runs. */
  #position: number | null;
  #systemClock: Clock | undefined;
  #replayedNs = 0;
  readonly #callbacks = new Map<number, Callback>();
  readonly #timers = new Map<number, Timer>();
  #callbackCount = 0;
  #timerCount = 0;

  /** With entries, it replays them until `connect`. */
  constructor(entries?: JournalEntry[]) {
    this.entries = entries ?? [];
    this.#position = entries === undefined ? null : 0;
  }

  get isReplaying(): boolean {
    return this.#position !== null;
  }

  /** Its timers outlast a system. */
  readonly clock: Clock = {
    now: () => this.#systemClock?.now() ?? this.#replayedNs,
    after: (delayNs, fire) => {
      const number = ++this.#timerCount;
      const timer: Timer = { dueAt: this.clock.now() + Math.max(0, Math.ceil(delayNs)), fire };
      this.#timers.set(number, timer);
      this.#arm(number, timer);
      return () => {
        this.#timers.delete(number);
        timer.cancel?.();
      };
    },
  };

  /** From now on, calls reach the system that has this clock. */
  connect(systemClock: Clock): void {
    const isOverdue = [...this.#timers.values()].some(({ dueAt }) => dueAt < systemClock.now());
    if (isOverdue || (this.#position ?? Infinity) < this.entries.length) this.#fail('it ends at another moment');
    this.#position = null;
    this.#systemClock = systemClock;
    for (const [number, timer] of this.#timers) this.#arm(number, timer);
  }

  /** Returns the function to hand to the system in its place. Unless it is `repeated`, only its first call counts. */
  wrapCallback(callback: Callback, repeated = false): Callback {
    const number = ++this.#callbackCount;
    this.#callbacks.set(number, (...args) => {
      if (!repeated) this.#callbacks.delete(number);
      return callback(...args);
    });
    return (...args) => {
      const pending = this.#callbacks.get(number);
      if (pending !== undefined) this.entries.push({ at: this.clock.now(), callback: number, args });
      return pending?.(...args);
    };
  }

  /** Asks the system, or in a replay, gives its earlier answer. That must be plain data. */
  call<Result>(call: string, ask: () => Result): Result {
    if (this.#position === null) {
      const entry: CallEntry = { call, result: undefined, nested: 0 };
      const length = this.entries.push(entry);
      entry.result = ask();
      entry.nested = this.entries.length - length;
      return entry.result as Result;
    }
    const entry = this.entries[this.#position++];
    if (entry === undefined || !('call' in entry) || entry.call !== call) return this.#fail(`it lacks ${call}`);
    for (const end = this.#position + entry.nested; this.#position < end;) this.replayEvent();
    return entry.result as Result;
  }

  /** Notes the time, as at the end of the system's start. A replay goes on to that note. */
  mark(): void {
    if (this.#position === null) this.entries.push({ at: this.clock.now(), timer: 0 });
    else for (let entry = this.replayEvent(); !('timer' in entry);) entry = this.replayEvent();
  }

  /** Replays one callback or timer, with all that the trial does in it. */
  replayEvent(): JournalEntry {
    const entry = this.#position === null ? undefined : this.entries[this.#position++];
    if (entry === undefined || 'call' in entry) return this.#fail(`the trial has not called ${entry?.call}`);
    this.#replayedNs = entry.at;
    if ('callback' in entry)
      (this.#callbacks.get(entry.callback) ?? this.#fail('a callback is missing'))(...entry.args);
    else if (entry.timer !== 0) {
      if (this.#timers.get(entry.timer)?.dueAt !== entry.at) this.#fail('a timer differs');
      this.#fire(entry.timer);
    }
    return entry;
  }

  #arm(number: number, timer: Timer): void {
    const clock = this.#systemClock;
    if (clock === undefined) return;
    timer.cancel = clock.after(timer.dueAt - clock.now(), () => {
      this.entries.push({ at: clock.now(), timer: number });
      this.#fire(number);
    });
  }

  #fire(number: number): void {
    const timer = this.#timers.get(number);
    this.#timers.delete(number);
    timer?.fire();
  }

  #fail(why: string): never {
    // The trial makes some more calls while it ends.
    this.#position = null;
    this.mismatch ??= new UnusableImageError(`the image's journal does not fit the spec: ${why}`);
    throw this.mismatch;
  }
}
