/**
 * Wraps each function of a user's system, once. A failure that the function returns is thrown, and a result that makes
 * no sense becomes a WrongResultError. So the code that calls these functions only has to handle errors.
 */

import { describeUserValue, isResponse, WrongResultError } from '../../runtime/user-code/user-results.ts';
import { bodyOf } from './client/call-outcome.ts';
import { ANSWERS } from './client/client-mistakes.ts';
import type { AnySystem, OwnFault, System } from './system.ts';

/** Turns what a function returned into what its caller gets. */
type Check = (result: unknown) => unknown;
/** A function that is added to an interface does not compile until it has a check. */
type Checks<T> = {
  readonly [Field in keyof T as Extract<T[Field], CallableFunction> extends never ? never : Field]-?: Check;
};

const asItIs: Check = (result) => result;

const OF_SYSTEM: Checks<System> = {
  // Nodes have this field too, so define/hold-time.ts checks it.
  holdMs: asItIs,
  // trial/spec/checked-system.ts checks these before a trial starts.
  urlsGiven: asItIs,
  isolation: asItIs,
  failoverMs: asItIs,
  // `programsOf` checks it, for YAML and client programs too.
  command: asItIs,
  client,
  ready: unlessFailed,
  status,
  time,
  version,
  prepare: setUp,
  joinStep: setUp,
  afterHealing: setUp,
  cleanUp: setUp,
  kill: action,
  restart: action,
  pause: action,
  resume: action,
  cut: action,
  reaches: unlessFailed,
};
const OF_ADMIN: Checks<NonNullable<System['admin']>> = {
  add: action,
  remove: action,
  transfer: action,
  compact: action,
};
/** What `inject` returns is for `evidence` to judge. */
const OF_FAULT: Checks<OwnFault> = { inject: awaited, evidence, heal: unlessFailed };

/** Told just before a function runs. */
type OnCall = (owner: object, name: string) => void;

/** Keeps only the given fields, which `written` may also inherit. */
export function withCheckedFunctions(written: AnySystem, fields: readonly string[], onCall?: OnCall): AnySystem {
  const { roles, faults, admin } = written;
  const checked = (part: object, checks: Record<string, Check>) => ({ ...part, ...wrapped(part, checks, onCall) });
  const each = (parts: Record<string, object>, checks: Record<string, Check>) =>
    Object.fromEntries(Object.entries(parts).map(([name, part]) => [name, checked(part, checks)]));
  return {
    ...Object.fromEntries(fields.map((field) => [field, Reflect.get(written, field)])),
    ...wrapped(written, OF_SYSTEM, onCall),
    ...(roles && { roles: each(roles, OF_SYSTEM) }),
    ...(faults && { faults: each(faults, OF_FAULT) }),
    ...(admin && { admin: checked(admin, OF_ADMIN) }),
  } as AnySystem;
}

function wrapped(owner: object, checks: Record<string, Check>, onCall?: OnCall): object {
  const functions = Object.entries(checks).flatMap(([name, check]) => {
    const original: unknown = Reflect.get(owner, name);
    if (typeof original !== 'function') return [];
    const call = (...given: unknown[]): unknown => {
      onCall?.(owner, name);
      return check(original.apply(owner, given));
    };
    // Messages find the line of a function by its source.
    Object.defineProperties(call, { toString: { value: () => String(original) }, length: { value: original.length } });
    return [[name, call]];
  });
  return Object.fromEntries(functions);
}

/** `nodes.map(async …)` is not done before its promises are. */
async function awaited(pending: unknown): Promise<unknown> {
  const result = await pending;
  if (Array.isArray(result)) await Promise.all(result);
  return result;
}

/** A list may hold one try for each node, of which only the leader's can work. */
async function unlessAllFailed(result: unknown, check: Check): Promise<void> {
  if (!Array.isArray(result) || result.length === 0) return;
  await Promise.any(result.map(check)).catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
}

/** False is no failure: `() => paused.delete(id)` returns it by the way. */
async function unlessFailed(pending: unknown): Promise<unknown> {
  const result = await awaited(pending);
  await unlessAllFailed(result, unlessFailed);
  if (result instanceof Error) throw result;
  const { pid, status, signal, error, stderr } = Object(result);
  const isOfSpawnSync = pid !== undefined && status !== undefined && signal !== undefined;
  if (!isOfSpawnSync || status === 0) return result;
  throw (
    error ??
    new Error(
      `its program ended with ${signal ?? `exit code ${status}`}: ${describeUserValue(`${stderr ?? ''}`.trim())}`,
    )
  );
}

async function action(pending: unknown, harmless: readonly number[] = []): Promise<unknown> {
  const result = await unlessFailed(pending);
  await unlessAllFailed(result, (one) => action(one, harmless));
  if (!isResponse(result) || result.status < 400 || harmless.includes(result.status)) return result;
  throw new Error(`it got HTTP ${result.status}`);
}

/** A table may exist already, or be gone already. */
function setUp(pending: unknown): Promise<unknown> {
  return action(pending, ANSWERS);
}

async function answerOf(pending: unknown): Promise<unknown> {
  const result = await unlessFailed(pending);
  return isResponse(result) ? bodyOf(result) : result;
}

async function client(pending: unknown): Promise<unknown> {
  const result = await pending;
  if (result instanceof Error) throw result;
  if (typeof result === 'object' && result !== null && !Array.isArray(result)) return result;
  throw new WrongResultError(result, 'an object of methods');
}

/** A node in trouble may answer anything, so UserOperator objects to a status only if it never understood one. */
async function status(pending: unknown): Promise<unknown> {
  const report = await unlessFailed(pending);
  const { members = [] } = Object(report);
  if (members === null || Array.isArray(members)) return report;
  throw new WrongResultError(report, 'a status whose "members" is a list of names');
}

async function time(pending: unknown): Promise<number> {
  const result = await answerOf(pending);
  const milliseconds = typeof result === 'boolean' || result === null ? Number.NaN : Number(result);
  if (Number.isFinite(milliseconds)) return milliseconds;
  throw new WrongResultError(result, 'a Date, or milliseconds since 1970');
}

/** It is only displayed. */
async function version(pending: unknown): Promise<unknown> {
  const result = await action(pending);
  if (isResponse(result)) return result.text();
  return String(result).startsWith('[object ') ? describeUserValue(result) : (result ?? undefined);
}

/** Any truthy value counts as proof, which a list without proof, an error or a function is not. */
async function evidence(pending: unknown): Promise<unknown> {
  const result = await pending;
  if (result instanceof Error || typeof result === 'function')
    throw new WrongResultError(result, 'evidence: a text that says what was seen, or false');
  const seen = await answerOf(result);
  if (Array.isArray(seen) && !(await Promise.all(seen)).some(Boolean)) return false;
  const isEmpty = typeof seen === 'object' && Object(seen)[Symbol.iterator]?.().next().done === true;
  return isEmpty ? false : seen;
}
