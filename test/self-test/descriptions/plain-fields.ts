/** The fields of a system that read the same in JavaScript and in YAML. */

import { type Case, LABELS, STORE } from '../case.ts';

export const plainFields = ({ nodes, mistake }: Case) => ({
  name: STORE,
  [mistake === 'misspelt-field' ? 'node' : 'nodes']: nodes,
  options: { label: [LABELS.usual, LABELS.chosen] },
});

export const serverFields = ({ mistake }: Case) => ({
  unsupportedFaults: { power: 'it never syncs', disk: 'it never syncs', clock: 'it reads no wall clock' },
  ...(mistake === 'wrong-port' && { startMs: 1000 }),
});

export const programOf = ({ mistake }: Case, file: string): string[] => [
  mistake === 'missing-program' ? 'no-such-interpreter' : 'node',
  file,
];

/** Saves the wait for a store that will never recover. A sound case keeps the default. */
export const recoveryMsOf = ({ flaws, mistake }: Case): number | undefined =>
  flaws.length > 0 || mistake?.startsWith('client-') || mistake === 'hooks-never-heal' ? 2000 : undefined;

export function recoveryField(one: Case): { readonly recoveryMs?: number } {
  const recoveryMs = recoveryMsOf(one);
  return recoveryMs === undefined ? {} : { recoveryMs };
}
