/**
 * An :ok completion should repeat the invocation's value. Tools resolve a mismatch differently (Knossos treats the completion's value as
 * the one written), so a verdict might apply to a different history than intended. Some clients put the result there instead, which is
 * allowed: the value that a compare-and-set found or wrote, whether it matched, or the total after an addition.
 */

import type { Json, Operation } from '../../operation.ts';
import { hasRole, isRead } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { isOfEvents } from '../dialect/dialect.ts';
import { isPair } from '../dialect/shapes.ts';
import { stepsContradict } from '../dialect/steps.ts';
import { excerpt, HistoryError, shortJson } from '../format.ts';
import type { Builder } from './builder.ts';

const isCount = hasRole('counts');
const isUpdate = hasRole('puts', 'counts');
/** A write's result is compared with its value. An append may return the new text, and a send returns its offset. */
const isResultIgnored = (f: string): boolean => isUpdate(f) && f !== 'write' && f !== 'append' && f !== 'send';

const UNUSED = 'operations that were completed with a different value, taken with the invoked one';

/** Transactions were compared while they were read. */
export function compareResults({ operations, answers, dialect, account }: Builder): void {
  const hint = dialect.tuples === 'open' ? ', unless values are [key value] tuples: --tuples' : '';
  for (let at = 0; at < operations.length; at++) {
    const operation = operations[at] as Operation;
    const { f } = operation;
    if (f === 'txn' || operation.result === null || operation.outcome !== 'ok' || isRead(f)) continue;
    const { value, result } = operation;
    if (isResultIgnored(f)) {
      // An add may return its value followed by a flag that says whether it was new. In our own files, an increment returns the total.
      const told: Json = f === 'add' && Array.isArray(result) ? (result.at(-1) ?? null) : result;
      const isTotal = dialect.records.startsWith('own') && isCount(f);
      if (!isTotal && typeof told !== 'boolean' && !sameJson(value, told))
        account.assume(UNUSED, answers.at(at) as number);
    } else if (dialect.records !== 'own events')
      refuseContradiction(operation, !isOfEvents(dialect), answers.at(at) as number, hint);
  }
}

/** @param isWhole whether the file has whole operations, and not events */
export function refuseContradiction(operation: Operation, isWhole: boolean, line: number, hint = ''): void {
  const { f, value, result, process } = operation;
  if (result === null || (isWhole && typeof result === 'boolean' && (f !== 'write' || result))) return;
  if (f === 'txn' ? !stepsContradict(value, result) : !contradicts(f, value, result)) return;
  const bare = isWhole ? `null${f === 'write' ? ', true' : ''}, or ` : '';
  const expected =
    f === 'txn'
      ? 'the same steps again, with the values read filled in'
      : `that value again${f === 'cas' ? ', what it found or wrote, or true or false' : ''}`;
  const found = isWhole
    ? `a ${excerpt(f)} that is ok has the "value" ${shortJson(value)} and the "result" ${shortJson(result)}`
    : `:ok of :${f} ${shortJson(result)}, whose invocation${process < 0 ? '' : ` of process ${process}`} has the value ${shortJson(value)}`;
  throw new HistoryError(`${found}; expected ${bare}${expected}${hint}`, line);
}

function contradicts(f: string, asked: Json, answered: Json): boolean {
  if (sameJson(asked, answered)) return false;
  if (f === 'write') return true;
  if (f !== 'cas' || typeof answered === 'boolean') return false;
  return !isPair(asked) || !asked.some((value) => sameJson(value, answered));
}
