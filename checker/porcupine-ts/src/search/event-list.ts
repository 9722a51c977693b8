/** A linked list of pending events. A search removes events as it advances and restores them when it backtracks. */

/**
 * An ordered subset of the events in [0, end). Restore events in reverse order of removal. The sentinel `end` is never
 * removed.
 */
export class EventList {
  /** Each event's successor. The list is circular, with `end` between the last event and the first. */
  readonly next: Int32Array;
  private readonly before: Int32Array;
  private readonly end: number;

  constructor(end: number) {
    this.end = end;
    this.next = new Int32Array(end + 1);
    this.before = new Int32Array(end + 1);
    this.next[end] = end;
    this.before[end] = end;
  }

  append(event: number): void {
    const { next, before, end } = this;
    const last = before[end]!;
    next[last] = event;
    before[event] = last;
    next[event] = end;
    before[end] = event;
  }

  first(): number {
    return this.next[this.end]!;
  }

  leave(event: number): void {
    if (event === this.end) return;
    const { next, before } = this;
    next[before[event]!] = next[event]!;
    before[next[event]!] = before[event]!;
  }

  comeBack(event: number): void {
    if (event === this.end) return;
    const { next, before } = this;
    next[before[event]!] = event;
    before[next[event]!] = event;
  }
}
