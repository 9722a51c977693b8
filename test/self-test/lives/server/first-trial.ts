/** The spec with which a user finds the server's flaw. */

import type { Life } from '../life.ts';

const FAULT_FREE = { world: 'simulator', timeMs: 4000, clients: 3, ratePerSecond: 60, faults: [] };
const UNRELATED_SITES = { 'in ordinary code': 'sync log after write', 'in a timer': 'rename statistics' };
/** The first checkpoint comes after 3 s at the latest. */
const AFTER_CHECKPOINT_NS = 3.2e9;

function planKill(at: number, site: string) {
  const point = { sites: [site], when: 'before', limitNs: 5e9 };
  return { kind: 'kill', at, durationNs: 1e8, asked: { target: 'all', order: ['n1'], point } };
}

export function buildFirstTrial({ flaw, unrelatedKill, isStripped }: Omit<Life, 'steps'>): object {
  if (flaw === 'checkpoint-loses') {
    const kill = planKill(5e8, `sync ${isStripped ? 'table' : 'snapshot'}.draft after write`);
    return { world: 'simulator', timeMs: 2000, clients: 3, bursts: true, schedule: [kill] };
  }
  // A restart would put this crash off, until it no longer counts as early.
  if (flaw === 'server-aborts-soon') return FAULT_FREE;
  const needsRestart = flaw === 'checkpoint-omits';
  if (unrelatedKill === undefined && !needsRestart) return FAULT_FREE;
  const kill = planKill(needsRestart ? AFTER_CHECKPOINT_NS : 0, UNRELATED_SITES[unrelatedKill ?? 'in ordinary code']);
  return { ...FAULT_FREE, timeMs: 6000, faults: undefined, schedule: [kill] };
}
