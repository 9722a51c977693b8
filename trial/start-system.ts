/** Starts the system that a spec names. */

import type { SystemObserver, SystemRun, Watching } from '../systems/running-system.ts';
import { systemOf } from './spec/definitions.ts';
import { allowsStaleReads } from './spec/expect.ts';
import { requireEquipment } from './spec/possible-faults.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { nodesOf } from './spec/spec.ts';

const WATCH_ALL: Watching = { recordMessages: true, invariants: true };

/** Nodes that are processes keep their files in `directory`. Rejects with an Error that says what could not be done. */
export async function startSystem(
  spec: CompleteSpec,
  directory: string,
  observer: SystemObserver,
  watching: Watching = WATCH_ALL,
): Promise<SystemRun> {
  const { seed, world, workload, startMs } = spec;
  const nodes = nodesOf(spec);
  const founders = nodes.slice(0, spec.nodes);
  return systemOf(spec).start(
    { seed, world, workload, founders, nodes, directory, startMs, equipment: requireEquipment(spec) },
    { ...spec, options: spec.options ?? {} },
    observer,
    { ...watching, staleReads: allowsStaleReads(spec.expect) },
  );
}
