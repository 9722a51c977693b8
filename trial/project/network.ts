/** Checks a project's choice of network against the systems under test. trial/spec/network.ts decides a trial's. */

import type { NetworkMode } from '../../world/hosts.ts';
import { InputError } from '../input-error.ts';
import { BUILT_IN_DEFINITIONS, type SpecNames, systemOf } from '../spec/definitions.ts';
import { resolveNetwork } from '../spec/network.ts';

export type { NetworkMode };

/** Whether any trial of these would have namespaces. Invalid options are reported elsewhere. Throws InputError. */
export function usesNamespaces(tested: readonly SpecNames[]): boolean {
  return tested.some((spec) => {
    const { system = '', definitions = BUILT_IN_DEFINITIONS } = spec;
    const options = definitions.systems.get(system)?.options.safeParse(spec.options ?? {}).data;
    return options !== undefined && resolveNetwork({ ...spec, options, world: 'processes' }) === 'namespaces';
  });
}

/** Throws InputError if the system cannot be put into namespaces. */
export function rejectUnusableNamespaces(tested: SpecNames, network: NetworkMode | undefined): void {
  if (network === 'namespaces' && !systemOf(tested).usesNetworkMode)
    throw new InputError(`--network namespaces: the system "${tested.system}" has a network of its own`);
}
