/** A linked list of pending events. A search removes events as it advances and restores them when it backtracks. */

/**
 * An ordered subset of the events in [0, end). Restore events in reverse order of removal. The sentinel `end` is never
 * removed.
 */
export class EventList {
  /** Each event's successor. The list is circular, with `end` between the last event and the first. */
  readonly next: Int32Array;
  private readonly previous: Int32Array;
  private readonly end: number;

  constructor(end: number) {
    this.end = end;
    this.next = new Int32Array(end + 1);
    this.previous = new Int32Array(end + 1);
    this.next[end] = end;
    this.previous[end] = end;
  }

  append(event: number): void {
    const { next, previous, end } = this;
    const last = previous[end]!;
    next[last] = event;
    previous[event] = last;
    next[event] = end;
    previous[end] = event;
  }

  first(): number {
    return this.next[this.end]!;
  }

  remove(event: number): void {
    if (event === this.end) return;
    const { next, previous } = this;
    next[previous[event]!] = next[event]!;
    previous[next[event]!] = previous[event]!;
  }

  restore(event: number): void {
    if (event === this.end) return;
    const { next, previous } = this;
    next[previous[event]!] = event;
    previous[next[event]!] = event;
  }
}
