/** Runs a trial in the simulator, and gives its record in the form that a report takes. */

import { judge } from '../../checker/judge.ts';
import type { Json } from '../../history/operation.ts';
import { type TrialData, trialOfHistory } from '../../reports/trial/trial-data.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { withVerdict } from './fixtures.ts';

export async function simulated(asked: { readonly [field: string]: Json }): Promise<TrialData> {
  const spec = parseSpec({ world: 'simulator', nodes: 3, ...asked });
  const { verdict, recording, virtualNs } = await simulateTrial(spec);
  const { operations, faults, nodeEvents, messages } = recording;
  const bare = trialOfHistory(`s${spec.seed}`, operations, verdict, {}, []);
  const trial = {
    ...bare.trial,
    spec: asked,
    world: 'simulator',
    workload: spec.workload,
    durationNs: virtualNs,
  };
  return { ...bare, trial, faults, nodeEvents, messages };
}

/** Gives a read in the middle the answer of a much earlier one, and judges again. With a planted bug, the simulator would stop too early. */
export async function withOldAnswer(data: TrialData): Promise<TrialData> {
  const reads = data.operations.filter(({ f, outcome }) => ['read', 'get', 'dequeue'].includes(f) && outcome === 'ok');
  const late = reads[reads.length >> 1];
  const early = reads.find(({ key }) => key === late?.key);
  const operations = data.operations.map((one) => (one === late ? { ...one, result: early?.result ?? null } : one));
  return withVerdict({ ...data, operations }, await judge(operations, data.verdict.judging));
}
