/**
 * Recognises a client that does not parse what it reads, and so returns "1" for 1. The preflight finds that only in
 * plain reads. This looks at every answer that declares a value, under any model.
 */

import { formatClientCall } from '../../checker/explain/client-call.ts';
import { shortJson } from '../../checker/models/history-model.ts';
import { attachTraits } from '../../history/declarations/built-in.ts';
import { listReads, listWrites } from '../../history/declarations/keys-and-values.ts';
import { actsOn } from '../../history/declarations/questions.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import { type KnownWorkload, resolveOperations } from '../../workload/registry.ts';

/** A read of a list or a set shows the items that were written one by one. */
const listItems = (value: Json): Json[] => (Array.isArray(value) ? value.flatMap(listItems) : [value]);

/**
 * An operation that has once returned a parsed value has a working client. If it returns a text at another time, the
 * store has changed the value, and that is left to the checker.
 */
export function findUnparsedValue(
  recorded: readonly Operation[],
  workload: Pick<KnownWorkload, 'operations' | 'model'>,
): Reason | null {
  const ownTraits = resolveOperations(workload);
  const operations = recorded.map((operation) => attachTraits(operation, ownTraits));
  const written = operations
    // What is appended to a text becomes text.
    .filter((operation) => !actsOn(operation, 'text'))
    .flatMap(listWrites)
    .flatMap(([, value]) => [value, ...listItems(value)]);
  const texts = new Set(written.filter((value) => typeof value === 'string'));
  const unparsedForms = new Set<Json>(
    written.filter((value) => typeof value !== 'string').map((value) => JSON.stringify(value)),
  ).difference(texts);
  const parsing = new Set<string>();
  const suspects = new Map<string, { readonly operation: Operation; readonly text: Json }>();
  for (const operation of operations) {
    const values = listReads(operation).flatMap(([, value]) => listItems(value));
    const text = values.find((value) => unparsedForms.has(value));
    if (text !== undefined) suspects.getOrInsert(operation.f, { operation, text });
    else if (values.some((value) => value !== null && typeof value !== 'string')) parsing.add(operation.f);
  }
  const first = suspects.values().find(({ operation }) => !parsing.has(operation.f));
  if (first === undefined) return null;
  return because('value-unparsed', { call: formatClientCall(first.operation), answer: shortJson(first.text) });
}
