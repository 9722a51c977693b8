/**
 * The last step of reading a history: normalises the operations of other tools' workloads (see workloads/) and names
 * the format. That can depend on all operations, so it happens once, after the run's files have been joined: the file
 * of a client that only reads does not show which workload it belongs to.
 */

import { isEventDialect } from '../formats/dialect/dialect.ts';
import type { RawHistory, ReadHistory } from '../formats/file-history.ts';
import { HistoryError } from '../formats/format.ts';
import { FORMATS } from '../formats/registry.ts';
import type { MutableOperation, Operation } from '../operation.ts';
import { resolveDataFields } from './data-fields.ts';
import { applyConventions } from './workloads/conventions.ts';
import { expandDrains } from './workloads/drains.ts';
import { convertKafkaToLog, isKafka } from './workloads/kafka.ts';
import { requireNoKeysInText } from './workloads/keys-in-text.ts';

/** These formats share a syntax, so a file's content may not distinguish them. */
const EDN_FORMATS = /^(?:jepsen-edn|knossos-edn|porcupine-kv)$/;

/** The servers behind Porcupine's files return "" for a key that was never written. */
const fitsPorcupineKv = ({ f, outcome, result }: Operation): boolean =>
  f === 'put' || f === 'append' || (f === 'get' && (outcome !== 'ok' || result !== null));

/** The reader takes `del` for `delete`, but users' models that were written before it did expect the file's word. */
function restoreDel(raw: RawHistory): RawHistory {
  const [spelling, ...others] = [...raw.functions].flatMap(([spelled, name]) => (name === 'delete' ? spelled : []));
  if (spelling?.toLowerCase() !== 'del' || others.length > 0) return raw;
  for (const operation of raw.operations as MutableOperation[]) if (operation.f === 'delete') operation.f = spelling;
  return { ...raw, functions: new Map(raw.functions).set(spelling, spelling) };
}

/** Changes the operations in place. Throws HistoryError, which starts with `name`. */
export function interpretHistory(
  raw: RawHistory,
  options: { readonly format?: string; readonly model?: unknown; readonly expect?: readonly string[] },
  name?: string,
): ReadHistory {
  const { format: requestedFormat = 'auto', model = 'auto' } = options;
  // These two fields are working data of the reader, and are left out of the result.
  const { functions: _, unread: __, ...history } = raw;
  const { operations, reading: dialect } = history;
  try {
    // A user's model may take such a text apart itself.
    if (typeof model === 'string') requireNoKeysInText(raw);
    const mayBeSet = typeof model === 'string' && /^auto$|\bset\b/.test(model);
    const conventionNotes = applyConventions(typeof model === 'string' ? raw : restoreDel(raw), mayBeSet);
    const isLinearizable = (options.expect ?? []).every((level) => level === 'linearizable');
    const mayBeKv = (model === 'auto' || model === 'kv') && isLinearizable;
    const resolved = resolveDataFields(raw, { mayBeKv, isUserModel: typeof model !== 'string' });
    const notes = [...conventionNotes, ...resolved.notes];
    const isKeyedEdn = dialect?.syntax === 'EDN' && dialect.keyed && isEventDialect(dialect);
    const detected = isKeyedEdn && operations.every(fitsPorcupineKv) ? 'porcupine-kv' : history.format;
    const format = EDN_FORMATS.test(requestedFormat) && EDN_FORMATS.test(detected) ? requestedFormat : detected;
    if (requestedFormat !== 'auto' && requestedFormat !== format)
      notes.unshift(`--format ${requestedFormat} does not fit the file, which was read as ${format}`);
    const initialUnknown = FORMATS.find((candidate) => candidate.name === format)?.initialUnknown ?? false;
    return {
      ...(isKafka(operations) ? convertKafkaToLog : expandDrains)({ ...history, ...resolved, notes }),
      format,
      initialUnknown,
    };
  } catch (error) {
    throw error instanceof HistoryError ? error.in(name) : error;
  }
}
