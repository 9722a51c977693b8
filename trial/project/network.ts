/** Chooses the network of a command from its flag, the configuration and the systems that it tests. */

import { InputError } from '../input-error.ts';
import { BUILT_IN, type Named, systemOf } from '../spec/definitions.ts';
import { configName } from './root.ts';

export type Network = 'proxies' | 'namespaces';

/** Whether the system's file asks for namespaces. Options can make it an existing cluster, which needs none. */
export function needsNamespaces({ system = '', options = {}, definitions = BUILT_IN }: Named): boolean {
  const named = definitions.systems.get(system);
  if (!named?.needsNamespaces) return false;
  const { data } = named.options.safeParse(options);
  return data !== undefined && systemOf({ system, options: data, definitions }).needsNamespaces === true;
}

/**
 * One command has one network, so it is namespaces if any of its systems needs them. Throws InputError if `chosen`
 * rules that out.
 */
export function networkFor(tested: readonly Named[], chosen?: Network): Network | undefined {
  const needing = tested.find(needsNamespaces);
  if (needing === undefined) return chosen;
  if (chosen === 'proxies')
    throw new InputError(
      `the system ${needing.system} needs namespaces: ` +
        `leave out --network proxies, and "network: proxies" in ${configName()}`,
    );
  return 'namespaces';
}

/** Throws InputError if the system cannot be put into namespaces. */
export function refuseUnfitNetwork(tested: Named, network: Network | undefined): void {
  if (network === 'namespaces' && !systemOf(tested).usesNetworkMode)
    throw new InputError(`--network namespaces: the system "${tested.system}" has a network of its own`);
}
