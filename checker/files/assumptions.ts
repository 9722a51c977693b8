/**
 * Says what a violation in a history file assumes, where the user can state otherwise. It goes by the anomalies that
 * were found, and does not claim that the history would then pass.
 */

import type { OperationColumns } from '../../history/columns.ts';
import { listReads, listWrites } from '../../history/declarations/keys-and-values.ts';
import type { Json, Operation } from '../../history/operation.ts';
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
  'count-too-high',
];

export function listAssumptions(history: OperationColumns, verdict: Verdict, requested: JudgeOptions): string[] {
  const model = findBuiltInModel(verdict.model);
  if (model === undefined) return [];
  const isOpen = (option: 'initial' | 'nilReads' | 'negativeBalances'): boolean =>
    [undefined, 'any if 0 at first'].includes(requested[option] as string) &&
    model.acceptedOptions?.includes(option) === true;
  const has = (shape: AnomalyShape): boolean => verdict.anomalies.some((anomaly) => anomaly.shape === shape);
  const culprits = new Set(
    verdict.anomalies.flatMap(({ shape, culprit }) => (WITHOUT_WRITER.includes(shape) ? culprit : [])),
  );
  const reads = history.selectIndexes(culprits);
  // What registers were found to hold, although nobody had written it.
  const found =
    model.traits.holds !== 'value'
      ? []
      : (verdict.isolation?.anomalies.flatMap(({ name, value = null }) => (name === 'garbage-read' ? [value] : [])) ??
        reads.flatMap(listReads).map(([, value]) => value));
  const [first] = found;
  const isShared = first !== undefined && found.every((value) => sameJson(value, first));
  const flag = isShared ? `--initial ${quoteForPosixShell(JSON.stringify(first))}` : '--initial';
  const isWeak =
    verdict.isolation?.anomalies.some(({ name }) => name === 'premature-read') ??
    verdict.promises?.expected.includes('linearizable') === false;
  return [
    isWeak &&
      has('from-the-future') &&
      'all times are taken to come from one clock; if they do not, pass --columns time=none',
    describeChangedType(first, history) ??
      (culprits.size > 0 && isOpen('initial') && `the store is taken to start empty; if it did not, pass ${flag}`),
    has('nil-after-write') &&
      isOpen('nilReads') &&
      'a read of nil is taken to have found nothing; if its result is unknown, as in Knossos, pass --nil-reads any',
    has('wrong-balance') && isOpen('negativeBalances') && 'if accounts may be overdrawn, pass --negative-balances',
    (requested.model ?? 'auto') === 'auto' && model.weakerModels,
  ].flatMap((note) => note || []);
}

/** A client may write 41 and read "41". */
function describeChangedType(found: Json | undefined, history: OperationColumns): string | null {
  if (typeof found !== 'number' && !(typeof found === 'string' && found === String(Number(found)))) return null;
  const twin = typeof found === 'number' ? String(found) : Number(found);
  const writes = (operations: readonly Operation[], matches: (value: unknown) => boolean): boolean =>
    operations.some((operation) => listWrites(operation).some(([, value]) => matches(value)));
  const hasType = writes(history.representatives, (value) => typeof value === typeof twin);
  if (!hasType || !writes(history.objects, (value) => value === twin)) return null;
  const [written, read] = typeof found === 'number' ? ['text', 'number'] : ['number', 'text'];
  return `${found} was written as a ${written} and read as a ${read}; if they are the same, convert one with --map`;
}
