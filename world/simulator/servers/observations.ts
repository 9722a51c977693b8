/**
 * Records for two facts that only the tracer can observe (tracer/observations.c): that a server has read its wall clock
 * while a fault had shifted it, and that it left processes behind when it exited.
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
