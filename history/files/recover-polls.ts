/**
 * Maelstrom's history.edn can lack the results of a kafka run's final polls, although the history.txt beside it has
 * them. In that case, this reads history.txt instead.
 */

import { RESULT_NOT_RECORDED } from '../conventions/workloads/kafka.ts';
import type { ReadHistory } from '../formats/file-history.ts';
import { HistoryError } from '../formats/format.ts';
import { readHistory } from './read-history.ts';

const lacksPollResults = ({ operations }: ReadHistory): boolean =>
  operations.some(({ error }) => error === RESULT_NOT_RECORDED);
const serialiseSends = ({ operations }: ReadHistory): string =>
  JSON.stringify(
    operations.flatMap(({ f, key, value, result, outcome }) => (f === 'send' ? [key, value, result, outcome] : [])),
  );

/** The history.txt beside the file if it is the same run and has the missing answers, or else the history as it is. */
export async function recoverPollResults(path: string, history: ReadHistory): Promise<ReadHistory> {
  const wasJoinedFromSeveralFiles = history.fileOf !== undefined;
  if (!/(?:^|\/)history\.edn$/.test(path) || wasJoinedFromSeveralFiles || !lacksPollResults(history)) return history;
  try {
    const fromTxt = await readHistory(path.replace(/edn$/, 'txt'));
    if (lacksPollResults(fromTxt) || serialiseSends(fromTxt) !== serialiseSends(history)) return history;
    const note = 'the file lacks the answers of some polls, so history.txt, which has them, was read instead';
    return { ...fromTxt, notes: [note, ...fromTxt.notes], fileOf: () => 'history.txt' };
  } catch (error) {
    if (error instanceof HistoryError) return history;
    throw error;
  }
}
