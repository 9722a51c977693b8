/** The records of supervisor/observations.c. */

import type { StepRecord } from '../programs/records.ts';
import { OBSERVATIONS } from '../protocol/enums.ts';

export const observationIn = ({ subject, kind }: StepRecord) =>
  subject === 'observation' ? OBSERVATIONS[kind] : undefined;

export const shiftRecord = (isShifted: boolean): StepRecord => ({
  subject: 'observation',
  kind: 0,
  values: [Number(isShifted)],
});
