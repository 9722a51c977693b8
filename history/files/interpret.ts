/**
 * Decides whether a history is read literally, and finishes it once the files of its run have been joined. Only the
 * built-in models ask for history/conventions/.
 */

import type { OperationColumns } from '../columns.ts';
import { createBuiltInRules, type RunRules } from '../conventions/built-in-rules.ts';
import { parseColumns } from '../formats/dialect/columns.ts';
import { isEventDialect } from '../formats/dialect/dialect.ts';
import { requireNoUnknownWords } from '../formats/doubts/unknown-words.ts';
import { listUnjudgedFields, type RawHistory, type ReadHistoryAs } from '../formats/file-history.ts';
import { HistoryError, type ParserOptions } from '../formats/format.ts';
import { LITERAL_RULES } from '../formats/literal.ts';
import { FORMATS } from '../formats/registry.ts';

/** These formats share a syntax, so a file's content may not distinguish them. */
const EDN_FORMATS = /^(?:jepsen-edn|knossos-edn|porcupine-kv)$/;

/** The servers behind Porcupine's files return "" for a key that was never written, and nothing else. */
const fitsPorcupineKv = ({ functions, answers, reading }: RawHistory): boolean =>
  functions.values().every((f) => f === 'get' || f === 'put' || f === 'append') &&
  !(['nil', 'missing key', 'not-found word'] as const).some((kind) => answers?.has(kind)) &&
  (reading?.fields.found ?? reading?.fields.absent) === undefined;

/** A built-in model is given by its name. */
export const chooseRules = (model: unknown = 'auto'): RunRules =>
  typeof model === 'string'
    ? createBuiltInRules(model)
    : { ...LITERAL_RULES, finishRun: (run) => listUnjudgedFields(run) };

/** Changes the operations in place. Throws HistoryError, which starts with `name`. */
export function interpretHistory(
  raw: RawHistory,
  options: ParserOptions & { readonly format?: string; readonly model?: unknown; readonly expect?: readonly string[] },
  name?: string,
): ReadHistoryAs<OperationColumns> {
  const { format: requestedFormat = 'auto', model, expect = [] } = options;
  const { reading: dialect } = raw;
  try {
    if (raw.unread !== undefined) requireNoUnknownWords(raw.unread, parseColumns(options.columns));
    // These fields are working data of the reader, and are left out of the result.
    const { functions, unread, answers, echoes, clearedBlanks, ...history } = chooseRules(model).finishRun(raw, expect);
    const notes = [...history.notes];
    const isKeyedEdn = dialect?.syntax === 'EDN' && dialect.keyed && isEventDialect(dialect);
    const detected = isKeyedEdn && fitsPorcupineKv(raw) ? 'porcupine-kv' : history.format;
    const format = EDN_FORMATS.test(requestedFormat) && EDN_FORMATS.test(detected) ? requestedFormat : detected;
    if (requestedFormat !== 'auto' && requestedFormat !== format)
      notes.unshift(`--format ${requestedFormat} does not fit the file, which was read as ${format}`);
    const initialUnknown = FORMATS.find((candidate) => candidate.name === format)?.initialUnknown ?? false;
    return { ...history, operations: history.operations.refresh(), notes, format, initialUnknown };
  } catch (error) {
    throw error instanceof HistoryError ? error.in(name) : error;
  }
}
