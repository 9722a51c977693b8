/**
 * Guesses a register's version order from the timing of its readers and writers. A transaction that reads a version and then writes the
 * register is assumed to write the next version; these chains stay together. A chain observed over an interval occupies that interval
 * exclusively. Any other chain is only known to take effect somewhere within an interval (after Gibbons and Korach, 1997).
 */

import type { TransactionHistory } from './history.ts';
import { countLeading } from './lists.ts';
import { INITIAL, type RegisterVersions } from './register-versions.ts';
import type { Writes } from './writes.ts';

interface Chain {
  readonly versions: number[];
  /** The earliest end among the chain's readers and writers. */
  firstEnd: number;
  /** The latest start among them. */
  lastBegin: number;
  isInitial: boolean;
}

/** For each key, its versions in order. */
export const likelyOrder = (
  history: TransactionHistory,
  { owner }: Writes,
  { versions, versionOf, reads, isCommitted }: RegisterVersions,
): readonly Int32Array[] => {
  const begin = new Int32Array(history.size);
  const end = new Int32Array(history.size).fill(history.events.length);
  for (const [at, event] of history.events.entries()) {
    if (event < 0) end[~event] = at;
    else begin[event] = at;
  }
  /** Maps each version to its successor: the version written by a transaction that read it. */
  const next = new Map<number, number>();
  const hasBefore = new Set<number>();
  const firstOf = new Map<number, number>();
  const ownVersion = new Map<number, Map<number, number>>();
  for (const all of versions)
    for (const version of all) {
      const transaction = owner[version]!;
      const own = ownVersion.get(transaction) ?? new Map<number, number>();
      ownVersion.set(transaction, own.set(history.stepKey[version]!, version));
    }
  for (const { transaction, key, version } of reads) {
    const own = ownVersion.get(transaction)?.get(key);
    if (own === undefined || own === version || hasBefore.has(own)) continue;
    if (version === INITIAL) {
      if (firstOf.has(key)) continue;
      firstOf.set(key, own);
    } else if (next.has(version)) continue;
    else next.set(version, own);
    hasBefore.add(own);
  }
  const chainOf = new Map<number, Chain>();
  const chains = versions.map((all, key) => {
    const found: Chain[] = [];
    for (const head of all) {
      if (hasBefore.has(head) && firstOf.get(key) !== head) continue;
      const chain: Chain = {
        versions: [],
        firstEnd: history.events.length,
        lastBegin: -1,
        isInitial: firstOf.get(key) === head,
      };
      for (let version: number | undefined = head; version !== undefined; version = next.get(version)) {
        chain.versions.push(version);
        chainOf.set(version, chain);
        touch(chain, begin[owner[version]!]!, end[owner[version]!]!);
      }
      found.push(chain);
    }
    // Versions that form a cycle have no head.
    for (const version of all)
      if (!chainOf.has(version)) {
        const chain = {
          versions: [version],
          firstEnd: end[owner[version]!]!,
          lastBegin: begin[owner[version]!]!,
          isInitial: false,
        };
        chainOf.set(version, chain);
        found.push(chain);
      }
    return found;
  });
  for (const { transaction, version } of reads)
    if (version !== INITIAL && isCommitted[owner[version]!] === 1)
      touch(chainOf.get(versionOf[version]!)!, begin[transaction]!, end[transaction]!);
  return chains.map((all) => Int32Array.from(inOrder(all).flatMap((chain) => chain.versions)));
};

const touch = (chain: Chain, begin: number, end: number): void => {
  chain.firstEnd = Math.min(chain.firstEnd, end);
  chain.lastBegin = Math.max(chain.lastBegin, begin);
};

const inOrder = (chains: readonly Chain[]): readonly Chain[] => {
  const lasting = chains.filter((chain) => chain.firstEnd < chain.lastBegin).sort((a, b) => a.firstEnd - b.firstEnd);
  const placeOf = (chain: Chain): number => {
    if (chain.isInitial) return -1;
    if (chain.firstEnd < chain.lastBegin) return chain.firstEnd;
    // A chain that ends inside another chain's interval goes first: it may have taken effect earlier, but not later.
    const around = lasting[countLeading(lasting, ({ firstEnd }) => firstEnd < chain.firstEnd) - 1];
    return around !== undefined && around.lastBegin > chain.firstEnd ? around.firstEnd - 0.5 : chain.firstEnd;
  };
  return chains
    .map((chain) => ({ chain, place: placeOf(chain) }))
    .sort((a, b) => a.place - b.place || a.chain.lastBegin - b.chain.lastBegin)
    .map(({ chain }) => chain);
};

/** For each key, its versions, in the completion order of their transactions. */
export const orderOfCompletion = (
  { events, size }: TransactionHistory,
  { owner }: Writes,
  { versions }: RegisterVersions,
): readonly Int32Array[] => {
  const end = new Int32Array(size).fill(events.length);
  for (const [at, event] of events.entries()) if (event < 0) end[~event] = at;
  return versions.map((all) => all.slice().sort((a, b) => end[owner[a]!]! - end[owner[b]!]!));
};
