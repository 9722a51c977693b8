/** The starter map for Go's `json.Marshal` of a Porcupine history. docs/guides/histories.md explains the same maps. */

import { escapeToOneLine } from '../../../runtime/escape-invisible.ts';
import { isRecord, type Json } from '../../operation.ts';
import { guessField } from '../dialect/field-names.ts';
import * as FIELD from '../dialect/slots.ts';
import { shortJson } from '../format.ts';

/** Null if the file's first record is neither a `porcupine.Operation` nor a `porcupine.Event`. */
export function buildPorcupineStarter(
  first: { readonly [name: string]: Json | undefined },
  isUserModel: boolean,
): string | null {
  const isEvent = first.Kind === false && 'Value' in first && 'Id' in first;
  if (!isEvent && !['Input', 'Call', 'Output', 'Return'].every((name) => name in first)) return null;
  const source = isEvent ? 'Value' : 'Input';
  const input = first[source];
  const names = Object.keys(isRecord(input) ? input : {}).filter((name) => /^[a-z_]\w*$/i.test(name));
  const findPath = (slot: number) =>
    names.filter((name) => guessField(name)?.slot === slot).map((name) => `${source}.${name}`)[0];
  const f = findPath(FIELD.f) ?? findPath(FIELD.type);
  const example = escapeToOneLine(shortJson(input));
  // A built-in model takes the bare value, and the reader looks for its answer inside an `output`.
  const value = isUserModel ? source : (findPath(FIELD.value) ?? source);
  const result = isUserModel ? 'result' : 'output';
  const head = isUserModel
    ? "// Your model gets each input and output whole, as in Ordeal's docs/guides/histories.md."
    : '// For a built-in model, where a cas has the value [expected, new]. With --model FILE, you get another map.';
  const call = `  const call = {
    f: ${f ? `String(${f})` : "'call'"}, // give numbers their names, as in ['get', 'put'][${f ?? `${source}.Op`}]
    key: ${findPath(FIELD.key) ?? null}, // what Partition splits by, or null if the model has none
    value: ${value}, // ${source} is ${example}${example === '{}' ? ': json.Marshal omits unexported fields' : ''}
  };`;
  return isEvent
    ? `${head}\nexport default ({ Kind, Value, Id }) => {
  if (Kind) return { type: '${isUserModel ? 'ok' : 'return'}', id: Id, ${result}: Value };
${call}
  return { ...call, type: 'invoke', id: Id };
};`
    : `${head}\nexport default ({ Input, Call, Output, Return }) => {
${call}
  if (Return === '9223372036854775807N') return { ...call, start: Call, outcome: 'info' }; // math.MaxInt64
  return { ...call, start: Call, ${result}: Output, end: Return };
};`;
}
