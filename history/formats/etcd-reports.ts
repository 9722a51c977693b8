/** Reads the client reports of etcd's robustness tests (client-N/operations.json): Porcupine operations with etcd's requests as inputs. */

import type { Json } from '../operation.ts';
import { type EventRecord, F } from './dialect/field-names.ts';

/** Go writes unused parts of a request as null, 0 or "". */
const at = (json: Json | undefined, ...path: readonly string[]): Json =>
  path.reduce<Json>((inner, name) => (inner as { readonly [name: string]: Json } | null)?.[name] ?? null, json ?? null);
const listOf = (json: Json): readonly Json[] => (Array.isArray(json) ? json : []);
const used = (fields: { readonly [name: string]: Json }): Json =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => (Array.isArray(value) ? value.length > 0 : value)));

/** Long values are recorded as hashes. */
const storedIn = (json: Json): Json => at(json, 'Value', 'Hash') || at(json, 'Value', 'Value');
const rangeOf = (range: Json): Json =>
  used({ get: at(range, 'Start'), to: at(range, 'End'), limit: at(range, 'Limit') });
const entriesOf = (answer: Json): Json =>
  listOf(at(answer, 'KVs')).map((entry) => [at(entry, 'Key'), storedIn(entry), at(entry, 'ModRevision')]);

function stepOf(step: Json): Json {
  const put = at(step, 'Put');
  if (at(step, 'Type') === 'put-operation')
    return used({ put: at(put, 'Key'), value: storedIn(put), lease: at(put, 'LeaseID') });
  return at(step, 'Type') === 'delete-operation' ? { delete: at(step, 'Delete', 'Key') } : rangeOf(at(step, 'Range'));
}

/** Rewrites a record of such a report into an operation of the model `etcd`. Returns false for any other record. */
export function fromEtcdReport(record: EventRecord): boolean {
  const [input, output] = [record[F.value], record[F.result]];
  const type = at(input, 'Type');
  if (
    typeof type !== 'string' ||
    !['Txn', 'Range', 'LeaseGrant', 'LeaseRevoke'].some((name) => name in (input as object))
  )
    return false;
  const revision = at(output, 'Revision');
  const set = (f: string, value: Json, result: Json): void => {
    [record[F.f], record[F.value], record[F.result]] = [f, value, result];
  };
  if (type === 'range' && !at(input, 'Range', 'Revision'))
    set('range', rangeOf(at(input, 'Range')), { found: [entriesOf(at(output, 'Range'))], revision });
  else if (type === 'txn') {
    const part = (name: string): readonly Json[] => listOf(at(input, 'Txn', name));
    const conditions = part('Conditions').map((one) =>
      used({ key: at(one, 'Key'), revision: at(one, 'ExpectedRevision'), version: at(one, 'ExpectedVersion') }),
    );
    const request = used({
      if: conditions,
      do: part('OperationsOnSuccess').map(stepOf),
      else: part('OperationsOnFailure').map(stepOf),
    });
    set(
      'transaction',
      request,
      used({
        failed: at(output, 'Txn', 'Failure'),
        found: listOf(at(output, 'Txn', 'Results')).map(entriesOf),
        revision,
      }),
    );
  } else if (type === 'leaseGrant') set('grant', at(input, 'LeaseGrant', 'LeaseID'), null);
  else if (type === 'leaseRevoke') set('revoke', at(input, 'LeaseRevoke', 'LeaseID'), { revision });
  else if (['range', 'compact', 'defragment'].includes(type)) set('unchecked', type, null);
  else set(type, null, null);
  const isPartial = at(output, 'Persisted') || at(output, 'PartialResponse');
  const error = at(output, 'Error') || at(output, 'ClientError') || (isPartial ? 'no answer' : null);
  if (error !== null) [record[F.error], record[F.result], record[F.completedAt]] = [error, null, null];
  return true;
}

export const ETCD_NOTE =
  "read as a report of etcd's robustness tests; watches, compactions and reads of past revisions are not checked";

export const isEtcdRequest = (input: Json): boolean =>
  typeof at(input, 'Type') === 'string' && 'Txn' in (input as object);
export function etcdOperation(input: Json, output: Json): { f: string; value: Json; result: Json; error: Json } {
  const r: EventRecord = [];
  r[F.value] = input;
  r[F.result] = output;
  fromEtcdReport(r);
  return { f: r[F.f] as string, value: r[F.value] ?? null, result: r[F.result] ?? null, error: r[F.error] ?? null };
}
