/** Moves the messages that a report needs from the journal of a trial on processes to the store. */

import type { Verdict } from '../checker/verdict.ts';
import type { Operation } from '../history/operation.ts';
import { emptyBatch } from '../history/store/batch.ts';
import type { Store } from '../history/store/store.ts';
import { diagramMoments } from '../reports/trial/messages/focus.ts';
import { MESSAGES_MAX, nearest } from '../reports/trial/page-data/selection.ts';
import { trialOfHistory } from '../reports/trial/trial-data.ts';
import { takeJournal } from '../world/processes/network/messages/journal.ts';
import { EnvironmentMask } from './environment/masking.ts';

/** Enough for a trial without a violation. */
const SAMPLE = 1000;

export function keepMessages(
  store: Store,
  id: string,
  directory: string,
  operations: readonly Operation[],
  verdict: Verdict,
): void {
  try {
    const messages = takeJournal(directory, (lines) => {
      const history = trialOfHistory(id, operations, verdict, {}, []);
      const moments = diagramMoments({
        ...history,
        faults: store.readFaults(id),
        nodeEvents: store.readNodeEvents(id),
      });
      const max = verdict.outcome === 'violation' ? MESSAGES_MAX : SAMPLE;
      return nearest(lines, max, ({ sentAt }) => Math.min(...moments.map((moment) => Math.abs(moment - sentAt))));
    });
    const mask = new EnvironmentMask();
    const masked = messages.map((message) => ({ ...message, detail: mask.inData(message.detail) }));
    if (masked.length > 0) store.writeBatch(id, { ...emptyBatch(), messages: masked });
  } catch {
    // The verdict is stored, and the report can do without messages.
  }
}
