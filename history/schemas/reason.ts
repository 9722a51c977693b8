/** A reason in a verdict (../reasons/reason.ts). */

import { z } from 'zod';

export const reasonSchema = z.object({
  code: z.string(),
  data: z.record(z.string(), z.union([z.string(), z.number()])),
  text: z.string(),
});
