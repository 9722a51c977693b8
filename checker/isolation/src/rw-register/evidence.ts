/**
 * Explains an edge of a reported cycle in a register history. The graph stores only the edge's kind, so this finds the
 * key and the two steps (reads or writes) that caused it. A version is identified by the step that wrote it.
 */

import type { EdgeProver } from '../anomalies/evidence.ts';
import { PROCESS, REALTIME, RW, WR } from '../graph/edges.ts';
import type { TransactionHistory } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';
import { INITIAL, type RegisterVersions } from './versions.ts';

export const createRegisterEdgeProver = (
  history: TransactionHistory,
  { transactionOf }: WriteIndex,
  { versions, versionOf, reads, readsAfterOwnWrite, versionReadBy }: RegisterVersions,
): EdgeProver => {
  const indexInTransaction = (step: number): number => step - history.stepsFrom[transactionOf[step]!]!;
  return ({ from, to, kind }, wroteBefore) => {
    if (kind === PROCESS) return { kind: 'process', from, to };
    if (kind === REALTIME) return { kind: 'realtime', from, to };
    const keyOf = (step: number) => history.keys[history.stepKey[step]!]!;
    if (kind === WR) {
      const isFromWriter = (read: number): boolean =>
        transactionOf[read] === to && versionReadBy[read] !== INITIAL && transactionOf[versionReadBy[read]!] === from;
      const step = (reads.find(isFromWriter) ?? readsAfterOwnWrite.find(isFromWriter))!;
      const version = versionReadBy[step]!;
      return {
        kind: 'wr',
        from,
        to,
        key: keyOf(step),
        fromStep: indexInTransaction(version),
        toStep: indexInTransaction(step),
      };
    }
    // The versions that `to` wrote, by key. `versionOf` is -1 for a read.
    const targetVersions = [...new Set(versionOf.subarray(history.stepsFrom[to]!, history.stepsTo[to]!))]
      .filter((version) => version >= 0)
      .sort((a, b) => history.stepKey[a]! - history.stepKey[b]!);
    if (kind === RW) {
      const sourceReads = Array.from(reads.filter((step) => transactionOf[step] === from));
      const missed = sourceReads.flatMap((step) => {
        const key = history.stepKey[step];
        const version = versionReadBy[step]!;
        const write = targetVersions.find((other) => history.stepKey[other] === key && other !== version);
        return write === undefined ? [] : [{ version, step, write }];
      });
      // Prefer a read whose version is known to precede the write. On another key, the version read may be the newer
      // one.
      const staleRead =
        missed.find(({ version }) => version === INITIAL || wroteBefore(transactionOf[version]!, to)) ?? missed[0];
      if (staleRead !== undefined)
        return {
          kind: 'rw',
          from,
          to,
          key: keyOf(staleRead.step),
          fromStep: indexInTransaction(staleRead.step),
          toStep: indexInTransaction(staleRead.write),
        };
    }
    // What remains is a ww edge: find a key that both transactions wrote.
    for (const version of targetVersions) {
      const earlierVersion = versions[history.stepKey[version]!]!.find((other) => transactionOf[other] === from);
      if (earlierVersion === undefined) continue;
      // A read of the later version shows that the earlier one had been overwritten.
      const read = reads.find((step) => versionReadBy[step] === version);
      return {
        kind: 'ww',
        from,
        to,
        key: keyOf(version),
        fromStep: indexInTransaction(earlierVersion),
        toStep: indexInTransaction(version),
        ...(read === undefined ? {} : { proof: { transaction: transactionOf[read]!, step: indexInTransaction(read) } }),
      };
    }
    throw new Error(`no steps of transactions ${from} and ${to} show why one comes first`);
  };
};
