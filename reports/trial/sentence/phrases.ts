/**
 * Builds the phrases that describe one operation: its client, request, time, node and answer. The checker's sentence
 * templates for each kind of anomaly are filled in with these.
 */

import type { OperationPhrases, ResultExcerpt } from '../../../checker/explain/kinds/kind.ts';
import { isBuiltInModel } from '../../../checker/models/registry.ts';
import { findOperation } from '../../../diagnosis/record.ts';
import { listEntries } from '../../../history/declarations/key-reads.ts';
import { rangeOf } from '../../../history/declarations/keys-and-values.ts';
import {
  actsOn,
  isCompareAndSet,
  isPlainRead,
  isPlainWrite,
  isTransaction,
} from '../../../history/declarations/questions.ts';
import { isWatch } from '../../../history/declarations/watches.ts';
import {
  endTimeOf,
  isRecord,
  KEY_ABSENT_ERROR,
  type Operation,
  valueShownByRefusal,
} from '../../../history/operation.ts';
import { truncate } from '../../../runtime/text.ts';
import { computeDisplayedGap, formatGap, formatTime, formatTimeRange, type TimeScale } from '../../times.ts';
import { formatWatchAnswer } from '../../watch-label.ts';
import {
  describeKey,
  describeRequest,
  findDescription,
  formatClient,
  formatEntries,
  formatValue,
  operationNounOf,
  truncateMiddle,
} from '../../wording.ts';
import { describeServingNode, formatNodeName } from '../nodes/describe.ts';
import type { SentenceContext } from './context.ts';
import { trimCommonPrefixes } from './long-values.ts';

/** A long value is trimmed so that it differs visibly from those of this many core operations. */
const COMPARED_MAX = 36;
const REPLY_CHARACTERS_MAX = 240;

export interface Phrases extends OperationPhrases {
  readonly operation: Operation;
}

/** `brief` leaves out times and roles, which a picture shows. `short` also leaves out the gaps between calls. */
export type Detail = 'full' | 'brief' | 'short';

export function buildPhrases(
  context: SentenceContext,
  scale: TimeScale,
  recorded: Operation,
  detail: Detail = 'full',
): Phrases {
  const { notation, placeOf: locateInFile } = context.data;
  const operation = trimCommonPrefixes(recorded, context.core.slice(0, COMPARED_MAX));
  const node = detail === 'full' ? describeServingNode(context.spans, operation) : formatNodeName(operation.node ?? '');
  const formatLocation = (via: string): string => {
    const parts = [locateInFile?.(operation.index), node && (detail === 'full' ? via : 'via ') + node].filter(Boolean);
    return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
  };
  // Don't repeat the key if the sentence already named it when describing the impossible answer.
  const impossible = context.witnesses?.impossible;
  const isKeyNamedAlready =
    impossible !== undefined &&
    operation.index !== impossible.index &&
    operation.key === impossible.key &&
    rangeOf(impossible) === null;
  const description = findDescription(context.anomaly, operation);
  const nameCall = (shown: Operation): string => {
    const request =
      description !== undefined
        ? `call “${truncateMiddle(description, REPLY_CHARACTERS_MAX)}”`
        : hasOwnArgument(context, shown)
          ? `${shown.f} of ${formatValue(shown.value)}${shown.key === null ? '' : ` on ${describeKey(shown.key)}`}`
          : describeRequest(shown);
    return `${notation?.anonymous ? 'the' : `${formatClient(operation, notation)}'s`} ${request}`;
  };
  const call = `${nameCall(operation)}${detail === 'full' ? ` ${describeTimeRange(operation, scale)}` : ''}${formatLocation('via ')}`;
  const before = (other: OperationPhrases): string => {
    if (detail === 'short') return 'earlier';
    const later = (other as Phrases).operation;
    const determiner =
      later.f === operation.f && later.process !== operation.process && !notation?.anonymous
        ? `${formatClient(later, notation)}'s`
        : 'the';
    const began = `before ${determiner} ${operationNounOf(later.f)} began`;
    const gapNs = Math.max(0, computeDisplayedGap(endTimeOf(operation), later.invokedAt, scale));
    return scale.unit === 'event' ? began : `${formatGap(gapNs, scale)} ${began}`;
  };
  return {
    operation,
    object: operation.key === null ? null : describeKey(operation.key),
    call,
    before,
    name: `${nameCall(isKeyNamedAlready ? { ...operation, key: null } : operation)}${formatLocation('')}`,
    answered: (aside) => `${call} ${describeAnswer(context, operation, aside)}`,
    hadAnswered: `had ${describeAnswer(context, operation)}`,
    error: operation.error === null ? '' : ` (“${truncate(operation.error, 80)}”)`,
    acknowledgedBefore: (other) =>
      `${operation.outcome === 'ok' ? 'had been acknowledged' : 'had taken effect'} ${before(other)}`,
  };
}

/** To a user's model, even a `get` or a `delete` may have an argument that matters. */
const hasOwnArgument = ({ anomaly, data }: SentenceContext, operation: Operation): boolean =>
  anomaly.shape === 'no-order' && !isBuiltInModel(data.verdict.model) && isRecord(operation.value);

/**
 * Describes an answer, e.g. "returned 12" or "found nothing". For a long answer, `aside` says what it contains or
 * lacks.
 */
function describeAnswer({ anomaly, data }: SentenceContext, operation: Operation, aside?: ResultExcerpt): string {
  const { result, value: argument } = operation;
  // To a user's model, a name such as `cas` may mean anything.
  if (anomaly.shape === 'no-order' && !isBuiltInModel(data.verdict.model))
    return operation.outcome === 'fail'
      ? 'was refused'
      : `returned ${formatWholeAnswer(findOperation(data, operation.index)?.result ?? result)}`;
  const { of: keyRead, found: valueRead, piece: relevantPart } = anomaly.facts;
  if (isTransaction(operation))
    return operation.index === anomaly.culprit && typeof keyRead === 'string'
      ? `read ${keyRead} = ${valueRead}`
      : 'seen a newer value';
  const entries = listEntries(operation);
  if (entries !== null) return `returned ${formatEntries(entries)}`;
  if (isWatch(operation)) return `delivered ${formatWatchAnswer(result)}`;
  const shown = isCompareAndSet(operation) ? valueShownByRefusal(operation) : undefined;
  if (shown !== undefined) return `was refused and returned ${formatValue(shown)}`;
  if (actsOn(operation, 'version')) return result === false ? 'was refused' : 'succeeded';
  if (isCompareAndSet(operation))
    return operation.error === KEY_ABSENT_ERROR ? 'was told that the key does not exist' : 'succeeded';
  // Some histories store the answer in the argument field.
  const answer = result ?? (isPlainRead(operation) || isPlainWrite(operation) ? null : argument);
  if (typeof answer === 'boolean') return answer ? 'found it' : 'did not find it';
  if (answer === null || (Array.isArray(answer) && answer.length === 0)) return 'found nothing';
  const needsAside = Array.isArray(answer) ? answer.length > 1 || aside?.isLacking : answer !== relevantPart;
  return `returned ${formatValue(answer)}${aside === undefined || !needsAside ? '' : `, ${aside.text}`}`;
}

/** Only the user's model knows which part of a reply is wrong, so far more of it is shown than of other values. */
export const formatWholeAnswer = (result: Operation['result']): string =>
  typeof result === 'object' && result !== null
    ? truncateMiddle(JSON.stringify(result), REPLY_CHARACTERS_MAX)
    : formatValue(result);

/** Says when an operation ran, e.g. "from 8.409 to 8.412 s". */
function describeTimeRange(operation: Operation, scale: TimeScale): string {
  const { invokedAt } = operation;
  if (endTimeOf(operation) === invokedAt) return `at ${formatTime(invokedAt, scale)}`;
  return `from ${formatTimeRange(invokedAt, endTimeOf(operation), scale)}`;
}
