/** Each element must leave its queue once and in order. The queues are drained at the end to reveal lost elements. */

import { type BuiltInWorkload, DEFAULT_TRAITS } from './traits.ts';

/** Dequeue more often than enqueue, so that queues stay short and losses show quickly. */
const DEQUEUE_PERCENT = 55;

export const queue = {
  name: 'queue',
  summary: 'enqueues and dequeues of unique elements on short-lived FIFO queues; for a broker, --expect at-least-once',
  model: 'queue',
  needs: ['enqueue', 'dequeue'],
  traits: DEFAULT_TRAITS,
  next({ draw, key: drawKey, unique }) {
    const key = drawKey();
    return draw(100) < DEQUEUE_PERCENT ? { f: 'dequeue', key } : { f: 'enqueue', key, value: unique(key) };
  },
  // After all faults are healed, each of these is repeated until its queue is empty.
  last: (keys) => keys.map((key) => ({ f: 'dequeue', key })),
} satisfies BuiltInWorkload;
