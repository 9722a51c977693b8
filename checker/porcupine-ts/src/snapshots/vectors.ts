/**
 * Immutable vectors of integers, as trees that share their equal parts. A change copies only one path, and a
 * vector's root has a short key, however long the vector is.
 */

const BITS = 4;
const WIDTH = 1 << BITS;

/** At the lowest level it has the vector's numbers, and above it the ids of other nodes. */
export type Vector = readonly number[];

export class Vectors {
  /** The id of this node is 0, so it is a vector of zeros at every level. */
  readonly zeros: Vector = new Array<number>(WIDTH).fill(0);
  private readonly nodes: Vector[] = [this.zeros];
  private readonly ids = new Map([[this.zeros.join(), 0]]);
  private readonly rootShift: number;

  constructor(length: number) {
    this.rootShift = BITS * Math.floor(Math.log2(Math.max(1, length - 1)) / BITS);
  }

  get(vector: Vector, at: number): number {
    let node = vector;
    for (let shift = this.rootShift; shift > 0; shift -= BITS) node = this.nodes[node[(at >>> shift) % WIDTH]!]!;
    return node[at % WIDTH]!;
  }

  with(node: Vector, at: number, value: number, shift = this.rootShift): Vector {
    const branch = (at >>> shift) % WIDTH;
    if (shift === 0) return node.with(branch, value);
    const child = this.with(this.nodes[node[branch]!]!, at, value, shift - BITS);
    const id = this.ids.getOrInsertComputed(child.join(), () => this.nodes.push(child) - 1);
    return node.with(branch, id);
  }
}
