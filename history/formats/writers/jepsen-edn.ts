/**
 * Writes a history as Jepsen EDN, which Knossos and Elle can read. These extra fields let us read it back unchanged:
 *
 * - `:ordeal/key` on each invocation: the key, or nil. It also marks the file as ours, so that its times are not
 *   adjusted.
 * - `:ordeal/index` if the index differs from the position among the invocations; `:ordeal/process` if the client was
 *   renumbered (see events-in-order.ts).
 * - `:ordeal/f` if other checkers know the operation under another name.
 * - `:ordeal/value` if the argument was rewritten for other checkers (jepsen-values.ts), or lacks its key.
 * - `:ordeal/result` if the result cannot be derived from the completion's value.
 * - `:ordeal/outcome` on a completion that other checkers see as :fail, but that is :ok with a result showing it
 *   changed nothing.
 * - `:ordeal/outcome`, `:ordeal/error` and `:ordeal/result` on an invocation that has no completion.
 * - `:ordeal/judging` on the first invocation, if `ordeal check` would otherwise judge the file differently.
 */

import { isFinalRead, type Json, type Operation } from '../../operation.ts';
import { isRead } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { formatEdn } from './edn-text.ts';
import { eventsInOrder } from './events-in-order.ts';
import { completionOf, findDataType, invocationValueOf, sortAsSet, toJepsenOperation } from './jepsen-values.ts';

/**
 * A keyed operation's value becomes a `[key value]` tuple, as in Jepsen's independent tests. Yields chunks of about 64
 * kB.
 * @param whole the history of which `operations` are one key's part. Values then stand without the key, because no
 * other checker splits a file by key.
 */
export function* writeJepsenEdn(
  operations: readonly Operation[],
  checkerSettings: Json = null,
  whole?: readonly Operation[],
): Generator<string> {
  let text = '';
  let eventIndex = 0;
  let position = 0;
  const dataType = findDataType(whole ?? operations);
  const isBare = whole !== undefined;
  for (const { operation: recorded, invokes, process } of eventsInOrder(operations)) {
    const isFinal = isFinalRead(recorded);
    const operation = isFinal ? { ...recorded, value: null } : recorded;
    const exported = toJepsenOperation(operation, dataType);
    const { type, value, fields } = invokes
      ? describeInvocation(operation, process, position++, isBare)
      : describeCompletion(operation, exported, dataType === 'set', isBare);
    if (invokes && exported.f !== operation.f) fields.push(`:ordeal/f :${operation.f}`);
    if (eventIndex === 0 && checkerSettings !== null) fields.push(`:ordeal/judging ${formatEdn(checkerSettings)}`);
    if (isFinal) fields.push(':final? true');
    const f = /^[A-Za-z][A-Za-z0-9*+!_?<>=.-]*$/.test(exported.f) ? `:${exported.f}` : JSON.stringify(exported.f);
    const tuple = isBare || operation.key === null ? value : `[${formatEdn(operation.key)} ${value}]`;
    const time = invokes ? operation.invokedAt : operation.completedAt;
    const common = `:index ${eventIndex++}, :type :${type}, :process ${process}, :f ${f}, :value ${tuple}, :time ${time}`;
    text += `{${[common, ...fields].join(', ')}}\n`;
    if (text.length > 65_536) {
      yield text;
      text = '';
    }
  }
  if (text !== '') yield text;
}

/** An event's :type, its :value as EDN, and the fields that not every event has. */
interface EventText {
  readonly type: string;
  readonly value: string;
  readonly fields: string[];
}

function describeInvocation(operation: Operation, process: number, position: number, isBare: boolean): EventText {
  const value = invocationValueOf(operation);
  const fields = [`:ordeal/key ${formatEdn(operation.key)}`];
  if (isBare || value !== operation.value) fields.push(`:ordeal/value ${formatEdn(operation.value)}`);
  if (operation.index !== position) fields.push(`:ordeal/index ${operation.index}`);
  if (operation.process !== process) fields.push(`:ordeal/process ${operation.process}`);
  if (operation.completedAt === null) {
    if (operation.outcome !== 'info') fields.push(`:ordeal/outcome :${operation.outcome}`);
    if (operation.error !== null) fields.push(`:ordeal/error ${formatEdn(operation.error)}`);
    if (operation.result !== null) fields.push(`:ordeal/result ${formatEdn(operation.result)}`);
  }
  if (operation.node !== null) fields.push(`:node ${formatEdn(operation.node)}`);
  return { type: 'invoke', value: formatEdn(value), fields };
}

function describeCompletion(operation: Operation, exported: Operation, isSet: boolean, isBare: boolean): EventText {
  const { type, value } = completionOf(exported);
  const elements = isSet && operation.f === 'read' && type === 'ok' && Array.isArray(value) ? sortAsSet(value) : null;
  const fields: string[] = [];
  if (type !== operation.outcome) fields.push(`:ordeal/outcome :${operation.outcome}`);
  if (operation.error !== null) fields.push(`:error ${formatEdn(operation.error)}`);
  if (
    isBare ||
    (elements === null ? !isResultRecoverable(operation, value) : !hasSameOrder(elements, operation.result))
  )
    fields.push(`:ordeal/result ${formatEdn(operation.result)}`);
  return { type, value: elements === null ? formatEdn(value) : `#{${elements.map(formatEdn).join(' ')}}`, fields };
}

/** Whether our reader can recover the result from this completion value. */
function isResultRecoverable(operation: Operation, value: Json): boolean {
  if (operation.outcome !== 'ok') return operation.result === null;
  if (invocationValueOf(operation) !== operation.value) return false;
  const repeatsArgument = !isRead(operation.f) && sameJson(value, operation.value);
  return (repeatsArgument ? null : value) === operation.result;
}

function hasSameOrder(elements: readonly Json[], list: Json): boolean {
  return Array.isArray(list) && elements.every((element, at) => element === list[at]);
}
