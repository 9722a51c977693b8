/** How a headline names the system that was tested. */

import { oneLine } from '../runtime/visible.ts';
import { shortened } from './wording.ts';

interface Tested {
  readonly system?: string | undefined;
  readonly options?: { readonly [name: string]: unknown } | undefined;
  readonly definitions?: { readonly systems: ReadonlyMap<string, { readonly name: string }> } | undefined;
}

/** For a spec or the target of a hunt. A Maelstrom node goes by its program. */
export function testedSystem({ system = 'raft', options, definitions }: Tested): string {
  if (system === 'raft') return 'the built-in cluster';
  // The name of a configuration says nothing about the system that it describes.
  if (/(^|\/)ordeal\.ya?ml$/.test(system))
    return shortened(oneLine(`${definitions?.systems.get(system)?.name ?? 'the system'} in ${system}`), 200);
  const name = system === 'maelstrom' && typeof options?.node === 'string' ? options.node : system;
  return shortened(oneLine(name), 200);
}

/** For a stored trial; null for a history from elsewhere. */
export function systemOfTrial({ system, spec }: { readonly system: string | null; readonly spec: unknown }) {
  return system === null ? null : testedSystem({ system, options: (spec as Tested | null)?.options });
}

/** Ends a headline with its system, because scripts match the beginning. */
export const withTested = (headline: string, system: string | null): string =>
  system === null ? headline : `${headline} Tested: ${system}.`;
