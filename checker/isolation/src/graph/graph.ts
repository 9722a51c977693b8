/** Directed graphs in typed arrays, and their strongly connected components. */

export interface Graph {
  readonly nodes: number;
  /** Node v has the targets from offsets[v] up to, not including, offsets[v + 1]. */
  readonly offsets: Int32Array;
  readonly targets: Int32Array;
  /** Maps each index in `targets` to that edge's index in the original list. */
  readonly edges: Int32Array;
}

/**
 * @param count the number of edges
 * @param source returns an edge's source, or -1 to omit the edge
 */
export const graphOf = (
  nodes: number,
  count: number,
  source: (edge: number) => number,
  target: (edge: number) => number,
): Graph => {
  const offsets = new Int32Array(nodes + 1);
  for (let edge = 0; edge < count; edge++) {
    const from = source(edge);
    if (from >= 0) offsets[from + 1]!++;
  }
  for (let node = 0; node < nodes; node++) offsets[node + 1]! += offsets[node]!;
  const next = offsets.slice(0, nodes);
  const targets = new Int32Array(offsets[nodes]!);
  const edges = new Int32Array(offsets[nodes]!);
  for (let edge = 0; edge < count; edge++) {
    const from = source(edge);
    if (from < 0) continue;
    const at = next[from]!++;
    targets[at] = target(edge);
    edges[at] = edge;
  }
  return { nodes, offsets, targets, edges };
};

export interface Components {
  /** For each node, its component. No edge leads from a lower component to a higher one. */
  readonly of: Int32Array;
  readonly count: number;
  /** For each component, whether it has more than one node. */
  readonly isCircular: Uint8Array;
  readonly anyCircular: boolean;
}

/** Tarjan's algorithm with an explicit stack, since recursion would overflow. A self-loop does not count as a cycle. */
export const componentsOf = ({ nodes, offsets, targets }: Graph): Components => {
  const of = new Int32Array(nodes).fill(-1);
  const isCircular = new Uint8Array(nodes);
  /** For each node, the lowest discovery index it reaches (lowlink). Indices start at 1; 0 means unvisited. */
  const low = new Int32Array(nodes);
  const next = offsets.slice(0, nodes);
  /** The path from the search root to the current node. */
  const path = new Int32Array(nodes);
  /** Visited nodes not yet assigned to a component. */
  const open = new Int32Array(nodes);
  const foundAt = new Int32Array(nodes);
  let found = 0;
  let openCount = 0;
  let count = 0;
  let anyCircular = false;
  // Start from the last node, so that nodes not ordered by any edge keep their numeric order.
  for (let root = nodes - 1; root >= 0; root--) {
    if (foundAt[root] !== 0) continue;
    let depth = 0;
    path[0] = root;
    foundAt[root] = low[root] = ++found;
    open[openCount++] = root;
    while (depth >= 0) {
      const node = path[depth]!;
      const at = next[node]!;
      if (at < offsets[node + 1]!) {
        next[node] = at + 1;
        const target = targets[at]!;
        if (foundAt[target] === 0) {
          foundAt[target] = low[target] = ++found;
          open[openCount++] = target;
          path[++depth] = target;
        } else if (of[target]! < 0 && foundAt[target]! < low[node]!) low[node] = foundAt[target]!;
        continue;
      }
      depth--;
      if (depth >= 0 && low[node]! < low[path[depth]!]!) low[path[depth]!] = low[node]!;
      if (low[node] !== foundAt[node]) continue;
      const isAlone = open[openCount - 1] === node;
      let member: number;
      do {
        member = open[--openCount]!;
        of[member] = count;
      } while (member !== node);
      if (!isAlone) {
        isCircular[count] = 1;
        anyCircular = true;
      }
      count++;
    }
  }
  return { of, count, isCircular, anyCircular };
};
