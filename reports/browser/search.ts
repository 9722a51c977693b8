/** Finds operations by what a reader types: key, value, error, node, kind, "client 3" or an index like "#1734". */

import { isAboutKey } from '../../history/declarations/keys-and-values.ts';
import type { Operation } from '../../history/operation.ts';
import { clientNameOf, operationNounOf } from '../wording.ts';
import type { TimelineModel } from './model.ts';

interface Filter {
  readonly search: string;
  readonly key: string | null;
}

/** Caches the last search, because the timeline, the table and navigation all need its results. */
let last: (Filter & { readonly model: TimelineModel; readonly hits: readonly Operation[] }) | null = null;

/** Lists the operations that are about the chosen key and match every word of the search, in time order. */
export function findOperations(model: TimelineModel, { search, key }: Filter): readonly Operation[] {
  if (last?.model !== model || last.search !== search || last.key !== key)
    last = { model, search, key, hits: runSearch(model, { search, key }) };
  return last.hits;
}

export const isSearching = ({ search }: Filter): boolean => search.trim() !== '';

function runSearch(model: TimelineModel, { search, key }: Filter): readonly Operation[] {
  // Rewrite "client 3" as "client=3", so that it stays one word.
  const tokens = search
    .trim()
    .toLowerCase()
    .replace(/client\s+(\S+)/g, 'client=$1')
    .split(/\s+/);
  const words = tokens.filter((word) => word !== '');
  return model.page.operations.filter(
    (operation) =>
      (key === null || isAboutKey(operation, key)) && words.every((word) => matches(model, operation, word)),
  );
}

function matches({ page }: TimelineModel, operation: Operation, word: string): boolean {
  if (word.startsWith('#')) return String(operation.index) === word.slice(1);
  if (word.startsWith('client='))
    return clientNameOf(operation.process, page.trial.notation).toLowerCase() === word.slice('client='.length);
  if (word === 'ok' || word === 'fail' || word === 'info') return operation.outcome === word;
  const texts = [operation.key, operation.f, operationNounOf(operation.f), operation.node, operation.error];
  const values = [operation.value, operation.result].filter((json) => json != null);
  return [...texts, ...values.map((json) => JSON.stringify(json))].some(
    (text) => text !== null && contains(text.toLowerCase(), word),
  );
}

/** A number matches only as a whole, so that 12 finds neither 3127 nor -12, and k1 does not find k10. */
function contains(text: string, word: string): boolean {
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1)) {
    const isCutBefore = /^\d/.test(word) && /[\d-]/.test(text.charAt(at - 1));
    const isCutAfter = /\d$/.test(word) && /\d/.test(text.charAt(at + word.length));
    if (!isCutBefore && !isCutAfter) return true;
  }
  return false;
}
