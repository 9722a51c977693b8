/**
 * A client's connection to the current master, which it finds through a Sentinel or any server, as client libraries do.
 */

import { withTimeout } from '../../runtime/with-timeout.ts';
import { formatHostAndPort, parseAddress } from '../address.ts';
import { type ClientAccess, NotDone } from '../define/system.ts';
import { describeWithRemedy, type Remedies } from '../remedy.ts';
import {
  answered,
  type Command,
  call,
  ErrorReply,
  fieldsOf,
  openConnection,
  type RedisConnection,
  type Reply,
  type Server,
} from './connection.ts';
import type { RedisNode } from './options.ts';

/** How often a client checks whether the master has changed. */
const ASK_EVERY_MS = 200;
/** How long a write may wait for replicas. */
const WAIT_MS = 500;
/** How long an address may take to name the master, before the next one is asked. */
const DISCOVERY_MS = 3000;
const REMEDIES: Remedies = [
  [/NOAUTH|WRONGPASS/, 'put the password into REDISCLI_AUTH, and name a user with ?user=NAME'],
  [/without any password configured/, 'unset REDISCLI_AUTH'],
  [/certificate required/, 'name a client certificate with ?cert=FILE&key=FILE'],
  [/ECONNRESET|closed unexpectedly/, 'a server with TLS needs rediss://'],
];

export class MasterConnection {
  readonly #node: RedisNode & ClientAccess;
  readonly #isOurs: boolean;
  /** The Sentinels or servers to ask for the master, in order, in an existing deployment. */
  readonly #seeds: Server[];
  /** The connection to the first seed, or to the Sentinel of a local node. */
  #seed: RedisConnection | null = null;
  #master: { readonly address: string; readonly connection: RedisConnection } | null = null;
  #askedAt = 0;
  #isClosed = false;

  constructor(node: RedisNode & ClientAccess) {
    this.#node = node;
    this.#isOurs = node.options.url === '';
    this.#seeds = this.#isOurs ? [] : [...new Set([node.url, ...node.urls])].map(parseAddress);
  }

  async ask(...commands: readonly Command[]): Promise<readonly Reply[]> {
    const connection = await this.#connected().catch((error: unknown) => {
      throw new NotDone(describeWithRemedy(error, this.#isOurs ? [] : REMEDIES));
    });
    return connection.ask(...commands);
  }

  async write(command: Command): Promise<Reply> {
    const { wait } = this.#node.options;
    if (wait === 0) return call(this, ...command);
    const [reply, replicas] = await this.ask(command, ['WAIT', wait, WAIT_MS]);
    const result = answered(reply);
    if (typeof replicas === 'number' && replicas >= wait) return result;
    throw new Error(`written, but not confirmed by ${wait} of the replicas`);
  }

  close(): void {
    this.#isClosed = true;
    this.#seed?.close();
    this.#master?.connection.close();
  }

  async #connected(): Promise<RedisConnection> {
    const known = this.#master?.connection.isOpen ? this.#master : null;
    if (known !== null && Date.now() - this.#askedAt < ASK_EVERY_MS) return known.connection;
    this.#askedAt = Date.now();
    let server: Server;
    try {
      server = this.#isOurs ? await this.#askOwnSentinel() : await this.#askAnySeed();
    } catch (error) {
      // An open connection is still usable without a Sentinel.
      if (known !== null) return known.connection;
      throw new Error(`no master found: ${(error as Error).message}`);
    }
    const address = formatHostAndPort(server);
    if (known?.address === address) return known.connection;
    this.#master?.connection.close();
    const connection = await this.#open(server);
    this.#master = { address, connection };
    try {
      if (!this.#isOurs) await logIn(connection, server);
      if (Number(server.path) > 0) await call(connection, 'SELECT', Number(server.path));
    } catch (error) {
      connection.close();
      throw error;
    }
    return connection;
  }

  async #open(server: Server): Promise<RedisConnection> {
    const connection = await openConnection(server);
    if (this.#isClosed) connection.close();
    return connection;
  }

  async #askOwnSentinel(): Promise<Server> {
    const { host, ports, nodes, urls, sharedAddress, turnsTo } = this.#node;
    const sentinel = { host, port: ports.sentinel as number };
    if (!this.#seed?.isOpen) this.#seed = await this.#open(sentinel);
    const found = await masterAsSeenBy(this.#seed, sentinel);
    const master = nodes.find((node) => sharedAddress(node, 'server') === formatHostAndPort(found));
    if (master === undefined) return found;
    turnsTo(master);
    // Nodes reach each other through addresses that faults can cut; clients connect directly.
    return parseAddress(urls[nodes.indexOf(master)] as string);
  }

  async #askAnySeed(): Promise<Server> {
    const { nodes, sharedAddress, turnsTo } = this.#node;
    const problems: string[] = [];
    for (const seed of [...this.#seeds]) {
      try {
        const known = this.#seed?.isOpen ? this.#seed : null;
        const connection = known ?? (await this.#open(seed));
        this.#seed = connection;
        const asking = async (): Promise<Server> => {
          if (known === null) await logInToSeed(connection, seed);
          return masterAsSeenBy(connection, seed);
        };
        const found = await withTimeout(asking(), DISCOVERY_MS, 'no answer');
        const master = nodes.find((node) => sharedAddress(node) === formatHostAndPort(found));
        if (master !== undefined) turnsTo(master);
        return found;
      } catch (error) {
        problems.push(`${formatHostAndPort(seed)}: ${describeWithRemedy(error, [])}`);
        this.#seed?.close();
        this.#seeds.push(...this.#seeds.splice(0, 1));
      }
    }
    throw new Error(problems.join('; '));
  }
}

async function logIn(connection: RedisConnection, { user }: Server): Promise<void> {
  const password = process.env.REDISCLI_AUTH ?? '';
  if (user) await call(connection, 'AUTH', user, password);
  else if (password !== '') await call(connection, 'AUTH', password);
}

/** A Sentinel often has no password, or another one than its master. */
async function logInToSeed(connection: RedisConnection, seed: Server): Promise<void> {
  const [pong] = await connection.ask(['PING']);
  if (pong === 'PONG') return;
  const password = process.env.REDIS_SENTINEL_AUTH;
  if (password && (await connection.ask(['AUTH', password]))[0] === 'OK') return;
  await logIn(connection, seed);
}

/** Asks a Sentinel or a server for the master. The result keeps the seed's database, user and certificates. */
async function masterAsSeenBy(connection: RedisConnection, seed: Server): Promise<Server> {
  const [role] = await connection.ask(['ROLE']);
  // Ordinary users are often denied ROLE, but never HELLO.
  if (role instanceof ErrorReply && fieldsOf((await connection.ask(['HELLO', 2]))[0]).role === 'master') return seed;
  const [kind, first, second] = answered(role) as readonly [string, Reply, Reply];
  if (kind === 'master') return seed;
  if (kind === 'slave') return { ...seed, host: String(first), port: Number(second) };
  const names = first as readonly string[];
  if (names.length === 0) throw new Error('the Sentinel watches no master');
  const name = seed.parameters?.master ?? (names.length === 1 ? names[0] : undefined);
  if (name === undefined || !names.includes(name))
    throw new Error(`the Sentinel watches ${names.toSorted().join(', ')}: choose one with ?master=NAME`);
  const [host, port] = (await call(connection, 'SENTINEL', 'GET-MASTER-ADDR-BY-NAME', name)) as readonly string[];
  return { ...seed, host: String(host), port: Number(port) };
}
