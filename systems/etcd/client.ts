/**
 * Client operations on etcd, one transaction each. A read-modify-write is conditional on the value being unchanged; if
 * it has changed, nothing is written and the client reads again. A request that may have taken effect is never resent.
 */

import { randomUUID } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import type { Json } from '../../history/operation.ts';
import { type Client, type ClientAccess, type Node, NotDone } from '../define/system.ts';
import { ConnectionRefused, decodeValue, encodeValue, fromBase64, requestGateway, toBase64 } from './gateway.ts';
import { acquireLease } from './leases.ts';
import { Watcher } from './watch.ts';

type ClientNode = Pick<Node, 'id' | 'url' | 'nodes' | 'options' | 'trial' | 'workload'> & ClientAccess;

/** Each element of a set or queue has its own key: the collection's key, this separator, and a name. */
const ELEMENT_SEPARATOR = '\0';
const ELEMENTS_RANGE_END = '\x01';
const BACKOFF_MS = { first: 40, max: 320 };

interface Entry {
  readonly key: string;
  readonly value: string;
  readonly mod_revision: string;
}

interface EtcdResponse {
  readonly header: { readonly revision: string };
}

/** If `isSerializable` is set, nodes serve reads from local state, which etcd documents as possibly stale. */
export function createEtcdClient(node: ClientNode, isSerializable: boolean, leaseSeconds = 0): Client {
  let isClosed = false;
  const watcher = new Watcher(node);
  const range = async (request: object): Promise<readonly Entry[]> => {
    const body = { ...request, serializable: isSerializable };
    return (await requestAnyMember<{ readonly kvs?: readonly Entry[] }>(node, 'kv/range', body)).kvs ?? [];
  };
  const put = (key: string, value: Json): Promise<EtcdResponse> =>
    requestAnyMember(node, 'kv/put', { key: toBase64(key), value: encodeValue(value) });
  /** Runs a conditional request. Returns the revision if the condition held, else false. */
  const runTxn = async (condition: object, success: object): Promise<number | false> => {
    const request = { compare: [condition], success: [success] };
    const { succeeded, header } = await requestAnyMember<EtcdResponse & { readonly succeeded?: true }>(
      node,
      'kv/txn',
      request,
    );
    return succeeded === true && Number(header.revision);
  };
  const ifUnchanged = ({ key, mod_revision }: Entry): object => ({ target: 'MOD', key, modRevision: mod_revision });
  const ifAbsent = (key: string): object => ({ target: 'VERSION', key: toBase64(key), version: '0' });
  const ifEquals = (key: string, value: Json): object => ({
    target: 'VALUE',
    key: toBase64(key),
    value: encodeValue(value),
  });
  const putRequest = (key: string, value: Json): object => ({
    requestPut: { key: toBase64(key), value: encodeValue(value) },
  });
  /**
   * Retries while `attempt` returns undefined, which means that a concurrent write interfered. Without random pauses, n
   * clients would need n² requests.
   */
  const retryOnConflict = async <T>(attempt: () => Promise<T | undefined>): Promise<T> => {
    for (let pauseMs = BACKOFF_MS.first; !isClosed; pauseMs = Math.min(2 * pauseMs, BACKOFF_MS.max)) {
      const result = await attempt();
      if (result !== undefined) return result;
      await wait(Math.random() * pauseMs);
    }
    throw new NotDone('the client was closed');
  };

  const read = async (key: string): Promise<Json> => {
    const entries = await range({ key: toBase64(key), range_end: toBase64(key + ELEMENTS_RANGE_END) });
    const exactMatch = entries.find((entry) => fromBase64(entry.key) === key);
    if (exactMatch !== undefined) return decodeValue(exactMatch.value);
    return entries.length === 0 ? null : entries.map(({ value }) => decodeValue(value));
  };
  const write = async (key: string, value: Json): Promise<Json> => {
    const { header } = await put(key, value);
    // Other models would report a revision as an answer that they have not judged.
    return node.workload === 'watch' ? { revision: Number(header.revision) } : null;
  };
  return {
    read,
    write,
    get: read,
    put: write,
    delete: async (key: string) => {
      await requestAnyMember(node, 'kv/deleterange', { key: toBase64(key) });
    },
    scan: async (from: string, to: string) =>
      (await range({ key: toBase64(from), range_end: toBase64(to) })).map(({ key, value }) => [
        fromBase64(key),
        decodeValue(value),
      ]),
    cas: async (key, expected, value) =>
      (await runTxn(expected === null ? ifAbsent(key) : ifEquals(key, expected), putRequest(key, value))) !== false,
    add: async (key: string, value: Json) => {
      await put(key + ELEMENT_SEPARATOR + JSON.stringify(value), value);
    },
    inc: (key: string, delta: number | undefined) =>
      retryOnConflict(async () => {
        const [entry] = await range({ key: toBase64(key) });
        const sum = (entry === undefined ? 0 : (decodeValue(entry.value) as number)) + (delta ?? 1);
        const result = await runTxn(entry === undefined ? ifAbsent(key) : ifUnchanged(entry), putRequest(key, sum));
        return result === false ? undefined : sum;
      }),
    enqueue: async (key: string, value: Json) => {
      await put(key + ELEMENT_SEPARATOR + randomUUID(), value);
    },
    dequeue: (key: string) =>
      retryOnConflict(async () => {
        const elements = { key: toBase64(key + ELEMENT_SEPARATOR), range_end: toBase64(key + ELEMENTS_RANGE_END) };
        const [first] = await range({ ...elements, sort_target: 'CREATE', sort_order: 'ASCEND', limit: '1' });
        if (first === undefined) return null;
        const result = await runTxn(ifUnchanged(first), { requestDeleteRange: { key: first.key } });
        return result === false ? undefined : decodeValue(first.value);
      }),
    // Revisions increase with every change, so they serve as fencing tokens and IDs.
    acquire: (key: string, owner: string) =>
      leaseSeconds > 0
        ? acquireLease((path, body) => requestAnyMember(node, path, body), key, owner, leaseSeconds)
        : runTxn(ifAbsent(key), putRequest(key, owner)),
    release: async (key: string, owner: string) =>
      (await runTxn(ifEquals(key, owner), { requestDeleteRange: { key: toBase64(key) } })) !== false,
    generate: async () => Number((await put(`${node.trial}-ids`, null)).header.revision),
    watch: (from: string, to: string, after: number, wantsProgress?: boolean) => {
      node.turnsTo(node.id);
      return watcher.watch(from, to, after, wantsProgress);
    },
    close: () => {
      watcher.close();
      isClosed = true;
    },
  };
}

/**
 * When each member last refused a connection, so that clients skip it for a moment. The key is the options object,
 * which the clients of one trial share.
 */
const refusalsByTrial = new WeakMap<object, Map<string, number>>();
const SKIP_REFUSED_MS = 50;

/** Tries the client's own node first, and moves on to the next whenever the connection is refused. */
async function requestAnyMember<Answer>(node: ClientNode, path: string, request: object): Promise<Answer> {
  const { id, url, nodes, urls, options, turnsTo: reportContactedNode } = node;
  const refusedAt = refusalsByTrial.getOrInsertComputed(options, () => new Map());
  const others = urls
    .map((other, index) => ({ url: other, id: nodes[index] as string }))
    .filter((other) => other.id !== id);
  for (const member of [{ id, url }, ...others]) {
    if (performance.now() - (refusedAt.get(member.url) ?? -SKIP_REFUSED_MS) < SKIP_REFUSED_MS) continue;
    reportContactedNode(member.id);
    try {
      return await requestGateway<Answer>({ url: member.url, options }, path, request);
    } catch (error) {
      if (!(error instanceof ConnectionRefused)) throw error;
      refusedAt.set(member.url, performance.now());
    }
  }
  throw new NotDone('connection refused by all nodes');
}
