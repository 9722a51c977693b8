/**
 * The field `environment` of a stored spec: the variables needed to reproduce a simulated trial. minimize.ts fills it.
 */

import { z } from 'zod';
import { VARIABLE_NAME } from '../../world/environment.ts';

const name = z.string().regex(VARIABLE_NAME);

export const environmentSchema = z.strictObject({
  /** The inherited variables that the trial depends on. Every rerun gets these values. */
  variables: z.record(name, z.string().max(1000)),
  /** Other variables that it depends on, whose values may be secret or load code. A rerun inherits their values. */
  withheld: z.array(name).max(10_000),
  /**
   * The sizes of all other variables: "6+3" for the bytes of name and value, or "EDITOR=3" if a server's trace may
   * depend on the names. A rerun can replace them with dummy variables that take up the same memory.
   */
  blanks: z.string().max(200_000),
  /** A digest of the seed, faults and operations that the trial had. */
  scenario: z.string().max(100),
  /** The trial's trace hash. */
  trace: z.string().max(100),
  /** Whether a run with only this environment had the same trace. */
  isConfirmed: z.boolean(),
  /** Set if the search for a failure's variables was cut short: the names of those that it has not ruled out. */
  untested: z.array(name).max(10_000).optional(),
});

export type RecordedEnvironment = z.output<typeof environmentSchema>;
