/**
 * Finds the files from which a crash dropped a missing value. A crash nearly always drops some bytes, so a report may
 * blame a file only with this evidence. It comes from the I/O record, which only simulated servers have.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import type { WriteEvent } from '../../history/io-events.ts';
import { CLOCK_SLACK_NS } from '../../history/io-events.ts';
import { crashesNodes, dropsUnsynced } from '../../nemesis/lookup.ts';
import { diagnose, diagnoseAnomaly } from '../diagnose.ts';
import type { FaultPeriod } from '../faults/periods.ts';
import type { TrialRecord } from '../record.ts';
import { type ByteRange, isDistinctive, overlaps } from './encodings.ts';
import { createCallFinder, listWrittenValues } from './written-values.ts';

export interface DroppedCopy {
  readonly node: string;
  readonly file: string;
  /** The power cut that undid the file's write, or the crash that interrupted it. */
  readonly stop: FaultPeriod;
}

/** Leaves out a node that kept another copy, as in a log beside a lost index. */
export function findDroppedCopies(record: TrialRecord, anomaly: Anomaly | undefined): DroppedCopy[] {
  const missing = anomaly && diagnoseAnomaly(record, anomaly).missing;
  if (!missing || record.io === undefined) return [];
  const { write, read } = missing;
  const values = listWrittenValues(write, anomaly);
  if (!values.some((value) => write.key !== null || isDistinctive(value))) return [];
  const findValue = createCallFinder(write.key, values);
  const fileWrites = record.io.events.filter((event) => event.kind === 'write');
  const stops = diagnose(record)
    .periods.filter(crashesNodes)
    .filter(({ startedAt }) => startedAt >= write.invokedAt && startedAt <= (read?.completedAt ?? Infinity));
  return record.trial.nodes.flatMap((node) => {
    const stop = stops.find(({ targets }) => targets.includes(node));
    if (stop === undefined) return [];
    const until = stop.startedAt + CLOCK_SLACK_NS;
    const copies = fileWrites
      .filter((event) => event.node === node && event.at >= write.invokedAt - CLOCK_SLACK_NS && event.at <= until)
      .flatMap((event) => findValue(event.bytes).map((range) => ({ event, range })));
    if (!copies.every(({ event, range }) => wasDropped(event, range, stop))) return [];
    return [...new Set(copies.map(({ event }) => event.file))].map((file) => ({ node, file, stop }));
  });
}

function wasDropped({ end, lost, offset }: WriteEvent, range: ByteRange, stop: FaultPeriod): boolean {
  if (end === null) return true;
  if (lost === undefined || !dropsUnsynced(stop)) return false;
  return lost.ranges.some(([from, to]) => overlaps(range, { from: from - offset, to: to - offset }));
}
