/** The crash sites (../crash-sites.ts) that the nodes of a trial came to. */

import { z } from 'zod';

export const seenSitesSchema = z.object({
  /** Those of ordinary operations, which the preflight reached. */
  routine: z.array(z.string()),
  other: z.array(z.string()),
});

export type SeenSites = z.output<typeof seenSitesSchema>;
