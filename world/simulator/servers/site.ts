/** What the servers of one trial and their clients share. */

import { because, ReasonError } from '../../../history/reasons/reason.ts';
import type { ClusterLayout } from '../../processes/node-commands.ts';
import { RestartPolicy } from '../../processes/supervisor/restart-policy.ts';
import type { WorldObserver } from '../../world.ts';
import { CALM_DISK, type DiskOptions } from '../options.ts';
import { Supervisor } from '../programs/bridge.ts';
import { refusalOfSimulator } from '../programs/site.ts';
import type { Stepper } from '../programs/stepper.ts';
import { layoutOf, portsOfNode } from './layout.ts';
import { TcpNetwork } from './network/network.ts';
import type { ServerPlan } from './plan.ts';
import { Timeline } from './timeline.ts';
import { MachineView, SHOWN } from './view.ts';

/** The supervisor's place for one program of one machine, across its restarts. */
export interface Slot {
  readonly name: string;
  runs: number;
  stepper?: Stepper;
}

export interface ServerSite extends ServerPlan {
  readonly layout: ClusterLayout;
  readonly clock: Timeline;
  readonly supervisor: Supervisor;
  readonly slots: Slot[];
  readonly files: MachineView;
  readonly network: TcpNetwork;
  readonly restarts: RestartPolicy;
  readonly observer: WorldObserver;
  diskTimes: DiskOptions;
}

/** Rejects with the reason why this machine cannot simulate servers. */
export async function openServerSite(plan: ServerPlan, observer: WorldObserver): Promise<ServerSite> {
  const refusal = await refusalOfSimulator();
  if (refusal !== null) throw new ReasonError(because('simulator-unavailable', { cause: refusal }));
  const { nodes, seed, simulation } = plan;
  const clock = new Timeline(plan.trace);
  const layout = layoutOf(plan, SHOWN.nodes);
  const owners = new Map(nodes.flatMap((node) => portsOfNode(layout, node).map((port) => [port, node] as const)));
  const network = new TcpNetwork({
    clock,
    seed,
    nodes,
    latencies: simulation?.network,
    ownerOfPort: (port) => owners.get(port),
    unfit: ({ node, name, how }) =>
      observer.failure(because('program-unfit', { node: node ?? 'client', name, how }), null),
  });
  const restarts = new RestartPolicy(clock, plan.restartRules, plan.startMs);
  const diskTimes = simulation?.disk ?? CALM_DISK;
  const supervisor = await Supervisor.fresh();
  try {
    const files = new MachineView({ ...plan, folder: supervisor.folder });
    return { ...plan, layout, clock, supervisor, slots: [], files, network, restarts, observer, diskTimes };
  } catch (error) {
    supervisor.close();
    throw error;
  }
}
