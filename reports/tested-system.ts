/** How a headline names the system that was tested. */

import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { shortened } from './wording.ts';

interface Tested {
  readonly system?: string | undefined;
  /** What the system calls itself, where there are no `definitions`. */
  readonly name?: string | null | undefined;
  readonly options?: { readonly [name: string]: unknown } | undefined;
  readonly definitions?: { readonly systems: ReadonlyMap<string, { readonly name: string }> } | undefined;
}

interface Stored {
  readonly system: string | null;
  readonly spec: unknown;
  readonly provenance?: { readonly systemName?: unknown };
}

/** The name of a configuration says nothing about the system that it describes. */
const isConfig = (system: string): boolean => /(^|\/)ordeal\.ya?ml$/.test(system);

/** The short form, for tables and labels. `name` is the `systemName` of a trial's provenance. */
export const systemLabel = (system: string | null, name: unknown): string | null =>
  system !== null && isConfig(system) && typeof name === 'string' ? shortened(escapeToOneLine(name), 80) : system;

/** For a spec or the target of a hunt. A Maelstrom node goes by its program. */
export function testedSystem({ system = 'raft', name, options, definitions }: Tested): string {
  if (system === 'raft') return 'the built-in cluster';
  if (isConfig(system))
    return shortened(
      escapeToOneLine(`${definitions?.systems.get(system)?.name ?? name ?? 'the system'} in ${system}`),
      200,
    );
  const shown = system === 'maelstrom' && typeof options?.node === 'string' ? options.node : system;
  return shortened(escapeToOneLine(shown), 200);
}

/** For a stored trial; null for a history from elsewhere. */
export function systemOfTrial({ system, spec, provenance }: Stored): string | null {
  const name = typeof provenance?.systemName === 'string' ? provenance.systemName : null;
  return system === null ? null : testedSystem({ system, name, options: (spec as Tested | null)?.options });
}

/** Ends a headline with its system, because scripts match the beginning. */
export const withTested = (headline: string, system: string | null): string =>
  system === null ? headline : `${headline} Tested: ${system}.`;
