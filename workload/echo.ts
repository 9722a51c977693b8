/** Nodes must echo each request's value. */

import { isDeepStrictEqual } from 'node:util';
import type { Workload } from './workload.ts';

export const echo = {
  name: 'echo',
  summary: 'nodes echo each request back',
  needs: ['echo'],
  next: ({ client, count }) => ({ f: 'echo', value: `${client}.${count}` }),
  judge: (history) =>
    history
      .filter(({ outcome, value, result }) => outcome === 'ok' && !isDeepStrictEqual(value, result))
      .map((one) => ({
        text: `${JSON.stringify(one.value)} came back as ${JSON.stringify(one.result)}`,
        operations: [one],
      })),
} satisfies Workload;
