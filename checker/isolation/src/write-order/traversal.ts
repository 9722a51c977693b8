/**
 * The queue and the predecessor links of a breadth-first traversal; the caller supplies the edges. Known edges
 * (`reach`) are followed before edges that rest on a choice of the solver (`reachLater`). Paths therefore use few
 * choices, which keeps the learned clauses short.
 */

export const NONE = -1;

export class Traversal {
  /** The nodes reached so far, in order. */
  nodes: number[] = [];
  private nodeCursor = 0;
  /** The deferred edges, as flat triples of the arguments of `reach`. */
  private deferred: number[] = [];
  private deferredCursor = 0;
  private readonly isReached: Uint8Array;
  private readonly predecessor: Int32Array;
  private readonly incomingChoice: Int32Array;

  constructor(nodes: number) {
    this.isReached = new Uint8Array(nodes);
    this.predecessor = new Int32Array(nodes);
    this.incomingChoice = new Int32Array(nodes);
  }

  clear(): void {
    for (const node of this.nodes) this.isReached[node] = 0;
    this.nodes = [];
    this.deferred = [];
    this.nodeCursor = this.deferredCursor = 0;
  }

  has(node: number): boolean {
    return this.isReached[node] === 1;
  }

  /** @param choice the caller's number for the choice that the edge rests on; NONE for a known edge */
  reach(node: number, from = NONE, choice = NONE): void {
    if (this.has(node)) return;
    this.isReached[node] = 1;
    this.predecessor[node] = from;
    this.incomingChoice[node] = choice;
    this.nodes.push(node);
  }

  reachLater(node: number, from: number, choice: number): void {
    if (!this.has(node)) this.deferred.push(node, from, choice);
  }

  /** The next node whose edges are to be followed, or NONE. */
  takeNext(): number {
    for (const { deferred } = this; this.nodeCursor === this.nodes.length; this.deferredCursor += 3) {
      if (this.deferredCursor === deferred.length) return NONE;
      this.reach(
        deferred[this.deferredCursor]!,
        deferred[this.deferredCursor + 1]!,
        deferred[this.deferredCursor + 2]!,
      );
    }
    return this.nodes[this.nodeCursor++]!;
  }

  /** The choices on the path to a node, last first. */
  choicesTo(end: number): number[] {
    const choices: number[] = [];
    for (let node = end; node !== NONE; node = this.predecessor[node]!)
      if (this.incomingChoice[node] !== NONE) choices.push(this.incomingChoice[node]!);
    return choices;
  }
}
