/** Tells the reader of a violation which calls the simulator had refused. */

import { namesRefusedCall, type Reason } from '../../../history/reasons/reason.ts';
import { capitalize } from '../../wording.ts';

export const describeRefusedCalls = (reasons: readonly Reason[]): string[] =>
  reasons.filter(namesRefusedCall).map(({ text }) => `${capitalize(text)}.`);
