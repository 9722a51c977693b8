/**
 * Ports for programs that must know their port before they start and keep it while they are down. The ports lie below
 * the ephemeral range; otherwise an outgoing connection could take the port of a killed node.
 */

import { randomInt } from 'node:crypto';
import net from 'node:net';

const FIRST_PORT = 10_000;
const PORT_PAIRS = 11_000;
const TRIES_MAX = 1000;

/**
 * Finds a free port and reserves it by listening with `server` on the port just below. This keeps other trials from
 * taking it, even while its program is down.
 */
export async function reservePort(server: net.Server): Promise<number> {
  for (let tried = 0; tried < TRIES_MAX; tried++) {
    // Ports come in pairs: the even one holds the reservation, and the odd one is for the program.
    const port = FIRST_PORT + 2 * randomInt(PORT_PAIRS);
    if (!(await tryListen(server, port))) continue;
    const listener = net.createServer();
    if (await tryListen(listener, port + 1)) {
      await new Promise((resolve) => listener.close(resolve));
      return port + 1;
    }
    await new Promise((resolve) => server.close(resolve));
  }
  throw new Error(`no free port was found between ${FIRST_PORT} and ${FIRST_PORT + 2 * PORT_PAIRS}`);
}

/** Listens on a port of 127.0.0.1; false if it is taken. */
function tryListen(server: net.Server, port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const onError = (error: NodeJS.ErrnoException): void => {
      server.off('listening', onListening);
      if (error.code === 'EADDRINUSE' || error.code === 'EACCES') resolve(false);
      else reject(error);
    };
    const onListening = (): void => {
      server.off('error', onError);
      resolve(true);
    };
    server.once('error', onError).once('listening', onListening).listen(port, '127.0.0.1');
  });
}
