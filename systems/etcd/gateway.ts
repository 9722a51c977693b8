/**
 * Requests to etcd's JSON gateway, which encodes keys and values as base64 and large numbers as strings, and omits
 * false, 0 and empty fields. Uses undici's plainest call, which costs less than Node's HTTP client and never retries; a
 * client that retries can apply a write twice. For an existing cluster, the login and the certificates come from the
 * variables that etcdctl reads.
 */

import type { Dispatcher } from 'undici';
import type { Json } from '../../history/operation.ts';
import { LineSplitter } from '../../runtime/line-splitter.ts';
import { readCertificates } from '../address.ts';
import { type Node, NotDone } from '../define/system.ts';

/**
 * etcd error messages that guarantee a write has not taken effect and never will. The error code is not enough:
 * "request timed out" shares its code with "unhealthy cluster", yet may have taken effect. So may "database space
 * exceeded".
 */
const DEFINITE_FAILURE =
  /key is not provided|request is too large|lease not found|permission denied|too many requests|compacted|future revision|unhealthy cluster|invalid auth token|user name is empty/;
const STALE_TOKEN = /invalid auth token|revision (?:of auth store|in header) is old/;
/** Frees the socket of a request that is never answered. */
const DEFAULT_TIMEOUT_MS = 300_000;
const CONNECT_TIMEOUT_MS = 3000;

/** The connection was refused, so the request was never sent. */
export class ConnectionRefused extends NotDone {}

export type EtcdEndpoint = Pick<Node, 'url' | 'options'>;

interface Credentials {
  readonly agent: Promise<Dispatcher>;
  readonly login: { readonly name: string; readonly password: string } | null;
  /** By member. All clients share them, because etcd is slow to check a password. */
  readonly tokens: Map<string, Promise<string>>;
}

/** The key is the options object, which the clients of one trial share. */
const credentialsByTrial = new WeakMap<object, Credentials>();

function loadCredentials({ options }: EtcdEndpoint): Credentials {
  const cached = credentialsByTrial.get(options);
  if (cached !== undefined) return cached;
  const readVariable = (name: string): string | undefined => (options.url ? process.env[`ETCDCTL_${name}`] : undefined);
  const certificates = readCertificates({
    ca: readVariable('CACERT'),
    cert: readVariable('CERT'),
    key: readVariable('KEY'),
  });
  if (Object.keys(certificates).length > 0 && /http:/i.test(String(options.url)))
    throw new Error('ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY need https:// addresses');
  const [name = '', ...rest] = (readVariable('USER') ?? '').split(':');
  const login = name === '' ? null : { name, password: readVariable('PASSWORD') || rest.join(':') };
  // Loaded on first use, so that other commands start no slower. Over HTTP/2, undici would resend refused requests,
  // and one dead connection would stall all clients of a member.
  const agent = import('undici').then(
    ({ Agent }) => new Agent({ allowH2: false, connect: { ...certificates, timeout: CONNECT_TIMEOUT_MS } }),
  );
  const loaded = { agent, login, tokens: new Map() };
  credentialsByTrial.set(options, loaded);
  return loaded;
}

/** Throws NotDone if the request definitely had no effect. */
export function requestGateway<Answer>(
  endpoint: EtcdEndpoint,
  path: string,
  request: object,
  timeoutMs = DEFAULT_TIMEOUT_MS,
): Promise<Answer> {
  return withLogin(endpoint, timeoutMs, (settings) => post(`${endpoint.url}/v3/${path}`, request, settings));
}

/** Sends the requests of a stream at once, and passes on each response. Rejects when the stream ends. */
export function streamGateway<Answer>(
  endpoint: EtcdEndpoint,
  path: string,
  requests: readonly object[],
  onResponse: (response: Answer) => void,
  signal: AbortSignal,
): Promise<never> {
  const { origin, pathname } = new URL(`${endpoint.url}/v3/${path}`);
  const lines = requests.map((request) => JSON.stringify(request)).join('\n');
  return withLogin(endpoint, DEFAULT_TIMEOUT_MS, async ({ agent, headers = {} }) => {
    const splitter = new LineSplitter();
    try {
      // A stream may be idle for any time.
      const request = { origin, path: pathname, method: 'POST', body: lines, headers, bodyTimeout: 0, signal } as const;
      for await (const chunk of (await agent.request(request)).body)
        for (const line of splitter.split(chunk)) onResponse(parseStreamLine(line));
    } catch (error) {
      throw translateError(error as Error);
    }
    for (const line of splitter.end()) parseStreamLine(line);
    throw new Error('the stream has ended');
  });
}

function parseStreamLine<Answer>(line: string): Answer {
  if (!line.startsWith('{')) throw new Error(line.trim().slice(0, 200));
  const { result, error, message } = JSON.parse(line);
  if (result === undefined) throw new Error(error?.message ?? message ?? String(error));
  return result;
}

async function withLogin<Answer>(
  endpoint: EtcdEndpoint,
  timeoutMs: number,
  send: (settings: RequestSettings) => Promise<Answer>,
): Promise<Answer> {
  const { url } = endpoint;
  const { agent, login, tokens } = loadCredentials(endpoint);
  const settings = { agent: await agent, timeoutMs };
  if (login === null) return send(settings);
  const token =
    tokens.get(url) ??
    post<{ readonly token: string }>(`${url}/v3/auth/authenticate`, login, settings).then(
      (answer) => answer.token,
      (error: Error) => {
        tokens.delete(url);
        throw error instanceof NotDone ? error : new NotDone(error.message);
      },
    );
  tokens.set(url, token);
  try {
    return await send({ ...settings, headers: { authorization: await token } });
  } catch (error) {
    // The next request logs in again.
    if (STALE_TOKEN.test((error as Error).message) && tokens.get(url) === token) tokens.delete(url);
    throw error;
  }
}

/** Whether the server at this address answers at all. That takes neither a login nor a quorum. */
export async function isResponding(endpoint: EtcdEndpoint): Promise<boolean> {
  const settings = { agent: await loadCredentials(endpoint).agent, timeoutMs: CONNECT_TIMEOUT_MS };
  return (await sendHttp(`${endpoint.url}/version`, null, settings)).status === 200;
}

/** The member's metrics, in the text format of Prometheus. */
export async function fetchMetrics(endpoint: EtcdEndpoint): Promise<string> {
  const settings = { agent: await loadCredentials(endpoint).agent, timeoutMs: DEFAULT_TIMEOUT_MS };
  const { status, text } = await sendHttp(`${endpoint.url}/metrics`, null, settings);
  if (status !== 200) throw new Error(`HTTP ${status}`);
  return text;
}

interface RequestSettings {
  readonly agent: Dispatcher;
  readonly timeoutMs: number;
  readonly headers?: Record<string, string>;
}

function sendHttp(url: string, body: string | null, { agent, timeoutMs, headers = {} }: RequestSettings) {
  const { origin, pathname: path } = new URL(url);
  const timeouts = { headersTimeout: timeoutMs, bodyTimeout: timeoutMs };
  const chunks: Buffer[] = [];
  let status = 0;
  return new Promise<{ readonly status: number; readonly text: string }>((resolve, reject) =>
    agent.dispatch(
      { origin, path, method: body === null ? 'GET' : 'POST', body, headers, ...timeouts },
      {
        onRequestStart() {},
        onResponseStart(_, code) {
          status = code;
        },
        onResponseData: (_, chunk) => chunks.push(chunk),
        onResponseEnd: () => resolve({ status, text: Buffer.concat(chunks).toString() }),
        onResponseError: (_, error) => reject(translateError(error)),
      },
    ),
  );
}

function translateError(error: NodeJS.ErrnoException): Error {
  if (error.code === 'ECONNREFUSED') return new ConnectionRefused('connection refused');
  if (error.code === 'UND_ERR_SOCKET') return new Error('socket hang up');
  return /^UND_ERR_.*TIMEOUT$/.test(error.code ?? '') ? new Error('the request timed out') : error;
}

async function post<Answer>(url: string, body: object, settings: RequestSettings): Promise<Answer> {
  const { status, text } = await sendHttp(url, JSON.stringify(body), settings);
  if (!text.startsWith('{')) throw new Error(`HTTP ${status}: ${text.trim().slice(0, 200)}`);
  const answer = JSON.parse(text) as Answer & { readonly message?: string; readonly error?: string };
  if (status === 200) return answer;
  // etcd 3.6 sends only `message`.
  const reason = answer.message ?? answer.error ?? `HTTP ${status}`;
  throw DEFINITE_FAILURE.test(reason) ? new NotDone(reason) : new Error(reason);
}

export function toBase64(text: string): string {
  return Buffer.from(text).toString('base64');
}

export function fromBase64(text: string): string {
  return Buffer.from(text, 'base64').toString();
}

export function encodeValue(value: Json): string {
  return toBase64(JSON.stringify(value));
}

export function decodeValue(value: string): Json {
  return JSON.parse(fromBase64(value)) as Json;
}
