/**
 * Reads the client reports of etcd's robustness tests (client-N/operations.json): Porcupine operations with etcd's
 * requests as inputs.
 */

import type { Json } from '../../operation.ts';

/** Go writes unused parts of a request as null, 0 or "". A field that an older layout lacks is null, too. */
const getPath = (json: Json | undefined, ...path: readonly string[]): Json =>
  path.reduce<Json>((inner, name) => (inner as { readonly [name: string]: Json } | null)?.[name] ?? null, json ?? null);
const mapList = (json: Json, read: (item: Json) => Json): Json => (Array.isArray(json) ? json.map(read) : null);
const omitZeroValues = (fields: { readonly [name: string]: Json }): { readonly [name: string]: Json } =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value));

/** Long values are recorded as hashes. */
const parseStoredValue = (json: Json): Json => getPath(json, 'Value', 'Hash') || getPath(json, 'Value', 'Value');
const parseEntry = (entry: Json): Json => [
  getPath(entry, 'Key'),
  parseStoredValue(entry),
  getPath(entry, 'ModRevision'),
  getPath(entry, 'Version'),
];
const parseCondition = (condition: Json): Json =>
  omitZeroValues({
    key: getPath(condition, 'Key'),
    revision: getPath(condition, 'ExpectedRevision'),
    version: getPath(condition, 'ExpectedVersion'),
  });

function parseStep(step: Json): Json {
  const type = getPath(step, 'Type');
  const put = getPath(step, 'Put');
  const range = getPath(step, 'Range');
  if (type === 'put-operation')
    return omitZeroValues({ put: getPath(put, 'Key'), value: parseStoredValue(put), lease: getPath(put, 'LeaseID') });
  if (type === 'delete-operation') return { delete: getPath(step, 'Delete', 'Key') };
  const to = getPath(range, 'End');
  const limit = getPath(range, 'Limit');
  const keysOnly = getPath(range, 'KeysOnly');
  return {
    get: getPath(range, 'Start') ?? '',
    ...omitZeroValues({ to, limit, keysOnly, revision: getPath(range, 'Revision') }),
  };
}

function parseRequest(input: Json): readonly [f: string, value: Json] {
  const type = String(getPath(input, 'Type'));
  if (type === 'range') return [type, parseStep(input)];
  if (type === 'compact') return [type, getPath(input, 'Compact', 'Revision')];
  if (type === 'leaseGrant') return ['grant', getPath(input, 'LeaseGrant', 'LeaseID')];
  if (type === 'leaseRevoke') return ['revoke', getPath(input, 'LeaseRevoke', 'LeaseID')];
  if (type !== 'txn') return type === 'defragment' ? ['unchecked', type] : [type, null];
  const steps = (name: string): Json => mapList(getPath(input, 'Txn', name), parseStep);
  const conditions = omitZeroValues({ if: mapList(getPath(input, 'Txn', 'Conditions'), parseCondition) });
  return [
    'transaction',
    {
      ...conditions,
      do: steps('OperationsOnSuccess') ?? [],
      ...omitZeroValues({ else: steps('OperationsOnFailure') }),
    },
  ];
}

function parseResponse(f: string, output: Json): Json {
  const revision = getPath(output, 'Revision');
  if (getPath(output, 'Persisted') || getPath(output, 'PartialResponse'))
    return omitZeroValues({ partial: true, revision: getPath(output, 'PersistedRevision') || revision });
  // The revision in these answers is a placeholder.
  if (f === 'compact' || f === 'unchecked') return {};
  const results = f === 'range' ? [getPath(output, 'Range')] : getPath(output, 'Txn', 'Results');
  const found = mapList(results, (result) => mapList(getPath(result, 'KVs'), parseEntry) ?? []);
  const counts = mapList(results, (result) => getPath(result, 'Count'));
  const deleted = f === 'range' ? null : mapList(results, (result) => getPath(result, 'Deleted'));
  return { revision, ...omitZeroValues({ failed: getPath(output, 'Txn', 'Failure'), found, counts, deleted }) };
}

/** The two constants that a report uses as codes for a definite refusal. */
const REFUSALS: ReadonlyMap<Json, string> = new Map([
  ['mvcc: required revision has been compacted', 'compacted'],
  ['mvcc: required revision is a future revision', 'future'],
]);

export const isEtcdRequest = (input: Json): boolean =>
  typeof getPath(input, 'Type') === 'string' &&
  ['Txn', 'Range', 'LeaseGrant', 'LeaseRevoke', 'Compact', 'Defragment'].some((name) => name in (input as object));

/**
 * An operation of the model `etcd`. With an error, its outcome is unknown: it may still take effect after its recorded
 * return.
 */
export function parseEtcdOperation(input: Json, output: Json): { f: string; value: Json; result: Json; error: Json } {
  const [f, value] = parseRequest(input);
  const refused = REFUSALS.get(getPath(output, 'ClientError'));
  if (refused !== undefined) return { f, value, result: { refused }, error: null };
  const error = getPath(output, 'Error') || getPath(output, 'ClientError') || (output === null ? 'no answer' : null);
  return { f, value, result: error === null ? parseResponse(f, output) : null, error };
}
