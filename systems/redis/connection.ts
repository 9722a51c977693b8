/**
 * A connection to a Redis server or a Sentinel. It never reconnects: a client that resends can silently apply a write
 * twice.
 */

import { isIP } from 'node:net';
import { readCertificates, type ServerAddress } from '../address.ts';
import { NotDone } from '../define/system.ts';
import { describeWithRemedy, type Remedies } from '../remedy.ts';

export type RedisReply = string | number | null | readonly RedisReply[] | ErrorReply;

export class ErrorReply extends Error {}

/**
 * The codes with which a server refuses a command before running it. Any other error leaves the outcome unknown:
 * modules and proxies answer TIMEOUT, or the general ERR, for a write that may still happen.
 */
const DEFINITE_ERROR_CODES = new Set([
  ...['NOAUTH', 'WRONGPASS', 'NOPERM', 'DENIED', 'WRONGTYPE'],
  ...['LOADING', 'BUSY', 'OOM', 'MISCONF'],
  ...['READONLY', 'MASTERDOWN', 'NOREPLICAS', 'MOVED', 'ASK', 'CLUSTERDOWN'],
]);

export type RedisCommand = readonly (string | number)[];
export type RedisServer = Pick<ServerAddress, 'host' | 'port'> & Partial<ServerAddress>;

export interface RedisConnection {
  readonly isOpen: boolean;
  /**
   * Pipelines the commands and returns their replies. After any error other than NotDone, they may have taken effect.
   */
  pipeline(...commands: readonly RedisCommand[]): Promise<readonly RedisReply[]>;
  close(): void;
}

const REMEDIES: Remedies = [
  [/self.signed|unable to (?:verify|get)/, 'name the certificate of its authority with ?cacert=FILE'],
  [/ETIMEDOUT|wrong version/, 'check the address, and whether it speaks redis:// or rediss://'],
];

/** The driver sends our commands and nothing else, each at most once. The trial times operations out. */
const DRIVER_OPTIONS = {
  lazyConnect: true,
  connectTimeout: 5000,
  retryStrategy: null,
  enableOfflineQueue: false,
  autoResendUnfulfilledCommands: false,
  enableReadyCheck: false,
  disableClientInfo: true,
  maintNotifications: 'disabled',
  protocol: 2,
} as const;

/** Rejects with NotDone if the connection fails. */
export async function openConnection({ scheme, host, port, parameters = {} }: RedisServer): Promise<RedisConnection> {
  // Loaded on first use, so that other commands and systems do not load the driver.
  const { Redis, ReplyError } = await import('ioredis');
  const client = new Redis({
    ...DRIVER_OPTIONS,
    host,
    port,
    ...(scheme === 'rediss' && { tls: buildTlsOptions(host, parameters) }),
  });
  // The driver rejects with "Connection is closed", and gives the cause only as an event.
  let cause: unknown;
  client.on('error', (error) => (cause ??= error));
  await client.connect().catch((error: unknown) => {
    throw new NotDone(describeWithRemedy(cause ?? error, REMEDIES));
  });
  // A TLS alert leaves the socket open, and the driver listens for only one error.
  const socket = client.stream.on('error', () => socket.destroy());
  const send = ([name, ...args]: RedisCommand): Promise<RedisReply> =>
    (client.call(String(name), args) as Promise<RedisReply>).catch((error: Error) => {
      if (error instanceof ReplyError) return new ErrorReply(error.message);
      throw cause ?? new Error('the connection was closed unexpectedly');
    });
  return {
    get isOpen() {
      return socket.writable;
    },
    pipeline: (...commands) =>
      socket.writable
        ? Promise.all(commands.map(send))
        : Promise.reject(new NotDone(cause ? describeWithRemedy(cause, []) : 'the connection is closed')),
    close: () => void socket.destroy(),
  };
}

/** `parameters` are those of the address. */
export function buildTlsOptions(host: string, { cacert: ca, cert, key }: ServerAddress['parameters']) {
  return { ...(isIP(host) === 0 && { servername: host }), ...readCertificates({ ca, cert, key }) };
}

/** Sends one command, and throws if the reply is an error. */
export async function sendCommand(
  connection: Pick<RedisConnection, 'pipeline'>,
  ...command: RedisCommand
): Promise<RedisReply> {
  return unwrapReply((await connection.pipeline(command))[0]);
}

/** Throws an error reply, as NotDone if the command certainly did not run. */
export function unwrapReply(reply: RedisReply | undefined): RedisReply {
  if (!(reply instanceof ErrorReply)) return reply ?? null;
  const [code = ''] = reply.message.split(' ');
  throw DEFINITE_ERROR_CODES.has(code) ? new NotDone(reply.message) : reply;
}

/** Parses a flat list of alternating names and values. Any other reply has no fields. */
export function parseFieldList(reply: RedisReply | undefined): { readonly [name: string]: string } {
  const items: readonly string[] = Array.isArray(reply) ? reply : [];
  return Object.fromEntries(items.flatMap((item, index) => (index % 2 === 0 ? [[item, items[index + 1] ?? '']] : [])));
}
