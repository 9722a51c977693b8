/**
 * Lets a hunt continue where the previous hunt of the same target ended, so that no seed is tried twice. This computes
 * the next seed, and the key that identifies the target.
 */

import { createHash } from 'node:crypto';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { listSupportedWorkloads } from '../../trial/spec/supported.ts';
import { selectTestedFields } from '../../trial/spec/tested.ts';
import type { HuntTally } from './hunt-tally.ts';
import type { HuntTarget } from './target.ts';

/**
 * The seed after the highest one that was tried. The number of trials would not do: trials end out of order, and a hunt
 * on processes skips ahead. The seeds in the gaps are given up, because any other seed is as likely to find a bug.
 */
export const findNextSeed = (from: number, { highestSeed, stopped }: HuntTally): number =>
  Math.max(from - 1, highestSeed, ...stopped) + 1;

/**
 * Identifies what is hunted. The network, times and the contents of files are left out, so a hunt can continue after
 * they change. It is a hash, because an option may hold a secret.
 */
export function hashTarget(target: HuntTarget, bugs: readonly string[]): string {
  const { network, holdMs, definitions, ...names } = selectTestedFields({ ...target, bugs: bugs.toSorted() });
  const options = Object.entries(names.options ?? {}).map(([name, value]) => `${name}=${value}`);
  const identity = Object.values({ ...names, system: names.system ?? DEFAULT_SYSTEM, options: options.sort() });
  return createHash('sha256').update(JSON.stringify(identity)).digest('hex');
}

/** The same target, without the settings that only state a default. An unknown name is left for planning to refuse. */
export function withoutDefaults(target: HuntTarget): HuntTarget {
  const { system = DEFAULT_SYSTEM, definitions = BUILT_IN_DEFINITIONS, options = {} } = target;
  const definition = definitions.systems.get(system);
  const parsed = definition?.options.safeParse(options).data;
  if (definition === undefined || parsed === undefined) return target;
  const isDefault = (name: string): boolean => {
    const { [name]: _, ...others } = options;
    return definition.options.safeParse(others).data?.[name] === parsed[name];
  };
  const [defaultWorkload = 'register'] = listSupportedWorkloads(definition);
  const omitIfDefault = (value: string | undefined, byDefault: unknown) => (value === byDefault ? undefined : value);
  return {
    ...target,
    options: Object.fromEntries(Object.entries(options).filter(([name]) => !isDefault(name))),
    workload: omitIfDefault(target.workload, defaultWorkload),
    model: omitIfDefault(target.model, definitions.workloads.get(target.workload ?? defaultWorkload)?.model),
    expect: omitIfDefault(target.expect, 'linearizable'),
  };
}
