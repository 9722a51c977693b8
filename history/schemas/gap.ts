import { z } from 'zod';

/** Something that a pass did not test. Its sentences are stored with it, for versions that do not know the code. */
export const gapSchema = z.object({ code: z.string(), text: z.string(), remedy: z.string() });

/** Stored gaps are sentences. This list beside them has their codes and remedies. */
export const codedGapsSchema = z.array(gapSchema).readonly();
