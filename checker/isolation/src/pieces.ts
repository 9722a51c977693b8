/** Splits a graph into its cyclic components, each with its unordered write pairs, so that they can be solved independently. */

import { Edges, LINK, RW } from './edges.ts';
import { componentsOf } from './graph.ts';
import { STRONG } from './levels.ts';
import { push } from './lists.ts';
import { levelGraph } from './rules.ts';
import type { OpenPair } from './version-search.ts';

export interface Piece {
  readonly edges: Edges;
  readonly pairs: readonly OpenPair[];
}

/** @param pairs pairs of transactions, numbered as in `whole` */
export const piecesOf = (whole: Edges, pairs: readonly OpenPair[]): readonly Piece[] => {
  const { of, count } = componentsOf(levelGraph(whole, 'serializable', STRONG));
  const pieceOf = new Int32Array(count).fill(-1);
  const pieces: { edges: Edges; pairs: OpenPair[] }[] = [];
  const sizes = new Int32Array(count);
  const inPiece = new Int32Array(whole.nodes);
  for (let node = 0; node < whole.transactions; node++) inPiece[node] = sizes[of[node]!]!++;
  for (const { first, second } of pairs) {
    const component = of[first]!;
    if (component !== of[second] || pieceOf[component]! >= 0) continue;
    pieceOf[component] = pieces.length;
    pieces.push({ edges: new Edges(sizes[component]!), pairs: [] });
  }
  const pieceAt = (node: number): (typeof pieces)[number] | undefined => pieces[pieceOf[of[node]!]!];
  for (let node = whole.transactions; node < whole.nodes; node++) {
    const piece = pieceAt(node);
    if (piece !== undefined) inPiece[node] = piece.edges.helper();
  }
  const links = new Map<number, number[]>();
  for (let edge = 0; edge < whole.length; edge++)
    if (whole.kinds.values[edge] === LINK) {
      const source = whole.sources.values[edge]!;
      push(links, source, whole.targets.values[edge]!);
    }
  for (let edge = 0; edge < whole.length; edge++) {
    const source = whole.sources.values[edge]!;
    const kind = whole.kinds.values[edge]!;
    const piece = pieceAt(source);
    if (piece === undefined || kind === LINK) continue;
    const add = (target: number): void => {
      if (kind === RW && target >= whole.transactions) for (const next of links.get(target) ?? []) add(next);
      else if (of[target] === of[source]) piece.edges.add(inPiece[source]!, inPiece[target]!, kind);
    };
    add(whole.targets.values[edge]!);
  }
  for (const pair of pairs) {
    if (of[pair.first] !== of[pair.second]) continue;
    const within = (readers: readonly number[]): number[] =>
      readers.filter((reader) => of[reader] === of[pair.first]).map((reader) => inPiece[reader]!);
    pieceAt(pair.first)?.pairs.push({
      first: inPiece[pair.first]!,
      second: inPiece[pair.second]!,
      readersOfFirst: within(pair.readersOfFirst),
      readersOfSecond: within(pair.readersOfSecond),
    });
  }
  return pieces;
};
