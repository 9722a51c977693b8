/** Finds the elements that a set or a list lacks at the end of a history. */

import { endTimeOf, type Json, type Operation } from '../../history/operation.ts';
import { toMapKey } from '../explain/detection.ts';

export interface MissedElement {
  readonly write: Operation;
  /** The nodes' last reads that lack the element. */
  readonly misses: readonly Operation[];
}

interface LastRead {
  readonly read: Operation;
  readonly list: Json;
  readonly length: number | undefined;
  elements?: ReadonlySet<unknown>;
}

/** The last read of one set or list through each node. */
export class LastReads {
  readonly #byNode = new Map<string | null, LastRead>();
  #last: LastRead | undefined;

  /** Pass the reads in order of their calls. Give a `length` if the read returned only the start of `list`. */
  add(read: Operation, list: Json, length?: number): void {
    this.#last = { read, list, length };
    this.#byNode.set(read.node, this.#last);
  }

  /** Null unless the very last read began after the write, and lacks its element. */
  findMissed(write: Operation, element: Json): MissedElement | null {
    if (this.#last === undefined || !lacks(this.#last, write, element)) return null;
    const misses = [...this.#byNode.values()].filter((last) => lacks(last, write, element));
    return { write, misses: misses.map(({ read }) => read) };
  }
}

function lacks(last: LastRead, write: Operation, element: Json): boolean {
  last.elements ??= new Set(Array.isArray(last.list) ? last.list.slice(0, last.length).map(toMapKey) : []);
  return endTimeOf(write) < last.read.invokedAt && !last.elements.has(toMapKey(element));
}
