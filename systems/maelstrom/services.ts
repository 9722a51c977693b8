/** The services that Maelstrom offers to nodes. Each provides exactly the guarantee in its name, and no more. */

import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../history/operation.ts';
import { below, type Draw, draws } from '../../runtime/draw.ts';
import { KEY_DOES_NOT_EXIST, type MessageBody, PRECONDITION_FAILED } from './message.ts';

/** Answers a request of the node `src`. */
export type MaelstromService = (src: string, request: MessageBody) => MessageBody;

/** The services, keyed by their message address. */
export function createServices(seed: number): ReadonlyMap<string, MaelstromService> {
  return new Map([
    ['lin-kv', createLinearizableKv()],
    ['seq-kv', createSequentialKv(draws(seed, 'maelstrom.seq-kv'))],
    ['lww-kv', createLastWriteWinsKv(draws(seed, 'maelstrom.lww-kv'))],
    ['lin-tso', createTimestampOracle()],
  ]);
}

/** Maelstrom's error code for an unknown type of request. */
const NOT_SUPPORTED = 10;

interface Entry {
  readonly value: Json;
  /** Of two entries for a key, the later one wins. */
  readonly timestamp: number;
}

/** Keyed by the key's JSON text, because a key may be any JSON value. */
type Entries = Map<string, Entry>;

/** Applies a request to one replica. */
function applyRequest(
  entries: Entries,
  { type, key = null, value = null, ...casFields }: MessageBody,
  timestamp: number,
): MessageBody {
  const name = JSON.stringify(key);
  const found = entries.get(name);
  const missing = { type: 'error', code: KEY_DOES_NOT_EXIST, text: `there is no key ${name}` };
  switch (type) {
    case 'read':
      return found === undefined ? missing : { type: 'read_ok', value: found.value };
    case 'write':
      entries.set(name, { value, timestamp });
      return { type: 'write_ok' };
    case 'cas': {
      const { from = null, to = null, create_if_not_exists: creates } = casFields;
      if (found === undefined && creates !== true) return missing;
      if (found !== undefined && !isDeepStrictEqual(found.value, from))
        return { type: 'error', code: PRECONDITION_FAILED, text: `${name} holds ${JSON.stringify(found.value)}` };
      entries.set(name, { value: to, timestamp });
      return { type: 'cas_ok' };
    }
    default:
      return { type: 'error', code: NOT_SUPPORTED, text: `the service knows no request "${type}"` };
  }
}

function createLinearizableKv(): MaelstromService {
  const entries: Entries = new Map();
  return (_, request) => applyRequest(entries, request, 0);
}

/** How many recent states are kept for stale reads. */
const STATES_MAX = 32;

/**
 * Sequential consistency. Changes apply to the newest state. A request that changes nothing, even a compare-and-set,
 * may be answered from any state at least as new as the last that its node saw.
 */
function createSequentialKv(draw: Draw): MaelstromService {
  const entries: Entries = new Map();
  /** What each of the latest changes replaced, oldest first. */
  const undoLog: { readonly name: string; readonly entry: Entry | undefined }[] = [];
  const lastSeenVersions = new Map<string, number>();
  let newestVersion = 0;
  let requestCount = 0;
  return (src, request) => {
    const name = JSON.stringify(request.key ?? null);
    const current = { name, entry: entries.get(name) };
    // Try the request on a random earlier version. If it changes nothing there, that reply stands.
    const versionsBehind = below(
      draw(requestCount++),
      Math.min(newestVersion - (lastSeenVersions.get(src) ?? 0), undoLog.length) + 1,
    );
    const { entry } = undoLog.slice(undoLog.length - versionsBehind).find((change) => change.name === name) ?? current;
    const pastState: Entries = new Map(entry && [[name, entry]]);
    const staleReply = applyRequest(pastState, request, 0);
    if (isDeepStrictEqual(pastState.get(name), entry)) {
      lastSeenVersions.set(src, newestVersion - versionsBehind);
      return staleReply;
    }
    if (undoLog.push(current) >= STATES_MAX) undoLog.shift();
    lastSeenVersions.set(src, ++newestVersion);
    return applyRequest(entries, request, 0);
  };
}

const REPLICA_COUNT = 5;

/**
 * Each request goes to one of several replicas, which merge occasionally. The last write wins and other updates are
 * lost.
 */
function createLastWriteWinsKv(draw: Draw): MaelstromService {
  const replicas = Array.from({ length: REPLICA_COUNT }, (): Entries => new Map());
  let requestCount = 0;
  return (_, request) => {
    const timestamp = ++requestCount;
    const drawReplica = (which: number) => replicas[below(draw(timestamp, which), REPLICA_COUNT)] as Entries;
    const serving = drawReplica(0);
    const mergeSource = drawReplica(1);
    const mergeTarget = drawReplica(2);
    const answer = applyRequest(serving, request, timestamp);
    for (const [name, entry] of mergeSource)
      if (entry.timestamp > (mergeTarget.get(name)?.timestamp ?? 0)) mergeTarget.set(name, entry);
    return answer;
  };
}

function createTimestampOracle(): MaelstromService {
  let next = 0;
  return (_, { type }) =>
    type === 'ts'
      ? { type: 'ts_ok', ts: next++ }
      : { type: 'error', code: NOT_SUPPORTED, text: `unknown request "${type}"` };
}
