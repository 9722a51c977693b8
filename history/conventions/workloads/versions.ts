/**
 * Recognises a store whose puts expect a version, as in MIT's key-value lab, and moves the versions from their own
 * fields into the operations. A field called "version" may as well hold a timestamp, a global revision or the version
 * that a put created. So the whole run must show versions that count each key's puts from 0.
 */

import { parseOutcome } from '../../formats/dialect/vocabulary.ts';
import type { UnreadData, UnreadField } from '../../formats/doubts/unread-fields.ts';
import type { Json, MutableOperation, Operation } from '../../operation.ts';
import { isRead, PUT_IF_VERSION } from '../../operation-names.ts';

const VERSION_NAME = /(?:version|(?:^|[._:-])ver)$/i;
const REPLY_PATH = /^:?(?:output|response|result|reply|answer)\./i;
const CONDITION_NAME = /expect|(?:^|[.:])if/i;
const REFUSAL = /^(?:err)?[\W_]*(?:(?:wrong|bad)[\W_]*)?version(?:[\W_]*(?:mismatch|conflict))?$|^mismatch$/i;

interface VersionedOperation {
  readonly operation: MutableOperation;
  readonly version: number;
}

/** Changes the operations in place. Returns the fields that it has read; none if the run is of another kind. */
export function adoptVersions({ operations: history, fields }: UnreadData): UnreadField[] {
  const candidates = fields.filter(({ name }) => VERSION_NAME.test(name));
  const operations = candidates.length === 0 ? [] : history.objects;
  if (candidates.length === 0 || !operations.every(({ f }) => isRead(f) || f === 'put' || f === 'write')) return [];
  const isOnPuts = ({ name, atInvocation }: UnreadField): boolean =>
    !REPLY_PATH.test(name) && operations.some(({ f }, at) => !isRead(f) && typeof atInvocation[at] === 'number');
  const onPuts = candidates.filter(isOnPuts);
  const expected = onPuts.find(({ name }) => CONDITION_NAME.test(name)) ?? onPuts[0];
  if (expected === undefined) return [];
  const returned = candidates.find(({ atCompletion }) => operations.some(({ f }, at) => isRead(f) && atCompletion[at]));
  const puts: VersionedOperation[] = [];
  const gets: VersionedOperation[] = [];
  for (const [at, operation] of operations.entries()) {
    const version = isRead(operation.f) ? returned?.atCompletion[at] : expected.atInvocation[at];
    if (typeof version === 'number' && Number.isSafeInteger(version)) {
      if (!isRead(operation.f)) puts.push({ operation, version });
      else if (operation.outcome === 'ok') gets.push({ operation, version });
    } else if (!isRead(operation.f) || (version ?? null) !== null) return [];
  }
  if (!countPuts(puts, gets, CONDITION_NAME.test(expected.name))) return [];
  // What a put answers is judged only as far as it follows from the version that it expected.
  const isFullyRead = ({ atCompletion }: UnreadField): boolean =>
    operations.every(
      ({ f }, at) => isRead(f) || !atCompletion[at] || atCompletion[at] === Number(expected.atInvocation[at]) + 1,
    );
  for (const { operation, version } of puts) {
    if (isRefused(operation)) Object.assign(operation, { outcome: 'ok', result: false });
    Object.assign(operation, { f: PUT_IF_VERSION, value: [version, operation.value] });
  }
  for (const { operation, version } of gets) operation.result = { value: operation.result, version };
  for (const operation of operations as MutableOperation[]) if (isRead(operation.f)) operation.f = 'get';
  return returned && returned !== expected && isFullyRead(returned) ? [expected, returned] : [expected];
}

function isRefused({ outcome, result, error, completedAt }: Operation): boolean {
  if (completedAt === null) return false;
  if (error !== null && (REFUSAL.test(error) || parseOutcome(error) === 'absent')) return true;
  return outcome === 'ok' && result === false;
}

/** Whether the versions are counts of puts, and a put's version is the one that it expects. */
function countPuts(
  puts: readonly VersionedOperation[],
  gets: readonly VersionedOperation[],
  isNamedAsCondition: boolean,
): boolean {
  const idOf = (...parts: Json[]): string => JSON.stringify(parts);
  const applied = puts.filter(({ operation }) => operation.outcome !== 'fail' && !isRefused(operation));
  const versions = new Set(applied.map(({ operation, version }) => idOf(operation.key, version + 1)));
  const states = new Set(applied.map(({ operation, version }) => idOf(operation.key, version + 1, operation.value)));
  const hasGap = [...applied, ...gets].some(
    ({ operation: { key, outcome }, version }) =>
      outcome === 'ok' && version !== 0 && !versions.has(idOf(key, version)),
  );
  if (hasGap) return false;
  const found = gets.filter(({ operation }) => (operation.result ?? '') !== '');
  const fitting = found.filter(({ operation, version }) => states.has(idOf(operation.key, version, operation.result)));
  if (isNamedAsCondition || puts.some(({ operation }) => isRefused(operation)))
    return 2 * fitting.length >= found.length;
  return 2 * fitting.length > found.length && puts.some(({ version }) => version > 0);
}
