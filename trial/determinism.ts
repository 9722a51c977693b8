/**
 * The one check of determinism: whether two simulated runs of a spec are the same trial, and why not.
 *
 * Their trace hashes are not enough: these cover only the outline of a hosted node's answers, because they are computed
 * for every seed and must be cheap. So the answers are compared too. Their digest comes from the
 * history.
 */

import { createHash } from 'node:crypto';
import type { Verdict } from '../checker/verdict.ts';
import { findBrokenRule, wasOpenAtBreak } from '../diagnosis/broken-rule.ts';
import type { Operation } from '../history/operation.ts';
import { because, type Reason, reasonsOf } from '../history/reasons/reason.ts';
import { DEFAULT_SYSTEM } from '../systems/registry.ts';
import { explainNondeterminism } from '../world/simulator/programs/nondeterminism.ts';
import type { TraceEvent } from '../world/simulator/trace.ts';
import { describeFirstDifference } from '../world/simulator/trace-difference.ts';
import type { SimulatedTrial } from './simulated.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { nodesOf } from './spec/spec.ts';
import { isTraced } from './spec/world-kind.ts';

export interface TrialIdentity {
  readonly traceHash: string | null;
  /** Answers count if both runs have a digest. */
  readonly answersDigest?: string | undefined;
}

/** The further fields help to explain a difference. A trial's summary fits this type. */
export interface ComparedRun extends TrialIdentity {
  readonly trace?: readonly TraceEvent[];
  readonly reasons?: readonly Reason[];
  readonly execution?: Pick<SimulatedTrial, 'loadedFiles'>;
}

export const toComparedRun = ({ traceHash, recording, verdict, loadedFiles }: SimulatedTrial): ComparedRun => ({
  traceHash,
  answersDigest: digestAnswers(recording.operations, verdict),
  reasons: reasonsOf(verdict),
  execution: { loadedFiles },
});

/**
 * Leaves out errors: the trace has those of the nodes, and Ordeal may reword its own. Like the trace, it leaves out how
 * the calls ended that were open when a rule broke. Older releases did not wait for them.
 */
export function digestAnswers(operations: Iterable<Operation>, verdict: Verdict): string {
  const rule = findBrokenRule({ verdict });
  const hash = createHash('sha256');
  for (const call of operations)
    if (call.outcome === 'ok' && !wasOpenAtBreak(call, rule)) hash.update(JSON.stringify([call.index, call.result]));
  return hash.digest('hex').slice(0, 16);
}

export const isSameTrial = (run: TrialIdentity, earlier: TrialIdentity): boolean =>
  run.traceHash === earlier.traceHash &&
  (!run.answersDigest || !earlier.answersDigest || run.answersDigest === earlier.answersDigest);

export const findLeftoverFile = ({ reasons }: ComparedRun): Reason | undefined =>
  reasons?.find(({ code }) => code === 'file-outlasts-trial');

/** Resolves to null if both runs are the same trial. Otherwise the reason has the difference and its likely cause. */
export async function findNondeterminism(
  spec: CompleteSpec,
  run: ComparedRun,
  earlier: ComparedRun,
): Promise<Reason | null> {
  if (isSameTrial(run, earlier)) return null;
  const difference =
    (run.trace && earlier.trace && describeFirstDifference(earlier.trace, run.trace, nodesOf(spec))) ??
    (run.traceHash === earlier.traceHash
      ? 'the same events, but other answers'
      : `trace ${run.traceHash} instead of ${earlier.traceHash}`);
  const leftoverFile = findLeftoverFile(earlier) ?? findLeftoverFile(run);
  if (isTraced(spec)) return explainNondeterminism(difference, run.execution?.loadedFiles, leftoverFile?.text);
  const cause =
    spec.system === DEFAULT_SYSTEM
      ? 'the simulator is not deterministic here, which is a bug in Ordeal'
      : `perhaps ${spec.system} keeps state outside "start", where all nodes and trials share it`;
  return because('program-unrepeatable', { difference, cause });
}

/**
 * For a program that has not run yet. Its runtime may fill caches in the first run, and a trial on another thread may
 * still do so during the second, so two runs that differ get another try. A missing run shows no difference.
 */
export async function compareAfterWarmUp<Run extends ComparedRun | null>(
  spec: CompleteSpec,
  runTwice: () => Promise<readonly Run[]>,
) {
  let [first, second] = await runTwice();
  if (first && second && !isSameTrial(first, second)) [first, second] = await runTwice();
  return { first, nondeterminism: first && second ? await findNondeterminism(spec, second, first) : null };
}
