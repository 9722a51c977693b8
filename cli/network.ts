/** Moves a command into a private network, for systems whose faults need namespaces. */

import { enterPrivateNetwork, hasPrivateNetwork, whyNoPrivateNetwork } from '../runtime/process/private-network.ts';
import { InputError } from '../trial/input-error.ts';

/** Resolves to the command's exit code if it has run in a private network, and to null if this process should go on. */
export async function runInNetwork(network: unknown, queue?: string): Promise<number | null> {
  if (network !== 'namespaces') return null;
  if (queue !== undefined)
    throw new InputError('--queue does not work with network namespaces, from which Redis cannot be reached');
  const refusal = hasPrivateNetwork() ? null : whyNoPrivateNetwork();
  if (refusal !== null) throw new InputError(`--network namespaces: ${refusal}`);
  return enterPrivateNetwork();
}
