/**
 * Wraps each function of a user's system file so that its result is validated. A failure that the function returns (an
 * Error, an HTTP error response, a failed `spawnSync`) is thrown, and a result of the wrong type becomes a
 * WrongResultError. Callers then only have to handle exceptions.
 */

import { describeUserValue, isResponse, WrongResultError } from '../../runtime/user-code/user-results.ts';
import { readResponseBody } from './client/call-outcome.ts';
import { EXPECTED_HTTP_ERRORS } from './client/client-mistakes.ts';
import type { AnySystem, OwnFault, System } from './system.ts';

/** Turns what a function returned into what its caller gets. */
type ResultCheck = (result: unknown) => unknown;
/** A function that is added to an interface does not compile until it has a check. */
type ResultChecks<T> = {
  readonly [Field in keyof T as Extract<T[Field], CallableFunction> extends never ? never : Field]-?: ResultCheck;
};

const passThrough: ResultCheck = (result) => result;

const SYSTEM_CHECKS: ResultChecks<System> = {
  // Nodes have this field too, so define/hold-time.ts checks it.
  holdMs: passThrough,
  // trial/spec/checked-system.ts checks these before a trial starts.
  urlsGiven: passThrough,
  isolation: passThrough,
  rangeSnapshots: passThrough,
  failoverMs: passThrough,
  // `resolvePrograms` checks it, for YAML and client programs too.
  command: passThrough,
  client: checkClient,
  ready: requireSuccess,
  status: checkStatus,
  time: checkTime,
  version: checkVersion,
  prepare: checkSetupStep,
  joinStep: checkSetupStep,
  afterHealing: checkSetupStep,
  cleanUp: checkSetupStep,
  kill: checkAction,
  restart: checkAction,
  pause: checkAction,
  resume: checkAction,
  cut: checkAction,
  reaches: requireSuccess,
};
const ADMIN_CHECKS: ResultChecks<NonNullable<System['admin']>> = {
  add: checkAction,
  remove: checkAction,
  transfer: checkAction,
  compact: checkAction,
};
/** The result of `inject` is not validated, because it only goes back to the user's `evidence` and `heal`. */
const FAULT_CHECKS: ResultChecks<OwnFault> = { inject: awaitAll, evidence: checkEvidence, heal: requireSuccess };

/** Called just before one of the user's functions runs. */
type OnCall = (owner: object, name: string) => void;

/**
 * Returns a copy with wrapped functions. Of its other fields it keeps those in `fields`, which `system` may inherit.
 */
export function withCheckedFunctions(system: AnySystem, fields: readonly string[], onCall?: OnCall): AnySystem {
  const { roles, faults, admin } = system;
  const wrapPart = (part: object, checks: Record<string, ResultCheck>) => ({
    ...part,
    ...wrapFunctions(part, checks, onCall),
  });
  const wrapParts = (parts: Record<string, object>, checks: Record<string, ResultCheck>) =>
    Object.fromEntries(Object.entries(parts).map(([name, part]) => [name, wrapPart(part, checks)]));
  return {
    ...Object.fromEntries(fields.map((field) => [field, Reflect.get(system, field)])),
    ...wrapFunctions(system, SYSTEM_CHECKS, onCall),
    ...(roles && { roles: wrapParts(roles, SYSTEM_CHECKS) }),
    ...(faults && { faults: wrapParts(faults, FAULT_CHECKS) }),
    ...(admin && { admin: wrapPart(admin, ADMIN_CHECKS) }),
  } as AnySystem;
}

function wrapFunctions(owner: object, checks: Record<string, ResultCheck>, onCall?: OnCall): object {
  const functions = Object.entries(checks).flatMap(([name, check]) => {
    const original: unknown = Reflect.get(owner, name);
    if (typeof original !== 'function') return [];
    const wrapper = (...args: unknown[]): unknown => {
      onCall?.(owner, name);
      return check(original.apply(owner, args));
    };
    // Error messages locate a function by searching the user's file for its source text, so the wrapper keeps that.
    Object.defineProperties(wrapper, {
      toString: { value: () => String(original) },
      length: { value: original.length },
    });
    return [[name, wrapper]];
  });
  return Object.fromEntries(functions);
}

/** Also awaits the items of an array, because a function may return `nodes.map(async …)`. */
async function awaitAll(pending: unknown): Promise<unknown> {
  const result = await pending;
  if (Array.isArray(result)) await Promise.all(result);
  return result;
}

/**
 * Rejects if `result` is a list whose items all fail `check`. One success is enough, because a function may try every
 * node although only the leader can succeed.
 */
async function requireAnySuccess(result: unknown, check: ResultCheck): Promise<void> {
  if (!Array.isArray(result) || result.length === 0) return;
  await Promise.any(result.map(check)).catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
}

/** Throws a failure that was returned. False is not one: `() => paused.delete(id)` returns it incidentally. */
async function requireSuccess(pending: unknown): Promise<unknown> {
  const result = await awaitAll(pending);
  await requireAnySuccess(result, requireSuccess);
  if (result instanceof Error) throw result;
  const { pid, status, signal, error, stderr } = Object(result);
  const isSpawnSyncResult = pid !== undefined && status !== undefined && signal !== undefined;
  if (!isSpawnSyncResult || status === 0) return result;
  throw (
    error ??
    new Error(
      `its program ended with ${signal ?? `exit code ${status}`}: ${describeUserValue(`${stderr ?? ''}`.trim())}`,
    )
  );
}

async function checkAction(pending: unknown, allowedStatuses: readonly number[] = []): Promise<unknown> {
  const result = await requireSuccess(pending);
  await requireAnySuccess(result, (item) => checkAction(item, allowedStatuses));
  if (!isResponse(result) || result.status < 400 || allowedStatuses.includes(result.status)) return result;
  throw new Error(`it got HTTP ${result.status}`);
}

/** Tolerates statuses such as 404 and 409, because a table may already exist or already be gone. */
function checkSetupStep(pending: unknown): Promise<unknown> {
  return checkAction(pending, EXPECTED_HTTP_ERRORS);
}

async function unwrapResult(pending: unknown): Promise<unknown> {
  const result = await requireSuccess(pending);
  return isResponse(result) ? readResponseBody(result) : result;
}

async function checkClient(pending: unknown): Promise<unknown> {
  const result = await pending;
  if (result instanceof Error) throw result;
  if (typeof result === 'object' && result !== null && !Array.isArray(result)) return result;
  throw new WrongResultError(result, 'an object of methods');
}

/**
 * Checks only `members`. A failing node may answer anything, so UserOperator objects to a missing role only if no
 * status ever had one.
 */
async function checkStatus(pending: unknown): Promise<unknown> {
  const report = await requireSuccess(pending);
  const { members = [] } = Object(report);
  if (members === null || Array.isArray(members)) return report;
  throw new WrongResultError(report, 'a status whose "members" is a list of names');
}

async function checkTime(pending: unknown): Promise<number> {
  const result = await unwrapResult(pending);
  const milliseconds = typeof result === 'boolean' || result === null ? Number.NaN : Number(result);
  if (Number.isFinite(milliseconds)) return milliseconds;
  throw new WrongResultError(result, 'a Date, or milliseconds since 1970');
}

/** Accepts a value of any type, because the version is only displayed. */
async function checkVersion(pending: unknown): Promise<unknown> {
  const result = await checkAction(pending);
  if (isResponse(result)) return result.text();
  return String(result).startsWith('[object ') ? describeUserValue(result) : (result ?? undefined);
}

/**
 * The caller takes any truthy value as proof that a fault took effect. So an empty collection or a list of falsy values
 * becomes false, and an error or a function is rejected.
 */
async function checkEvidence(pending: unknown): Promise<unknown> {
  const result = await pending;
  if (result instanceof Error || typeof result === 'function')
    throw new WrongResultError(result, 'evidence: a text that says what was seen, or false');
  const evidence = await unwrapResult(result);
  if (Array.isArray(evidence) && !(await Promise.all(evidence)).some(Boolean)) return false;
  const isEmpty = typeof evidence === 'object' && Object(evidence)[Symbol.iterator]?.().next().done === true;
  return isEmpty ? false : evidence;
}
