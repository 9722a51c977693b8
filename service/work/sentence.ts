/** Describes a trial's verdict in one sentence, loading as little of its record as possible. */

import type { Operation } from '../../history/operation.ts';
import { exitCodeOf } from '../../history/outcome.ts';
import type { Store } from '../../history/store/store.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import type { NodeEvent } from '../../history/trial-records.ts';
import { type HeadedSentence, headedVerdict } from '../../reports/trial/sentence/sentence.ts';
import { asRead } from '../../reports/trial/trial-data.ts';
import { historySourceOf } from '../../trial/imported/history-source.ts';
import { asVerdict } from './verdict-schema.ts';

/** Returns null if the trial has no verdict. Operations and node events are needed only for a violation. */
export function sentenceOf(
  store: Store,
  trial: TrialRow,
  operations: readonly Operation[],
  nodeEvents: readonly NodeEvent[],
): HeadedSentence | null {
  const verdict = asVerdict(trial.verdict);
  if (verdict === null || trial.outcome === null) return null;
  const { id, spec, seed, system, world, workload, nodes, provenance, traceHash, outcome } = trial;
  return headedVerdict({
    trial: {
      id,
      spec,
      seed,
      system,
      world,
      workload,
      nodes,
      startedAt: new Date(trial.startedAt).toISOString(),
      durationNs: trial.durationNs ?? 0,
      provenance,
      traceHash,
      outcome,
      exitCode: exitCodeOf(outcome),
    },
    verdict,
    operations,
    faults: store.readFaults(id),
    nodeEvents,
    messages: [],
    logs: [],
    marks: trial.marks,
    repeat: [],
    ...asRead(historySourceOf(trial)?.notes ?? [], historySourceOf(trial)?.notation),
  });
}
