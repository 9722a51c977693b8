/**
 * Says what a violation in a history file assumes, where the user can state otherwise. It goes by the anomalies that
 * were found, and does not claim that the history would then pass.
 */

import type { OperationColumns } from '../../history/columns.ts';
import { listReads, listWrites } from '../../history/declarations/keys-and-values.ts';
import type { Operation } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import { quoteForPosixShell } from '../../runtime/shell-quoting.ts';
import type { JudgeOptions } from '../judge-options.ts';
import { findBuiltInModel } from '../models/registry.ts';
import type { AnomalyShape, Verdict } from '../verdict.ts';

const WITHOUT_WRITER: readonly AnomalyShape[] = [
  'never-written',
  'never-added',
  'never-appended',
  'from-the-future',
  'unexplained-event',
];

export function listAssumptions(history: OperationColumns, verdict: Verdict, requested: JudgeOptions): string[] {
  const model = findBuiltInModel(verdict.model);
  if (model === undefined) return [];
  const isOpen = (option: 'initial' | 'nilReads' | 'negativeBalances'): boolean =>
    requested[option] === undefined && model.acceptedOptions?.includes(option) === true;
  const has = (shape: AnomalyShape): boolean => verdict.anomalies.some((anomaly) => anomaly.shape === shape);
  const culprits = new Set(
    verdict.anomalies.flatMap(({ shape, culprit }) => (WITHOUT_WRITER.includes(shape) ? culprit : [])),
  );
  const reads = history.selectIndexes(culprits);
  const flag = model.traits.holds === 'value' ? formatInitialFlag(reads) : '--initial';
  return [
    describeChangedType(reads, history) ??
      (culprits.size > 0 && isOpen('initial') && `the store is taken to start empty; if it did not, pass ${flag}`),
    has('nil-after-write') &&
      isOpen('nilReads') &&
      'a read of nil is taken to have found nothing; if its result is unknown, as in Knossos, pass --nil-reads any',
    has('wrong-balance') && isOpen('negativeBalances') && 'if accounts may be overdrawn, pass --negative-balances',
    (requested.model ?? 'auto') === 'auto' && model.weakerModels,
  ].flatMap((note) => note || []);
}

/** Includes the value if each of these reads found one value, the same for all. */
function formatInitialFlag(reads: readonly Operation[]): string {
  const [first, ...others] = reads.flatMap(listReads).map(([, value]) => value);
  const isClear = first !== undefined && others.every((value) => sameJson(value, first));
  return isClear ? `--initial ${quoteForPosixShell(JSON.stringify(first))}` : '--initial';
}

/** A client may write 41 and read "41". */
function describeChangedType(reads: readonly Operation[], history: OperationColumns): string | null {
  const [, found] = reads.flatMap(listReads)[0] ?? [];
  if (typeof found !== 'number' && !(typeof found === 'string' && found === String(Number(found)))) return null;
  const twin = typeof found === 'number' ? String(found) : Number(found);
  const writes = (operations: readonly Operation[], matches: (value: unknown) => boolean): boolean =>
    operations.some((operation) => listWrites(operation).some(([, value]) => matches(value)));
  const hasType = writes(history.representatives, (value) => typeof value === typeof twin);
  if (!hasType || !writes(history.objects, (value) => value === twin)) return null;
  const [written, read] = typeof found === 'number' ? ['text', 'number'] : ['number', 'text'];
  return `${found} was written as a ${written} and read as a ${read}; if they are the same, convert one with --map`;
}
