/** Tells a store that may only have been late from one that contradicted itself. */

import { isAbsence } from '../../checker/absence.ts';
import type { Anomaly } from '../../checker/verdict.ts';

/** Whether more time might have avoided this anomaly. */
export const isMissedDeadline = (anomaly: Anomaly): boolean => anomaly.violation === 'liveness' || isAbsence(anomaly);
