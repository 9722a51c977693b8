/**
 * Capabilities name what a fault needs from the system under test, such as "kill" or "links". A system declares its
 * capabilities, so that an unsupported fault is rejected before anything starts. Those of a running system follow from
 * the fault interfaces that its world implements (`FaultControls`), and every start compares the two sets.
 */

import type { AdminAbility, Operator } from './operator.ts';
import type { ClientLinks } from './system-faults.ts';
import type { FaultControls, LinkAbility } from './world.ts';

const CAPABILITIES_BY_CONTROL = {
  links: ['links'],
  crashes: ['kill'],
  crashPoints: ['crash-points'],
  cleanStops: ['sigterm'],
  pauses: ['pause'],
  timerClocks: ['clock'],
  wallClocks: ['wall-clock'],
  hostDisks: ['disk', 'flip'],
  fileSystems: ['files'],
  power: ['power'],
  wipe: ['wipe'],
} as const satisfies Record<keyof FaultControls, readonly string[]>;

export type Capability =
  | (typeof CAPABILITIES_BY_CONTROL)[keyof FaultControls][number]
  | LinkAbility
  | AdminAbility
  /** Clients reach the nodes over TCP, at addresses that Ordeal chooses. */
  | 'clients';

/** What must be set up before the nodes start. It slows them down, so a trial gets only what its faults use. */
export type HostRequirement = 'mount' | 'faketime' | 'client-proxy' | 'connection-log';

/**
 * The capabilities of nodes that do all their I/O through Ordeal's `Host` interface, as processes or in the simulator.
 */
export const HOSTED_CAPABILITIES: readonly Capability[] = [
  'links',
  'close',
  'delay',
  'messages',
  'message-types',
  'kill',
  'pause',
  'clock',
  'disk',
  'flip',
  'wipe',
];

interface StartedParts {
  readonly world: FaultControls;
  readonly operator: Pick<Operator, 'abilities'>;
  readonly clientLinks?: ClientLinks | undefined;
}

function listActualCapabilities({ world, operator, clientLinks }: StartedParts): Capability[] {
  const controls = (Object.keys(CAPABILITIES_BY_CONTROL) as (keyof FaultControls)[]).filter(
    (name) => world[name] !== undefined,
  );
  return [
    ...controls.flatMap((name) => CAPABILITIES_BY_CONTROL[name]),
    ...(world.links?.abilities ?? []),
    ...operator.abilities,
    ...(clientLinks === undefined ? [] : (['clients'] as const)),
  ];
}

/** How a started system differs from its declaration; empty if it does not. */
export function findCapabilityMismatches(declared: ReadonlySet<Capability>, started: StartedParts): string[] {
  const present = listActualCapabilities(started);
  return [
    ...[...declared]
      .filter((capability) => !present.includes(capability))
      .map((capability) => `"${capability}" is declared but missing`),
    ...present
      .filter((capability) => !declared.has(capability))
      .map((capability) => `"${capability}" is present but not declared`),
  ];
}
