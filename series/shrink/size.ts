/** How large a trial is, before and after shrinking. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { countMainOperations } from '../../trial/shrunk.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { keysOf } from '../../workload/operation-kinds.ts';
import type { TrialSummary } from '../summary.ts';

export interface TrialSize {
  /** The number of client operations, without Ordeal's own probes and final reads. */
  readonly operations: number;
  /** The number of scheduled faults. */
  readonly faults: number;
  readonly nodes: number;
  readonly clients: number;
  readonly keys: number;
  readonly virtualMs: number;
}

export function sizeOf(
  spec: CompleteSpec,
  { mainOperations = 0, virtualNs }: Pick<TrialSummary, 'mainOperations' | 'virtualNs'>,
): TrialSize {
  const { script } = spec;
  return {
    operations: mainOperations,
    faults: spec.schedule.length,
    nodes: spec.nodes + spec.spares,
    clients: script ? new Set(script.map(({ client }) => client)).size : spec.clients,
    keys: script ? new Set(script.flatMap(keysOf)).size : spec.keys,
    virtualMs: Math.round(virtualNs / 1e6),
  };
}

export const sizeOfStored = (database: ResultsDatabase, spec: CompleteSpec, id: string): TrialSize =>
  sizeOf(spec, { mainOperations: countMainOperations(database, id), virtualNs: spec.timeMs * 1e6 });

/** Faults count first, because each sends the reader to other code. */
export const isSmaller = (a: TrialSize, b: TrialSize): boolean =>
  (a.faults - b.faults || a.operations - b.operations) < 0;
