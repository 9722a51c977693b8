/** The fields of a system that read the same in JavaScript and in YAML. */

import {
  type Case,
  cutsPower,
  HOLD_MS,
  LABELS,
  meetsDiskErrors,
  promisesFailover,
  type Quirk,
  SIZE_LIMITS,
  STORE,
  statesHoldTime,
} from '../case.ts';

/** Half of the `keyCount` goes to bulk keys, which one scan must return. */
const SCANNABLE = { keyBytes: 0, valueBytes: 0, keyCount: 50 };

function limitFields({ quirks, workload, ownWorkload }: Case) {
  const has = (quirk: Quirk): boolean => quirks.includes(quirk);
  const needsNumbers = has('fills-up') || has('compares-numbers') || (has('returns-previous') && ownWorkload !== null);
  const limits = {
    ...(has('limits-sizes') && { keyBytes: SIZE_LIMITS.keyBytes, valueBytes: SIZE_LIMITS.valueBytes }),
    ...(needsNumbers && { valueBytes: 0 }),
    ...(has('limits-answers') && workload === 'scan' && SCANNABLE),
  };
  return { ...(Object.keys(limits).length > 0 && { limits }), ...(has('only-primary-serves') && { leaderOnly: true }) };
}

export const plainFields = (one: Case) => ({
  name: STORE,
  ...(!one.quirks.includes('needs-primary') && { [one.mistake === 'misspelt-field' ? 'node' : 'nodes']: one.nodes }),
  ...(statesHoldTime(one) && { holdMs: HOLD_MS }),
  ...(one.statesLimits && limitFields(one)),
  options: { label: [LABELS.usual, LABELS.chosen] },
});

export const serverFields = (one: Case) => ({
  unsupportedFaults: {
    ...(!cutsPower(one) && { power: 'it never syncs' }),
    ...(!meetsDiskErrors(one) && { disk: 'it handles no disk errors' }),
    clock: 'it reads no wall clock',
  },
  ...(promisesFailover(one) && { majorityServes: true }),
  ...(one.mistake === 'wrong-port' && { startMs: 1000 }),
});

export const LAUNCHER = './launcher.sh';
export const WATCHDOG = './watchdog.py';
const SUPERVISOR = ['sh', '-c', '(setsid "$@" &); exec sleep 600', 'sh'];

/**
 * Each node is a role that starts after the one before, so the third depends on the primary only through the second.
 */
export function roleFields({ nodes, quirks }: Case, fieldsFor?: (peers: readonly string[]) => object) {
  if (!quirks.includes('needs-primary')) return {};
  const ids = Array.from({ length: nodes }, (_, at) => `n${at + 1}`);
  const roleOf = (id: string, at: number) => ({
    clients: true,
    after: ids.slice(0, at).slice(-1),
    ...fieldsFor?.(ids.filter((other) => other !== id)),
  });
  return { roles: Object.fromEntries(ids.map((id, at) => [id, roleOf(id, at)])) };
}

export const programOf = ({ mistake, quirks, habits }: Case, file: string): string[] => [
  ...(habits.includes('launched') ? ['sh', LAUNCHER] : []),
  ...(quirks.includes('supervised') ? SUPERVISOR : []),
  ...(quirks.includes('has-watchdog') ? ['python3', WATCHDOG] : []),
  mistake === 'missing-program' ? 'no-such-interpreter' : 'node',
  file,
];

/** Saves the wait for a store that will never recover. A sound case keeps the default. */
export const recoveryMsOf = (one: Case): number | undefined =>
  one.flaws.length > 0 || one.mistake?.startsWith('client-') || one.mistake === 'hooks-never-heal' ? 2000 : undefined;

export function recoveryField(one: Case): { readonly recoveryMs?: number } {
  const recoveryMs = recoveryMsOf(one);
  return recoveryMs === undefined ? {} : { recoveryMs };
}
