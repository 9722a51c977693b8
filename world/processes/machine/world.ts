/** The world of ordinary programs, each on a machine whose power, disk and wall clock can fail. */

import type { Capability, HostRequirement } from '../../capabilities.ts';
import {
  type Crashes,
  type FileSystems,
  type Links,
  type NodeAction,
  type NodeId,
  type Power,
  requireNode,
  type WallClocks,
  type WorldObserver,
} from '../../world.ts';
import { refusalOfMount } from '../disk/mount.ts';
import type { NodeCommands, NodePlace } from '../node-commands.ts';
import { openSite, type Site, type SitePlan } from '../site.ts';
import { linksOfSite, ProcessesWorld } from '../world.ts';
import { refusalOfFakeClock } from './clock/library.ts';
import { NodeMachine } from './node-machine.ts';

/** A first start that creates thousands of files, as PostgreSQL's does, is several times slower on a mount. */
const MOUNTED_START_MS = 90_000;

/** What this world can do apart from its links. */
export const MACHINE_CAPABILITIES: readonly Capability[] = ['kill', 'pause', 'wipe', 'power', 'files', 'wall-clock'];

export interface MachinePlan extends SitePlan {
  readonly system: NodeCommands;
  readonly equipment: readonly HostRequirement[];
  /** The nodes that keep no data, and so get no mount. */
  readonly diskless?: readonly NodeId[];
  /** How to ask a node for its wall clock, in milliseconds since 1970. */
  readonly timeOf?: (node: NodeId) => ((place: NodePlace) => unknown) | undefined;
}

/** Why this computer cannot provide the equipment; null if it can. */
export function refusalOfEquipment(equipment: HostRequirement | undefined): string | null {
  return equipment === 'mount' ? refusalOfMount() : equipment === 'faketime' ? refusalOfFakeClock() : null;
}

export async function startMachineWorld(
  plan: MachinePlan,
  observer: WorldObserver,
  hasLinks = true,
): Promise<MachineWorld> {
  const startMs = plan.startMs ?? (plan.equipment.includes('mount') ? MOUNTED_START_MS : undefined);
  const site = await openSite({ ...plan, startMs }, plan.system.ports ?? ['main'], observer);
  return new MachineWorld(site, plan, hasLinks ? linksOfSite(site) : undefined).start();
}

export class MachineWorld extends ProcessesWorld {
  readonly #machines: ReadonlyMap<NodeId, NodeMachine>;

  constructor(site: Site, { system, equipment, diskless, timeOf }: MachinePlan, links: Links | undefined) {
    const machines = new Map<NodeId, NodeMachine>();
    const start = (place: NodePlace) =>
      system.start(place).map((program) => requireNode(machines, place.id).equip(program));
    super(site, { ...system, start }, links);
    for (const id of site.nodes) {
      const time = timeOf?.(id);
      const own = diskless?.includes(id) ? equipment.filter((part) => part !== 'mount') : equipment;
      machines.set(id, new NodeMachine(this.supervisor(id), site, own, time && (() => time(this.place(id)))));
    }
    this.#machines = machines;
  }

  override readonly crashes: Crashes = {
    kill: (node, done) => void this.#machine(node).kill().then(done),
    restart: (node, done) => void this.#machine(node).start().then(done),
  };
  override readonly wipe: NodeAction = (node, done) => void this.#machine(node).wipe().then(done);
  readonly power: Power = {
    stallSyncs: (node, done) => void this.#machine(node).stallSyncs().then(done),
    cut: (node, tearSeed, done) => void this.#machine(node).cutPower(tearSeed).then(done),
  };
  readonly fileSystems: FileSystems = {
    setFault: (node, trouble, done) => void this.#machine(node).troubleDisk(trouble).then(done),
    damage: (node, damage, done) => void this.#machine(node).damage(damage).then(done),
  };
  readonly wallClocks: WallClocks = {
    shift: (node, offsetMs) => this.#machine(node).shiftClock(offsetMs),
    observe: (node, done) => void this.#machine(node).observeClock().then(done),
  };

  /** Makes everything durable that was written so far, as on machines that were set up long ago. */
  async syncAll(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.#machine(node).syncAll()));
  }

  override async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.#machine(node).switchOff()));
    await super.stop();
  }

  #machine(node: NodeId): NodeMachine {
    return requireNode(this.#machines, node);
  }
}
