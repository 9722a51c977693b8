/** Chooses which I/O events of a long trial are stored: the kills, and the events nearest in time to its proof. */

import { diagnose } from '../../diagnosis/diagnose.ts';
import { NEAR_NS } from '../../diagnosis/focus.ts';
import { buildRecord } from '../../diagnosis/record.ts';
import { type IoEvent, sizeOfEvent } from '../../history/io-events.ts';
import type { SimulatedTrial } from '../simulated.ts';

type JudgedRecording = Pick<SimulatedTrial, 'verdict' | 'recording'>;

const STORED_BYTES_MAX = 24 * 2 ** 20;
/** Trials that pass are many, and seldom read. */
const STORED_BYTES_OF_PASS_MAX = 4 * 2 ** 20;

export function selectIoEvents(events: readonly IoEvent[], trial: JudgedRecording): readonly IoEvent[] {
  let bytesLeft = trial.verdict.outcome === 'pass' ? STORED_BYTES_OF_PASS_MAX : STORED_BYTES_MAX;
  if (events.reduce((sum, event) => sum + sizeOfEvent(event), 0) <= bytesLeft) return events;
  const times = listDecisiveTimes(trial);
  const rankOf = ({ kind, at }: IoEvent): number =>
    kind === 'kill' ? -1 : Math.min(...times.map((time) => Math.abs(time - at)));
  const ranked = events.map((event) => ({ event, rank: rankOf(event) })).sort((a, b) => a.rank - b.rank);
  const kept: IoEvent[] = [];
  for (const { event } of ranked) {
    bytesLeft -= sizeOfEvent(event);
    if (bytesLeft < 0) break;
    kept.push(event);
  }
  return kept.sort((a, b) => a.number - b.number);
}

/** The times of the proof's operations, and of the faults and heals among them or shortly before. */
function listDecisiveTimes({ verdict, recording }: JudgedRecording): number[] {
  const proofTimes = diagnose(buildRecord(recording, verdict)).moments;
  const from = Math.min(...proofTimes) - NEAR_NS;
  const to = Math.max(...proofTimes);
  const faultTimes = recording.faults.flatMap(({ startedAt, endedAt }) => [startedAt, endedAt ?? startedAt]);
  return [...proofTimes, ...faultTimes.filter((at) => at >= from && at <= to)];
}
