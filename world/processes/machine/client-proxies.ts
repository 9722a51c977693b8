/**
 * TCP proxies between clients and nodes. They sit below the client library, so its own timeouts and retries are put to
 * the test. They know no protocol: a request is what a client sends, and a reply is what comes back next.
 */

import { once } from 'node:events';
import net from 'node:net';
import { Transform } from 'node:stream';
import { chance, type Draw, draws } from '../../../runtime/draw.ts';
import type { ClientLinkFault, ClientLinks } from '../../system-faults.ts';
import type { NodeId } from '../../world.ts';

export const PROXY_HOST = '127.0.0.1';

interface ActiveClientFault {
  readonly nodes: readonly NodeId[];
  readonly fault: ClientLinkFault;
  /** Each function delivers bytes that are being held. */
  readonly held: Set<() => void>;
  hits: number;
}

export class ClientProxies implements ClientLinks {
  readonly #draw: Draw;
  readonly #servers: net.Server[] = [];
  readonly #sockets = new Set<net.Socket>();
  readonly #active = new Set<ActiveClientFault>();
  #drawn = 0;

  constructor(seed: number) {
    this.#draw = draws(seed, 'client-proxies');
  }

  /** Resolves to the port of a new proxy for one port of a node. */
  async listen(node: NodeId, host: string, port: number): Promise<number> {
    const options = { allowHalfOpen: true, noDelay: true };
    const server = net.createServer(options, (client) =>
      this.#pipeConnection(node, client, net.connect({ host, port, ...options })),
    );
    this.#servers.push(server);
    await once(server.listen(0, PROXY_HOST), 'listening');
    return (server.address() as net.AddressInfo).port;
  }

  inject(nodes: readonly NodeId[], fault: ClientLinkFault): (onEnded: (hits: number) => void) => void {
    const active: ActiveClientFault = { nodes, fault, held: new Set(), hits: 0 };
    this.#active.add(active);
    return (onEnded) => {
      this.#active.delete(active);
      for (const deliver of active.held) deliver();
      onEnded(active.hits);
    };
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #pipeConnection(node: NodeId, client: net.Socket, server: net.Socket): void {
    let awaitsReply = false;
    const requests = new Transform({
      transform: (bytes, _encoding, pass) =>
        this.#delayRequest(node, () => {
          awaitsReply = true;
          pass(null, bytes);
        }),
    });
    const replies = new Transform({
      transform: (bytes, _encoding, pass) => {
        if (awaitsReply && this.#drawFaultHit(node, 'lost-reply') !== undefined) client.destroy();
        awaitsReply = false;
        this.#whenNotPartitioned(node, () => pass(null, bytes));
      },
    });
    client.pipe(requests).pipe(server).pipe(replies).pipe(client);
    for (const socket of [client, server]) {
      this.#sockets.add(socket);
      socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket));
    }
    server.on('error', () => client.destroy());
    // A held request still arrives after its client has given up.
    client.on('close', () => {
      requests.end();
      replies.unpipe().resume();
    });
  }

  #whenNotPartitioned(node: NodeId, pass: () => void): void {
    const partition = this.#drawFaultHit(node, 'partition');
    if (partition === undefined) pass();
    else partition.held.add(() => this.#whenNotPartitioned(node, pass));
  }

  #delayRequest(node: NodeId, arrive: () => void): void {
    const pass = (): void => this.#whenNotPartitioned(node, arrive);
    const active = this.#drawFaultHit(node, 'late-request');
    if (active?.fault.kind !== 'late-request') {
      pass();
      return;
    }
    const deliver = (): void => {
      clearTimeout(timer);
      active.held.delete(deliver);
      pass();
    };
    const timer = setTimeout(deliver, active.fault.delayMs).unref();
    active.held.add(deliver);
  }

  /**
   * Returns an active fault of this kind that hits the current chunk, and counts the hit. A fault always hits its first
   * chunk, so that even a short one has an effect.
   */
  #drawFaultHit(node: NodeId, kind: ClientLinkFault['kind']): ActiveClientFault | undefined {
    for (const active of this.#active) {
      if (active.fault.kind !== kind || !active.nodes.includes(node)) continue;
      if (active.hits > 0 && !chance(this.#draw(this.#drawn++), active.fault.sharePpm)) continue;
      active.hits++;
      return active;
    }
    return undefined;
  }
}
