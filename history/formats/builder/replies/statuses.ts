/**
 * Decides whether a file's results are statuses. Those of all operations may be, and reads then have what they found in
 * their value. Or only those of changes are, as with Redis. A word that somebody wrote is no evidence for either.
 */

import type { Json } from '../../../operation.ts';
import { returnsFoundValue } from '../../../operation-names.ts';
import { isOfEvents } from '../../dialect/dialect.ts';
import { isBlank, isStatus, outcomeOf, resemblesStatus } from '../../dialect/words.ts';
import type { Builder } from '../builder.ts';
import { outcomeFor } from '../outcomes.ts';
import { isFamiliar, SAYS } from './replies.ts';
import { writtenIn } from './written.ts';

/** These return no text of their own, except perhaps the value that they replaced. */
const SILENT = ['write', 'put', 'cas', 'delete'];
const isCandidate = (result: Json): boolean => result === 200 || resemblesStatus(result);

/** @param name the file's name for the result */
export function settleStatuses(builder: Builder, name: string): void {
  const { operations, replies } = builder;
  if (!operations.some((one) => one.f !== 'txn' && isCandidate(one.result))) return;
  const reads: number[] = [];
  const changes: number[] = [];
  const others: number[] = [];
  operations.forEach((one, at) => {
    if (one.f !== 'txn' && replies.says(at, SAYS.result) && one.result !== null && one.result !== '')
      (returnsFoundValue(one.f) ? reads : isFamiliar(one.f) ? changes : others).push(at);
  });
  const written = writtenIn(operations);
  const resultAt = (at: number): Json => builder.at(at).result;
  const isWord = (at: number): boolean => resemblesStatus(resultAt(at));
  const isUnwritten = (at: number): boolean => !written.has(resultAt(at));
  const saysOk = (at: number): boolean => isCandidate(resultAt(at)) && outcomeOf(resultAt(at)) === 'ok';
  const isEcho = (at: number): boolean => resultAt(at) === builder.at(at).value;
  // Appends put words together that nobody wrote as such.
  const isProof = (at: number): boolean =>
    isWord(at) && isUnwritten(at) && !String(resultAt(at)).endsWith(String(builder.at(at).value));
  const worded = changes.filter((at) => typeof resultAt(at) !== 'boolean');
  const ofChanges = changes.some(isProof) || (worded.every(saysOk) && !worded.every(isEcho));
  const hasOtherValue = (at: number): boolean => !isBlank(replies.beside[at]) && replies.beside[at] !== resultAt(at);
  const ofAll =
    reads.some((at) => saysOk(at) && (hasOtherValue(at) || (ofChanges && isWord(at) && isUnwritten(at)))) &&
    reads.every((at) => isCandidate(resultAt(at)) || (isUnwritten(at) && isCode(resultAt(at))));
  const confirms = ofChanges && changes.some(saysOk);

  const isStatusOfChange = (at: number): boolean => {
    if (ofAll) return isCode(resultAt(at));
    if (isWord(at)) return ofChanges && (confirms || isUnwritten(at));
    return confirms && typeof resultAt(at) === 'string' && isUnwritten(at) && SILENT.includes(builder.at(at).f);
  };
  const isFailedRead = (at: number): boolean =>
    ofChanges && isWord(at) && isUnwritten(at) && !saysOk(at) && !replies.says(at, SAYS.status);
  const isStatusOfOther = (at: number): boolean =>
    isStatus(resultAt(at)) && !isOfEvents(builder.dialect) && !replies.says(at, SAYS.status);
  const statuses = [
    ...changes.filter(isStatusOfChange),
    ...(ofAll ? reads : reads.filter(isFailedRead)),
    ...others.filter(isStatusOfOther),
  ];
  for (const at of statuses.sort((a, b) => a - b)) takeAsStatus(builder, at, name);
}

const isCode = (result: Json): boolean =>
  typeof result === 'string' || (typeof result === 'number' && outcomeOf(result) !== undefined);

function takeAsStatus(builder: Builder, at: number, name: string): void {
  const { replies, fields } = builder;
  const operation = builder.at(at);
  const word = operation.result;
  const isMarked = replies.says(at, SAYS.marked);
  const became = isMarked ? 'ok' : outcomeOf(word);
  if (became === undefined) fields.onUnknownOutcome(name, word, builder.answers.at(at) as number, operation);
  const isOpen = operation.outcome === 'ok' || (became === 'fail' && !replies.says(at, SAYS.status));
  if (isOpen) operation.outcome = outcomeFor(operation.f, became ?? 'info');
  if (became === 'info' && !isStatus(word)) operation.error ??= String(word);
  operation.result = null;
  if (became === 'ok' && returnsFoundValue(operation.f)) builder.takeValueAsResult(at);
  replies.add(at, SAYS.status);
}
