/**
 * The simulator's own coverage marks, in addition to those of its nodes. A mark names a rare situation, and is counted
 * whenever a trial reaches it, which shows what the faults have really exercised.
 */

export const WORLD_MARKS = {
  'message-from-before-restart': 'a message reached a node that has been restarted since it was sent',
  'old-reply-again':
    'a duplicate of an old reply reached a node that had just started an election, won one, or repeated a request',
  'message-from-earlier-term': 'a message of an earlier term reached a node more than a second after it was sent',
  'crash-between-writes': 'a node crashed in the middle of an event, just before a disk operation',
  'crash-in-install': 'a node crashed between the disk operations that install a snapshot, or just after them',
  'crash-cut-power': 'a spontaneous crash was a power cut, which empties the page cache',
  'write-left-in-cache': 'a kill between a write and its sync left data in the page cache only',
  'write-torn': "part of a file's unsynced data survived a crash",
  'write-with-hole': 'a crash kept later sectors of an unsynced write and lost earlier ones',
  'sync-lost-in-crash': 'a node crashed with a sync under way',
  'disk-filled-up': 'a node exited because its disk was full',
  'late-request': 'a request was handled after its client had given up',
} as const;

export type WorldMark = keyof typeof WORLD_MARKS;
