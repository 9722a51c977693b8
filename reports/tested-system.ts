/**
 * Names the system under test in headlines and tables. A system's id is a built-in name such as "etcd", or the path of
 * the user's file that defines it.
 */

import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { truncate } from '../runtime/text.ts';

interface SystemReference {
  readonly system?: string | undefined;
  /** The name that the system declares, used if there are no `definitions`. */
  readonly name?: string | null | undefined;
  readonly options?: { readonly [name: string]: unknown } | undefined;
  readonly definitions?: { readonly systems: ReadonlyMap<string, { readonly name: string }> } | undefined;
}

interface StoredTrialFields {
  readonly system: string | null;
  readonly spec: unknown;
  readonly provenance?: { readonly systemName?: unknown };
}

/**
 * Whether the system is defined in ordeal.yaml. That file name says nothing, so the system's declared name is shown.
 */
const isConfigFile = (system: string): boolean => /(^|\/)ordeal\.ya?ml$/.test(system);

/** The short form, for tables and labels. `name` is the `systemName` of a trial's provenance. */
export const formatSystemLabel = (system: string | null, name: unknown): string | null =>
  system !== null && isConfigFile(system) && typeof name === 'string' ? truncate(escapeToOneLine(name), 80) : system;

/** The long form, for a trial's spec or a hunt's target. A Maelstrom system is named after its node program. */
export function describeTestedSystem({ system = 'raft', name, options, definitions }: SystemReference): string {
  if (system === 'raft') return 'the built-in cluster';
  if (isConfigFile(system))
    return truncate(
      escapeToOneLine(`${definitions?.systems.get(system)?.name ?? name ?? 'the system'} in ${system}`),
      200,
    );
  const shown = system === 'maelstrom' && typeof options?.node === 'string' ? options.node : system;
  return truncate(escapeToOneLine(shown), 200);
}

/** The long form for a stored trial. Null for an imported history, which names no system. */
export function describeTrialSystem({ system, spec, provenance }: StoredTrialFields): string | null {
  const name = typeof provenance?.systemName === 'string' ? provenance.systemName : null;
  return system === null
    ? null
    : describeTestedSystem({ system, name, options: (spec as SystemReference | null)?.options });
}

/** Appends the system to a headline. It goes at the end, because users' scripts match the beginning. */
export const appendTestedSystem = (headline: string, system: string | null): string =>
  system === null ? headline : `${headline} Tested: ${system}.`;
