/** The names of the formats, in the order in which --help lists them. One reader reads them all. */

import { type Dialect, isEventDialect } from './dialect/dialect.ts';
import type { HistoryFormat } from './format.ts';

export const FORMATS: readonly HistoryFormat[] = [
  { name: 'ndjson', summary: 'one operation per line as JSON, as `ordeal export` writes it' },
  { name: 'jepsen-edn', summary: "Jepsen's history.edn: events as EDN maps or records, one per line or in one vector" },
  { name: 'jepsen-txt', summary: "Jepsen's history.txt: process, type, function and value on each line" },
  { name: 'jepsen-log', summary: "Jepsen's log: the same lines with a prefix; other lines are ignored" },
  {
    name: 'knossos-edn',
    summary: "Knossos' test histories: one vector without times; the register may hold 0 at first, not nil",
    initialUnknown: true,
  },
  { name: 'porcupine-kv', summary: "Porcupine's key-value files: EDN events with a :key" },
  { name: 'json-events', summary: "Jepsen's events as JSON: one per line, or in an array" },
  {
    name: 'table',
    summary: 'operations or events as CSV or TSV, with a header row (--columns maps unknown column names)',
  },
];

/** @param isUntimedVector whether the events stand in a vector, without times or indexes */
export function formatOf(dialect: Dialect, isUntimedVector: boolean): string {
  const { syntax } = dialect;
  if (syntax === 'table' || (syntax === 'name=value' && !isEventDialect(dialect))) return 'table';
  if (syntax === 'JSON') return isEventDialect(dialect) ? 'json-events' : 'ndjson';
  if (syntax !== 'EDN') return syntax.startsWith('log') ? 'jepsen-log' : 'jepsen-txt';
  return isUntimedVector ? 'knossos-edn' : 'jepsen-edn';
}
