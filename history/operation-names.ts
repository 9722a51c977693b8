/**
 * The operations of the built-in models, each with its role. File readers and models ask by name here, because a file
 * is read before its model is known. All other code asks an operation's declaration (declarations/).
 */

import { COMMIT, CONVENTIONAL_OPERATIONS, LIST_COMMITTED, PUT_IF_VERSION } from './declarations/built-in.ts';
import type { OperationRole } from './declarations/declaration.ts';

export { COMMIT, LIST_COMMITTED, type OperationRole, PUT_IF_VERSION };

/** Roles by operation name. */
export type OperationRoles = { readonly [name: string]: OperationRole };

const rolesOf = (...names: readonly string[]): OperationRoles =>
  Object.fromEntries(
    names.flatMap((name) => {
      const role = CONVENTIONAL_OPERATIONS[name]?.role;
      return role === undefined ? [] : [[name, role]];
    }),
  );

export const REGISTER = rolesOf('read', 'write', 'delete');
export const CAS_REGISTER = rolesOf('read', 'write', 'cas', 'delete');
export const KV = rolesOf('get', 'put', 'append', 'cas', 'delete', 'txn', PUT_IF_VERSION);
export const SET = rolesOf('add', 'remove', 'contains', 'read');
export const COUNTER = rolesOf('add', 'inc', 'dec', 'add-and-get', 'read');
export const QUEUE = rolesOf('enqueue', 'dequeue', 'peek');
export const STACK = rolesOf('push', 'pop', 'peek', 'top');
export const PRIORITY_QUEUE: OperationRoles = { ...rolesOf('insert', 'delete-min'), ...QUEUE };
export const LOCK = rolesOf('acquire', 'release');
export const IDS = rolesOf('generate');
export const LOG = rolesOf('append', 'send', 'poll', COMMIT, LIST_COMMITTED);

const ALL = rolesOf(...Object.keys(CONVENTIONAL_OPERATIONS));

export const namesWithRole = (functions: OperationRoles, ...roles: readonly OperationRole[]): string[] =>
  Object.entries(functions).flatMap(([name, role]) => (roles.includes(role) ? [name] : []));

/** Builds a predicate that matches the built-in operations with any of these roles. */
export const hasRole = (...roles: readonly OperationRole[]): ((f: string) => boolean) => {
  const names = new Set(namesWithRole(ALL, ...roles));
  return (f) => names.has(f);
};

/** Functions whose completion carries what was read rather than the argument. */
export const isRead = (f: string): boolean => f === 'read' || f === 'get';

/** Whether the operation leaves the state unchanged. */
export const isReadOnly = hasRole('reads', 'asks');

/** Whether a successful operation must report the value it found, which may be null. */
export const returnsFoundValue = hasRole('reads', 'takes');

/** Whether the operation's result depends on the state, and so can be wrong. */
export const dependsOnState = hasRole('reads', 'asks', 'takes', 'tries', 'issues');

/** Whether the operation stores a value that others may observe. */
export const putsValue = hasRole('puts');

/** Whether a successful operation changes the state without removing an element. */
export const changesState = hasRole('puts', 'counts', 'tries', 'issues');

/** The names of a history's operations. */
export function collectFunctionNames(operations: readonly { readonly f: string }[]): ReadonlySet<string> {
  const used = new Set<string>();
  // Comparing with the first few is much faster than hashing each name.
  const firstNames: string[] = [];
  for (let at = 0; at < operations.length; at++) {
    const { f } = operations[at] as { readonly f: string };
    if (f === firstNames[0] || f === firstNames[1] || f === firstNames[2] || f === firstNames[3]) continue;
    if (!used.has(f) && firstNames.length < 4) firstNames.push(f);
    used.add(f);
  }
  return used;
}
