/**
 * Reads the client reports of etcd's robustness tests (client-N/operations.json): Porcupine operations with etcd's
 * requests as inputs.
 */

import type { Json } from '../../operation.ts';

/** Go writes unused parts of a request as null, 0 or "". A field that an older layout lacks is null, too. */
const at = (json: Json | undefined, ...path: readonly string[]): Json =>
  path.reduce<Json>((inner, name) => (inner as { readonly [name: string]: Json } | null)?.[name] ?? null, json ?? null);
const each = (json: Json, read: (item: Json) => Json): Json => (Array.isArray(json) ? json.map(read) : null);
const used = (fields: { readonly [name: string]: Json }): { readonly [name: string]: Json } =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value));

/** Long values are recorded as hashes. */
const storedIn = (json: Json): Json => at(json, 'Value', 'Hash') || at(json, 'Value', 'Value');
const entryOf = (entry: Json): Json => [
  at(entry, 'Key'),
  storedIn(entry),
  at(entry, 'ModRevision'),
  at(entry, 'Version'),
];
const conditionOf = (one: Json): Json =>
  used({ key: at(one, 'Key'), revision: at(one, 'ExpectedRevision'), version: at(one, 'ExpectedVersion') });

function stepOf(step: Json): Json {
  const type = at(step, 'Type');
  const put = at(step, 'Put');
  const range = at(step, 'Range');
  if (type === 'put-operation') return used({ put: at(put, 'Key'), value: storedIn(put), lease: at(put, 'LeaseID') });
  if (type === 'delete-operation') return { delete: at(step, 'Delete', 'Key') };
  const to = at(range, 'End');
  const limit = at(range, 'Limit');
  const keysOnly = at(range, 'KeysOnly');
  return { get: at(range, 'Start') ?? '', ...used({ to, limit, keysOnly, revision: at(range, 'Revision') }) };
}

function requestOf(input: Json): readonly [f: string, value: Json] {
  const type = String(at(input, 'Type'));
  if (type === 'range') return [type, stepOf(input)];
  if (type === 'compact') return [type, at(input, 'Compact', 'Revision')];
  if (type === 'leaseGrant') return ['grant', at(input, 'LeaseGrant', 'LeaseID')];
  if (type === 'leaseRevoke') return ['revoke', at(input, 'LeaseRevoke', 'LeaseID')];
  if (type !== 'txn') return type === 'defragment' ? ['unchecked', type] : [type, null];
  const steps = (name: string): Json => each(at(input, 'Txn', name), stepOf);
  const conditions = used({ if: each(at(input, 'Txn', 'Conditions'), conditionOf) });
  return [
    'transaction',
    { ...conditions, do: steps('OperationsOnSuccess') ?? [], ...used({ else: steps('OperationsOnFailure') }) },
  ];
}

function answerOf(f: string, output: Json): Json {
  const revision = at(output, 'Revision');
  if (at(output, 'Persisted') || at(output, 'PartialResponse'))
    return used({ partial: true, revision: at(output, 'PersistedRevision') || revision });
  // The revision in these answers is a placeholder.
  if (f === 'compact' || f === 'unchecked') return {};
  const results = f === 'range' ? [at(output, 'Range')] : at(output, 'Txn', 'Results');
  const found = each(results, (result) => each(at(result, 'KVs'), entryOf) ?? []);
  const counts = each(results, (result) => at(result, 'Count'));
  const deleted = f === 'range' ? null : each(results, (result) => at(result, 'Deleted'));
  return { revision, ...used({ failed: at(output, 'Txn', 'Failure'), found, counts, deleted }) };
}

/** The two constants that a report uses as codes for a definite refusal. */
const REFUSALS: ReadonlyMap<Json, string> = new Map([
  ['mvcc: required revision has been compacted', 'compacted'],
  ['mvcc: required revision is a future revision', 'future'],
]);

export const isEtcdRequest = (input: Json): boolean =>
  typeof at(input, 'Type') === 'string' &&
  ['Txn', 'Range', 'LeaseGrant', 'LeaseRevoke', 'Compact', 'Defragment'].some((name) => name in (input as object));

/**
 * An operation of the model `etcd`. With an error, its outcome is unknown: it may still take effect after its recorded
 * return.
 */
export function etcdOperation(input: Json, output: Json): { f: string; value: Json; result: Json; error: Json } {
  const [f, value] = requestOf(input);
  const refused = REFUSALS.get(at(output, 'ClientError'));
  if (refused !== undefined) return { f, value, result: { refused }, error: null };
  const error = at(output, 'Error') || at(output, 'ClientError') || (output === null ? 'no answer' : null);
  return { f, value, result: error === null ? answerOf(f, output) : null, error };
}
