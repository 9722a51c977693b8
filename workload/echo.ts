/** Nodes must echo each request's value. */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

export const echo = {
  name: 'echo',
  summary: 'nodes echo each request back',
  needs: ['echo'],
  traits: DEFAULT_TRAITS,
  next: ({ client, count }) => ({ f: 'echo', value: `${client}.${count}` }),
  model: 'echo',
} satisfies BuiltInWorkload;
