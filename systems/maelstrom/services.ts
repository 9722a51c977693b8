/** The services that Maelstrom offers to nodes. Each provides exactly the guarantee in its name, and no more. */

import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../history/operation.ts';
import { below, type Draw, draws } from '../../seed/draw.ts';
import { type Body, NO_SUCH_KEY, OTHER_VALUE } from './message.ts';

/** Answers a request of the node `src`. */
export type Service = (src: string, request: Body) => Body;

/** The services, keyed by their message address. */
export function services(seed: number): ReadonlyMap<string, Service> {
  return new Map([
    ['lin-kv', linearizable()],
    ['seq-kv', sequential(draws(seed, 'maelstrom.seq-kv'))],
    ['lww-kv', lastWriteWins(draws(seed, 'maelstrom.lww-kv'))],
    ['lin-tso', timestamps()],
  ]);
}

interface Entry {
  readonly value: Json;
  /** Of two entries for a key, the later one wins. */
  readonly at: number;
}

/** Keyed by the key's JSON text, because a key may be any JSON value. */
type Entries = Map<string, Entry>;

/** Applies a request to one replica. */
function answerFrom(entries: Entries, { type, key = null, value = null, ...more }: Body, at: number): Body {
  const name = JSON.stringify(key);
  const found = entries.get(name);
  const missing = { type: 'error', code: NO_SUCH_KEY, text: `there is no key ${name}` };
  switch (type) {
    case 'read':
      return found === undefined ? missing : { type: 'read_ok', value: found.value };
    case 'write':
      entries.set(name, { value, at });
      return { type: 'write_ok' };
    case 'cas': {
      const { from = null, to = null, create_if_not_exists: creates } = more;
      if (found === undefined && creates !== true) return missing;
      if (found !== undefined && !isDeepStrictEqual(found.value, from))
        return { type: 'error', code: OTHER_VALUE, text: `${name} holds ${JSON.stringify(found.value)}` };
      entries.set(name, { value: to, at });
      return { type: 'cas_ok' };
    }
    default:
      return { type: 'error', code: 10, text: `the service knows no request "${type}"` };
  }
}

function linearizable(): Service {
  const entries: Entries = new Map();
  return (_, request) => answerFrom(entries, request, 0);
}

/** How many recent states are kept for stale reads. */
const STATES_MAX = 32;

/**
 * Sequential consistency. Changes apply to the newest state. A request that changes nothing, even a compare-and-set,
 * may be answered from any state at least as new as the last that its node saw.
 */
function sequential(draw: Draw): Service {
  const entries: Entries = new Map();
  /** What each of the latest changes replaced, oldest first. */
  const replaced: { readonly name: string; readonly entry: Entry | undefined }[] = [];
  const seen = new Map<string, number>();
  let newest = 0;
  let requests = 0;
  return (src, request) => {
    const name = JSON.stringify(request.key ?? null);
    const current = { name, entry: entries.get(name) };
    const behind = below(draw(requests++), Math.min(newest - (seen.get(src) ?? 0), replaced.length) + 1);
    const { entry } = replaced.slice(replaced.length - behind).find((change) => change.name === name) ?? current;
    const past: Entries = new Map(entry && [[name, entry]]);
    const stale = answerFrom(past, request, 0);
    if (isDeepStrictEqual(past.get(name), entry)) {
      seen.set(src, newest - behind);
      return stale;
    }
    if (replaced.push(current) >= STATES_MAX) replaced.shift();
    seen.set(src, ++newest);
    return answerFrom(entries, request, 0);
  };
}

const COPIES = 5;

/**
 * Each request goes to one of several replicas, which merge occasionally. The last write wins and other updates are
 * lost.
 */
function lastWriteWins(draw: Draw): Service {
  const copies = Array.from({ length: COPIES }, (): Entries => new Map());
  let requests = 0;
  return (_, request) => {
    const at = ++requests;
    const [copy, one, other] = [0, 1, 2].map((which) => copies[below(draw(at, which), COPIES)] as Entries) as [
      Entries,
      Entries,
      Entries,
    ];
    const answer = answerFrom(copy, request, at);
    for (const [name, entry] of one) if (entry.at > (other.get(name)?.at ?? 0)) other.set(name, entry);
    return answer;
  };
}

function timestamps(): Service {
  let next = 0;
  return (_, { type }) =>
    type === 'ts' ? { type: 'ts_ok', ts: next++ } : { type: 'error', code: 10, text: `unknown request "${type}"` };
}
