/** Plans a hunt of the built-in cluster or of `defineNode` nodes. */

import { namedSystem } from '../../../trial/spec/definitions.ts';
import { HOSTED_TRIAL_MS, listHostedFaults } from '../hosted/spec.ts';
import type { Hunt } from '../hunt.ts';
import type { HuntTarget } from '../target.ts';
import { chooseHostedWorkloads } from '../workloads.ts';

/** Hosted nodes need not run to be planned. Their scenarios vary the size unless the target has one. */
export function createHostedHunt(target: HuntTarget, bugs: readonly string[], timeMs = HOSTED_TRIAL_MS): Hunt {
  const { faults: named = ['all'], nodes = namedSystem(target).size.usual } = target;
  const faults = named.includes('all') ? listHostedFaults(target, named) : [...named];
  const plan = { workloads: [...chooseHostedWorkloads(target)], sizes: [nodes], faults, timeMs, leftOut: {} };
  return { kind: 'hosted', world: 'simulator', target, bugs, plan };
}
