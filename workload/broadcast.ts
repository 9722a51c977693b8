/** Each message is sent to one node; eventually every node must have all of them. */

import { AGREE_MS, hasAll } from './in-the-end.ts';
import type { Workload } from './workload.ts';

const READ_PERCENT = 5;

export const broadcast = {
  name: 'broadcast',
  summary: 'messages told to one node; in the end every node knows them all',
  judge: hasAll('broadcast'),
  needs: ['broadcast', 'read'],
  agreesInMs: AGREE_MS,
  next: ({ draw, unique }) => (draw(100) < READ_PERCENT ? { f: 'read' } : { f: 'broadcast', value: unique('') }),
  last: () => [{ f: 'read' }],
} satisfies Workload;
