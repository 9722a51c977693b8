/**
 * Writes a history as Jepsen EDN, which Knossos and Elle can read. These extra fields let us read it back unchanged:
 *
 * - `:ordeal/key` on each invocation: the key, or nil. It also marks the file as ours, so that its times are not
 *   adjusted.
 * - `:ordeal/index` if the index differs from the position among the invocations; `:ordeal/process` if the client was
 *   renumbered (see events-in-order.ts).
 * - `:ordeal/f` on the delete of a register, which Knossos knows only as a write of nil.
 * - `:ordeal/value` if the argument was rewritten for other checkers (jepsen-values.ts).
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
import { completionOf, invocationValueOf, readsSets, sortAsSet } from './jepsen-values.ts';

/**
 * A keyed operation's value becomes a `[key value]` tuple, as in Jepsen's independent tests. Yields chunks of about 64
 * kB.
 */
export function* writeJepsenEdn(operations: readonly Operation[], checkerSettings: Json = null): Generator<string> {
  let text = '';
  let eventIndex = 0;
  let position = 0;
  const hasSetReads = readsSets(operations);
  const hasRegisters = operations.some(({ f }) => f === 'write');
  for (const { operation, invokes, process } of eventsInOrder(operations)) {
    const isFinal = isFinalRead(operation);
    const writesNil = hasRegisters && operation.f === 'delete' && operation.value === null;
    const exported = isFinal ? { ...operation, value: null } : writesNil ? { ...operation, f: 'write' } : operation;
    const fields = invokes
      ? invocationFields(exported, process, eventIndex++, position++, checkerSettings)
      : completionFields(exported, process, eventIndex++, hasSetReads);
    if (writesNil && invokes) fields.push(':ordeal/f :delete');
    text += `{${fields.join(', ')}${isFinal ? ', :final? true' : ''}}\n`;
    if (text.length > 65_536) {
      yield text;
      text = '';
    }
  }
  if (text !== '') yield text;
}

function invocationFields(
  operation: Operation,
  process: number,
  eventIndex: number,
  position: number,
  checkerSettings: Json,
): string[] {
  const value = invocationValueOf(operation);
  const fields = [
    formatCommonFields(operation, process, eventIndex, 'invoke', operation.invokedAt, formatEdn(value)),
    `:ordeal/key ${formatEdn(operation.key)}`,
  ];
  if (value !== operation.value) fields.push(`:ordeal/value ${formatEdn(operation.value)}`);
  if (operation.index !== position) fields.push(`:ordeal/index ${operation.index}`);
  if (operation.process !== process) fields.push(`:ordeal/process ${operation.process}`);
  if (operation.completedAt === null) {
    if (operation.outcome !== 'info') fields.push(`:ordeal/outcome :${operation.outcome}`);
    if (operation.error !== null) fields.push(`:ordeal/error ${formatEdn(operation.error)}`);
    if (operation.result !== null) fields.push(`:ordeal/result ${formatEdn(operation.result)}`);
  }
  if (position === 0 && checkerSettings !== null) fields.push(`:ordeal/judging ${formatEdn(checkerSettings)}`);
  if (operation.node !== null) fields.push(`:node ${formatEdn(operation.node)}`);
  return fields;
}

function completionFields(operation: Operation, process: number, eventIndex: number, hasSetReads: boolean): string[] {
  const { type, value } = completionOf(operation);
  const elements =
    hasSetReads && operation.f === 'read' && type === 'ok' && Array.isArray(value) ? sortAsSet(value) : null;
  const text = elements === null ? formatEdn(value) : `#{${elements.map(formatEdn).join(' ')}}`;
  const fields = [formatCommonFields(operation, process, eventIndex, type, operation.completedAt ?? 0, text)];
  if (type !== operation.outcome) fields.push(`:ordeal/outcome :${operation.outcome}`);
  if (operation.error !== null) fields.push(`:error ${formatEdn(operation.error)}`);
  if (elements === null ? !isResultRecoverable(operation, value) : !hasSameOrder(elements, value))
    fields.push(`:ordeal/result ${formatEdn(operation.result)}`);
  return fields;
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

function formatCommonFields(
  operation: Operation,
  process: number,
  eventIndex: number,
  type: string,
  time: number,
  value: string,
): string {
  const tuple = operation.key === null ? value : `[${formatEdn(operation.key)} ${value}]`;
  const f = /^[A-Za-z][A-Za-z0-9*+!_?<>=.-]*$/.test(operation.f) ? `:${operation.f}` : JSON.stringify(operation.f);
  return `:index ${eventIndex}, :type :${type}, :process ${process}, :f ${f}, :value ${tuple}, :time ${time}`;
}
