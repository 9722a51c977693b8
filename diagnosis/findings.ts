/** What the history alone says about an anomaly. Its faults and its I/O events are chosen from this. */

import type { Witnesses, WriteFate } from '../checker/loss/fate.ts';
import type { Anomaly } from '../checker/verdict.ts';
import { endTimeOf, type Operation } from '../history/operation.ts';

export interface Findings extends WriteFate {
  readonly anomaly: Anomaly;
  /** The operations that prove the anomaly. A crash or an outage has none. */
  readonly core: readonly Operation[];
  /** For what clients saw: the rule that a node had broken by then. */
  readonly cause: Anomaly | undefined;
  /** For a broken rule: the call whose answer broke it. */
  readonly offendingCall: Operation | undefined;
  /** Null if the anomaly names no operation. */
  readonly witnesses: Witnesses | null;
  /** The call whose answer is impossible. Undefined if no single one is, as in a cycle of transactions. */
  readonly wronglyAnswered: Operation | undefined;
}

/** The time of the call whose answer is impossible, or else the anomaly's own. Null if a user's check gave none. */
export function findAnomalyInterval({ anomaly, core, witnesses, wronglyAnswered }: Findings) {
  const { at, shape, facts } = anomaly;
  if (shape === 'judged' && core.length === 0) return null;
  if (witnesses) return { from: witnesses.impossible.invokedAt, to: endTimeOf(witnesses.impossible) };
  if (facts.example !== undefined && shape !== 'no-order') return { from: wronglyAnswered?.invokedAt ?? at, to: at };
  const to = facts.sinceNs ?? at;
  // A node that overran a time bound did so during the faults of that whole time.
  return { from: Math.max(0, to - (facts.boundNs ?? 0)), to };
}

/** Infinity if the proof has no operations. */
export const findProofStart = ({ core }: Findings): number =>
  core.reduce((first, { invokedAt }) => Math.min(first, invokedAt), Infinity);

export const findProofEnd = ({ anomaly, core }: Findings): number =>
  core.reduce((last, operation) => Math.max(last, endTimeOf(operation)), anomaly.at);
