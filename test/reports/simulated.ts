/** The report data of simulated trials, without a store. */

import { exitCodeOf } from '../../history/outcome.ts';
import { type TrialData, trialOfHistory } from '../../reports/trial/trial-data.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { nodesOf } from '../../trial/spec/spec.ts';

export async function simulatedData(spec: CompleteSpec): Promise<TrialData> {
  const { verdict, recording, virtualNs } = await simulateTrial(spec);
  const { operations, faults, nodeEvents, messages, logLines } = recording;
  const repro = { name: 'repro', command: `npx ordeal repro s${spec.seed}`, expect: null } as const;
  const data = trialOfHistory(`s${spec.seed}`, operations, verdict, {}, [repro]);
  const { system, world, workload, seed } = spec;
  const trial = {
    ...data.trial,
    system,
    world,
    workload,
    seed,
    nodes: nodesOf(spec),
    durationNs: virtualNs,
    exitCode: exitCodeOf(verdict.outcome),
  };
  return { ...data, trial, faults, nodeEvents, messages, logs: logLines };
}
