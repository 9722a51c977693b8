/**
 * Client operations on etcd, one transaction each. A read-modify-write is conditional on the value being unchanged; if
 * it has changed, nothing is written and the client reads again. A request that may have taken effect is never resent.
 */

import { randomUUID } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import type { Json } from '../../history/operation.ts';
import { type Client, type ClientAccess, type Node, NotDone } from '../define/system.ts';
import { askGateway, base64, decoded, encoded, fromBase64, Refused } from './gateway.ts';

type Access = Pick<Node, 'id' | 'url' | 'nodes' | 'options' | 'trial'> & ClientAccess;

/** Each element of a set or queue has its own key: the collection's key, this separator, and a name. */
const ELEMENT = '\0';
const PAST_ELEMENTS = '\x01';
const PAUSE_MS = { first: 40, max: 320 };

interface Entry {
  readonly key: string;
  readonly value: string;
  readonly mod_revision: string;
}

interface Answered {
  readonly header: { readonly revision: string };
}

/** If `isSerializable` is set, nodes serve reads from local state, which etcd documents as possibly stale. */
export function etcdClient(node: Access, isSerializable: boolean): Client {
  let isClosed = false;
  const range = async (request: object): Promise<readonly Entry[]> => {
    const asked = { ...request, serializable: isSerializable };
    return (await askAny<{ readonly kvs?: readonly Entry[] }>(node, 'kv/range', asked)).kvs ?? [];
  };
  const put = (key: string, value: Json): Promise<Answered> =>
    askAny(node, 'kv/put', { key: base64(key), value: encoded(value) });
  /** Runs a conditional request. Returns the revision if the condition held, else false. */
  const change = async (condition: object, success: object): Promise<number | false> => {
    const request = { compare: [condition], success: [success] };
    const { succeeded, header } = await askAny<Answered & { readonly succeeded?: true }>(node, 'kv/txn', request);
    return succeeded === true && Number(header.revision);
  };
  const unchanged = ({ key, mod_revision }: Entry): object => ({ target: 'MOD', key, modRevision: mod_revision });
  const absent = (key: string): object => ({ target: 'VERSION', key: base64(key), version: '0' });
  const same = (key: string, value: Json): object => ({ target: 'VALUE', key: base64(key), value: encoded(value) });
  const putting = (key: string, value: Json): object => ({ requestPut: { key: base64(key), value: encoded(value) } });
  /** Retries until no concurrent write interferes. Without random pauses, n clients would need n² requests. */
  const untilDone = async <T>(attempt: () => Promise<T | undefined>): Promise<T> => {
    for (let pauseMs = PAUSE_MS.first; !isClosed; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.max)) {
      const done = await attempt();
      if (done !== undefined) return done;
      await wait(Math.random() * pauseMs);
    }
    throw new NotDone('the client was closed');
  };

  const read = async (key: string): Promise<Json> => {
    const entries = await range({ key: base64(key), range_end: base64(key + PAST_ELEMENTS) });
    const own = entries.find((entry) => fromBase64(entry.key) === key);
    if (own !== undefined) return decoded(own.value);
    return entries.length === 0 ? null : entries.map(({ value }) => decoded(value));
  };
  const write = async (key: string, value: Json): Promise<null> => {
    await put(key, value);
    return null;
  };
  return {
    read,
    write,
    get: read,
    put: write,
    delete: async (key: string) => {
      await askAny(node, 'kv/deleterange', { key: base64(key) });
    },
    cas: async (key, expected, value) =>
      (await change(expected === null ? absent(key) : same(key, expected), putting(key, value))) !== false,
    add: async (key: string, value: Json) => {
      await put(key + ELEMENT + JSON.stringify(value), value);
    },
    inc: (key: string, by: number | undefined) =>
      untilDone(async () => {
        const [entry] = await range({ key: base64(key) });
        const sum = (entry === undefined ? 0 : (decoded(entry.value) as number)) + (by ?? 1);
        const done = await change(entry === undefined ? absent(key) : unchanged(entry), putting(key, sum));
        return done === false ? undefined : sum;
      }),
    enqueue: async (key: string, value: Json) => {
      await put(key + ELEMENT + randomUUID(), value);
    },
    dequeue: (key: string) =>
      untilDone(async () => {
        const elements = { key: base64(key + ELEMENT), range_end: base64(key + PAST_ELEMENTS) };
        const [first] = await range({ ...elements, sort_target: 'CREATE', sort_order: 'ASCEND', limit: '1' });
        if (first === undefined) return null;
        const done = await change(unchanged(first), { requestDeleteRange: { key: first.key } });
        return done === false ? undefined : decoded(first.value);
      }),
    // Revisions increase with every change, so they serve as fencing tokens and IDs.
    acquire: (key: string, owner: string) => change(absent(key), putting(key, owner)),
    release: async (key: string, owner: string) =>
      (await change(same(key, owner), { requestDeleteRange: { key: base64(key) } })) !== false,
    generate: async () => Number((await put(`${node.trial}-ids`, null)).header.revision),
    close: () => {
      isClosed = true;
    },
  };
}

/**
 * By the options of a trial: when each member last refused a connection. Its clients then leave it alone for a moment.
 */
const refusals = new WeakMap<object, Map<string, number>>();
const DOWN_MS = 50;

/** Tries the client's own node first, and moves on to the next whenever the connection is refused. */
async function askAny<Answer>(node: Access, path: string, request: object): Promise<Answer> {
  const { id, url, nodes, urls, options, turnsTo } = node;
  const refusedAt = refusals.get(options) ?? new Map<string, number>();
  refusals.set(options, refusedAt);
  const others = urls.map((other, at) => ({ url: other, id: nodes[at] as string })).filter((other) => other.id !== id);
  for (const asked of [{ id, url }, ...others]) {
    if (performance.now() - (refusedAt.get(asked.url) ?? -DOWN_MS) < DOWN_MS) continue;
    turnsTo(asked.id);
    try {
      return await askGateway<Answer>({ url: asked.url, options }, path, request);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      refusedAt.set(asked.url, performance.now());
    }
  }
  throw new NotDone('connection refused by all nodes');
}
