/** The detail that a world reports with a failure. The anomaly of a crash keeps it as the fact `detail`. */

import { z } from 'zod';
import { keepValidFields, someOf } from './fields.ts';

const failureDetailSchema = someOf({
  /** The node that crashed. Missing if Ordeal itself failed. */
  node: z.string(),
  code: z.number(),
  signal: z.string(),
  /** Its last lines. */
  output: z.array(z.string()),
  /** The number of the simulator's event, for a hosted node. */
  event: z.number(),
});

export const parseFailureDetail = (detail: unknown) => keepValidFields(failureDetailSchema, detail);
