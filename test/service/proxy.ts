/** A reverse proxy that forwards everything, or returns 502 while simulating an outage. */

import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface Proxy {
  readonly url: string;
  /** Closes all connections and starts returning 502. Resolves once a client has received one. */
  interrupt(): Promise<void>;
  resume(): void;
  close(): void;
}

export async function startProxy(target: string): Promise<Proxy> {
  let refused: (() => void) | null = null;
  const server = createServer((asked, answer) => {
    if (refused !== null) {
      answer.writeHead(502, { 'content-type': 'text/html' }).end('<h1>502 Bad Gateway</h1>', refused);
      return;
    }
    const { method, headers } = asked;
    const passed = request(target + asked.url, { method, headers }, (response) => {
      answer.writeHead(response.statusCode ?? 502, response.headers);
      response.pipe(answer);
    });
    passed.on('error', () => answer.destroy());
    answer.on('close', () => passed.destroy());
    asked.pipe(passed);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    interrupt() {
      const told = new Promise<void>((resolve) => {
        refused = resolve;
      });
      server.closeAllConnections();
      return told;
    },
    resume() {
      refused = null;
    },
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}
