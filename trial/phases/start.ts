/** The first phase of a trial: every client connects. Each node has already passed its readiness check. */

import { MS } from '../../history/time-units.ts';
import type { TrialContext } from './clients.ts';
import { awaitCallback, type Coroutine, runConcurrently } from './coroutine.ts';

const CONNECT_TIMEOUT_NS = 20_000 * MS;

/** Returns whether all clients connected. */
export function* connectClients({ clients }: TrialContext): Coroutine<boolean> {
  let connected = 0;
  yield* runConcurrently(
    clients.all.map(function* ({ connection }) {
      if (yield* awaitCallback<boolean>((done) => connection.open(CONNECT_TIMEOUT_NS, done))) connected++;
    }),
  );
  return connected === clients.all.length;
}
