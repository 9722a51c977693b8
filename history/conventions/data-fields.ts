/**
 * Deals with ignored fields whose names suggest an argument or an answer. Those that the model kv can judge are
 * read. The others are listed in the history's traits, so that a pass can name them.
 */

import { isDataName } from '../formats/doubts/unread-fields.ts';
import { listUnjudgedFields, type RawHistory } from '../formats/file-history.ts';
import { describeIgnoredFields } from '../formats/read-audit.ts';
import { adoptAnswerFields } from './workloads/answer-fields.ts';
import { adoptVersions } from './workloads/versions.ts';

/** Changes the operations in place. */
export function resolveDataFields(history: RawHistory, mayBeKv: boolean): RawHistory {
  const { unread, reading } = history;
  let { notes } = history;
  if (unread === undefined) return history;
  const versions = mayBeKv ? adoptVersions(unread) : [];
  const answers = mayBeKv ? adoptAnswerFields(unread) : [];
  const adopted = [...versions, ...answers].map(({ name }) => name);
  if (adopted.length > 0 && reading !== undefined) {
    const isTable = reading.syntax === 'table';
    const outdated = describeIgnoredFields(reading.ignoredFields, isTable);
    const stillIgnored = reading.ignoredFields.filter((name) => !adopted.includes(name));
    const meaning = versions.length > 0 ? 'puts expect a version, and add one to it' : 'what updates found';
    notes = [
      `${meaning}: read from ${adopted.join(' and ')}`,
      ...notes.flatMap((note) => (note === outdated ? describeIgnoredFields(stillIgnored, isTable) || [] : note)),
    ];
  }
  return listUnjudgedFields({ ...history, notes }, (name) => !adopted.includes(name) && isDataName(name));
}
