/**
 * Plays the crashes whose point is in the node's first start. Each empties the node's directory, so they come before
 * any client connects, and not at their times in the schedule.
 *
 * The node has started once without a fault by then. So if it now fails to start, the crash is the cause.
 */

import { crashesFirstStart } from '../../nemesis/crash-point.ts';
import type { ActiveFault, Fault, FaultEffect } from '../../nemesis/fault.ts';
import { LinkTable } from '../../nemesis/links.ts';
import { LostNodes } from '../../nemesis/lost-nodes.ts';
import { addEffect, buildFaultRecord } from '../../nemesis/records.ts';
import { systemOf } from '../spec/definitions.ts';
import { faultsOf } from '../spec/system-faults.ts';
import type { TrialContext } from './clients.ts';
import { awaitCallback, type Coroutine, sleep } from './coroutine.ts';
import type { RecoveryOutage } from './recovery.ts';

/** Returns the outage if the node does not become ready again. */
export function* crashFirstStarts(trial: TrialContext): Coroutine<RecoveryOutage | null> {
  const { spec, system, recorder, deadlines } = trial;
  const { world, operator } = system;
  for (const [index, planned] of spec.schedule.entries()) {
    if (!crashesFirstStart(planned, world)) continue;
    const { kind, asked: params, durationNs } = planned;
    const { begin } = faultsOf(systemOf(spec), spec.world).get(kind) as Fault;
    const context = {
      world,
      operator,
      initialMembers: world.nodes,
      lostNodes: new LostNodes(),
      links: new LinkTable(world),
    };
    const startedAt = world.clock.now();
    const fault = yield* awaitCallback<ActiveFault | null>((done) => begin(context, params, done));
    if (fault === null) continue;
    const record = buildFaultRecord({ index, kind, startedAt, params }, fault);
    recorder.fault(record);
    yield* sleep(world.clock, durationNs);
    const effect = yield* awaitCallback<FaultEffect>((done) => fault.heal(done));
    recorder.fault({ ...addEffect(record, fault, effect), endedAt: world.clock.now() });
    const notReady: RecoveryOutage = { nodes: world.nodes, exchange: null, since: startedAt };
    const isReady = (): boolean => world.nodes.every((node) => world.view(node).state === 'running');
    const outage = yield* deadlines.poll(() => (isReady() ? null : notReady));
    if (outage !== null) return outage;
  }
  return null;
}
