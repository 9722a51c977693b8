/** The declarations of the built-in operations. */

import type { DataLayout, DeclaredCall, OperationDeclarations, OperationTraits } from './declaration.ts';

export const PUT_IF_VERSION = 'put-if-version';
export const COMMIT = 'commit_offsets';
export const LIST_COMMITTED = 'list_committed_offsets';

type TraitsByName = { readonly [f: string]: OperationTraits };

export const ENTRY_LIST: DataLayout = [['key', 'value']];
export const REGISTER_READ: OperationTraits = { role: 'reads', target: 'register', answer: 'value', noun: 'read' };
const WRITE: OperationTraits = { role: 'puts', target: 'register', noun: 'write', neverReturnsFalse: true };
const LOOK: OperationTraits = { role: 'reads', answer: 'value' };
const TAKE: OperationTraits = { role: 'takes', answer: 'value' };

/**
 * These names mean the same in every history, also in a file whose model is not known yet, and in a user's workload.
 * The list does not grow, because a user's operation may have any other name.
 */
export const CONVENTIONAL_OPERATIONS: TraitsByName = {
  read: REGISTER_READ,
  get: REGISTER_READ,
  write: WRITE,
  put: WRITE,
  cas: { role: 'tries', target: 'register', argument: ['expected', 'value'], noun: 'compare-and-set', spreads: true },
  [PUT_IF_VERSION]: { role: 'tries', target: 'version' },
  delete: { role: 'other', target: 'register', removes: true },
  append: { role: 'puts', target: 'text', item: 'message', neverReturnsFalse: true },
  txn: {
    role: 'other',
    argument: 'steps',
    answer: 'steps',
    noun: 'transaction',
    item: 'transaction',
    neverReturnsFalse: true,
  },
  add: { role: 'puts', target: 'set', item: 'element' },
  broadcast: { target: 'set', item: 'message' },
  remove: { role: 'other', target: 'set', removes: true },
  contains: { role: 'asks', target: 'set' },
  inc: { role: 'counts' },
  dec: { role: 'counts' },
  'add-and-get': { role: 'issues' },
  enqueue: { role: 'puts', target: 'queue', item: 'element', neverReturnsFalse: true },
  dequeue: { ...TAKE, target: 'queue' },
  peek: LOOK,
  push: { role: 'puts' },
  pop: TAKE,
  top: LOOK,
  insert: { role: 'puts' },
  'delete-min': TAKE,
  acquire: { role: 'tries', target: 'lock' },
  release: { role: 'tries', target: 'lock', removes: true },
  generate: { role: 'issues' },
  send: { role: 'puts', target: 'log', item: 'message' },
  poll: { role: 'asks', target: 'log', answer: [[null, 'value']] },
  [COMMIT]: { role: 'other', target: 'offsets', noun: 'commit' },
  [LIST_COMMITTED]: { role: 'reads', target: 'offsets', noun: 'offset listing' },
  submit: { target: 'job', item: 'job', neverReturnsFalse: true },
  echo: { answer: 'value' },
};

/** These hold only under a built-in model. Under a user's own, the names mean nothing until they are declared. */
const FURTHER_OPERATIONS: TraitsByName = {
  watch: { role: 'asks', target: 'feed', argument: ['end', null], answer: [[null, 'key', 'value']], spreads: true },
  scan: { role: 'asks', target: 'register', argument: 'end', answer: ENTRY_LIST },
};

const BY_NAME = new Map(Object.entries({ ...CONVENTIONAL_OPERATIONS, ...FURTHER_OPERATIONS }));
export const BUILT_IN_OPERATION_NAMES: readonly string[] = [...BY_NAME.keys()];
const UNDECLARED: OperationTraits = {};

export const operationTraitsOf = ({ f, traits }: DeclaredCall): OperationTraits =>
  traits ?? BY_NAME.get(f) ?? UNDECLARED;

/** The names that mean something else than usual, under a user's model or with a user's declarations. */
export function resolveDeclarations(
  declarations: OperationDeclarations = {},
  hasOwnModel: boolean,
): ReadonlyMap<string, OperationTraits> {
  const overrides = new Map(hasOwnModel ? Object.keys(FURTHER_OPERATIONS).map((f) => [f, UNDECLARED]) : []);
  for (const [f, { readOnly, ...layouts }] of Object.entries(declarations)) {
    const usual = overrides.get(f) ?? operationTraitsOf({ f });
    const isReadOnly = usual.role === 'reads' || usual.role === 'asks';
    const role = readOnly === undefined || readOnly === isReadOnly ? usual.role : readOnly ? 'asks' : 'other';
    overrides.set(f, { ...usual, ...layouts, role: role ?? 'other' });
  }
  return overrides;
}

export function attachTraits<Call extends DeclaredCall>(
  call: Call,
  overrides: ReadonlyMap<string, OperationTraits>,
): Call {
  const traits = overrides.get(call.f);
  return traits === undefined ? call : { ...call, traits };
}
