/**
 * The `World` for a store's own programs on real processes. It gives each node a `NodeMachine`, which adds power cuts,
 * disk faults and wall-clock shifts to the kills, pauses and link faults of `ProcessesWorld`.
 */

import type { Capability, HostRequirement } from '../../capabilities.ts';
import {
  type CleanStops,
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
import { whyCannotMount } from '../disk/mount.ts';
import type { NodeCommands, NodeLocation } from '../node-commands.ts';
import { openTestbed, type Testbed, type TestbedPlan } from '../testbed.ts';
import { createTestbedLinks, ProcessesWorld } from '../world.ts';
import { whyNoFakeClock } from './clock/library.ts';
import { NodeMachine, type SyncTraits } from './node-machine.ts';

/** A first start that creates thousands of files, as PostgreSQL's does, is several times slower on a mount. */
const MOUNTED_START_MS = 90_000;

/** What this world can do apart from its links. */
export const MACHINE_CAPABILITIES: readonly Capability[] = ['kill', 'pause', 'wipe', 'power', 'files', 'wall-clock'];

export interface MachinePlan extends TestbedPlan, SyncTraits {
  readonly system: NodeCommands;
  /** What the trial's faults need set up before the nodes start, such as a FUSE mount. */
  readonly equipment: readonly HostRequirement[];
  /** The nodes that keep no data, and so get no mount. */
  readonly diskless?: readonly NodeId[];
  /** How to ask a node for its wall clock, in milliseconds since 1970. */
  readonly timeOf?: (node: NodeId) => ((location: NodeLocation) => unknown) | undefined;
}

/** Why this computer cannot meet the requirement; null if it can. */
export function whyRequirementUnmet(requirement: HostRequirement | undefined): string | null {
  return requirement === 'mount' ? whyCannotMount() : requirement === 'faketime' ? whyNoFakeClock() : null;
}

export async function startMachineWorld(
  plan: MachinePlan,
  observer: WorldObserver,
  hasLinks = true,
): Promise<MachineWorld> {
  const startMs = plan.startMs ?? (plan.equipment.includes('mount') ? MOUNTED_START_MS : undefined);
  const testbed = await openTestbed({ ...plan, startMs }, plan.system.ports ?? ['main'], observer);
  return new ServerMachineWorld(testbed, plan, hasLinks ? createTestbedLinks(testbed) : undefined).start();
}

export class MachineWorld extends ProcessesWorld {
  readonly #machines: ReadonlyMap<NodeId, NodeMachine>;

  constructor(
    testbed: Testbed,
    { system, equipment: hostRequirements, diskless, timeOf, ...syncTraits }: MachinePlan,
    links: Links | undefined,
  ) {
    const machines = new Map<NodeId, NodeMachine>();
    const start = (location: NodeLocation) =>
      system.start(location).map((program) => requireNode(machines, location.id).adaptCommand(program));
    super(testbed, { ...system, start }, links);
    for (const id of testbed.nodes) {
      const time = timeOf?.(id);
      const requirements = diskless?.includes(id)
        ? hostRequirements.filter((requirement) => requirement !== 'mount')
        : hostRequirements;
      machines.set(
        id,
        new NodeMachine(this.supervisor(id), testbed, requirements, syncTraits, time && (() => time(this.place(id)))),
      );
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
    setFault: (node, fault, done) => void this.#machine(node).setDiskFault(fault).then(done),
    counts: (node, done) => void this.#machine(node).countDiskCalls().then(done),
    noteRecovery: (node) => this.#machine(node).noteDiskRecovery(),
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

/** Only servers are stopped cleanly. Maelstrom's protocol has no way to end a node. */
class ServerMachineWorld extends MachineWorld {
  readonly cleanStops: CleanStops = {
    // This bypasses the machine's queue, so that a power cut can strike while the node closes.
    terminate: (node, limit, done) => void this.supervisor(node).terminate(limit).then(done),
  };
}
