/**
 * The lookahead for snapshots of several keys. If a read is still to come, each value that it returned must be in the
 * state now, or a write of that value must be left. Otherwise the configuration is a dead end.
 *
 * Without this, a wrong order of concurrent writes shows only when the read returns. By then the search has tried every
 * order of the writes to the other keys.
 */

import { type DeadEndCheck, NO_DEAD_END, type OpenSlots } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';

/** How far beyond the open reads the check looks. Later reads would cost time at every step, and rarely prune. */
const HORIZON_EVENTS = 32;

/** A key with one of its values. Operations that write or read the same value share this object. */
export interface Version {
  /** The key's index in a state. */
  readonly slot: number;
  /** Distinct among the values of this key that were read. The initial value has 0. */
  id: number;
}

/** What an operation does: it writes one key, or reads any number of keys. */
export interface Access {
  readonly written: Version | null;
  readonly read: readonly Version[];
}

interface Need {
  readonly version: Version;
  /** The event of the last call that writes it before the read returns, or -1. Until then, a write is surely left. */
  readonly lastWriteCall: number;
}

export class NeededValuesCheck<S> implements DeadEndCheck<S> {
  /** The furthest event from which it has looked ahead. */
  reachedEvent = 0;
  private readonly timeline: Timeline<unknown, unknown>;
  private readonly accesses: readonly Access[];
  private readonly holds: (state: S, version: Version) => boolean;
  /** By operation. A read that never returned needs nothing. */
  private readonly needs: (readonly Need[])[];
  private readonly unreturnedWrites = new Map<Version, number[]>();

  constructor(
    timeline: Timeline<unknown, unknown>,
    accesses: readonly Access[],
    holds: (state: S, version: Version) => boolean,
  ) {
    this.timeline = timeline;
    this.accesses = accesses;
    this.holds = holds;
    this.needs = accesses.map(() => []);
    const { events, returns } = timeline;
    const lastWriteCalls = new Map<Version, number>();
    const toNeed = (version: Version): Need => ({ version, lastWriteCall: lastWriteCalls.get(version) ?? -1 });
    events.forEach((event, at) => {
      const { written, read } = accesses[event < 0 ? ~event : event]!;
      if (event < 0) this.needs[~event] = read.map(toNeed);
      else if (written !== null) {
        lastWriteCalls.set(written, at);
        if (returns[event] === events.length) this.unreturnedWrites.getOrInsert(written, []).push(event);
      }
    });
  }

  lookAhead(state: S, position: number, open: OpenSlots): number {
    const { events, returns } = this.timeline;
    const { occupants } = open;
    this.reachedEvent = Math.max(this.reachedEvent, position);
    // The earliest return of a read that cannot be explained.
    let deadEnd = events.length;
    const checkRead = (index: number): void => {
      if (index >= 0 && returns[index]! < deadEnd && !this.canRead(index, state, position, open))
        deadEnd = returns[index]!;
    };
    for (let slot = 0; slot < occupants.length; slot++) if (open.isOwed(slot)) checkRead(occupants[slot]!);
    for (let at = position; at < deadEnd && at < position + HORIZON_EVENTS; at++) checkRead(events[at]!);
    return deadEnd < events.length ? deadEnd : NO_DEAD_END;
  }

  private canRead(index: number, state: S, position: number, open: OpenSlots): boolean {
    for (const { version, lastWriteCall } of this.needs[index]!) {
      if (lastWriteCall > position || this.holds(state, version)) continue;
      if (!this.isWriteLeft(version, this.timeline.returns[index]!, open)) return false;
    }
    return true;
  }

  private isWriteLeft(version: Version, deadline: number, open: OpenSlots): boolean {
    return (
      open.occupants.some(
        (index, slot) => index >= 0 && this.accesses[index]!.written === version && open.isOwed(slot),
      ) || this.unreturnedWrites.get(version)?.some((index) => open.canSpend(index, deadline)) === true
    );
  }
}
