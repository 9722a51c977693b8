/** Directed graphs in compressed sparse row form, and their strongly connected components. */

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
export const buildGraph = (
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
  readonly componentOf: Int32Array;
  readonly count: number;
  /** For each component, whether it has more than one node. */
  readonly isCyclic: Uint8Array;
  readonly hasCycle: boolean;
}

/** Tarjan's algorithm with an explicit stack, since recursion would overflow. A self-loop does not count as a cycle. */
export const findComponents = ({ nodes, offsets, targets }: Graph): Components => {
  const componentOf = new Int32Array(nodes).fill(-1);
  const isCyclic = new Uint8Array(nodes);
  /** For each node, the lowest discovery index it reaches (lowlink). Indices start at 1; 0 means unvisited. */
  const lowlink = new Int32Array(nodes);
  const next = offsets.slice(0, nodes);
  /** The path from the search root to the current node. */
  const path = new Int32Array(nodes);
  /** Visited nodes not yet assigned to a component. */
  const stack = new Int32Array(nodes);
  const discoveryIndex = new Int32Array(nodes);
  let discovered = 0;
  let stackSize = 0;
  let count = 0;
  let hasCycle = false;
  // Start from the last node, so that nodes not ordered by any edge keep their numeric order.
  for (let root = nodes - 1; root >= 0; root--) {
    if (discoveryIndex[root] !== 0) continue;
    let depth = 0;
    path[0] = root;
    discoveryIndex[root] = lowlink[root] = ++discovered;
    stack[stackSize++] = root;
    while (depth >= 0) {
      const node = path[depth]!;
      const at = next[node]!;
      if (at < offsets[node + 1]!) {
        next[node] = at + 1;
        const target = targets[at]!;
        if (discoveryIndex[target] === 0) {
          discoveryIndex[target] = lowlink[target] = ++discovered;
          stack[stackSize++] = target;
          path[++depth] = target;
        } else if (componentOf[target]! < 0 && discoveryIndex[target]! < lowlink[node]!)
          lowlink[node] = discoveryIndex[target]!;
        continue;
      }
      depth--;
      if (depth >= 0 && lowlink[node]! < lowlink[path[depth]!]!) lowlink[path[depth]!] = lowlink[node]!;
      if (lowlink[node] !== discoveryIndex[node]) continue;
      const isSingleton = stack[stackSize - 1] === node;
      let member: number;
      do {
        member = stack[--stackSize]!;
        componentOf[member] = count;
      } while (member !== node);
      if (!isSingleton) {
        isCyclic[count] = 1;
        hasCycle = true;
      }
      count++;
    }
  }
  return { componentOf, count, isCyclic, hasCycle };
};
