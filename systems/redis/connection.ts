/**
 * A connection to a Redis server or a Sentinel. It never reconnects: a client that resends can silently apply a write
 * twice.
 */

import { isIP } from 'node:net';
import { readCertificates, type ServerAddress } from '../address.ts';
import { NotDone } from '../define/system.ts';
import { describeWithRemedy, type Remedies } from '../remedy.ts';

export type Reply = string | number | null | readonly Reply[] | ErrorReply;

export class ErrorReply extends Error {}

/**
 * The codes with which a server refuses a command before running it. Any other error leaves the outcome unknown:
 * modules and proxies answer TIMEOUT, or the general ERR, for a write that may still happen.
 */
const REFUSALS = new Set([
  ...['NOAUTH', 'WRONGPASS', 'NOPERM', 'DENIED', 'WRONGTYPE'],
  ...['LOADING', 'BUSY', 'OOM', 'MISCONF'],
  ...['READONLY', 'MASTERDOWN', 'NOREPLICAS', 'MOVED', 'ASK', 'CLUSTERDOWN'],
]);

export type Command = readonly (string | number)[];
export type Server = Pick<ServerAddress, 'host' | 'port'> & Partial<ServerAddress>;

export interface RedisConnection {
  readonly isOpen: boolean;
  /**
   * Pipelines the commands and returns their replies. After any error other than NotDone, they may have taken effect.
   */
  ask(...commands: readonly Command[]): Promise<readonly Reply[]>;
  close(): void;
}

const REMEDIES: Remedies = [
  [/self.signed|unable to (?:verify|get)/, 'name the certificate of its authority with ?cacert=FILE'],
  [/ETIMEDOUT|wrong version/, 'check the address, and whether it speaks redis:// or rediss://'],
];

/** The driver sends our commands and nothing else, each at most once. The trial times operations out. */
const BARE = {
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
export async function openConnection({ scheme, host, port, parameters = {} }: Server): Promise<RedisConnection> {
  // Loaded on first use, so that other commands and systems do not load the driver.
  const { Redis, ReplyError } = await import('ioredis');
  const client = new Redis({ ...BARE, host, port, ...(scheme === 'rediss' && { tls: tlsOptions(host, parameters) }) });
  // The driver rejects with "Connection is closed", and gives the cause only as an event.
  let cause: unknown;
  client.on('error', (error) => (cause ??= error));
  await client.connect().catch((error: unknown) => {
    throw new NotDone(describeWithRemedy(cause ?? error, REMEDIES));
  });
  // A TLS alert leaves the socket open, and the driver listens for only one error.
  const socket = client.stream.on('error', () => socket.destroy());
  const send = ([name, ...words]: Command): Promise<Reply> =>
    (client.call(String(name), words) as Promise<Reply>).catch((error: Error) => {
      if (error instanceof ReplyError) return new ErrorReply(error.message);
      throw cause ?? new Error('the connection was closed unexpectedly');
    });
  return {
    get isOpen() {
      return socket.writable;
    },
    ask: (...commands) =>
      socket.writable
        ? Promise.all(commands.map(send))
        : Promise.reject(new NotDone(cause ? describeWithRemedy(cause, []) : 'the connection is closed')),
    close: () => void socket.destroy(),
  };
}

/** `parameters` are those of the address. */
export function tlsOptions(host: string, { cacert: ca, cert, key }: ServerAddress['parameters']) {
  return { ...(isIP(host) === 0 && { servername: host }), ...readCertificates({ ca, cert, key }) };
}

/** Sends one command, and throws if the reply is an error. */
export async function call(connection: Pick<RedisConnection, 'ask'>, ...command: Command): Promise<Reply> {
  return answered((await connection.ask(command))[0]);
}

export function answered(reply: Reply | undefined): Reply {
  if (!(reply instanceof ErrorReply)) return reply ?? null;
  const [code = ''] = reply.message.split(' ');
  throw REFUSALS.has(code) ? new NotDone(reply.message) : reply;
}

/** Parses a flat list of alternating names and values. Any other reply has no fields. */
export function fieldsOf(reply: Reply | undefined): { readonly [name: string]: string } {
  const words: readonly string[] = Array.isArray(reply) ? reply : [];
  return Object.fromEntries(words.flatMap((word, at) => (at % 2 === 0 ? [[word, words[at + 1] ?? '']] : [])));
}
