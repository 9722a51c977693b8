/**
 * Decides whether two simulated runs are the same trial. Their trace hashes are not enough: these cover only the
 * outline of a hosted node's answers, because they are computed for every seed and must not change between releases.
 * So the answers are compared too. Their digest comes from the history, which trials of earlier releases have as well.
 */

import { createHash } from 'node:crypto';
import type { Operation } from '../history/operation.ts';

export interface TrialIdentity {
  readonly traceHash: string | null;
  readonly answersDigest?: string | undefined;
}

/** Leaves out errors: the trace has those of the nodes, and Ordeal may reword its own. */
export function digestAnswers(operations: Iterable<Operation>): string {
  const hash = createHash('sha256');
  for (const { index, outcome, result } of operations)
    if (outcome === 'ok') hash.update(JSON.stringify([index, result]));
  return hash.digest('hex').slice(0, 16);
}

/** How a run differs from an earlier one; null if it is the same trial. Answers count if both runs have a digest. */
export function describeTrialDifference(run: TrialIdentity, earlier: TrialIdentity): string | null {
  if (run.traceHash !== earlier.traceHash) return `trace ${run.traceHash} instead of ${earlier.traceHash}`;
  const answersDiffer = run.answersDigest && earlier.answersDigest && run.answersDigest !== earlier.answersDigest;
  return answersDiffer ? 'the same events, but other answers' : null;
}

export const isSameTrial = (run: TrialIdentity, earlier: TrialIdentity): boolean =>
  describeTrialDifference(run, earlier) === null;
