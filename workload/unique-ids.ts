/** Clients request IDs; no ID may be issued twice. */

import type { Workload } from './workload.ts';

export const uniqueIds = {
  name: 'unique-ids',
  summary: 'ids that must be unique',
  model: 'unique-ids',
  needs: ['generate'],
  next: () => ({ f: 'generate' }),
} satisfies Workload;
