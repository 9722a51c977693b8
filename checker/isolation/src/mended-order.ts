/**
 * Repairs a guessed version order that has cycles. The transactions on the cycles and the writers they read from are solved as a separate
 * problem, and their versions are reordered to match the solution.
 */

import type { Budget } from './budget.ts';
import type { Edges } from './edges.ts';
import { type Components, componentsOf } from './graph.ts';
import type { TransactionHistory } from './history.ts';
import { STRONG } from './levels.ts';
import { push } from './lists.ts';
import { isSmall, orderedEdges, registerProblem } from './register-edges.ts';
import { INITIAL, type RegisterVersions } from './register-versions.ts';
import { levelGraph } from './rules.ts';
import { smoothOrder } from './smooth-order.ts';
import { decideLevel, NODES_MAX } from './version-search.ts';
import type { Writes } from './writes.ts';

/** A repair in one place may create a cycle elsewhere. */
const ROUNDS_MAX = 20;
/** The maximum group size. It is well below the search's capacity, to leave room for the writers that the group read from. */
const MEMBERS_MAX = NODES_MAX / 24;

export interface OrderedVersions {
  readonly order: readonly Int32Array[];
  readonly edges: Edges;
  readonly components: Components;
}

/** Computes the edges that a version order implies, and their cycles under strict serializability. */
export const orderedVersions = (
  history: TransactionHistory,
  writes: Writes,
  versions: RegisterVersions,
  order: readonly Int32Array[],
): OrderedVersions => {
  const edges = orderedEdges(history, writes, versions, order);
  return { order, edges, components: componentsOf(levelGraph(edges, 'serializable', STRONG)) };
};

/** The repaired order if all cycles could be removed; otherwise the original guess. */
export const mendedOrder = (
  history: TransactionHistory,
  writes: Writes,
  versions: RegisterVersions,
  guess: OrderedVersions,
  budget: Budget,
): OrderedVersions => {
  let current = guess;
  /** Recently repaired transactions. They are solved together with the next group, so that two repairs do not keep undoing each other. */
  let before: readonly number[] = [];
  for (let round = 0; current.components.anyCircular; round++) {
    const groups = groupsOf(history, versions, current.components);
    const [only = []] = groups;
    const both = [...new Set([...before, ...only])];
    before = groups.length > 1 ? [] : both.length <= MEMBERS_MAX ? both : only;
    const mended = groups.length > 1 ? groups : [before];
    const order =
      round < ROUNDS_MAX && !budget.isSpent
        ? explained(history, writes, versions, current.order, mended, budget)
        : null;
    if (order === null) return guess;
    current = orderedVersions(history, writes, versions, order);
  }
  return current;
};

/** An order that explains every group; null if none was found or a group is too large. */
const explained = (
  history: TransactionHistory,
  writes: Writes,
  versions: RegisterVersions,
  order: readonly Int32Array[],
  groups: readonly (readonly number[])[],
  budget: Budget,
): readonly Int32Array[] | null => {
  const { owner } = writes;
  const mended = order.map((all) => all.slice());
  const placeOf = new Int32Array(owner.length);
  for (const all of order) for (let at = 0; at < all.length; at++) placeOf[all[at]!] = at;
  const writersOf = writersByReader(writes, versions);
  for (const group of groups) {
    const isMember = new Uint8Array(history.size);
    const members = new Set(group);
    for (const transaction of group) for (const writer of writersOf(transaction)) members.add(writer);
    for (const member of members) isMember[member] = 1;
    if (!isSmall(writes, versions, members.size, isMember)) return null;
    const problem = registerProblem(history, writes, versions, isMember);
    const { outcome, edges } = decideLevel(problem.edges, problem.pairs, 'serializable', STRONG, budget);
    if (outcome !== 'holds') return null;
    // The problem's nodes are numbered by completion.
    const place = smoothOrder(levelGraph(edges, 'serializable', STRONG), (node) => node);
    const byKey = new Map<number, number[]>();
    for (const member of members)
      for (let step = history.stepsFrom[member]!; step < history.stepsTo[member]!; step++)
        if (versions.versionOf[step] === step && owner[step] === member) {
          const key = history.stepKey[step]!;
          push(byKey, key, step);
        }
    for (const [key, some] of byKey) {
      const places = some.map((version) => placeOf[version]!).sort((a, b) => a - b);
      some.sort((a, b) => place[problem.inCore[owner[a]!]!]! - place[problem.inCore[owner[b]!]!]!);
      for (const [at, version] of some.entries()) mended[key]![places[at]!] = version;
    }
  }
  return mended;
};

/** Groups the committed transactions that lie on cycles, keeping each component together. */
const groupsOf = (
  { size }: TransactionHistory,
  { isCommitted }: RegisterVersions,
  { of, isCircular }: Components,
): readonly (readonly number[])[] => {
  const circles = new Map<number, number[]>();
  for (let transaction = 0; transaction < size; transaction++)
    if (isCircular[of[transaction]!] === 1 && isCommitted[transaction] === 1)
      push(circles, of[transaction]!, transaction);
  const groups: number[][] = [];
  for (const circle of circles.values()) {
    const last = groups.at(-1);
    if (last !== undefined && last.length + circle.length <= MEMBERS_MAX) last.push(...circle);
    else groups.push([...circle]);
  }
  return groups;
};

const writersByReader = (
  { owner }: Writes,
  { reads, isCommitted }: RegisterVersions,
): ((reader: number) => readonly number[]) => {
  const writers = new Map<number, number[]>();
  for (const { transaction, version } of reads) {
    if (version === INITIAL || isCommitted[owner[version]!] === 0) continue;
    push(writers, transaction, owner[version]!);
  }
  return (reader) => writers.get(reader) ?? [];
};
