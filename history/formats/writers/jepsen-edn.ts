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
import { canonical } from '../syntax/map-name.ts';
import { edn } from './edn-text.ts';
import { eventsInOrder } from './events-in-order.ts';
import { completionOf, elementsOf, readsSets, valueAsked } from './jepsen-values.ts';

/**
 * A keyed operation's value becomes a `[key value]` tuple, as in Jepsen's independent tests. Yields chunks of about 64
 * kB.
 */
export function* writeJepsenEdn(operations: readonly Operation[], judging: Json = null): Generator<string> {
  let text = '';
  let event = 0;
  let position = 0;
  const sets = readsSets(operations);
  const hasRegisters = operations.some(({ f }) => f === 'write');
  for (const { operation, invokes, process } of eventsInOrder(operations)) {
    const isFinal = isFinalRead(operation);
    const writesNil = hasRegisters && operation.f === 'delete' && operation.value === null;
    const o = isFinal ? { ...operation, value: null } : writesNil ? { ...operation, f: 'write' } : operation;
    const fields = invokes
      ? invocationFields(o, process, event++, position++, judging)
      : completionFields(o, process, event++, sets);
    if (writesNil && invokes) fields.push(':ordeal/f :delete');
    text += `{${fields.join(', ')}${isFinal ? ', :final? true' : ''}}\n`;
    if (text.length > 65_536) {
      yield text;
      text = '';
    }
  }
  if (text !== '') yield text;
}

function invocationFields(o: Operation, process: number, event: number, position: number, judging: Json): string[] {
  const value = valueAsked(o);
  const fields = [common(o, process, event, 'invoke', o.invokedAt, edn(value)), `:ordeal/key ${edn(o.key)}`];
  if (value !== o.value) fields.push(`:ordeal/value ${edn(o.value)}`);
  if (o.index !== position) fields.push(`:ordeal/index ${o.index}`);
  if (o.process !== process) fields.push(`:ordeal/process ${o.process}`);
  if (o.completedAt === null) {
    if (o.outcome !== 'info') fields.push(`:ordeal/outcome :${o.outcome}`);
    if (o.error !== null) fields.push(`:ordeal/error ${edn(o.error)}`);
    if (o.result !== null) fields.push(`:ordeal/result ${edn(o.result)}`);
  }
  if (position === 0 && judging !== null) fields.push(`:ordeal/judging ${edn(judging)}`);
  if (o.node !== null) fields.push(`:node ${edn(o.node)}`);
  return fields;
}

function completionFields(o: Operation, process: number, event: number, sets: boolean): string[] {
  const { type, value } = completionOf(o);
  const elements = sets && o.f === 'read' && type === 'ok' && Array.isArray(value) ? elementsOf(value) : null;
  const text = elements === null ? edn(value) : `#{${elements.map(edn).join(' ')}}`;
  const fields = [common(o, process, event, type, o.completedAt ?? 0, text)];
  if (type !== o.outcome) fields.push(`:ordeal/outcome :${o.outcome}`);
  if (o.error !== null) fields.push(`:error ${edn(o.error)}`);
  if (elements === null ? !tells(o, value) : !inOrder(elements, value)) fields.push(`:ordeal/result ${edn(o.result)}`);
  return fields;
}

/** Whether our reader can recover the result from this completion value. */
function tells(o: Operation, value: Json): boolean {
  if (o.outcome !== 'ok') return o.result === null;
  if (valueAsked(o) !== o.value) return false;
  const repeatsAsked = !isRead(o.f) && (value === o.value || canonical(value) === canonical(o.value));
  return (repeatsAsked ? null : value) === o.result;
}

function inOrder(elements: readonly Json[], list: Json): boolean {
  return Array.isArray(list) && elements.every((element, at) => element === list[at]);
}

function common(o: Operation, process: number, event: number, type: string, time: number, value: string): string {
  const tuple = o.key === null ? value : `[${edn(o.key)} ${value}]`;
  const f = /^[A-Za-z][A-Za-z0-9*+!_?<>=.-]*$/.test(o.f) ? `:${o.f}` : JSON.stringify(o.f);
  return `:index ${event}, :type :${type}, :process ${process}, :f ${f}, :value ${tuple}, :time ${time}`;
}
