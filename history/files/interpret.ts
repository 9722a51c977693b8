/**
 * Decides what the operations of a run mean. That can depend on all of them, so it happens once, after the run's files
 * have been joined: the file of a client that only reads does not show which workload it belongs to.
 */

import { isOfEvents } from '../formats/dialect/dialect.ts';
import type { ReadHistory, Recorded } from '../formats/file-history.ts';
import { HistoryError } from '../formats/format.ts';
import { FORMATS } from '../formats/registry.ts';
import type { Operation } from '../operation.ts';
import { followConventions } from './workloads/conventions.ts';
import { expandDrains } from './workloads/drains.ts';
import { isKafka, kafkaAsLog } from './workloads/kafka.ts';

/** These formats share a syntax, so a file's content may not distinguish them. */
const ALIKE = /^(?:jepsen-edn|knossos-edn|porcupine-kv)$/;

/** The servers behind Porcupine's files return "" for a key that was never written. */
const isOfPorcupine = ({ f, outcome, result }: Operation): boolean =>
  f === 'put' || f === 'append' || (f === 'get' && (outcome !== 'ok' || result !== null));

/** Changes the operations in place. Throws HistoryError, which starts with `name`. */
export function interpret(
  recorded: Recorded,
  asked: { readonly format?: string; readonly model?: unknown },
  name?: string,
): ReadHistory {
  const { format: wanted = 'auto', model = 'auto' } = asked;
  const { functions: _, unread: __, ...history } = recorded;
  const { operations, reading } = history;
  try {
    const notes = [
      ...followConventions(recorded, typeof model === 'string' && /^auto$|\bset\b/.test(model)),
      ...history.notes,
    ];
    const isKeyedEdn = reading?.syntax === 'EDN' && reading.keyed && isOfEvents(reading);
    const found = isKeyedEdn && operations.every(isOfPorcupine) ? 'porcupine-kv' : history.format;
    const format = ALIKE.test(wanted) && ALIKE.test(found) ? wanted : found;
    if (wanted !== 'auto' && wanted !== format)
      notes.unshift(`--format ${wanted} does not fit the file, which was read as ${format}`);
    const initialUnknown = FORMATS.find((one) => one.name === format)?.initialUnknown ?? false;
    return { ...(isKafka(operations) ? kafkaAsLog : expandDrains)({ ...history, notes }), format, initialUnknown };
  } catch (error) {
    throw error instanceof HistoryError ? error.in(name) : error;
  }
}
