import { z } from 'zod';

/** Something that a pass did not test. Its sentences are stored with it, for versions that do not know the code. */
export const gapSchema = z.object({
  code: z.string(),
  text: z.string(),
  remedy: z.string(),
  /** If the code is a kind of thing, such as faults: those that were not done, each with a reason or an empty text. */
  missing: z.record(z.string(), z.string()).readonly().exactOptional(),
});

/** Stored gaps are sentences. This list beside them has their codes and remedies. */
export const codedGapsSchema = z.array(gapSchema).readonly();
