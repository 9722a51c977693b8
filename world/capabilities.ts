/**
 * What faults need. A system declares its capabilities, so that a fault can be refused before anything starts. Once
 * it runs, they follow from its parts, and every start compares the two.
 */

import type { Operator, OrderAbility } from './operator.ts';
import type { ClientLinks } from './system-parts.ts';
import type { LinkAbility, Parts } from './world.ts';

const OF_PART = {
  links: ['links'],
  crashes: ['kill'],
  crashPoints: ['crash-points'],
  pauses: ['pause'],
  timerClocks: ['clock'],
  wallClocks: ['wall-clock'],
  hostDisks: ['disk', 'flip'],
  fileSystems: ['files'],
  power: ['power'],
  wipe: ['wipe'],
} as const satisfies Record<keyof Parts, readonly string[]>;

export type Capability =
  | (typeof OF_PART)[keyof Parts][number]
  | LinkAbility
  | OrderAbility
  /** Clients reach the nodes over TCP, at addresses that Ordeal chooses. */
  | 'clients';

/** What must be set up before the nodes start. It slows them down, so a trial gets only what its faults use. */
export type Equipment = 'mount' | 'faketime' | 'client-proxy';

/** What both worlds can do to nodes that run on a `Host`. */
export const HOSTED_CAPABILITIES: readonly Capability[] = [
  'links',
  'close',
  'delay',
  'messages',
  'kill',
  'pause',
  'clock',
  'disk',
  'flip',
  'wipe',
];

interface Started {
  readonly world: Parts;
  readonly operator: Pick<Operator, 'abilities'>;
  readonly clientLinks?: ClientLinks | undefined;
}

function presentCapabilities({ world, operator, clientLinks }: Started): Capability[] {
  const parts = (Object.keys(OF_PART) as (keyof Parts)[]).filter((name) => world[name] !== undefined);
  return [
    ...parts.flatMap((name) => OF_PART[name]),
    ...(world.links?.abilities ?? []),
    ...operator.abilities,
    ...(clientLinks === undefined ? [] : (['clients'] as const)),
  ];
}

/** How a started system differs from its declaration; empty if it does not. */
export function capabilityMismatches(declared: ReadonlySet<Capability>, started: Started): string[] {
  const present = presentCapabilities(started);
  return [
    ...[...declared].filter((one) => !present.includes(one)).map((one) => `"${one}" is declared but missing`),
    ...present.filter((one) => !declared.has(one)).map((one) => `"${one}" is present but not declared`),
  ];
}
