/** Lets faults that never run in the simulator be written with promises. */

import type { z } from 'zod';
import { type Effect, hasMachines, type Machine } from '../../world/machines.ts';
import type { Evidence, NodeId } from '../../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from '../fault.ts';
import { forEachOf } from '../targets.ts';

interface AsyncFault<Asked> extends Omit<Fault, 'asked' | 'begin'> {
  readonly asked: z.ZodType<Asked>;
  begin(
    context: NemesisContext,
    asked: Asked,
  ): Promise<(Omit<ActiveFault, 'heal'> & { heal(): Promise<Effect> }) | null>;
}

export function asyncFault<Asked>(fault: AsyncFault<Asked>): Fault {
  return {
    ...fault,
    async begin(context, asked, done) {
      const active = await fault.begin(context, fault.asked.parse(asked));
      if (active === null) return done(null);
      const heal: ActiveFault['heal'] = async (healed) => {
        const { noEffect, ...evidence } = await active.heal();
        healed({ evidence: noEffect === null ? evidence : { ...evidence, noEffect }, tookEffect: noEffect === null });
      };
      done({ ...active, heal });
    },
  };
}

export function machineOf({ world }: NemesisContext, node: NodeId): Machine {
  if (!hasMachines(world)) throw new Error(`the machine of ${node} is out of reach`);
  return world.machine(node);
}

export function killAll({ world }: NemesisContext, nodes: readonly NodeId[]): Promise<Evidence[]> {
  return new Promise((resolve) => forEachOf(nodes, world.kill.bind(world), resolve));
}

/** Restarts those of the nodes that are down and not lost. */
export function restartAll({ world, lostNodes }: NemesisContext, nodes: readonly NodeId[]): Promise<Evidence[]> {
  return new Promise((resolve) => lostNodes.restart(world, nodes, resolve));
}
