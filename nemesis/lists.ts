/**
 * The faults that users get without naming them. A new fault is in none of these lists, because one more entry changes
 * the trial of every seed that users have kept.
 */

export const DEFAULT_FAULTS = ['partition', 'kill', 'pause', 'clock'];

/** What `--faults all` means for a single trial, besides the system's own faults. */
export const ALL_FAULTS: readonly string[] = [
  'partition',
  'kill',
  'pause',
  'clock',
  'slow',
  'lossy',
  'disk',
  'membership',
  'transfer',
  'compact',
  'wipe',
  'flip',
  'chase',
  'power',
  'late-request',
  'lost-reply',
];

/** What a hunt chooses from. */
export const HUNT_FAULTS: readonly string[] = [...ALL_FAULTS, 'message-type'];

/** A hunt of servers that Ordeal starts adds these, in scenarios of their own. */
export const SERVER_HUNT_FAULTS: readonly string[] = ['clean-stop'];

/** The combinations that a nightly run tests. */
export const DEFAULT_FAULT_SETS = [
  ['partition'],
  ['kill'],
  ['pause'],
  ['clock'],
  ['slow', 'lossy'],
  ['kill', 'compact'],
  ['partition', 'transfer'],
  ['partition', 'kill', 'pause', 'clock'],
];

/** A nightly run of the built-in cluster adds these, and tests its eventually consistent workloads with the next. */
export const MEMBER_AND_DISK_FAULT_SETS = [['membership'], ['disk'], ['power'], ['wipe'], ['flip']];
export const CONVERGENCE_FAULT_SETS = [['partition', 'kill']];

/** `init` adds these to the configuration of a system whose machines Ordeal controls. */
export const MACHINE_FAULTS = ['power', 'disk', 'clock'];
