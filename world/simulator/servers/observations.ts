/**
 * Records for facts that only the tracer can observe: that a server has read its wall clock while a fault had shifted
 * it, that it left processes behind when it exited (both in tracer/observations.c), and the wait status of a process
 * that ended while it closed (tracer/signals/closing.c).
 */

import type { StepRecord } from '../programs/records.ts';
import { OBSERVATIONS } from '../protocol/enums.ts';

export const decodeObservation = ({ subject, kind }: StepRecord) =>
  subject === 'observation' ? OBSERVATIONS[kind] : undefined;

/** While the clock is shifted, the tracer reports the next reading after each such record. */
export const encodeClockShift = (isShifted: boolean): StepRecord => ({
  subject: 'observation',
  kind: 0,
  values: [Number(isShifted)],
});
