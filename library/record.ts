/**
 * Records the calls that a user's test makes to a store, so that `check` can judge them. `record` wraps the client in a
 * proxy. As in Jepsen, a process has one operation in flight, so overlapping calls get different processes.
 */

import { toRecordedCompletion } from '../checker/models/mismatch.ts';
import { isReadOnlyOperation } from '../history/declarations/questions.ts';
import type { Operation } from '../history/operation.ts';
import { collectFunctionNames } from '../history/operation-names.ts';
import { isResponse } from '../runtime/user-code/user-results.ts';
import { withTimeout } from '../runtime/with-timeout.ts';
import {
  type CallOutcome,
  NonsenseError,
  outcomeOfCall,
  outcomeOfError,
} from '../systems/define/client/call-outcome.ts';
import { RedirectWatch } from '../systems/define/client/redirects.ts';
import { type TextBody, TextValues } from '../systems/define/client/text-values.ts';
import {
  buildCallValue,
  formatKey,
  type RecordedArgument,
  snapshotArgument,
  throwUnrecordableKey,
} from './recorded-arguments.ts';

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
 * The methods that are not recorded by default. Any other method may change data, and leaving it out could make a
 * correct store look wrong. So it is recorded, and `check` reports it if the model does not know it.
 */
const CONNECTION_METHOD = /^(?:(?:dis|re)?connect|close|quit|end|destroy|dispose|init|ping|ready|on|once|off|toJSON)$/;
/** How long `check` waits for calls that have no answer yet. */
const SETTLE_MS = 1000;

interface RecordedCall extends Omit<Operation, 'index' | 'key' | 'value' | 'node'> {
  /** Undefined if the key cannot be recorded. */
  readonly key: string | null | undefined;
  readonly values: readonly RecordedArgument[];
  readonly body?: TextBody | undefined;
}

interface Recording {
  readonly startedAtNs: number;
  readonly calls: RecordedCall[];
  /** Answers that are still being read. */
  readonly pending: Set<Promise<void>>;
  /** Processes with no operation in flight, and when each got its last answer. */
  readonly idle: { readonly process: number; readonly since: number }[];
  processCount: number;
  /** Set if the client returned an answer that can't be recorded. */
  invalidAnswer: NonsenseError | null;
}

const recordings = new WeakMap<object, Recording>();

/** All recordings share one clock, so that they can be joined. */
const loadedAt = process.hrtime.bigint();
const nowNs = (): number => Number(process.hrtime.bigint() - loadedAt);

/**
 * Wraps a client so that every call is recorded: `record({ read: (key) => redis.get(key), … })`. Name the methods after
 * the model's operations. A call that throws may still have taken effect, unless it throws NotDone. Calls may overlap.
 */
export function record<C extends object>(client: C, { keys = true, operations }: RecordOptions = {}): C {
  const missing = operations?.find((name) => typeof Reflect.get(client, name) !== 'function');
  if (missing !== undefined) throw new TypeError(`record: the client has no method "${missing}"`);
  const recording: Recording = {
    startedAtNs: nowNs(),
    calls: [],
    pending: new Set(),
    idle: [],
    processCount: 0,
    invalidAnswer: null,
  };
  // Methods such as `connect` often return the client, and calls on the result must be recorded too.
  const substituteProxy = (result: unknown): unknown => (result === client ? recorded : result);
  // A proxy may not replace the methods of a frozen target.
  const recorded: C = new Proxy(Object.isFrozen(client) ? Object.create(client) : client, {
    get(_, name) {
      const method: unknown = Reflect.get(client, name);
      if (typeof method !== 'function' || name in Object.prototype) return method;
      return (...args: unknown[]): unknown => {
        const invoke = (): unknown => method.apply(client, args);
        if (typeof name === 'string' && (operations?.includes(name) ?? !CONNECTION_METHOD.test(name)))
          return recordCall(recording, name, keys ? args[0] : undefined, args.slice(keys ? 1 : 0), invoke);
        const result = invoke();
        return result instanceof Promise ? result.then(substituteProxy) : substituteProxy(result);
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
  args: readonly unknown[],
  invoke: () => unknown,
): unknown {
  const { process, since } = recording.idle.pop() ?? { process: recording.processCount++, since: -1 };
  const call: RecordedCall = {
    process,
    f,
    key: formatKey(key),
    values: args.map(snapshotArgument),
    outcome: 'info',
    result: null,
    error: 'no answer yet',
    invokedAt: Math.max(nowNs(), since + 1),
    completedAt: null,
  };
  recording.calls.push(call);
  const complete = (at: number, answer: CallOutcome): void => {
    if (answer.thrown instanceof NonsenseError) recording.invalidAnswer ??= answer.thrown;
    const completedAt = Math.max(at, call.invokedAt);
    Object.assign(call, toRecordedCompletion(f, answer), { completedAt, body: answer.body });
    // Never reuse a process whose operation may still take effect.
    if (call.outcome !== 'info') recording.idle.push({ process, since: completedAt });
  };
  const redirects = new RedirectWatch();
  const onError = (error: unknown): void => complete(nowNs(), outcomeOfError(error));
  const onAnswer = async (value: unknown): Promise<void> => {
    const at = nowNs();
    if (!isReadOnlyOperation({ f })) redirects.requireMethodKept();
    // A response is cloned, so that the test can still read its body.
    const outcome = outcomeOfCall(f, isResponse(value) ? value.clone() : value);
    complete(at, outcome instanceof Promise ? await outcome : outcome);
  };
  let answer: unknown;
  try {
    answer = redirects.run(invoke);
  } catch (error) {
    onError(error);
    throw error;
  }
  // Record the answer before the test can change it. Some drivers run a query anew for each `then`, so call it only
  // once.
  const promise = typeof (answer as PromiseLike<unknown> | null)?.then === 'function' ? Promise.resolve(answer) : null;
  const completion = (promise?.then(onAnswer, onError) ?? onAnswer(answer)).catch(onError);
  recording.pending.add(completion);
  void completion.then(() => recording.pending.delete(completion));
  return promise ?? answer;
}

export const isRecorded = (client: object): boolean => recordings.has(client);

/**
 * The operations of these clients so far, as one history. A process, modulo the number of clients, is the position of
 * its client. Rejects if an argument or an answer cannot be recorded.
 */
export async function collectRecordedOperations(
  clients: readonly object[],
  isUserModel: boolean,
): Promise<Operation[]> {
  const clientRecordings = clients.map((client) => {
    const recording = recordings.get(client);
    if (recording !== undefined) return recording;
    throw new TypeError('check expects the result of record(), a list of such results, or a list of operations');
  });
  await withTimeout(Promise.all(clientRecordings.flatMap(({ pending }) => [...pending])), SETTLE_MS, 'no answer').catch(
    () => {},
  );
  for (const { invalidAnswer } of clientRecordings) if (invalidAnswer !== null) throw invalidAnswer;
  const start = Math.min(...clientRecordings.map(({ startedAtNs }) => startedAtNs));
  const calls = clientRecordings
    .flatMap(({ calls }, clientIndex) =>
      calls.map((call) => ({ ...call, process: call.process * clientRecordings.length + clientIndex })),
    )
    .sort((a, b) => a.invokedAt - b.invokedAt)
    .map(({ key, values, invokedAt, completedAt, ...call }, index) => ({
      index,
      ...call,
      key: key === undefined ? throwUnrecordableKey(call.f) : key,
      value: buildCallValue(call.f, values, isUserModel),
      invokedAt: invokedAt - start,
      completedAt: completedAt === null ? null : completedAt - start,
      node: null,
    }));
  // A store may return a written value as text, such as "3" for 3. Such results are decoded here.
  const texts = new TextValues(collectFunctionNames(calls));
  for (const call of calls) texts.onInvoke(call);
  return calls.map(({ body, ...call }) => ({ ...call, result: texts.decodeResult(call, call.result, body) }));
}
