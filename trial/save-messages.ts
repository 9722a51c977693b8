/**
 * During a trial on real processes, the messages between nodes go to a journal file. Afterwards this copies into the
 * results database those that are closest in time to what the report's diagrams show.
 */

import type { Verdict } from '../checker/verdict.ts';
import { diagnose } from '../diagnosis/diagnose.ts';
import { MESSAGES_MAX } from '../diagnosis/focus.ts';
import { buildRecord } from '../diagnosis/record.ts';
import { keepLowestRanked } from '../history/lists.ts';
import type { Operation } from '../history/operation.ts';
import { emptyBatch } from '../history/store/batch.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { maskData } from '../runtime/secrets/mask.ts';
import { takeJournal } from '../world/processes/network/messages/journal.ts';

/** How many messages are kept of a trial without a violation. */
const SAMPLE_SIZE = 1000;

export function saveMessages(
  database: ResultsDatabase,
  id: string,
  directory: string,
  operations: readonly Operation[],
  verdict: Verdict,
): void {
  try {
    const messages = takeJournal(directory, (lines) => {
      const recording = { operations, faults: database.readFaults(id), nodeEvents: database.readNodeEvents(id) };
      const { moments } = diagnose(buildRecord(recording, verdict));
      const max = verdict.outcome === 'violation' ? MESSAGES_MAX : SAMPLE_SIZE;
      return keepLowestRanked(lines, max, ({ sentAt }) =>
        Math.min(...moments.map((moment) => Math.abs(moment - sentAt))),
      );
    });
    const masked = maskData(messages);
    if (masked.length > 0) database.writeBatch(id, { ...emptyBatch(), messages: masked });
  } catch (error) {
    // The verdict is stored, and the report can do without messages.
    console.warn(`ordeal: the messages of trial ${id} could not be stored: ${(error as Error).message}`);
  }
}
