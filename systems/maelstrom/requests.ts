/**
 * Maps each workload operation to a Maelstrom request and the schema of its reply, and turns a reply or an error into
 * an outcome: `ok`, `fail` or `info`.
 */

import { z } from 'zod';
import { type Completion, type Invocation, type Json, KEY_ABSENT_ERROR } from '../../history/operation.ts';
import { COMMIT, LIST_COMMITTED } from '../../history/operation-names.ts';
import { describeSchemaError, excerpt, KEY_DOES_NOT_EXIST, type MessageBody, PRECONDITION_FAILED } from './message.ts';

export interface MaelstromRequest {
  readonly body: MessageBody;
  /** Checks the reply's fields and gives the operation's result. Further fields are allowed. */
  readonly replySchema: z.ZodType<Json>;
  /** Errors that tell the client what the store holds, by code. */
  readonly completionByErrorCode?: { readonly [code: number]: Completion };
  /** Whether an error breaks the protocol. */
  readonly mustSucceed?: true;
}

type MicroOperation = readonly [f: string, key: string, value: Json];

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
const pickField = <T extends Json>(name: string, schema: z.ZodType<T>) =>
  z.object({ [name]: schema }).transform((body) => body[name] as T);
const okCompletion = (result: Json, error: string | null = null): Completion => ({ outcome: 'ok', result, error });

export const ACK_REPLY = z.unknown().transform(() => null);
const OFFSETS_REPLY = pickField('offsets', mapOf(z.int().nullable()));
const CAS_REPLY = ACK_REPLY.transform(() => true);
const ECHO_REPLY = pickField('echo', anything);
const ID_REPLY = pickField(
  'id',
  anything.refine((id) => id !== null, 'it is null'),
);
const OFFSET_REPLY = pickField('offset', offset);
const VALUE_REPLY = pickField('value', anything);
const COUNTER_REPLY = pickField('value', z.number());
const POLL_REPLY = pickField('msgs', mapOf(listOf(z.tuple([offset, anything]))));
const TXN_REPLY = pickField('txn', z.array(z.tuple([z.string(), anything, anything])));
const LIST_WORKLOADS = ['txn-list-append', 'list-append'];
/** Replies to a read without a key, by workload. */
const READ_REPLIES = new Map<string, z.ZodType<Json>>([
  ['broadcast', pickField('messages', listOf(anything))],
  ['g-set', pickField('value', listOf(anything))],
  ['g-counter', COUNTER_REPLY],
  ['pn-counter', COUNTER_REPLY],
]);
const ANY_READ_REPLY = z.union([VALUE_REPLY, pickField('messages', anything)], 'expected "value" or "messages"');

const REQUESTS: { readonly [f: string]: (operation: Invocation, workload: string) => MaelstromRequest } = {
  echo: ({ value }) => ({ body: { type: 'echo', echo: value }, replySchema: ECHO_REPLY }),
  generate: () => ({ body: { type: 'generate' }, replySchema: ID_REPLY }),
  broadcast: ({ value }) => ({ body: { type: 'broadcast', message: value }, replySchema: ACK_REPLY }),
  add: ({ key, value }) => ({ body: { type: 'add', key: encodeKey(key), element: value }, replySchema: ACK_REPLY }),
  inc: ({ key, value }) => ({ body: { type: 'add', key: encodeKey(key), delta: value }, replySchema: ACK_REPLY }),
  read: ({ key }, workload) =>
    key === null
      ? { body: { type: 'read' }, replySchema: READ_REPLIES.get(workload) ?? ANY_READ_REPLY }
      : {
          body: { type: 'read', key: encodeKey(key) },
          replySchema: VALUE_REPLY,
          completionByErrorCode: { [KEY_DOES_NOT_EXIST]: okCompletion(null) },
        },
  write: ({ key, value }) => ({ body: { type: 'write', key: encodeKey(key), value }, replySchema: ACK_REPLY }),
  cas({ key, value }) {
    const [from = null, to = null] = value as readonly Json[];
    // The protocol cannot expect a missing key. Such a request expects 0, which is never written, and its refusal
    // proves nothing.
    const completionByErrorCode =
      from === null
        ? {}
        : { [KEY_DOES_NOT_EXIST]: okCompletion(false, KEY_ABSENT_ERROR), [PRECONDITION_FAILED]: okCompletion(false) };
    return {
      body: { type: 'cas', key: encodeKey(key), from: from ?? 0, to },
      replySchema: CAS_REPLY,
      completionByErrorCode,
    };
  },
  txn({ value }, workload) {
    const requested = value as unknown as readonly MicroOperation[];
    const txn = requested.map(([f, key, argument]) => [f, encodeKey(key) ?? null, argument]);
    const replySchema = TXN_REPLY.refine(
      (steps) =>
        steps.length === txn.length &&
        txn.every(([f, key], index) => steps[index]?.[0] === f && steps[index]?.[1] === key),
      '"txn" must repeat the steps of the request',
    )
      .refine(
        (steps) =>
          !LIST_WORKLOADS.includes(workload) || steps.every(([f, , found]) => f !== 'r' || Array.isArray(found ?? [])),
        'a read in "txn" must return a list or null',
      )
      .transform((steps) =>
        requested.map(([f, key, argument], index) => [f, key, f === 'r' ? (steps[index]?.[2] ?? null) : argument]),
      );
    return { body: { type: 'txn', txn }, replySchema };
  },
  send: ({ key, value }) => ({ body: { type: 'send', key: encodeLogKey(key), msg: value }, replySchema: OFFSET_REPLY }),
  poll: (operation) => buildPollRequest(operation, {}),
  [COMMIT]: ({ key, value }) => ({
    body: { type: COMMIT, offsets: { [encodeLogKey(key)]: value } },
    replySchema: ACK_REPLY,
  }),
  [LIST_COMMITTED]: ({ key }) => ({
    body: { type: LIST_COMMITTED, keys: [encodeLogKey(key)] },
    replySchema: OFFSETS_REPLY.transform((offsets) => offsets[encodeLogKey(key)] ?? null),
    completionByErrorCode: { [KEY_DOES_NOT_EXIST]: okCompletion(null) },
  }),
};

export const OPERATIONS: ReadonlySet<string> = new Set(Object.keys(REQUESTS));

/** Turns "k3" into 3, because nodes in typed languages expect numeric keys, as Maelstrom sends them. */
function encodeKey(key: string | null): Json | undefined {
  const [, number] = /^k(\d+)$/.exec(key ?? '') ?? [];
  return number === undefined ? (key ?? undefined) : Number(number);
}

export const encodeLogKey = (key: string | null): string => String(encodeKey(key));

/** Also asks for the keys in `others`, but the result holds only the operation's key. */
export function buildPollRequest(
  { key, value }: Invocation,
  others: { readonly [key: string]: Json },
): MaelstromRequest {
  const name = encodeLogKey(key);
  const offsets = { ...others, [name]: value };
  return {
    body: { type: 'poll', offsets },
    replySchema: POLL_REPLY.transform((polled) => polled[name] ?? []),
    // With two keys, the error does not say which one is missing.
    completionByErrorCode: Object.keys(offsets).length === 1 ? { [KEY_DOES_NOT_EXIST]: okCompletion([]) } : {},
  };
}

export function buildRequest(operation: Invocation, workload: string): MaelstromRequest {
  const request = REQUESTS[operation.f];
  if (request === undefined) throw new Error(`Maelstrom knows no request for "${operation.f}"`);
  return request(operation, workload);
}

/**
 * Error codes that guarantee the operation has not taken effect and never will. After any other error, it may have. In
 * order: node-not-found, not-supported, temporarily-unavailable, malformed-request, abort, key-does-not-exist,
 * key-already-exists, precondition-failed and txn-conflict.
 */
const DEFINITE_ERROR_CODES: ReadonlySet<number> = new Set([1, 10, 11, 12, 14, 20, 21, 22, 30]);

/** If the reply breaks the protocol, returns the rest of a sentence that begins with the node's name. */
export function interpretReply(
  { body: { type }, replySchema, completionByErrorCode, mustSucceed }: MaelstromRequest,
  body: MessageBody,
): Completion | string {
  const describeMalformed = (problem: string): string =>
    `gave a malformed reply to "${type}" (${problem}): ${excerpt(JSON.stringify(body))}`;
  if (body.type === 'error') {
    // Go omits a code of 0, which means a timeout.
    const { code = 0, text } = body;
    if (typeof code !== 'number') return describeMalformed('"code": expected a number');
    const error = `error ${code}${text ? `: ${text}` : ''}`;
    if (mustSucceed) return `answered "${type}" with ${error}`;
    return (
      completionByErrorCode?.[code] ?? {
        outcome: DEFINITE_ERROR_CODES.has(code) ? 'fail' : 'info',
        result: null,
        error,
      }
    );
  }
  if (body.type !== `${type}_ok`) return describeMalformed(`"type": expected "${type}_ok" or "error"`);
  const parsed = replySchema.safeParse(body);
  return parsed.success ? okCompletion(parsed.data) : describeMalformed(describeSchemaError(parsed.error));
}
