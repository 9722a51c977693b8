/**
 * The state of a graph traversal that takes certain edges before chosen ones, so that its paths rest on few choices.
 */

export const NONE = -1;

export class Walk {
  /** The nodes reached so far, in order. */
  nodes: number[] = [];
  private taken = 0;
  /** The chosen edges that wait, each as the three arguments of `reach`. */
  private waiting: number[] = [];
  private resumed = 0;
  private readonly isReached: Uint8Array;
  private readonly cameFrom: Int32Array;
  private readonly cameBy: Int32Array;

  constructor(nodes: number) {
    this.isReached = new Uint8Array(nodes);
    this.cameFrom = new Int32Array(nodes);
    this.cameBy = new Int32Array(nodes);
  }

  clear(): void {
    for (const node of this.nodes) this.isReached[node] = 0;
    this.nodes = [];
    this.waiting = [];
    this.taken = this.resumed = 0;
  }

  has(node: number): boolean {
    return this.isReached[node] === 1;
  }

  reach(node: number, from = NONE, choice = NONE): void {
    if (this.has(node)) return;
    this.isReached[node] = 1;
    this.cameFrom[node] = from;
    this.cameBy[node] = choice;
    this.nodes.push(node);
  }

  reachLater(node: number, from: number, choice: number): void {
    if (!this.has(node)) this.waiting.push(node, from, choice);
  }

  /** The next node whose edges are to be followed, or NONE. */
  take(): number {
    for (const { waiting } = this; this.taken === this.nodes.length; this.resumed += 3) {
      if (this.resumed === waiting.length) return NONE;
      this.reach(waiting[this.resumed]!, waiting[this.resumed + 1]!, waiting[this.resumed + 2]!);
    }
    return this.nodes[this.taken++]!;
  }

  /** The choices on the path to a node, last first. */
  choicesTo(end: number): number[] {
    const choices: number[] = [];
    for (let node = end; node !== NONE; node = this.cameFrom[node]!)
      if (this.cameBy[node] !== NONE) choices.push(this.cameBy[node]!);
    return choices;
  }
}
