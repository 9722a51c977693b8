/**
 * Describes an anomaly's premises, for a report's headline. The headline sets two operations against each other; the
 * premises are further operations without which those two would be legal, such as a read that fixes the order of two
 * writes.
 */

import type { MissingWrite } from '../../../checker/loss/fate.ts';
import { isObservedMismatch } from '../../../checker/models/mismatch.ts';
import { findInAnomaly, findOperation } from '../../../diagnosis/record.ts';
import { readsManyKeys } from '../../../history/declarations/key-reads.ts';
import { actsOn, isPlainRead, isReadOnlyOperation, isTransaction } from '../../../history/declarations/questions.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { joinWithAnd, pluralize } from '../../../runtime/text.ts';
import type { TimeScale } from '../../times.ts';
import { formatValue } from '../../wording.ts';
import type { SentenceContext } from './context.ts';
import { buildPhrases, type Detail, type Phrases } from './phrases.ts';

/** Further premises are counted, and left to the picture. */
const NAMED_MAX = 3;

export const premisesOf = ({ anomaly, data }: SentenceContext): Operation[] =>
  (anomaly.facts.premises ?? []).flatMap((index) => findInAnomaly(data, anomaly, index) ?? []);

/**
 * A loss is described by the lost write and a read that returned an older write's value. If the two writes overlap,
 * returns the operations that prove their order.
 */
export function premisesOfLoss(context: SentenceContext, { write }: MissingWrite): Operation[] {
  const older = findOperation(context.data, context.anomaly.facts.write);
  if (older !== undefined && hasEndedBefore(older, write)) return [];
  return [...premisesOf(context), context.witnesses?.contradicted ?? write].filter((operation) => operation !== write);
}

/** Continues a sentence that has no full stop yet: ". Earlier, client 3's read returned 5". Empty without premises. */
export function describePremises(
  context: SentenceContext,
  scale: TimeScale,
  detail: Detail,
  premises: readonly Operation[],
): string {
  const { witnesses } = context;
  if (premises.length === 0 || witnesses === null) return '';
  const { impossible, contradicted } = witnesses;
  const isEarlier = premises.every(
    (operation) => hasEndedBefore(operation, impossible) && hasEndedBefore(operation, contradicted ?? impossible),
  );
  const named = premises
    .toSorted((a, b) => a.invokedAt - b.invokedAt)
    .slice(0, NAMED_MAX)
    .map((operation) => describeWithOutcome(buildPhrases(context, scale, operation, detail)));
  const more = premises.length - named.length;
  const rest = more === 0 ? '' : `; the proof has ${pluralize(more, 'more operation')}`;
  return `. ${isEarlier ? 'Earlier' : 'Also'}, ${joinWithAnd(named)}${rest}`;
}

/**
 * Describes three reads that return A, B and A again, of which any one may be the wrong one. Null for other anomalies.
 */
export function describeValueFlipFlop(context: SentenceContext, scale: TimeScale, detail: Detail): string | null {
  const { shape, facts } = context.anomaly;
  if (shape !== 'newer-then-older' || facts.write === undefined) return null;
  const { impossible, contradicted } = context.witnesses ?? {};
  const [first, second, third] = [premisesOf(context)[0], contradicted, impossible].map((operation) =>
    operation != null && isPlainRead(operation) ? buildPhrases(context, scale, operation, detail) : null,
  );
  if (!first || !second || !third || first.operation.result === null) return null;
  const [from, to] = [first, second].map(({ operation }) => formatValue(operation.result));
  const reads = [first, second, third].map((read) => read.answered()).join(', then ');
  return `the value went from ${from} to ${to} and back, but ${from} had been written only once: ${reads}`;
}

const hasEndedBefore = (operation: Operation, other: Operation): boolean =>
  operation.outcome !== 'info' && endTimeOf(operation) < other.invokedAt;

function describeWithOutcome({ operation, call, answered }: Phrases): string {
  const { outcome, result } = operation;
  if (outcome === 'info') return `${call} may have taken effect`;
  if (
    isPlainRead(operation) ||
    readsManyKeys(operation) ||
    (actsOn(operation, 'set') && isReadOnlyOperation(operation))
  )
    return answered();
  if (isObservedMismatch(operation) || result === false) return `${call} was refused`;
  return isTransaction(operation) || result === null || result === true ? `${call} succeeded` : answered();
}
