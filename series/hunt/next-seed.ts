/** Where a hunt leaves off, so that the next one repeats none of its seeds. */

import { createHash } from 'node:crypto';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { listSupportedWorkloads } from '../../trial/spec/supported.ts';
import type { Tally } from '../tally.ts';
import type { Hunted } from './hunted.ts';

/**
 * The seed after the highest one that was tried. The number of trials would not do: trials end out of order, and a hunt
 * on processes skips ahead. The seeds in the gaps are given up, because any other seed is as likely to find a bug.
 */
export const nextSeed = (from: number, { highestSeed, stopped }: Tally): number =>
  Math.max(from - 1, highestSeed, ...stopped) + 1;

/**
 * Identifies what is hunted. Faults, sizes, times and the contents of files are left out, so a hunt can continue after
 * they change. It is a hash, because an option may hold a secret.
 */
export function targetKey(hunted: Hunted, bugs: readonly string[]): string {
  const { system = DEFAULT_SYSTEM, options = {}, workload, model, expect } = hunted;
  const settings = Object.entries(options).map(([name, value]) => `${name}=${value}`);
  const target = [system, settings.sort(), workload, model, expect, bugs.toSorted()];
  return createHash('sha256').update(JSON.stringify(target)).digest('hex');
}

/** The same target, without the settings that only state a default. An unknown name is left for planning to refuse. */
export function withoutDefaults(hunted: Hunted): Hunted {
  const { system = DEFAULT_SYSTEM, definitions = BUILT_IN_DEFINITIONS, options = {} } = hunted;
  const named = definitions.systems.get(system);
  const parsed = named?.options.safeParse(options).data;
  if (named === undefined || parsed === undefined) return hunted;
  const isDefault = (name: string): boolean => {
    const { [name]: _, ...others } = options;
    return named.options.safeParse(others).data?.[name] === parsed[name];
  };
  const [usual = 'register'] = listSupportedWorkloads(named);
  const unless = (value: string | undefined, byDefault: unknown) => (value === byDefault ? undefined : value);
  return {
    ...hunted,
    options: Object.fromEntries(Object.entries(options).filter(([name]) => !isDefault(name))),
    workload: unless(hunted.workload, usual),
    model: unless(hunted.model, definitions.workloads.get(hunted.workload ?? usual)?.model),
    expect: unless(hunted.expect, 'linearizable'),
  };
}
