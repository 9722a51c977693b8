/**
 * Plans a chase of nodes that Ordeal knows only from their messages. They take no admin requests and do not show their
 * members or logs. Their election timeout sets the pace.
 */

import { MS } from '../../../history/time-units.ts';
import type { FaultParams } from '../../../history/trial-records.ts';
import { draws, pick, shuffle } from '../../../runtime/draw.ts';
import { blocksLinks, crashesOnly, freezesNodes, strikesRepeatedly } from '../../lookup.ts';
import { drawHops, type Hop } from './hops.ts';

export const POLLS_PER_ELECTION = 400;
/** The election timeout that the waits of `drawHops` assume. */
const HOP_ELECTION_MS = 100;
const DRAW_KEY = { substitute: 1, order: 2 } as const;

/** Whether the strike does no more than these faults do. A node that keeps nothing on disk must not be killed. */
function isAllowed(strike: Hop['strike'], faults: readonly string[]): boolean {
  if (faults.some(strikesRepeatedly)) return true;
  if (strike === 'kill') return faults.some(crashesOnly);
  if (strike === 'pause') return faults.some(freezesNodes);
  return faults.some(blocksLinks) && (strike !== 'bounce' || faults.some(crashesOnly));
}

/** These replace the strikes that the faults do not allow. A chase needs at least one. */
export const listBasicStrikes = (faults: readonly string[]) =>
  (['isolate', 'kill', 'pause'] as const).filter((strike) => isAllowed(strike, faults));

export function drawForeignChase(
  seed: number,
  faults: readonly string[],
  nodes: readonly string[],
  electionMs: number,
  scenarios?: readonly (readonly Partial<Hop>[])[],
): FaultParams {
  const draw = draws(seed, 'nemesis.chase');
  const hops = drawHops(draw, 0, scenarios).map(
    (hop, index): Hop => ({
      ...hop,
      order: 'none',
      moment: hop.moment === 'members' || hop.moment === 'behind' ? 'elected' : hop.moment,
      strike:
        hop.strike !== 'spare' && isAllowed(hop.strike, faults)
          ? hop.strike
          : pick(draw(DRAW_KEY.substitute, index), listBasicStrikes(faults)),
      patienceNs: Math.round(Math.min(hop.patienceNs / HOP_ELECTION_MS, MS) * electionMs),
    }),
  );
  return { order: shuffle(draw, DRAW_KEY.order, nodes), lookNs: (electionMs * MS) / POLLS_PER_ELECTION, hops };
}
