/** The world of ordinary programs, each on a machine whose power, disk and wall clock can fail. */

import type { Equipment } from '../../machines.ts';
import { type NodeId, nodeIn, type World, type WorldObserver } from '../../world.ts';
import { refusalOfMount } from '../disk/mount.ts';
import type { NodeCommands, NodePlace } from '../node-commands.ts';
import { openSite, type Site, type SitePlan } from '../site.ts';
import { COMMAND_CAPABILITIES, ProcessesWorld } from '../world.ts';
import { refusalOfFakeClock } from './clock/library.ts';
import { NodeMachine } from './node-machine.ts';

/** A first start that creates thousands of files, as PostgreSQL's does, is several times slower on a mount. */
const MOUNTED_START_MS = 90_000;

export interface MachinePlan extends SitePlan {
  readonly system: NodeCommands;
  readonly equipment: readonly Equipment[];
  /** The nodes that keep no data, and so get no mount. */
  readonly diskless?: readonly NodeId[];
  /** How to ask a node for its wall clock, in milliseconds since 1970. */
  readonly timeOf?: (node: NodeId) => ((place: NodePlace) => unknown) | undefined;
}

/** Why this computer cannot provide the equipment; null if it can. */
export function refusalOfEquipment(equipment: Equipment | undefined): string | null {
  return equipment === 'mount' ? refusalOfMount() : equipment === 'faketime' ? refusalOfFakeClock() : null;
}

export async function startMachineWorld(
  plan: MachinePlan,
  observer: WorldObserver,
  capabilities = COMMAND_CAPABILITIES,
): Promise<MachineWorld> {
  const startMs = plan.startMs ?? (plan.equipment.includes('mount') ? MOUNTED_START_MS : undefined);
  return new MachineWorld(
    await openSite({ ...plan, startMs }, plan.system.ports ?? ['main'], observer),
    plan,
    capabilities,
  ).start();
}

export class MachineWorld extends ProcessesWorld {
  readonly #machines: ReadonlyMap<NodeId, NodeMachine>;

  constructor(site: Site, { system, equipment, diskless, timeOf }: MachinePlan, capabilities = COMMAND_CAPABILITIES) {
    const machines = new Map<NodeId, NodeMachine>();
    const start = (place: NodePlace) => system.start(place).map((program) => nodeIn(machines, place.id).equip(program));
    super(site, { ...system, start }, capabilities);
    for (const id of site.nodes) {
      const time = timeOf?.(id);
      const own = diskless?.includes(id) ? equipment.filter((part) => part !== 'mount') : equipment;
      machines.set(id, new NodeMachine(this.supervisor(id), site, own, time && (() => time(this.place(id)))));
    }
    this.#machines = machines;
  }

  readonly machine = (node: NodeId): NodeMachine => nodeIn(this.#machines, node);
  override readonly kill: World['kill'] = (node, done) => void this.machine(node).kill().then(done);
  override readonly restart: World['restart'] = (node, done) => void this.machine(node).start().then(done);
  override readonly wipe: World['wipe'] = (node, done) => void this.machine(node).wipe().then(done);

  /** Makes everything durable that was written so far, as on machines that were set up long ago. */
  async syncAll(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.machine(node).syncAll()));
  }

  override async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.machine(node).switchOff()));
    await super.stop();
  }
}
