/** A trial without stacks advises `ordeal repro`. The user then looks for them in that trial, and not in its rerun. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { describeMissingStacks } from '../../reports/log/stack-text.ts';
import { writeReport } from '../../trial/trial-report.ts';

/** The rerun must have had the trial's trace. Complete stacks stay, since they quote the source as it was. */
export function copyMissingStacks(database: ResultsDatabase, id: string, rerunId: string): void {
  const io = database.readIoRecord(id);
  if (io === undefined || describeMissingStacks(io) === null) return;
  const rerun = database.readIoRecord(rerunId);
  if (rerun?.total !== io.total || !rerun.events.some(({ stack }) => stack)) return;
  const rerunEvents = new Map(rerun.events.map((event) => [event.number, event]));
  const events = io.events.map((event) => {
    const { stack, wakerStack } = rerunEvents.get(event.number) ?? {};
    return { ...event, ...(stack && { stack }), ...(wakerStack && { wakerStack }) };
  });
  database.writeIoRecord(id, { ...io, events, nativeStacks: rerun.nativeStacks });
  writeReport(database, id);
}
