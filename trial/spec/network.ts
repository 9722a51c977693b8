/** Decides a trial's network: proxies between nodes on one host, or a host for each node (world/hosts.ts). */

import { ADD_NAMESPACES } from '../../history/reasons/peers.ts';
import { whyNoPrivateNetwork } from '../../runtime/process/private-network.ts';
import type { NetworkMode } from '../../world/hosts.ts';
import { isSimulated } from '../../world/name.ts';
import { InputError } from '../input-error.ts';
import { type SpecNames, systemOf } from './definitions.ts';
import type { Spec } from './schema.ts';

type SpecInWorld = SpecNames & Pick<Spec, 'world'>;

/**
 * The value of a parsed spec's `network`. It is undefined for a system with a network of its own, and for proxies that
 * are the default anyway. Throws InputError.
 */
export function resolveNetwork(spec: SpecInWorld, isStored = false): NetworkMode | undefined {
  const { usesNetworkMode, needsNamespaces, hasFixedPorts } = systemOf(spec);
  if (!usesNetworkMode) return undefined;
  if (hasFixedPorts && !needsNamespaces && spec.network !== 'namespaces')
    throw new InputError(
      `the system ${spec.system} gives its ports numbers, so each node needs a host of its own: ${ADD_NAMESPACES}`,
    );
  if (!needsNamespaces) return spec.network === 'namespaces' ? 'namespaces' : undefined;
  if (spec.network === 'proxies' && !isStored)
    throw new InputError(
      `the system ${spec.system} needs namespaces: leave out --network proxies, and "network: proxies" in the configuration`,
    );
  // A stored trial may have run before its system asked for namespaces.
  return hasFixedPorts ? 'namespaces' : (spec.network ?? 'namespaces');
}

/** Whether the trial needs Linux namespaces. The simulator only models them. */
export const needsPrivateNetwork = (spec: SpecInWorld): boolean => spec.network === 'namespaces' && !isSimulated(spec);

/** Asking takes several processes, so a success is remembered. */
let hasMadeNamespaces = false;

/** Throws InputError if the trial needs namespaces, and this machine cannot make them. */
export function requireNetworkSupport(spec: SpecInWorld): void {
  if (hasMadeNamespaces || !needsPrivateNetwork(spec)) return;
  const reason = whyNoPrivateNetwork();
  if (reason !== null) throw new InputError(`--network namespaces: ${reason}`);
  hasMadeNamespaces = true;
}
