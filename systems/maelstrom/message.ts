/** Messages of the Maelstrom protocol (one JSON object per line), and how client operations map to them. */

import { z } from 'zod';
import type { Completion, Invocation, Json } from '../../history/operation.ts';

export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

export interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: Json | undefined;
}

const messageSchema = z.looseObject({
  src: z.string(),
  dest: z.string(),
  body: z.looseObject({ type: z.string(), msg_id: z.number().optional(), in_reply_to: z.number().optional() }),
});

/** Returns null if the line is not a valid message. */
export function parseMessage(line: string): Message | null {
  try {
    return messageSchema.parse(JSON.parse(line)) as Message;
  } catch {
    return null;
  }
}

interface Request {
  ask(operation: Invocation): Body;
  answer(body: Body, operation: Invocation): Json | undefined;
}

const done = (): Json => null;

/** Client requests, keyed by the operation names that workloads use. */
const REQUESTS: { readonly [f: string]: Request } = {
  echo: { ask: ({ value }) => ({ type: 'echo', echo: value }), answer: ({ echo }) => echo },
  generate: { ask: () => ({ type: 'generate' }), answer: ({ id }) => id },
  broadcast: { ask: ({ value }) => ({ type: 'broadcast', message: value }), answer: done },
  add: { ask: ({ value }) => ({ type: 'add', element: value }), answer: done },
  inc: { ask: ({ value }) => ({ type: 'add', delta: value }), answer: done },
  read: {
    ask: ({ key }) => ({ type: 'read', ...(key === null ? {} : { key: keyOf(key) }) }),
    answer: ({ value, messages }) => value ?? messages,
  },
  write: { ask: ({ key, value }) => ({ type: 'write', key: keyOf(key), value }), answer: done },
  cas: {
    ask({ key, value }) {
      const [from = null, to = null] = value as readonly Json[];
      return { type: 'cas', key: keyOf(key), from, to };
    },
    answer: () => true,
  },
  txn: {
    ask: ({ value }) => ({ type: 'txn', txn: stepsOf(value).map(([f, key, given]) => [f, keyOf(key), given]) }),
    // Restores the workload's original keys.
    answer: ({ txn }, { value }) => {
      const asked = stepsOf(value);
      if (!Array.isArray(txn) || txn.length !== asked.length) return undefined;
      return asked.map(([f, key], at) => [f, key, (txn[at] as Json[])[2] ?? null]);
    },
  },
};

type Step = readonly [f: string, key: string, value: Json];

const stepsOf = (value: Json): readonly Step[] => value as unknown as readonly Step[];

export const OPERATIONS: ReadonlySet<string> = new Set(Object.keys(REQUESTS));

/** Nodes in typed languages expect numbers, as Maelstrom sends them. */
function keyOf(key: string | null): Json {
  const [, number] = /^k(\d+)$/.exec(key ?? '') ?? [];
  return number === undefined ? key : Number(number);
}

/** Error codes that guarantee the operation has not taken effect and never will. After any other error, it may have. */
const DEFINITE: ReadonlySet<unknown> = new Set([1, 10, 11, 12, 14, 20, 21, 22, 30]);
export const NO_SUCH_KEY = 20;
export const OTHER_VALUE = 22;

export function requestOf(operation: Invocation): Body {
  const request = REQUESTS[operation.f];
  if (request === undefined) throw new Error(`Maelstrom knows no request for "${operation.f}"`);
  return request.ask(operation);
}

/** Converts a node's reply to the operation's outcome. */
export function completionOf(operation: Invocation, body: Body): Completion {
  if (body.type === 'error') {
    const { code, text = '' } = body;
    // The key was never written.
    if (operation.f === 'read' && code === NO_SUCH_KEY) return { outcome: 'ok', result: null, error: null };
    return { outcome: DEFINITE.has(code) ? 'fail' : 'info', result: null, error: `error ${code}: ${text}` };
  }
  const result = REQUESTS[operation.f]?.answer(body, operation);
  if (result !== undefined) return { outcome: 'ok', result, error: null };
  return { outcome: 'info', result: null, error: `an answer without a result: ${JSON.stringify(body)}` };
}
