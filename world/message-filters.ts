/**
 * Loses or holds back every message of one type, on all links between nodes. Both worlds offer each message to these
 * filters just before its delivery. A filter may choose its type from the traffic. It does so here, and not in the
 * nemesis, because a rare type may have only one message, which must not get through.
 */

export interface MessageFilter {
  readonly action: 'lose' | 'hold';
  readonly type: string | TypeChoice;
}

/**
 * Chooses the `nth` distinct type that arrives, counted from 1, so a type's chance does not depend on how common it is.
 * If there are fewer types until `fallbackAt`, it chooses that of the `nth` message after that time.
 */
export interface TypeChoice {
  readonly nth: number;
  readonly fallbackAt: number;
}

/** The first message that a filter has stopped. */
export interface FirstMatch {
  readonly type: string;
  readonly at: number;
}

export type FilterCounts = Readonly<Record<'lost' | 'held', number>>;

/** Removes a filter, and delivers the messages that it holds, in their order. */
export type RemoveFilter = (done: (counts: FilterCounts) => void) => void;

/** How the network disposes of a message that a filter has stopped. */
export interface StoppedMessage {
  lose(): void;
  release(now: number): void;
}

/** A filter that holds this many messages loses further ones, so that their release cannot swamp the nodes. */
export const HELD_MESSAGES_MAX = 2000;

interface ActiveFilter {
  readonly matches: (type: string, now: number) => boolean;
  readonly onFirstMatch: (match: FirstMatch) => void;
  readonly capacity: number;
  readonly held: StoppedMessage[];
  lost: number;
}

export class MessageFilters {
  readonly #active = new Set<ActiveFilter>();

  get isEmpty(): boolean {
    return this.#active.size === 0;
  }

  /** Returns a function that removes the filter and releases its messages. */
  add({ action, type }: MessageFilter, onFirstMatch: (match: FirstMatch) => void): (now: number) => FilterCounts {
    const filter: ActiveFilter = {
      matches: typeof type === 'string' ? (other) => other === type : createChoosingMatcher(type),
      onFirstMatch,
      capacity: action === 'hold' ? HELD_MESSAGES_MAX : 0,
      held: [],
      lost: 0,
    };
    this.#active.add(filter);
    return (now) => this.#remove(filter, now);
  }

  removeAll(now: number): void {
    for (const filter of this.#active) this.#remove(filter, now);
  }

  /** Returns true if a filter has taken the message, which the caller must then not deliver. */
  intercept(type: string, now: number, message: StoppedMessage): boolean {
    const filter = [...this.#active].find(({ matches }) => matches(type, now));
    if (filter === undefined) return false;
    if (filter.lost + filter.held.length === 0) filter.onFirstMatch({ type, at: now });
    if (filter.held.length < filter.capacity) filter.held.push(message);
    else {
      filter.lost++;
      message.lose();
    }
    return true;
  }

  #remove(filter: ActiveFilter, now: number): FilterCounts {
    if (this.#active.delete(filter)) for (const message of filter.held) message.release(now);
    return { lost: filter.lost, held: filter.held.length };
  }
}

function createChoosingMatcher({ nth, fallbackAt }: TypeChoice): ActiveFilter['matches'] {
  const seenTypes = new Set<string>();
  let lateMessages = 0;
  let chosen: string | undefined;
  return (type, now) => {
    if (chosen === undefined) {
      const position = now < fallbackAt ? seenTypes.add(type).size : ++lateMessages;
      if (position === nth) chosen = type;
    }
    return type === chosen;
  };
}
