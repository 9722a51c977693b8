/** Clients request IDs; no ID may be issued twice. */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

export const uniqueIds = {
  name: 'unique-ids',
  summary: 'ids that must be unique',
  model: 'unique-ids',
  needs: ['generate'],
  // The check stays fast however many clients run at once.
  traits: { ...DEFAULT_TRAITS, allowsManyClients: true },
  next: () => ({ f: 'generate' }),
} satisfies BuiltInWorkload;
