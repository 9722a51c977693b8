/**
 * The last step of reading a history: normalises the operations of other tools' workloads (see workloads/) and names
 * the format. That can depend on all operations, so it happens once, after the run's files have been joined: the file
 * of a client that only reads does not show which workload it belongs to.
 */

import { isEventDialect } from '../formats/dialect/dialect.ts';
import type { RawHistory, ReadHistory } from '../formats/file-history.ts';
import { HistoryError } from '../formats/format.ts';
import { FORMATS } from '../formats/registry.ts';
import type { Operation } from '../operation.ts';
import { applyConventions } from './workloads/conventions.ts';
import { expandDrains } from './workloads/drains.ts';
import { convertKafkaToLog, isKafka } from './workloads/kafka.ts';

/** These formats share a syntax, so a file's content may not distinguish them. */
const EDN_FORMATS = /^(?:jepsen-edn|knossos-edn|porcupine-kv)$/;

/** The servers behind Porcupine's files return "" for a key that was never written. */
const fitsPorcupineKv = ({ f, outcome, result }: Operation): boolean =>
  f === 'put' || f === 'append' || (f === 'get' && (outcome !== 'ok' || result !== null));

/** Changes the operations in place. Throws HistoryError, which starts with `name`. */
export function interpretHistory(
  raw: RawHistory,
  options: { readonly format?: string; readonly model?: unknown },
  name?: string,
): ReadHistory {
  const { format: requestedFormat = 'auto', model = 'auto' } = options;
  // These two fields are working data of the reader, and are left out of the result.
  const { functions: _, unread: __, ...history } = raw;
  const { operations, reading: dialect } = history;
  try {
    const mayBeSet = typeof model === 'string' && /^auto$|\bset\b/.test(model);
    const notes = [...applyConventions(raw, mayBeSet), ...history.notes];
    const isKeyedEdn = dialect?.syntax === 'EDN' && dialect.keyed && isEventDialect(dialect);
    const detected = isKeyedEdn && operations.every(fitsPorcupineKv) ? 'porcupine-kv' : history.format;
    const format = EDN_FORMATS.test(requestedFormat) && EDN_FORMATS.test(detected) ? requestedFormat : detected;
    if (requestedFormat !== 'auto' && requestedFormat !== format)
      notes.unshift(`--format ${requestedFormat} does not fit the file, which was read as ${format}`);
    const initialUnknown = FORMATS.find((candidate) => candidate.name === format)?.initialUnknown ?? false;
    return {
      ...(isKafka(operations) ? convertKafkaToLog : expandDrains)({ ...history, notes }),
      format,
      initialUnknown,
    };
  } catch (error) {
    throw error instanceof HistoryError ? error.in(name) : error;
  }
}
