/** The request that stands for each operation, the form of its reply, and what an error means. */

import { z } from 'zod';
import { type Completion, type Invocation, type Json, KEY_ABSENT_ERROR } from '../../history/operation.ts';
import { COMMIT, LIST_COMMITTED } from '../../history/operation-names.ts';
import { type Body, excerpt, NO_SUCH_KEY, OTHER_VALUE, problemOf } from './message.ts';

export interface Request {
  readonly body: Body;
  /** Checks the reply's fields and gives the operation's result. Further fields are allowed. */
  readonly reply: z.ZodType<Json>;
  /** Errors that tell the client what the store holds, by code. */
  readonly answers?: { readonly [code: number]: Completion };
  /** Whether an error breaks the protocol. */
  readonly mustSucceed?: true;
}

type Step = readonly [f: string, key: string, value: Json];

const anything = z.custom<Json>((value) => value !== undefined, 'it is missing');
const offset = z.int().min(0);
/** Go writes an empty list or map as null. */
const listOf = (item: z.ZodType<Json>) =>
  z
    .array(item)
    .nullable()
    .transform((list) => list ?? []);
const mapOf = (item: z.ZodType<Json>) =>
  z
    .record(z.string(), item)
    .nullable()
    .transform((map) => map ?? {});
const field = <T extends Json>(name: string, schema: z.ZodType<T>) =>
  z.object({ [name]: schema }).transform((body) => body[name] as T);
const answer = (result: Json, error: string | null = null): Completion => ({ outcome: 'ok', result, error });

export const DONE = z.unknown().transform(() => null);
const OFFSETS = field('offsets', mapOf(z.int().nullable()));
const MATCHED = DONE.transform(() => true);
const ECHO = field('echo', anything);
const ID = field(
  'id',
  anything.refine((id) => id !== null, 'it is null'),
);
const OFFSET = field('offset', offset);
const VALUE = field('value', anything);
const SUM = field('value', z.number());
const POLLED = field('msgs', mapOf(listOf(z.tuple([offset, anything]))));
const STEPS = field('txn', z.array(z.tuple([z.string(), anything, anything])));
const LIST_WORKLOADS = ['txn-list-append', 'list-append'];
/** Replies to a read without a key, by workload. */
const READS = new Map<string, z.ZodType<Json>>([
  ['broadcast', field('messages', listOf(anything))],
  ['g-set', field('value', listOf(anything))],
  ['g-counter', SUM],
  ['pn-counter', SUM],
]);
const ANY_READ = z.union([VALUE, field('messages', anything)], 'expected "value" or "messages"');

const REQUESTS: { readonly [f: string]: (operation: Invocation, workload: string) => Request } = {
  echo: ({ value }) => ({ body: { type: 'echo', echo: value }, reply: ECHO }),
  generate: () => ({ body: { type: 'generate' }, reply: ID }),
  broadcast: ({ value }) => ({ body: { type: 'broadcast', message: value }, reply: DONE }),
  add: ({ key, value }) => ({ body: { type: 'add', key: keyOf(key), element: value }, reply: DONE }),
  inc: ({ key, value }) => ({ body: { type: 'add', key: keyOf(key), delta: value }, reply: DONE }),
  read: ({ key }, workload) =>
    key === null
      ? { body: { type: 'read' }, reply: READS.get(workload) ?? ANY_READ }
      : { body: { type: 'read', key: keyOf(key) }, reply: VALUE, answers: { [NO_SUCH_KEY]: answer(null) } },
  write: ({ key, value }) => ({ body: { type: 'write', key: keyOf(key), value }, reply: DONE }),
  cas({ key, value }) {
    const [from = null, to = null] = value as readonly Json[];
    // The protocol cannot expect a missing key. Such a request expects 0, which is never written, and its refusal
    // proves nothing.
    const answers =
      from === null ? {} : { [NO_SUCH_KEY]: answer(false, KEY_ABSENT_ERROR), [OTHER_VALUE]: answer(false) };
    return { body: { type: 'cas', key: keyOf(key), from: from ?? 0, to }, reply: MATCHED, answers };
  },
  txn({ value }, workload) {
    const asked = value as unknown as readonly Step[];
    const txn = asked.map(([f, key, given]) => [f, keyOf(key) ?? null, given]);
    const reply = STEPS.refine(
      (steps) =>
        steps.length === txn.length && txn.every(([f, key], at) => steps[at]?.[0] === f && steps[at]?.[1] === key),
      '"txn" must repeat the steps of the request',
    )
      .refine(
        (steps) =>
          !LIST_WORKLOADS.includes(workload) || steps.every(([f, , found]) => f !== 'r' || Array.isArray(found ?? [])),
        'a read in "txn" must return a list or null',
      )
      .transform((steps) => asked.map(([f, key, given], at) => [f, key, f === 'r' ? (steps[at]?.[2] ?? null) : given]));
    return { body: { type: 'txn', txn }, reply };
  },
  send: ({ key, value }) => ({ body: { type: 'send', key: logKeyOf(key), msg: value }, reply: OFFSET }),
  poll: (operation) => pollRequest(operation, {}),
  [COMMIT]: ({ key, value }) => ({ body: { type: COMMIT, offsets: { [logKeyOf(key)]: value } }, reply: DONE }),
  [LIST_COMMITTED]: ({ key }) => ({
    body: { type: LIST_COMMITTED, keys: [logKeyOf(key)] },
    reply: OFFSETS.transform((offsets) => offsets[logKeyOf(key)] ?? null),
    answers: { [NO_SUCH_KEY]: answer(null) },
  }),
};

export const OPERATIONS: ReadonlySet<string> = new Set(Object.keys(REQUESTS));

/** Nodes in typed languages expect numbers, as Maelstrom sends them. */
function keyOf(key: string | null): Json | undefined {
  const [, number] = /^k(\d+)$/.exec(key ?? '') ?? [];
  return number === undefined ? (key ?? undefined) : Number(number);
}

export const logKeyOf = (key: string | null): string => String(keyOf(key));

/** Also asks for the keys in `others`, but the result holds only the operation's key. */
export function pollRequest({ key, value }: Invocation, others: { readonly [key: string]: Json }): Request {
  const name = logKeyOf(key);
  const offsets = { ...others, [name]: value };
  return {
    body: { type: 'poll', offsets },
    reply: POLLED.transform((polled) => polled[name] ?? []),
    // With two keys, the error does not say which one is missing.
    answers: Object.keys(offsets).length === 1 ? { [NO_SUCH_KEY]: answer([]) } : {},
  };
}

export function requestOf(operation: Invocation, workload: string): Request {
  const request = REQUESTS[operation.f];
  if (request === undefined) throw new Error(`Maelstrom knows no request for "${operation.f}"`);
  return request(operation, workload);
}

/** Error codes that guarantee the operation has not taken effect and never will. After any other error, it may have. */
const DEFINITE: ReadonlySet<number> = new Set([1, 10, 11, 12, 14, 20, 21, 22, 30]);

/** If the reply breaks the protocol, returns the rest of a sentence that begins with the node's name. */
export function completionOf(
  { body: { type }, reply, answers, mustSucceed }: Request,
  body: Body,
): Completion | string {
  const malformed = (problem: string): string =>
    `gave a malformed reply to "${type}" (${problem}): ${excerpt(JSON.stringify(body))}`;
  if (body.type === 'error') {
    // Go omits a code of 0, which means a timeout.
    const { code = 0, text } = body;
    if (typeof code !== 'number') return malformed('"code": expected a number');
    const error = `error ${code}${text ? `: ${text}` : ''}`;
    if (mustSucceed) return `answered "${type}" with ${error}`;
    return answers?.[code] ?? { outcome: DEFINITE.has(code) ? 'fail' : 'info', result: null, error };
  }
  if (body.type !== `${type}_ok`) return malformed(`"type": expected "${type}_ok" or "error"`);
  const parsed = reply.safeParse(body);
  return parsed.success ? answer(parsed.data) : malformed(problemOf(parsed.error));
}
