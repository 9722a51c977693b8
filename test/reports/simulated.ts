/** The report data of simulated trials, without a store. */

import { judge } from '../../checker/judge.ts';
import { readSpecSettings } from '../../history/schemas/spec.ts';
import { type TrialData, trialOfHistory } from '../../reports/trial/trial-data.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../trial/spec/spec.ts';
import { withVerdict } from './fixtures.ts';

export const simulateReportData = (options: object): Promise<TrialData> =>
  simulateSpec(parseSpec({ world: 'simulator', nodes: 3, ...options }));

export async function simulateSpec(spec: CompleteSpec): Promise<TrialData> {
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
    spec: readSpecSettings(spec),
  };
  return { ...data, trial, faults, nodeEvents, messages, logs: logLines };
}

/**
 * Gives a read in the middle the answer of a much earlier one, and judges again. With a planted bug, the simulator
 * would stop too early.
 */
export async function withOldAnswer(data: TrialData): Promise<TrialData> {
  const reads = data.operations.filter(({ f, outcome }) => ['read', 'get', 'dequeue'].includes(f) && outcome === 'ok');
  const late = reads[reads.length >> 1];
  const early = reads.find(({ key }) => key === late?.key);
  const operations = data.operations.map((one) => (one === late ? { ...one, result: early?.result ?? null } : one));
  return withVerdict({ ...data, operations }, await judge(operations, data.verdict.judging));
}
