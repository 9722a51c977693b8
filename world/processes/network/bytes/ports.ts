/**
 * Ports for programs that must know their port before they start and keep it while they are down. The ports lie below
 * the ephemeral range; otherwise an outgoing connection could take the port of a killed node.
 */

import { randomInt } from 'node:crypto';
import net from 'node:net';

const FIRST = 10_000;
const PAIRS = 11_000;
const TRIES = 1000;

/**
 * Finds a free port and reserves it by listening with `server` on the port just below. This keeps other trials from
 * taking it, even while its program is down.
 */
export async function reservePort(server: net.Server): Promise<number> {
  for (let tried = 0; tried < TRIES; tried++) {
    const port = FIRST + 2 * randomInt(PAIRS);
    if (!(await listens(server, port))) continue;
    const probe = net.createServer();
    if (await listens(probe, port + 1)) {
      await new Promise((resolve) => probe.close(resolve));
      return port + 1;
    }
    await new Promise((resolve) => server.close(resolve));
  }
  throw new Error(`no free port was found between ${FIRST} and ${FIRST + 2 * PAIRS}`);
}

/** Listens on a port of 127.0.0.1; false if it is taken. */
function listens(server: net.Server, port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const failed = (error: NodeJS.ErrnoException): void => {
      server.off('listening', succeeded);
      if (error.code === 'EADDRINUSE' || error.code === 'EACCES') resolve(false);
      else reject(error);
    };
    const succeeded = (): void => {
      server.off('error', failed);
      resolve(true);
    };
    server.once('error', failed).once('listening', succeeded).listen(port, '127.0.0.1');
  });
}
