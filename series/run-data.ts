/** Gives a finished run the form that reports read, so that it gets the name and sentence of a stored trial. */

import type { Verdict } from '../checker/verdict.ts';
import type { Operation } from '../history/operation.ts';
import type { FaultRecord, NodeEvent } from '../history/trial-records.ts';
import { type TrialData, trialOfHistory } from '../reports/trial/trial-data.ts';
import { systemOf } from '../trial/spec/definitions.ts';
import { isFileName } from '../trial/spec/file-name.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { nodesOf } from '../trial/spec/spec.ts';
import { storeKeyOf } from '../trial/spec/store-key.ts';
import { worldKindOf } from '../trial/spec/world-kind.ts';

export interface RunRecord {
  readonly verdict: Verdict;
  readonly faults: readonly FaultRecord[];
  readonly virtualNs: number;
  readonly io?: TrialData['io'];
  /** Read only to describe a violation. */
  readonly recording: { readonly operations: Iterable<Operation>; readonly nodeEvents?: Iterable<NodeEvent> };
}

export function buildRunData(spec: CompleteSpec, { verdict, faults, virtualNs, io, recording }: RunRecord): TrialData {
  const provenance = {
    storeKey: storeKeyOf(spec),
    ...(isFileName(spec.system) && { systemName: systemOf(spec).name }),
    ...(worldKindOf(spec) === 'servers' && { simulated: 'servers' }),
  };
  const data = trialOfHistory('', [...recording.operations], verdict, provenance, []);
  const trial = { ...data.trial, system: spec.system, world: spec.world, nodes: nodesOf(spec), durationNs: virtualNs };
  return { ...data, trial, faults, io, nodeEvents: [...(recording.nodeEvents ?? [])] };
}
