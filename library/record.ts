/** Records the calls that a user's test makes to a store, so that `check` can judge them. */

import { recordedAs } from '../checker/models/mismatch.ts';
import type { Operation } from '../history/operation.ts';
import { functionsIn } from '../history/operation-names.ts';
import { inTime } from '../runtime/in-time.ts';
import { isResponse } from '../runtime/user-code/user-answers.ts';
import { type CallOutcome, failedCall, NonsenseError, outcomeOfCall } from '../systems/define/client/call-outcome.ts';
import { type Body, TextValues } from '../systems/define/client/text-values.ts';
import { type Argument, copied, keyOf, refuseKey, valueOfCall } from './recorded-arguments.ts';

export interface RecordOptions {
  /**
   * Set to false if operations have no key, as on a single queue. All arguments then form the value. Default: `true`.
   */
  readonly keys?: boolean;
  /**
   * The methods to record. Default: all but those that manage a connection, such as `connect`, `ping`, `on` and
   * `close`.
   */
  readonly operations?: readonly string[];
}

/**
 * Any other method may change data. Leaving it out could make a correct store look wrong, so `check` names it instead.
 */
const HOUSEKEEPING = /^(?:(?:dis|re)?connect|close|quit|end|destroy|dispose|init|ping|ready|on|once|off|toJSON)$/;
/** How long `check` waits for calls that have no answer yet. */
const SETTLE_MS = 1000;

interface Call extends Omit<Operation, 'index' | 'key' | 'value' | 'node'> {
  /** Undefined if the key cannot be recorded. */
  readonly key: string | null | undefined;
  readonly values: readonly Argument[];
  readonly body?: Body | undefined;
}

interface Recording {
  readonly began: number;
  readonly calls: Call[];
  /** Answers that are still being read. */
  readonly pending: Set<Promise<void>>;
  /** Processes with no operation in flight, and when each got its last answer. */
  readonly idle: { readonly process: number; readonly since: number }[];
  processes: number;
  /** Set if the client returned an answer that can't be recorded. */
  nonsense: NonsenseError | null;
}

const recordings = new WeakMap<object, Recording>();

/** All recordings share one clock, so that they can be joined. */
const loadedAt = process.hrtime.bigint();
const now = (): number => Number(process.hrtime.bigint() - loadedAt);

/**
 * Wraps a client so that every call is recorded: `record({ read: (key) => redis.get(key), … })`. Name the methods after
 * the model's operations. A call that throws may still have taken effect, unless it throws NotDone. Calls may overlap.
 */
export function record<C extends object>(client: C, { keys = true, operations }: RecordOptions = {}): C {
  const missing = operations?.find((name) => typeof Reflect.get(client, name) !== 'function');
  if (missing !== undefined) throw new TypeError(`record: the client has no method "${missing}"`);
  const recording: Recording = { began: now(), calls: [], pending: new Set(), idle: [], processes: 0, nonsense: null };
  // Methods such as `connect` often return the client, and calls on the result must be recorded too.
  const wrapped = (result: unknown): unknown => (result === client ? recorded : result);
  // A proxy may not replace the methods of a frozen target.
  const recorded: C = new Proxy(Object.isFrozen(client) ? Object.create(client) : client, {
    get(_, name) {
      const method: unknown = Reflect.get(client, name);
      if (typeof method !== 'function' || name in Object.prototype) return method;
      return (...given: unknown[]): unknown => {
        const act = (): unknown => method.apply(client, given);
        if (typeof name === 'string' && (operations?.includes(name) ?? !HOUSEKEEPING.test(name)))
          return recordCall(recording, name, keys ? given[0] : undefined, given.slice(keys ? 1 : 0), act);
        const result = act();
        return result instanceof Promise ? result.then(wrapped) : wrapped(result);
      };
    },
  });
  recordings.set(recorded, recording);
  return recorded;
}

function recordCall(
  recording: Recording,
  f: string,
  key: unknown,
  given: readonly unknown[],
  act: () => unknown,
): unknown {
  const { process, since } = recording.idle.pop() ?? { process: recording.processes++, since: -1 };
  const call: Call = {
    process,
    f,
    key: keyOf(key),
    values: given.map(copied),
    outcome: 'info',
    result: null,
    error: 'no answer yet',
    invokedAt: Math.max(now(), since + 1),
    completedAt: null,
  };
  recording.calls.push(call);
  const end = (at: number, answer: CallOutcome): void => {
    if (answer.thrown instanceof NonsenseError) recording.nonsense ??= answer.thrown;
    const completedAt = Math.max(at, call.invokedAt);
    Object.assign(call, recordedAs(f, answer), { completedAt, body: answer.body });
    // Never reuse a process whose operation may still take effect.
    if (call.outcome !== 'info') recording.idle.push({ process, since: completedAt });
  };
  const failed = (error: unknown): void => end(now(), failedCall(error));
  const answered = async (value: unknown): Promise<void> => {
    const at = now();
    // A response is cloned, so that the test can still read its body.
    const outcome = outcomeOfCall(f, isResponse(value) ? value.clone() : value);
    end(at, outcome instanceof Promise ? await outcome : outcome);
  };
  let answer: unknown;
  try {
    answer = act();
  } catch (error) {
    failed(error);
    throw error;
  }
  // Record the answer before the test can change it. Some drivers run a query anew for each `then`, so call it only
  // once.
  const promise = typeof (answer as PromiseLike<unknown> | null)?.then === 'function' ? Promise.resolve(answer) : null;
  const told = (promise?.then(answered, failed) ?? answered(answer)).catch(failed);
  recording.pending.add(told);
  void told.then(() => recording.pending.delete(told));
  return promise ?? answer;
}

export const isRecorded = (client: object): boolean => recordings.has(client);

/**
 * The operations of these clients so far, as one history. A process, modulo the number of clients, is the position of
 * its client. Rejects if an argument or an answer cannot be recorded.
 */
export async function recordedOperations(clients: readonly object[], isOwnModel: boolean): Promise<Operation[]> {
  const joined = clients.map((client) => {
    const recording = recordings.get(client);
    if (recording !== undefined) return recording;
    throw new TypeError('check expects the result of record(), a list of such results, or a list of operations');
  });
  await inTime(Promise.all(joined.flatMap(({ pending }) => [...pending])), SETTLE_MS, 'no answer').catch(() => {});
  for (const { nonsense } of joined) if (nonsense !== null) throw nonsense;
  const start = Math.min(...joined.map(({ began }) => began));
  const calls = joined
    .flatMap(({ calls }, at) => calls.map((call) => ({ ...call, process: call.process * joined.length + at })))
    .sort((a, b) => a.invokedAt - b.invokedAt)
    .map(({ key, values, invokedAt, completedAt, ...call }, index) => ({
      index,
      ...call,
      key: key === undefined ? refuseKey(call.f) : key,
      value: valueOfCall(call.f, values, isOwnModel),
      invokedAt: invokedAt - start,
      completedAt: completedAt === null ? null : completedAt - start,
      node: null,
    }));
  const texts = new TextValues(functionsIn(calls));
  for (const call of calls) texts.invoked(call);
  return calls.map(({ body, ...call }) => ({ ...call, result: texts.resultOf(call, call.result, body) }));
}
