/**
 * Maelstrom's history.edn can lack the answers of a kafka run's final polls, although the history.txt that it wrote
 * with it has them.
 */

import type { ReadHistory } from '../formats/file-history.ts';
import { HistoryError } from '../formats/format.ts';
import { readHistory } from './read-history.ts';
import { UNRECORDED } from './workloads/kafka.ts';

const lacksAnswers = ({ operations }: ReadHistory): boolean => operations.some(({ error }) => error === UNRECORDED);
const sendsOf = ({ operations }: ReadHistory): string =>
  JSON.stringify(
    operations.flatMap(({ f, key, value, result, outcome }) => (f === 'send' ? [key, value, result, outcome] : [])),
  );

/** The history.txt beside the file if it is the same run and has the missing answers, or else the history as it is. */
export async function withWholePolls(path: string, history: ReadHistory): Promise<ReadHistory> {
  if (!/(?:^|\/)history\.edn$/.test(path) || history.fileOf || !lacksAnswers(history)) return history;
  try {
    const text = await readHistory(path.replace(/edn$/, 'txt'));
    if (lacksAnswers(text) || sendsOf(text) !== sendsOf(history)) return history;
    const note = 'the file lacks the answers of some polls, so history.txt, which has them, was read instead';
    return { ...text, notes: [note, ...text.notes], fileOf: () => 'history.txt' };
  } catch (error) {
    if (error instanceof HistoryError) return history;
    throw error;
  }
}
