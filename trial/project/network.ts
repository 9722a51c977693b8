/** Checks a project's choice of network against the systems under test. trial/spec/network.ts decides a trial's. */

import type { NetworkMode } from '../../world/hosts.ts';
import { InputError } from '../input-error.ts';
import { BUILT_IN_DEFINITIONS, type SpecNames, systemOf } from '../spec/definitions.ts';
import { configName } from './root.ts';

export type { NetworkMode };

/** Whether the system's file asks for namespaces. Options can make it an existing cluster, which needs none. */
function needsNamespaces({ system = '', options = {}, definitions = BUILT_IN_DEFINITIONS }: SpecNames): boolean {
  const named = definitions.systems.get(system);
  if (!named?.needsNamespaces) return false;
  const { data } = named.options.safeParse(options);
  return data !== undefined && systemOf({ system, options: data, definitions }).needsNamespaces === true;
}

/** `namespaces` if any of the systems needs them, and otherwise `chosen`. Throws InputError if the two conflict. */
export function chooseNetworkMode(tested: readonly SpecNames[], chosen?: NetworkMode): NetworkMode | undefined {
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
export function rejectUnusableNamespaces(tested: SpecNames, network: NetworkMode | undefined): void {
  if (network === 'namespaces' && !systemOf(tested).usesNetworkMode)
    throw new InputError(`--network namespaces: the system "${tested.system}" has a network of its own`);
}
