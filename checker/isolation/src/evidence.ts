/** Finds the steps that prove an edge between two transactions. Explanations and the verifier both use them. */

import type { Hop } from './graph/cycles.ts';
import { PROCESS, REALTIME, RW, WR, WW } from './graph/edges.ts';
import { OK, READ, type TransactionHistory, type Value, WRITE } from './history.ts';
import type { ListVersions } from './list-append/versions.ts';
import type { Writes } from './writes.ts';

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
export type Evidence = (hop: Hop, wroteBefore: (first: number, second: number) => boolean) => ProvenEdge;

export const listEvidence = (history: TransactionHistory, writes: Writes, versions: ListVersions): Evidence => {
  const { stepsFrom, stepsTo, stepKind, stepKey, stepValue } = history;
  const { place, from: start, appends, committedUpTo, committedFrom } = versions;
  const { owner } = writes;
  const stepsOf = (transaction: number, kind: number): number[] => {
    const steps: number[] = [];
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++)
      if (stepKind[step] === kind) steps.push(step);
    return steps;
  };
  const refer = (step: number): StepReference => ({ transaction: owner[step]!, step: step - stepsFrom[owner[step]!]! });
  /** The first read that returned at least `length` elements. */
  const readOf = (key: number, length: number): StepReference | undefined => {
    for (let step = 0; step < stepKind.length; step++)
      if (stepKey[step] === key && stepKind[step] === READ && stepValue[step]! >= length) return refer(step);
    return undefined;
  };
  /**
   * Returns the list length that proves this append directly follows the first `length` elements, or null if it does
   * not follow them.
   */
  const shownBy = (append: number, length: number): number | null => {
    const key = stepKey[append]!;
    const next = start[key]! + length === start[key + 1] ? -1 : committedFrom[start[key]! + length]!;
    if (place[append]! >= 0) return next >= 0 && appends[next] === append ? place[append]! + 1 : null;
    return next < 0 ? start[key + 1]! - start[key]! : null;
  };
  const proven = (kind: EdgeKind, first: number, second: number, shown?: number): ProvenEdge => {
    const key = stepKey[first]!;
    const proof = shown === undefined || shown === 0 ? undefined : readOf(key, shown);
    return {
      kind,
      from: owner[first]!,
      to: owner[second]!,
      key: history.keys[key]!,
      fromStep: refer(first).step,
      toStep: refer(second).step,
      ...(proof === undefined ? {} : { proof }),
    };
  };

  return ({ from, to, kind }) => {
    if (kind === PROCESS) return { kind: 'process', from, to };
    if (kind === REALTIME) return { kind: 'realtime', from, to };
    const isRead = history.outcome[from] === OK && kind === RW;
    const later = stepsOf(to, kind === WR ? READ : WRITE);
    for (const first of stepsOf(from, isRead ? READ : WRITE))
      for (const second of later) {
        if (stepKey[first] !== stepKey[second]) continue;
        const key = stepKey[first]!;
        if (kind === WR) {
          const length = stepValue[second]!;
          const own = stepsOf(to, WRITE).filter((step) => step < second && stepKey[step] === key).length;
          for (const found of [length, length - own])
            if (found > 0 && appends[committedUpTo[start[key]! + found - 1]!] === first)
              return proven('wr', first, second);
        } else if (kind === RW) {
          const shown = shownBy(second, stepValue[first]!);
          if (shown !== null) return proven('rw', first, second, shown);
        } else if (kind === WW && place[first]! >= 0) {
          const shown = shownBy(second, place[first]! + 1);
          if (shown !== null) return proven('ww', first, second, shown);
        }
      }
    // At read atomic and causal, a read sees or misses any element, not only those at the end of what it found.
    if (kind !== WW)
      for (const first of stepsOf(from, isRead ? READ : WRITE))
        for (const second of later.filter((step) => stepKey[step] === stepKey[first])) {
          const [append, read] = isRead ? [second, first] : [first, second];
          const isSeen = place[append]! >= 0 && place[append]! < stepValue[read]!;
          if (isSeen !== isRead) return proven(isRead ? 'rw' : 'wr', first, second);
        }
    throw new Error(`no steps of transactions ${from} and ${to} show why one comes first`);
  };
};
