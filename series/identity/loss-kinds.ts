/**
 * The kinds of anomaly that a store shows if it has only gone back to an earlier state. No other kind ever gets the
 * identity of a loss: invented, duplicated or torn data is always another bug.
 */

import type { AnomalyKindName } from '../../checker/explain/kinds.ts';

/** The answer fits an earlier state. Across a restart of every node, that alone shows a loss. */
export const SIGNS_OF_LOSS: ReadonlySet<string> = new Set<AnomalyKindName>([
  'stale-read',
  'nil-after-write',
  'newer-then-older',
  'own-write-missed',
  'read-went-back',
  'lost-update',
  'double-cas',
  'refused-cas',
  'contradicting-reads',
  'lost-increment',
  'lost-element',
  'seen-then-gone',
  'never-taken',
  'wrongly-empty',
  'skipped-elements',
  'fifo-violation',
  'lost-message',
  'lost-commit',
  'offset-conflict',
  'job-never-done',
  'two-holders',
  'lease-held-twice',
  'release-without-hold',
  'wrongly-refused',
  'token-not-higher',
  'token-given-twice',
  'id-given-twice',
  'revision-conflict',
  'reordered-changes',
  'no-order',
]);

/**
 * A loss causes these too, but so do bugs that leave the data whole: a watch may skip events after a restart, and a
 * queue may deliver again. They count as a loss only beside one at the same fault.
 */
export const SIDE_EFFECTS_OF_LOSS: ReadonlySet<string> = new Set<AnomalyKindName>([
  'still-there',
  'taken-twice',
  'job-done-twice',
  'skipped-message',
  'missing-event',
  'skipped-event',
  'reordered-event',
  'early-progress',
  'stalled-watch',
  'contradicts-revisions',
  'range-not-snapshot',
  'not-sequential',
  'no-write-fits',
  'keys-out-of-order',
  'cause-unseen',
  'dirty-write',
  'read-skew',
  'write-skew',
  'long-fork',
  'circular-dependencies',
]);
