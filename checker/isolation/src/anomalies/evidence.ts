/**
 * The dependency graph stores only the kind of each edge. For the edges of a reported cycle, an `EdgeProver` recovers
 * the key and the two steps (Elle's micro-operations) that caused it. This file has the types and the prover for
 * list-append; the one for registers is in rw-register/evidence.ts.
 */

import type { Hop } from '../graph/cycles.ts';
import { PROCESS, REALTIME, RW, WR, WW } from '../graph/edges.ts';
import { OK, READ, type TransactionHistory, type Value, WRITE } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';
import type { ListVersions } from '../list-append/versions.ts';

/** Identifies a step within a transaction. Both indices start at 0. */
export interface StepReference {
  readonly transaction: number;
  readonly step: number;
}

export type EdgeKind = 'ww' | 'wr' | 'rw' | 'process' | 'realtime';

/** Why one transaction comes before another. */
export interface ProvenEdge {
  /**
   * How `from` relates to `to`. ww: wrote the preceding version. wr: wrote a value that `to` read. rw: read a version
   * that `to` overwrote. process: ran earlier on the same client. realtime: was acknowledged before `to` began.
   */
  readonly kind: EdgeKind;
  readonly from: number;
  readonly to: number;
  /** Absent for process and realtime edges. */
  readonly key?: Value;
  readonly fromStep?: number;
  readonly toStep?: number;
  /** A read that shows the order of the two versions. */
  readonly proof?: StepReference;
}

/**
 * Finds the steps that prove an edge. `wroteBefore` tells the order of writes in the edge's graph, which registers do
 * not show.
 */
export type EdgeProver = (hop: Hop, wroteBefore: (first: number, second: number) => boolean) => ProvenEdge;

/**
 * A read's `stepValue` is the length of the list that it returned. `appends` has the steps that appended the elements
 * of each key's longest list, starting at `keyOffsets[key]`. `committedUpTo` and `committedFrom` lead from an element
 * to the nearest committed one, or to -1. `listIndexOf` is an append's index in its list, or -1 if nobody read it.
 */
export const createListEdgeProver = (
  history: TransactionHistory,
  writes: WriteIndex,
  versions: ListVersions,
): EdgeProver => {
  const { stepsFrom, stepsTo, stepKind, stepKey, stepValue } = history;
  const { listIndexOf, keyOffsets, appends, committedUpTo, committedFrom } = versions;
  const { transactionOf } = writes;
  const stepsOf = (transaction: number, kind: number): number[] => {
    const steps: number[] = [];
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++)
      if (stepKind[step] === kind) steps.push(step);
    return steps;
  };
  const toReference = (step: number): StepReference => ({
    transaction: transactionOf[step]!,
    step: step - stepsFrom[transactionOf[step]!]!,
  });
  /** The first read that returned at least `length` elements. */
  const findRead = (key: number, length: number): StepReference | undefined => {
    for (let step = 0; step < stepKind.length; step++)
      if (stepKey[step] === key && stepKind[step] === READ && stepValue[step]! >= length) return toReference(step);
    return undefined;
  };
  /**
   * Returns how long a read must be to show that this append directly follows the first `length` elements, or null if
   * it does not follow them.
   */
  const findOrderingReadLength = (append: number, length: number): number | null => {
    const key = stepKey[append]!;
    const nextElement =
      keyOffsets[key]! + length === keyOffsets[key + 1] ? -1 : committedFrom[keyOffsets[key]! + length]!;
    if (listIndexOf[append]! >= 0)
      return nextElement >= 0 && appends[nextElement] === append ? listIndexOf[append]! + 1 : null;
    // An unread append comes after the whole longest list.
    return nextElement < 0 ? keyOffsets[key + 1]! - keyOffsets[key]! : null;
  };
  /** @param orderingReadLength a read of at least this many elements shows the order of the two versions */
  const buildEdge = (
    kind: EdgeKind,
    sourceStep: number,
    targetStep: number,
    orderingReadLength?: number,
  ): ProvenEdge => {
    const key = stepKey[sourceStep]!;
    const proof =
      orderingReadLength === undefined || orderingReadLength === 0 ? undefined : findRead(key, orderingReadLength);
    return {
      kind,
      from: transactionOf[sourceStep]!,
      to: transactionOf[targetStep]!,
      key: history.keys[key]!,
      fromStep: toReference(sourceStep).step,
      toStep: toReference(targetStep).step,
      ...(proof === undefined ? {} : { proof }),
    };
  };

  return ({ from, to, kind }) => {
    if (kind === PROCESS) return { kind: 'process', from, to };
    if (kind === REALTIME) return { kind: 'realtime', from, to };
    const startsAtRead = history.outcome[from] === OK && kind === RW;
    const targetSteps = stepsOf(to, kind === WR ? READ : WRITE);
    for (const sourceStep of stepsOf(from, startsAtRead ? READ : WRITE))
      for (const targetStep of targetSteps) {
        if (stepKey[sourceStep] !== stepKey[targetStep]) continue;
        const key = stepKey[sourceStep]!;
        if (kind === WR) {
          const length = stepValue[targetStep]!;
          const ownAppends = stepsOf(to, WRITE).filter((step) => step < targetStep && stepKey[step] === key).length;
          for (const seenLength of [length, length - ownAppends])
            if (seenLength > 0 && appends[committedUpTo[keyOffsets[key]! + seenLength - 1]!] === sourceStep)
              return buildEdge('wr', sourceStep, targetStep);
        } else if (kind === RW) {
          const orderingReadLength = findOrderingReadLength(targetStep, stepValue[sourceStep]!);
          if (orderingReadLength !== null) return buildEdge('rw', sourceStep, targetStep, orderingReadLength);
        } else if (kind === WW && listIndexOf[sourceStep]! >= 0) {
          const orderingReadLength = findOrderingReadLength(targetStep, listIndexOf[sourceStep]! + 1);
          if (orderingReadLength !== null) return buildEdge('ww', sourceStep, targetStep, orderingReadLength);
        }
      }
    // At read atomic and causal, a read sees or misses any element, not only those at the end of what it found.
    if (kind !== WW)
      for (const sourceStep of stepsOf(from, startsAtRead ? READ : WRITE))
        for (const targetStep of targetSteps.filter((step) => stepKey[step] === stepKey[sourceStep])) {
          const [append, read] = startsAtRead ? [targetStep, sourceStep] : [sourceStep, targetStep];
          const isSeen = listIndexOf[append]! >= 0 && listIndexOf[append]! < stepValue[read]!;
          if (isSeen !== startsAtRead) return buildEdge(startsAtRead ? 'rw' : 'wr', sourceStep, targetStep);
        }
    throw new Error(`no steps of transactions ${from} and ${to} show why one comes first`);
  };
};
