/** What a stored trial says about the environment of its simulated programs. */

import { z } from 'zod';
import { VARIABLE_NAME } from '../../world/environment.ts';

const name = z.string().regex(VARIABLE_NAME);

export const environmentSchema = z.strictObject({
  /** The inherited variables that the trial depends on. Every rerun gets these values. */
  variables: z.record(name, z.string().max(1000)),
  /** It depends on these too, but they may hold secrets or name code. A rerun inherits them. */
  withheld: z.array(name).max(10_000),
  /** The bytes of all other names and values, as "6+3", or for servers "EDITOR=3". Blanks take up the same memory. */
  blanks: z.string().max(200_000),
  /** A digest of the seed, faults and operations that the trial had. */
  scenario: z.string().max(100),
  /** Its trace hash. */
  trace: z.string().max(100),
  /** Whether a run with only this environment had the same trace. */
  isConfirmed: z.boolean(),
});

export type RecordedEnvironment = z.output<typeof environmentSchema>;
