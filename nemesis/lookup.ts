/** Finds the traits of a fault by its name, and a fault by its traits. */

import type { Fault } from './fault.ts';
import { HUNT_FAULTS, SERVER_HUNT_FAULTS } from './lists.ts';
import { BUILT_IN_TRAITS, type FaultTraits, NO_TRAITS } from './traits.ts';

export type DescribedFault = Pick<Fault, 'name' | 'traits'>;

/** A fault, its name (perhaps with a role, as in "kill:cache"), an entry of a schedule, or a record. */
export type NamedFault = string | DescribedFault | { readonly kind: string };

/** Whether a fault does something, such as `crashesNodes`. */
export type FaultPredicate = (fault: NamedFault) => boolean;

export const TRAITS_BY_NAME: ReadonlyMap<string, FaultTraits> = new Map(Object.entries(BUILT_IN_TRAITS));

/** A custom fault has no traits, and neither has a stored one that this version does not know. */
export function faultTraits(fault: NamedFault): FaultTraits {
  if (typeof fault === 'string') return TRAITS_BY_NAME.get(withoutRole(fault)) ?? NO_TRAITS;
  return 'traits' in fault ? fault.traits : faultTraits(fault.kind);
}

const withoutRole = (name: string): string => name.replace(/:.*/, '');

export const crashesNodes = (fault: NamedFault): boolean => faultTraits(fault).processes === 'crashed';
export const freezesNodes = (fault: NamedFault): boolean => faultTraits(fault).processes === 'frozen';
export const stopsNodes = (fault: NamedFault): boolean => faultTraits(fault).processes !== null;
export const dropsUnsynced = (fault: NamedFault): boolean => faultTraits(fault).files === 'unsynced-lost';
export const compactsLogs = (fault: NamedFault): boolean => faultTraits(fault).files === 'compacted';
export const blocksLinks = (fault: NamedFault): boolean => faultTraits(fault).messages === 'blocked';
export const delaysMessages = (fault: NamedFault): boolean => faultTraits(fault).messages === 'delayed';
export const losesMessages = (fault: NamedFault): boolean => faultTraits(fault).messages === 'lost';
export const filtersMessages = (fault: NamedFault): boolean => faultTraits(fault).messages === 'filtered';
export const changesMembers = (fault: NamedFault): boolean => faultTraits(fault).members !== null;
export const resizesCluster = (fault: NamedFault): boolean => faultTraits(fault).members === 'resized';
export const handsOver = (fault: NamedFault): boolean => faultTraits(fault).handsOver;
export const shiftsClocks = (fault: NamedFault): boolean => faultTraits(fault).shiftsClocks;
export const strikesRepeatedly = (fault: NamedFault): boolean => faultTraits(fault).strikesRepeatedly;
export const followsCluster = (fault: NamedFault): boolean => faultTraits(fault).targeting === 'follows-cluster';
export const stopsCleanly = (fault: NamedFault): boolean => faultTraits(fault).letsClose;
/** The processes end without warning, and so can end at a crash point. */
export const crashesAbruptly = (fault: NamedFault): boolean => crashesNodes(fault) && !stopsCleanly(fault);
/** The processes end without warning, but their machines keep running. */
export const crashesOnly = (fault: NamedFault): boolean => crashesAbruptly(fault) && !dropsUnsynced(fault);

/** Whether the name confines the fault to a part of the system, as "kill:cache" and "slow:clients" do. */
export const isConfined = (name: string): boolean => name.includes(':');
export const delaysAnyLink = (name: string): boolean => delaysMessages(name) && !isConfined(name);

/** The usual fault that does something, for when the user has named none that does. */
export function findBuiltInFault(does: FaultPredicate): DescribedFault {
  const usual = [...HUNT_FAULTS, ...SERVER_HUNT_FAULTS];
  for (const [name, traits] of TRAITS_BY_NAME) if (usual.includes(name) && does(name)) return { name, traits };
  throw new Error(`no built-in fault satisfies ${does}`);
}

/** The plain fault that a strike of a chase amounts to. */
export function faultOfStrike(strike: string): DescribedFault {
  if (strike === 'kill') return findBuiltInFault(crashesOnly);
  return findBuiltInFault(strike === 'pause' ? freezesNodes : blocksLinks);
}
