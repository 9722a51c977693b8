/** Re-executes the command in a private Linux network namespace, for systems whose network faults need a firewall. */

import { enterPrivateNetwork, hasPrivateNetwork, whyNoPrivateNetwork } from '../runtime/process/private-network.ts';
import { InputError } from '../trial/input-error.ts';

/**
 * Returns the exit code of the re-executed command. Returns null if this process should do the work itself, because it
 * needs no namespace or is already inside one.
 */
export async function reexecInPrivateNetwork(network: unknown, queue?: string): Promise<number | null> {
  if (network !== 'namespaces') return null;
  if (queue !== undefined)
    throw new InputError('--queue does not work with network namespaces, from which Redis cannot be reached');
  const whyUnavailable = hasPrivateNetwork() ? null : whyNoPrivateNetwork();
  if (whyUnavailable !== null) throw new InputError(`--network namespaces: ${whyUnavailable}`);
  return enterPrivateNetwork();
}
