/**
 * A Redis client's connection to the current master, which it discovers through a Sentinel or any server, as client
 * libraries do. A "seed" here is an address of an existing deployment at which that discovery starts.
 */

import { withTimeout } from '../../runtime/with-timeout.ts';
import { formatHostAndPort, parseAddress } from '../address.ts';
import { type ClientAccess, NotDone } from '../define/system.ts';
import { describeWithRemedy, type Remedies } from '../remedy.ts';
import {
  ErrorReply,
  openConnection,
  parseFieldList,
  type RedisCommand,
  type RedisConnection,
  type RedisReply,
  type RedisServer,
  sendCommand,
  unwrapReply,
} from './connection.ts';
import type { RedisNode } from './options.ts';

/** How often a client checks whether the master has changed. */
const REDISCOVERY_INTERVAL_MS = 200;
/** How long a write may wait for replicas. */
const REPLICA_WAIT_MS = 500;
/** How long an address may take to name the master, before the next one is asked. */
const DISCOVERY_TIMEOUT_MS = 3000;
const REMEDIES: Remedies = [
  [/NOAUTH|WRONGPASS/, 'put the password into REDISCLI_AUTH, and name a user with ?user=NAME'],
  [/without any password configured/, 'unset REDISCLI_AUTH'],
  [/certificate required/, 'name a client certificate with ?cert=FILE&key=FILE'],
  [/ECONNRESET|closed unexpectedly/, 'a server with TLS needs rediss://'],
];

export class MasterConnection {
  readonly #node: RedisNode & ClientAccess;
  readonly #isLocal: boolean;
  /** The Sentinels or servers to ask for the master, in order, in an existing deployment. */
  readonly #seeds: RedisServer[];
  /** The connection to the first seed, or to the Sentinel of a local node. */
  #seedConnection: RedisConnection | null = null;
  #master: { readonly address: string; readonly connection: RedisConnection } | null = null;
  #lastDiscoveryAtMs = 0;
  #isClosed = false;

  constructor(node: RedisNode & ClientAccess) {
    this.#node = node;
    this.#isLocal = node.options.url === '';
    this.#seeds = this.#isLocal ? [] : [...new Set([node.url, ...node.urls])].map(parseAddress);
  }

  async pipeline(...commands: readonly RedisCommand[]): Promise<readonly RedisReply[]> {
    const connection = await this.#ensureConnected().catch((error: unknown) => {
      throw new NotDone(describeWithRemedy(error, this.#isLocal ? [] : REMEDIES));
    });
    return connection.pipeline(...commands);
  }

  async write(command: RedisCommand): Promise<RedisReply> {
    const { wait } = this.#node.options;
    if (wait === 0) return sendCommand(this, ...command);
    const [reply, replicas] = await this.pipeline(command, ['WAIT', wait, REPLICA_WAIT_MS]);
    const result = unwrapReply(reply);
    if (typeof replicas === 'number' && replicas >= wait) return result;
    throw new Error(`written, but not confirmed by ${wait} of the replicas`);
  }

  close(): void {
    this.#isClosed = true;
    this.#seedConnection?.close();
    this.#master?.connection.close();
  }

  async #ensureConnected(): Promise<RedisConnection> {
    const existing = this.#master?.connection.isOpen ? this.#master : null;
    if (existing !== null && Date.now() - this.#lastDiscoveryAtMs < REDISCOVERY_INTERVAL_MS) return existing.connection;
    this.#lastDiscoveryAtMs = Date.now();
    let server: RedisServer;
    try {
      server = this.#isLocal ? await this.#discoverViaLocalSentinel() : await this.#discoverViaSeeds();
    } catch (error) {
      // An open connection is still usable without a Sentinel.
      if (existing !== null) return existing.connection;
      throw new Error(`no master found: ${(error as Error).message}`);
    }
    const address = formatHostAndPort(server);
    if (existing?.address === address) return existing.connection;
    this.#master?.connection.close();
    const connection = await this.#open(server);
    this.#master = { address, connection };
    try {
      if (!this.#isLocal) await logIn(connection, server);
      if (Number(server.path) > 0) await sendCommand(connection, 'SELECT', Number(server.path));
    } catch (error) {
      connection.close();
      throw error;
    }
    return connection;
  }

  async #open(server: RedisServer): Promise<RedisConnection> {
    const connection = await openConnection(server);
    if (this.#isClosed) connection.close();
    return connection;
  }

  async #discoverViaLocalSentinel(): Promise<RedisServer> {
    const { host, ports, nodes, urls, sharedAddress, turnsTo: reportContactedNode } = this.#node;
    const sentinel = { host, port: ports.sentinel as number };
    if (!this.#seedConnection?.isOpen) this.#seedConnection = await this.#open(sentinel);
    const found = await queryMaster(this.#seedConnection, sentinel);
    const master = nodes.find((node) => sharedAddress(node, 'server') === formatHostAndPort(found));
    if (master === undefined) return found;
    reportContactedNode(master);
    // Nodes reach each other through addresses that faults can cut; clients connect directly.
    return parseAddress(urls[nodes.indexOf(master)] as string);
  }

  async #discoverViaSeeds(): Promise<RedisServer> {
    const { nodes, sharedAddress, turnsTo: reportContactedNode } = this.#node;
    const problems: string[] = [];
    for (const seed of [...this.#seeds]) {
      try {
        const existing = this.#seedConnection?.isOpen ? this.#seedConnection : null;
        const connection = existing ?? (await this.#open(seed));
        this.#seedConnection = connection;
        const discover = async (): Promise<RedisServer> => {
          if (existing === null) await logInToSeed(connection, seed);
          return queryMaster(connection, seed);
        };
        const found = await withTimeout(discover(), DISCOVERY_TIMEOUT_MS, 'no answer');
        const master = nodes.find((node) => sharedAddress(node) === formatHostAndPort(found));
        if (master !== undefined) reportContactedNode(master);
        return found;
      } catch (error) {
        problems.push(`${formatHostAndPort(seed)}: ${describeWithRemedy(error, [])}`);
        this.#seedConnection?.close();
        // Move the failed seed to the end.
        this.#seeds.push(...this.#seeds.splice(0, 1));
      }
    }
    throw new Error(problems.join('; '));
  }
}

async function logIn(connection: RedisConnection, { user }: RedisServer): Promise<void> {
  const password = process.env.REDISCLI_AUTH ?? '';
  if (user) await sendCommand(connection, 'AUTH', user, password);
  else if (password !== '') await sendCommand(connection, 'AUTH', password);
}

/** A Sentinel often has no password, or another one than its master. */
async function logInToSeed(connection: RedisConnection, seed: RedisServer): Promise<void> {
  const [pong] = await connection.pipeline(['PING']);
  if (pong === 'PONG') return;
  const password = process.env.REDIS_SENTINEL_AUTH;
  if (password && (await connection.pipeline(['AUTH', password]))[0] === 'OK') return;
  await logIn(connection, seed);
}

/** Asks a Sentinel or a server for the master. The result keeps the seed's database, user and certificates. */
async function queryMaster(connection: RedisConnection, seed: RedisServer): Promise<RedisServer> {
  const [role] = await connection.pipeline(['ROLE']);
  // Ordinary users are often denied ROLE, but never HELLO.
  if (role instanceof ErrorReply && parseFieldList((await connection.pipeline(['HELLO', 2]))[0]).role === 'master')
    return seed;
  // After the role, a replica gives its master's host and port, and a Sentinel the names of its masters.
  const [kind, first, second] = unwrapReply(role) as readonly [string, RedisReply, RedisReply];
  if (kind === 'master') return seed;
  if (kind === 'slave') return { ...seed, host: String(first), port: Number(second) };
  const names = first as readonly string[];
  if (names.length === 0) throw new Error('the Sentinel watches no master');
  const name = seed.parameters?.master ?? (names.length === 1 ? names[0] : undefined);
  if (name === undefined || !names.includes(name))
    throw new Error(`the Sentinel watches ${names.toSorted().join(', ')}: choose one with ?master=NAME`);
  const [host, port] = (await sendCommand(
    connection,
    'SENTINEL',
    'GET-MASTER-ADDR-BY-NAME',
    name,
  )) as readonly string[];
  return { ...seed, host: String(host), port: Number(port) };
}
