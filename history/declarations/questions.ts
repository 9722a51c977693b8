/** What kind of operation a call is, by its declaration. */

import type { Json } from '../json.ts';
import { operationTraitsOf } from './built-in.ts';
import type { DeclaredCall, OperationRole, OperationTraits } from './declaration.ts';

type Question = (call: DeclaredCall) => boolean;

const ask =
  (test: (traits: OperationTraits) => boolean): Question =>
  (call) =>
    test(operationTraitsOf(call));

export const declaresRole = (...roles: readonly OperationRole[]): Question =>
  ask(({ role }) => role !== undefined && roles.includes(role));

const onlyLooks = declaresRole('reads', 'asks');

/** Whether a successful call must report the value it found, which may be null. */
export const reportsFoundValue = declaresRole('reads', 'takes');
/** Whether the call's result depends on the state, and so can be wrong. */
export const observesState = declaresRole('reads', 'asks', 'takes', 'tries', 'issues');
/** Whether the call stores a value that others may observe. */
export const storesValue = declaresRole('puts');
/** Whether a successful call changes the state without removing an element. */
export const updatesState = declaresRole('puts', 'counts', 'tries', 'issues');

/** It returns all that its key holds. */
export const isPlainRead = ask(({ role, target }) => role === 'reads' && target === 'register');
export const isPlainWrite = ask(({ role, target }) => role === 'puts' && target === 'register');
export const isCompareAndSet = ask(({ role, target }) => role === 'tries' && target === 'register');
export const isRegisterWrite: Question = (call) => isPlainWrite(call) || isCompareAndSet(call);
export const isDelete = ask(({ target, removes }) => target === 'register' && removes === true);
export const isTransaction = ask(({ argument }) => argument === 'steps');
export const isSetWrite = ask(({ role, target, removes }) => target === 'set' && role !== 'asks' && !removes);
export const isAcquire = ask(({ target, removes }) => target === 'lock' && !removes);
export const isRelease = ask(({ target, removes }) => target === 'lock' && removes === true);
/** It reads a log from the offset in its argument. */
export const isPoll = ask(({ role, target }) => role === 'asks' && target === 'log');

/** The arguments of the client's method that follow the key. */
export function listMethodArguments(call: DeclaredCall): readonly Json[] {
  const { value = null } = call;
  return operationTraitsOf(call).spreads && Array.isArray(value) ? value : value === null ? [] : [value];
}

export const actsOn = (call: DeclaredCall, target: OperationTraits['target']): boolean =>
  operationTraitsOf(call).target === target;

export type WorkloadMicroOp = readonly [f: string, key: string, value: Json];

/** The micro-operations of a transaction; none for any other call. */
export function microOpsOf(call: DeclaredCall): readonly WorkloadMicroOp[] {
  const { value } = call;
  return isTransaction(call) && Array.isArray(value) && value.every(Array.isArray)
    ? (value as unknown as WorkloadMicroOp[])
    : [];
}

/** The name of a micro-operation. Parsed EDN keywords keep their colon. */
export const stepNameOf = ([f]: readonly Json[]): string => String(f).replace(/^:/, '');

export function isReadStep(step: readonly Json[]): boolean {
  const f = stepNameOf(step);
  return f === 'r' || onlyLooks({ f });
}

export function isReadOnlyOperation(call: DeclaredCall): boolean {
  if (!isTransaction(call)) return onlyLooks(call);
  const microOps = microOpsOf(call);
  return microOps.length > 0 && microOps.every(isReadStep);
}

/** Whether a store could have answered this update without writing, as with a delete of a missing key. */
export function mayHaveChangedNothing(call: DeclaredCall, result: Json): boolean {
  const { role, removes = false } = operationTraitsOf(call);
  return role === 'tries' ? result === false : role === 'takes' ? result === null : removes;
}
