/**
 * Creates the state that all simulated servers of one trial and their clients share: the virtual clock, the network,
 * the virtual file system, and the tracer (the ptrace program that runs them).
 */

import { because, ReasonError } from '../../../history/reasons/reason.ts';
import type { ClusterLayout } from '../../processes/node-commands.ts';
import { RestartPolicy } from '../../processes/supervisor/restart-policy.ts';
import type { WorldObserver } from '../../world.ts';
import { type DiskOptions, FAULT_FREE_DISK } from '../options.ts';
import { RefusalLog } from '../programs/refusals.ts';
import { whyNoSimulator } from '../programs/site.ts';
import type { Stepper } from '../programs/stepper.ts';
import { Tracer } from '../programs/tracer.ts';
import { IoRecorder } from './io/recorder.ts';
import { buildLayout, portsOfNode } from './layout.ts';
import { createSeparateHosts, ONE_HOST } from './network/address-space.ts';
import { ServerNetwork } from './network/network.ts';
import { isUnreachable } from './network/unsimulated.ts';
import type { ServerPlan } from './plan.ts';
import { ServerTimeline } from './timeline.ts';
import { MachineView, VIRTUAL_PATHS } from './view.ts';

/** An entry in the tracer's table of programs. Each program of each machine keeps its slot across restarts. */
export interface TracerSlot {
  readonly name: string;
  runs: number;
  stepper?: Stepper;
}

export interface ServerSite extends ServerPlan {
  readonly layout: ClusterLayout;
  readonly clock: ServerTimeline;
  readonly tracer: Tracer;
  readonly slots: TracerSlot[];
  readonly files: MachineView;
  readonly network: ServerNetwork;
  readonly refusals: RefusalLog;
  readonly threadedNodes: Set<string>;
  readonly io: IoRecorder | undefined;
  readonly restarts: RestartPolicy;
  readonly observer: WorldObserver;
  diskTimes: DiskOptions;
}

/** Rejects with the reason why this machine cannot simulate servers. */
export async function openServerSite(
  plan: ServerPlan,
  observer: WorldObserver,
  earlierIo?: IoRecorder,
): Promise<ServerSite> {
  const cause = await whyNoSimulator();
  if (cause !== null) throw new ReasonError(because('simulator-unavailable', { cause }));
  const { nodes, seed, simulation } = plan;
  const clock = new ServerTimeline(plan.trace);
  const layout = buildLayout(plan, VIRTUAL_PATHS.nodes, plan.networkMode);
  const hosts = plan.networkMode === 'namespaces' ? nodes : undefined;
  const addresses = hosts === undefined ? ONE_HOST : createSeparateHosts(hosts);
  const owners = new Map(
    nodes.flatMap((node) =>
      portsOfNode(layout, node).map((port) => [addresses.identifyPort(node, port), node] as const),
    ),
  );
  const network = new ServerNetwork({
    clock,
    seed,
    nodes,
    latencies: simulation?.network,
    addresses,
    ownerOfPort: (port) => owners.get(port),
    onFatalUnsimulatedCall: ({ node, name, how }) =>
      observer.failure(because('program-unfit', { node: node ?? 'client', name, how }), null),
  });
  const refusals = new RefusalLog(() =>
    network.listUnsimulatedCalls().map((call) => ({ ...call, isUnreachable: isUnreachable(call.name) })),
  );
  const io = plan.recordsIo ? (earlierIo?.moveTo(clock, network) ?? new IoRecorder(clock, network)) : undefined;
  const restarts = new RestartPolicy(clock, plan.restartRules, plan.startMs);
  const diskTimes = simulation?.disk ?? FAULT_FREE_DISK;
  const tracer = await Tracer.spawn();
  try {
    if (plan.gdbStop !== undefined) tracer.stopForGdb(plan.gdbStop);
    const files = new MachineView({ ...plan, hosts, folder: tracer.folder });
    return {
      ...plan,
      layout,
      clock,
      tracer,
      slots: [],
      files,
      network,
      refusals,
      threadedNodes: new Set(),
      io,
      restarts,
      observer,
      diskTimes,
    };
  } catch (error) {
    tracer.close();
    throw error;
  }
}
