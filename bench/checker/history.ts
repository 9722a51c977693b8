/** Turns the calls of a sequential store into a concurrent history. */

import type { ListedOperation } from '../../library/listed-operations.ts';
import { below, draws } from '../../runtime/draw.ts';
import { CLIENTS, FINAL_CALLS, type Store } from './stores.ts';

const CALL_SPACING_NS = 1000;
/** A call begins and ends up to this long from its effect, so the calls of one client never overlap. */
const REACH_NS = (CALL_SPACING_NS * (CLIENTS - 1)) / 2;

/**
 * One in a hundred calls without a result times out. In a failing history, one call near the end gives its
 * wrong result, and so do the final reads, by which some models judge.
 */
export function generateHistory(store: Store, count: number, seed: number, isFailing: boolean): ListedOperation[] {
  const drawAt = draws(seed, 'benchmark');
  let drawn = 0;
  const draw = (bound: number): number => below(drawAt(drawn++), bound);
  const execute = store(draw, count);
  const processes = Array.from({ length: CLIENTS }, (_, client) => client);
  let isWrongDue = isFailing;
  return Array.from({ length: count }, (_, n) => {
    const { wrong, ...call } = execute(n);
    const finalRank = Math.max(0, n + 1 + FINAL_CALLS - count);
    const isWrong =
      wrong !== undefined && (isWrongDue ? n > 0.945 * count : isFailing && finalRank > 0 && call.f === 'read');
    if (isWrong) isWrongDue = false;
    const process = processes[n % CLIENTS] as number;
    const hasTimedOut = call.result === undefined && draw(100) === 0;
    if (hasTimedOut) processes[n % CLIENTS] = process + CLIENTS;
    const at = (n + CLIENTS * (1 + finalRank)) * CALL_SPACING_NS;
    return {
      process,
      ...call,
      ...(isWrong && { result: wrong }),
      invokedAt: at - draw(REACH_NS),
      completedAt: at + 1 + draw(REACH_NS),
      outcome: hasTimedOut ? 'info' : 'ok',
    };
  });
}
