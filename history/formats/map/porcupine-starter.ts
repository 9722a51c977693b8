/** The starter map for Go's `json.Marshal` of a Porcupine history. docs/guides/porcupine.md explains the same maps. */

import { escapeToOneLine } from '../../../runtime/escape-invisible.ts';
import { isRecord, type Json } from '../../operation.ts';
import { FIELD, guessField } from '../dialect/field-names.ts';
import { shortJson } from '../format.ts';

const HEAD = "// For a model that was ported from Porcupine, as in Ordeal's docs/guides/porcupine.md.";

/** Null if the file's first record is neither a `porcupine.Operation` nor a `porcupine.Event`. */
export function buildPorcupineStarter(first: { readonly [name: string]: Json | undefined }): string | null {
  if (['Input', 'Call', 'Output', 'Return'].every((name) => name in first))
    return `${HEAD}
export default ({ Input, Call, Output, Return }) => {
${renderCall('Input', first.Input)}
  if (Return === '9223372036854775807N') return { ...call, start: Call, outcome: 'info' }; // math.MaxInt64
  return { ...call, start: Call, outcome: 'ok', result: Output, end: Return };
};`;
  if (first.Kind !== false || !('Value' in first && 'Id' in first)) return null;
  return `${HEAD}
export default ({ Kind, Value, Id }) => {
  if (Kind) return { type: 'ok', id: Id, result: Value };
${renderCall('Value', first.Value)}
  return { ...call, type: 'invoke', id: Id };
};`;
}

function renderCall(source: string, input: Json | undefined): string {
  const names = Object.keys(isRecord(input) ? input : {}).filter((name) => /^[a-z_]\w*$/i.test(name));
  const findName = (slot: number) => names.find((name) => guessField(name)?.slot === slot);
  const f = findName(FIELD.f) ?? findName(FIELD.type);
  const key = findName(FIELD.key);
  const example = escapeToOneLine(shortJson(input));
  return `  const call = {
    f: ${f ? `String(${source}.${f})` : "'call'"}, // a name for reports; for numbers, as in ['get', 'put'][${source}.${f ?? 'Op'}]
    key: ${key ? `${source}.${key}` : null}, // what Partition splits by, or null if the model has none
    value: ${source}, // ${example === '{}' ? 'empty: json.Marshal omits unexported fields, see the guide' : example}
  };`;
}
