/**
 * The store as a cluster that is already running, with hooks for its faults. Its servers live in the process that loads
 * this file.
 */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { defineSystem, type Node } from 'ordeal';
import { HEADER_LIMIT, serve } from '../store/http.ts';
import type { LogEntry } from '../store/machine.ts';
import { Replica } from '../store/replica.ts';
import { thisCase } from '../store/this-case.ts';
import { client, jam } from './client-fields.ts';
import { makes } from './mistakes.ts';
import { plainFields, recoveryField } from './plain-fields.ts';

const nodes = Array.from({ length: thisCase.nodes }, (_, at) => `n${at + 1}`);
let cutLinks: readonly string[] = [];
let starts = 0;

class Server {
  readonly #id: string;
  readonly #http = createServer(HEADER_LIMIT, (request, response) =>
    this.#act((replica) => serve(replica, request, response)),
  );
  #log: LogEntry[] = [];
  #replica: Replica | null = null;
  /** What the node does once it is resumed; null unless it is paused. */
  #postponed: (() => void)[] | null = null;

  constructor(id: string) {
    this.#id = id;
    // A killed node keeps its port, which another program might otherwise take.
    this.#http
      .unref()
      .on('connection', (socket) => (this.#replica === null ? socket.resetAndDestroy() : socket.unref()));
  }

  async listen(): Promise<string> {
    this.wipe();
    await once(this.#http.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.#http.address() as AddressInfo).port}`;
  }

  wipe(): void {
    this.#log = [];
    this.start();
  }

  start(): void {
    const log = this.#log;
    const replica: Replica = new Replica({
      id: this.#id,
      nodes,
      incarnation: ++starts,
      infersPauses: false,
      log: { recovered: [...log], append: (entry) => log.push(entry), sync: (done) => done() },
      nowMs: () => performance.now(),
      after: (ms, fire) => setTimeout(() => this.#act((current) => current === replica && fire()), ms).unref(),
      send: (id, message) => {
        if (!cutLinks.includes(`${this.#id} ${id}`))
          queueMicrotask(() => serverOf({ id }).#act((peer) => peer.message(message)));
      },
    });
    this.#replica = replica;
  }

  kill(): void {
    [this.#replica, this.#postponed] = [null, null];
    this.#http.closeAllConnections();
  }

  pause(): void {
    this.#replica?.feel('pause');
    this.#postponed ??= [];
  }

  resume(): void {
    const postponed = this.#postponed ?? [];
    this.#postponed = null;
    for (const act of postponed) act();
  }

  #act(act: (replica: Replica) => void): void {
    if (this.#postponed !== null) this.#postponed.push(() => this.#act(act));
    else if (this.#replica !== null) act(this.#replica);
  }
}

const servers = nodes.map((id) => new Server(id));
const serverOf = ({ id }: Pick<Node, 'id'>): Server => servers[nodes.indexOf(id)] as Server;

function hook(act: () => void): void {
  if (makes('hooks-throw')) throw new Error('no such container');
  if (!makes('hooks-do-nothing')) act();
}

const healingHook = (act: () => void): void => hook(() => makes('hooks-never-heal') || act());

const targetFor = ({ id }: Node): Server => serverOf({ id: id !== 'n1' && makes('hooks-hit-first-node') ? 'n1' : id });

export default defineSystem({
  ...plainFields(thisCase),
  ...recoveryField(thisCase),
  urls: await Promise.all(servers.map((server) => server.listen())),
  prepare() {
    for (const server of servers) server.wipe();
  },
  client,
  kill: (node) => hook(() => targetFor(node).kill()),
  restart: (node) => healingHook(() => targetFor(node).start()),
  pause: (node) => hook(() => targetFor(node).pause()),
  resume: (node) => healingHook(() => targetFor(node).resume()),
  cut: (links) =>
    hook(() => {
      const wanted = links.map(({ from, to }) => `${from.id} ${to.id}`);
      const staysCut = (link: string): boolean => !wanted.includes(link) && makes('hooks-never-heal');
      cutLinks = [...wanted, ...cutLinks.filter(staysCut)];
    }),
  reaches: ({ from, to }) => !cutLinks.includes(`${from.id} ${to.id}`),
  faults: { jam },
});
