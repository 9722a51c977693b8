/**
 * The eventually consistent models of Maelstrom: g-set, broadcast and pn-counter. Reads may be stale, but after the
 * last change every node must end up with the right answer. final-reads.ts decides which reads are final.
 */

import type Big from 'big.js';
import { mentionProcess } from '../../../history/notation.ts';
import type { Operation } from '../../../history/operation.ts';
import { COUNTER } from '../../../history/operation-names.ts';
import { because } from '../../../history/reasons/reason.ts';
import { classifyAs, toMapKey } from '../../explain/detection.ts';
import { DEFAULT_MEMORY_BYTES } from '../../porcupine-ts/src/limits.ts';
import { isHighPrecision, parseDecimal, sumOf } from '../decimals.ts';
import { createOperationError, ModelError, shortJson } from '../history-model.ts';
import { ANSWER, ARGUMENT } from '../judged-parts.ts';
import type { Finding } from '../user/user-model.ts';
import {
  checkListReadForm,
  elementsOf,
  findUnexpectedElement,
  indexAddsByElement,
  reportLostElements,
} from './elements.ts';
import { collectFinalReads, type FinalReaders, identifyReaders } from './final-reads.ts';
import {
  createPerKeyJudge,
  joinFindings,
  type KeyCheckOptions,
  type KeyCheckResult,
  type WholeModel,
} from './whole-model.ts';

/** How long a trial's fault-free first phase, and a user's judge, wait for nodes to converge. */
export const CONVERGENCE_WAIT_MS = 10_000;
/** An estimate of the memory that one possible sum takes. */
const SUM_BYTES = 300;

/** Given all changes, returns a check for one final read, or a sentence that says why there is none. */
type FinalCheckBuilder = (
  changes: readonly Operation[],
  options: KeyCheckOptions,
) => ((read: Operation) => Finding[]) | string;

/** `checkEveryRead` finds anomalies that no delay explains, and that so need no final read. */
function createConvergenceJudge(
  functions: readonly string[],
  buildCheck: FinalCheckBuilder,
  checkEveryRead: (operations: readonly Operation[], options: KeyCheckOptions) => Finding[] = () => [],
): WholeModel['judge'] {
  return (operations, options) => {
    const readers = identifyReaders(operations);
    const find = (keyOperations: readonly Operation[], findOptions: KeyCheckOptions): KeyCheckResult => {
      const finalReadsResult = checkFinalReads(keyOperations, readers, buildCheck, findOptions);
      const finalFindings: readonly Finding[] = Array.isArray(finalReadsResult) ? finalReadsResult : [];
      // Scan all reads unless a final read already shows a contradiction, which is stronger evidence than missing data.
      const findingsOfAnyRead =
        options.everyAnomaly || finalFindings.every(({ isAbsence }) => isAbsence)
          ? checkEveryRead(keyOperations, findOptions)
          : [];
      return joinFindings(findingsOfAnyRead, finalReadsResult);
    };
    return createPerKeyJudge(functions, find)(operations, options);
  };
}

function checkFinalReads(
  operations: readonly Operation[],
  readers: FinalReaders,
  buildCheck: FinalCheckBuilder,
  options: KeyCheckOptions,
): KeyCheckResult {
  const changes = operations.filter(({ f }) => f !== 'read');
  const attempts = collectFinalReads(operations, readers);
  if ([...attempts.values()].every((reads) => reads.length === 0)) return because('nodes-unread', { nodes: '' });
  const check = buildCheck(changes, options);
  if (typeof check === 'string') return check;
  const findings: Finding[] = [];
  const unread: string[] = [];
  for (const [reader, reads] of attempts) {
    options.checkTime();
    const answered = reads.filter(({ outcome }) => outcome === 'ok');
    // If the history marks its final reads, each must be right. Otherwise only a reader's last answer counts.
    const wrong = (readers.isMarked ? answered : answered.slice(-1)).flatMap(check);
    // If a later read got no answer, the node may have caught up since.
    const mayBeLate = !readers.isMarked && wrong.length > 0 && answered.at(-1) !== reads.at(-1);
    if (answered.length === 0 || mayBeLate) unread.push(reader);
    else findings.push(...wrong);
  }
  if (findings.length > 0) return findings;
  if (unread.length > 0) return because('nodes-unread', { nodes: unread.join(', ') });
  return changes.some(({ outcome }) => outcome === 'ok') ? [] : { vacuous: 'no change was acknowledged' };
}

/** A final read must have all acknowledged elements, and none that was never added. */
const buildSetCheck: FinalCheckBuilder = (changes) => {
  const adds = indexAddsByElement(changes);
  return (read) => {
    const present = new Set(elementsOf(read).map(toMapKey));
    const lost = changes.filter(({ outcome, value }) => outcome === 'ok' && !present.has(toMapKey(value)));
    return [...reportLostElements(read, lost), ...findUnexpectedElement(read, elementsOf(read), adds)];
  };
};

function findNeverAdded(operations: readonly Operation[], { checkTime, everyAnomaly }: KeyCheckOptions): Finding[] {
  const findings: Finding[] = [];
  const adds = indexAddsByElement(operations.filter(({ f }) => f !== 'read'));
  for (const read of operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok')) {
    checkTime();
    findings.push(...findUnexpectedElement(read, elementsOf(read), adds, everyAnomaly));
    if (findings.length > 0 && !everyAnomaly) break;
  }
  return findings;
}

/** A final read must be the sum of all acknowledged increments, plus any subset of the indeterminate ones. */
const buildCounterCheck: FinalCheckBuilder = (changes, { initial, memoryBytes = DEFAULT_MEMORY_BYTES, checkTime }) => {
  const isExact = changes.some((change) => change.outcome !== 'fail' && isHighPrecision(amountOf(change)));
  const initialCount = parseDecimal(initial ?? 0, isExact);
  if (initialCount === null)
    throw new ModelError(`a counter can't hold ${shortJson(initial ?? null)} at first; expected a number`);
  const amounts = (wanted: Operation['outcome']): Big[] =>
    changes.filter(({ outcome }) => outcome === wanted).map((change) => amountOf(change, isExact));
  const acknowledgedSum = sumOf(amounts('ok')).plus(initialCount);
  const indeterminate = amounts('info');
  const sums = new Map([[acknowledgedSum.toFixed(), acknowledgedSum]]);
  for (const amount of bundleEqualAmounts(indeterminate)) {
    if (2 * sums.size * SUM_BYTES > memoryBytes)
      return `out of memory: ${indeterminate.length} adds of unknown outcome allow too many sums`;
    for (const before of [...sums.values()]) {
      checkTime();
      const sum = before.plus(amount);
      sums.set(sum.toFixed(), sum);
    }
  }
  const least = acknowledgedSum.plus(sumOf(indeterminate.filter((amount) => amount.lt(0))));
  const most = acknowledgedSum.plus(sumOf(indeterminate.filter((amount) => amount.gt(0))));
  const hasDecrements = amounts('ok').some((amount) => amount.lt(0));
  return (read) => {
    const sum = parseDecimal(read.result ?? 0, isExact) as Big;
    if (sums.has(sum.toFixed())) return [];
    const possible = least.eq(most) ? `the sum is ${least}` : `the adds allow only some sums from ${least} to ${most}`;
    const finding = {
      text: `${read.node ?? mentionProcess(read.process)} has ${sum} in its final read; ${possible}.`,
      operations: [read],
      // A sum can be too high as well, until a decrement arrives.
      isAbsence: sum.lte(most) || hasDecrements,
    };
    // The facts below are doubles, which would round these bounds.
    if (![least, most].every((bound) => bound.toString() === String(bound.toNumber()))) return [finding];
    const roles = { read: read.index };
    if (sum.lt(least)) return [{ ...finding, found: classifyAs('lost-increment', roles, { least: least.toNumber() }) }];
    return [
      sum.gt(most) ? { ...finding, found: classifyAs('count-too-high', roles, { most: most.toNumber() }) } : finding,
    ];
  };
};

/** Fewer amounts with the same subset sums: equal amounts are bundled by 1, 2, 4, … and the rest. */
function* bundleEqualAmounts(amounts: readonly Big[]): Generator<Big> {
  const equal = Map.groupBy(amounts, (amount) => amount.toFixed());
  for (const remaining of equal.values())
    for (let size = 1; remaining.length > 0; size *= 2) yield sumOf(remaining.splice(0, size));
}

function amountOf(change: Operation, isExact = false): Big {
  // An inc or a dec without a value changes the count by 1.
  const amount = parseDecimal(change.value ?? (COUNTER[change.f] === 'counts' ? 1 : null), isExact);
  if (amount === null)
    throw createOperationError(change, `has the value ${shortJson(change.value)}`, 'the number to add');
  return change.f === 'dec' ? amount.neg() : amount;
}

/**
 * A trial repeats its final reads until the nodes converge, and --fail-fast cannot check it before then. It needs
 * neither concurrent operations nor a fault on a leader to test these models.
 */
const CONVERGING = { finalReads: 'converging', isJudgedEarly: false, needsOverlap: false, needsLeader: false } as const;

export const CONVERGENCE_MODELS: readonly WholeModel[] = [
  {
    name: 'g-set',
    summary: 'an eventually consistent set: the final read of each node (or client) has every element',
    conventions: 'add v, read → list',
    traits: { ...CONVERGING, holds: 'set', readBack: 'list' },
    reads: { add: ARGUMENT, read: ANSWER },
    expectedForm: checkListReadForm,
    listsEveryKind: true,
    judge: createConvergenceJudge(['add', 'read'], buildSetCheck, findNeverAdded),
  },
  {
    name: 'broadcast',
    summary: 'the final read of each node (or client) has every message',
    conventions: 'broadcast v, read → list',
    traits: { ...CONVERGING, holds: 'set', readBack: 'list' },
    reads: { broadcast: ARGUMENT, read: ANSWER },
    expectedForm: checkListReadForm,
    recognises: (operations) => operations.some(({ f }) => f === 'broadcast'),
    listsEveryKind: true,
    judge: createConvergenceJudge(['broadcast', 'read'], buildSetCheck, findNeverAdded),
  },
  {
    name: 'pn-counter',
    synonym: 'g-counter',
    summary: 'an eventually consistent counter: the final read of each node (or client) has the sum',
    conventions: 'add n, inc n, dec n, read → n',
    traits: { ...CONVERGING, holds: 'count', readBack: 'sum' },
    reads: { add: ARGUMENT, inc: ARGUMENT, dec: ARGUMENT, 'add-and-get': ARGUMENT, read: ANSWER },
    blindSpot: 'any read before the final ones',
    expectedForm: ({ f, result }) => (f !== 'read' || parseDecimal(result ?? 0) !== null ? null : 'a number'),
    acceptedOptions: ['initial'],
    listsEveryKind: true,
    judge: createConvergenceJudge(Object.keys(COUNTER), buildCounterCheck),
  },
];
