import type { TrialRow } from '../history/stored-trial.ts';
import { WORKLOADS } from '../workload/registry.ts';

/** The model named in a recorded trial's spec, or else its workload's; undefined for an imported history. */
export function modelOf({ spec, workload }: Pick<TrialRow, 'spec' | 'workload'>): string | undefined {
  const { model } = (spec ?? {}) as { readonly model?: unknown };
  return workload !== null && typeof model === 'string' ? model : WORKLOADS.get(workload ?? '')?.model;
}
