/**
 * The operations of the built-in models, each with its role. They are defined here because a file is read before its
 * model is known. A new model may list its operations in its own file instead.
 */

export type OperationRole =
  /** Returns the current value without changing it. Has no argument. */
  | 'reads'
  /** Looks up what its argument names: an element, or a log's messages from an offset. */
  | 'asks'
  /** Stores a value unconditionally. */
  | 'puts'
  /** Changes a number. */
  | 'counts'
  /** Removes an element and returns it. Has no argument. */
  | 'takes'
  /** Changes the state if possible, and returns false otherwise. */
  | 'tries'
  /** Changes the state and returns a new value. */
  | 'issues'
  | 'other';

/** Roles by operation name. */
export type OperationRoles = { readonly [name: string]: OperationRole };

export const REGISTER: OperationRoles = { read: 'reads', write: 'puts', delete: 'other' };
export const CAS_REGISTER: OperationRoles = { read: 'reads', write: 'puts', cas: 'tries', delete: 'other' };
export const PUT_IF_VERSION = 'put-if-version';
export const KV: OperationRoles = {
  get: 'reads',
  put: 'puts',
  append: 'puts',
  cas: 'tries',
  delete: 'other',
  txn: 'other',
  [PUT_IF_VERSION]: 'tries',
};
export const SET: OperationRoles = { add: 'puts', remove: 'other', contains: 'asks', read: 'reads' };
export const COUNTER: OperationRoles = {
  add: 'puts',
  inc: 'counts',
  dec: 'counts',
  'add-and-get': 'issues',
  read: 'reads',
};
export const QUEUE: OperationRoles = { enqueue: 'puts', dequeue: 'takes', peek: 'reads' };
export const STACK: OperationRoles = { push: 'puts', pop: 'takes', peek: 'reads', top: 'reads' };
export const PRIORITY_QUEUE: OperationRoles = { insert: 'puts', 'delete-min': 'takes', ...QUEUE };
export const LOCK: OperationRoles = { acquire: 'tries', release: 'tries' };
export const IDS: OperationRoles = { generate: 'issues' };
export const COMMIT = 'commit_offsets';
export const LIST_COMMITTED = 'list_committed_offsets';
export const LOG: OperationRoles = {
  append: 'puts',
  send: 'puts',
  poll: 'asks',
  [COMMIT]: 'other',
  [LIST_COMMITTED]: 'reads',
};

const ALL: OperationRoles = {
  ...CAS_REGISTER,
  ...KV,
  ...SET,
  ...COUNTER,
  ...STACK,
  ...PRIORITY_QUEUE,
  ...LOCK,
  ...IDS,
  ...LOG,
};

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
    if (f === firstNames[0] || f === firstNames[1] || f === firstNames[2]) continue;
    if (!used.has(f) && firstNames.length < 3) firstNames.push(f);
    used.add(f);
  }
  return used;
}
