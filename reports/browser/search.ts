/** Finds operations by what a reader types: key, value, error, node, kind, "client 3" or an index like "#1734". */

import type { Operation } from '../../history/operation.ts';
import { clientNameOf, operationNounOf } from '../wording.ts';
import type { TimelineModel } from './model.ts';

/** Caches the last search, because the timeline, the table and navigation all need its results. */
let lastSearch: {
  readonly model: TimelineModel;
  readonly search: string;
  readonly hits: readonly Operation[] | null;
} | null = null;

/** Lists the operations that match every word of the search, in time order. Returns null for an empty search. */
export function findOperations(model: TimelineModel, search: string): readonly Operation[] | null {
  if (lastSearch === null || lastSearch.model !== model || lastSearch.search !== search)
    lastSearch = { model, search, hits: runSearch(model, search) };
  return lastSearch.hits;
}

function runSearch(model: TimelineModel, search: string): readonly Operation[] | null {
  // Rewrite "client 3" as "client=3", so that it stays one word.
  const tokens = search
    .trim()
    .toLowerCase()
    .replace(/client\s+(\S+)/g, 'client=$1')
    .split(/\s+/);
  const words = tokens.filter((word) => word !== '');
  if (words.length === 0) return null;
  return model.page.operations.filter((operation) => words.every((word) => matches(model, operation, word)));
}

function matches({ page }: TimelineModel, operation: Operation, word: string): boolean {
  if (word.startsWith('#')) return String(operation.index) === word.slice(1);
  if (word.startsWith('client='))
    return clientNameOf(operation.process, page.trial.notation).toLowerCase() === word.slice('client='.length);
  if (word === 'ok' || word === 'fail' || word === 'info') return operation.outcome === word;
  const texts = [operation.key, operation.f, operationNounOf(operation.f), operation.node, operation.error];
  if (texts.some((text) => text?.toLowerCase().includes(word))) return true;
  return [operation.value, operation.result].some(
    (json) => json !== null && json !== undefined && valueMatches(JSON.stringify(json).toLowerCase(), word),
  );
}

/** Numbers must match exactly, so that 12 doesn't find 3127. Text matches by substring. */
function valueMatches(json: string, word: string): boolean {
  if (!/^-?\d+$/.test(word)) return json.includes(word);
  return json.split(/[^\d-]+/).includes(word);
}
