/** Start: every client can connect. The world has already seen each node become ready. */

import { MS } from '../../history/time-units.ts';
import type { Trial } from './clients.ts';
import { type Steps, together, until } from './steps.ts';

const CONNECT_TIMEOUT_NS = 20_000 * MS;

/** Returns whether all clients connected. */
export function* connectClients({ clients }: Trial): Steps<boolean> {
  let connected = 0;
  yield* together(
    clients.all.map(function* ({ connection }) {
      if (yield* until<boolean>((done) => connection.open(CONNECT_TIMEOUT_NS, done))) connected++;
    }),
  );
  return connected === clients.all.length;
}
