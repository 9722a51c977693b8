/**
 * What a fault does. Trials, hunts and reports decide by these traits and never by a fault's name, so a new fault needs
 * no change outside this folder. lookup.ts finds the traits of a scheduled or recorded fault.
 */

export interface FaultTraits {
  /** The state of its targets for as long as it lasts. */
  readonly processes: 'crashed' | 'frozen' | null;
  /** Its targets get SIGTERM and end by themselves, so their code for closing runs. They then count as 'crashed'. */
  readonly letsClose: boolean;
  /** What happens on its links. All messages are 'blocked', random ones 'lost', and those of one type 'filtered'. */
  readonly messages: 'blocked' | 'delayed' | 'lost' | 'filtered' | null;
  /** What happens to its targets' files. With 'failing', calls on them are slow or return errors. */
  readonly files: 'unsynced-lost' | 'failing' | 'corrupted' | 'erased' | 'compacted' | null;
  /** The cluster is 'resized' for a while, or a member may be lost for good and 'replaced'. */
  readonly members: 'resized' | 'replaced' | null;
  readonly shiftsClocks: boolean;
  /** It asks the leader to hand over to another node. */
  readonly handsOver: boolean;
  /** It is a series of other faults, which its record lists (history/strikes.ts). */
  readonly strikesRepeatedly: boolean;
  /**
   * Whom a hunt may aim it at: any set of nodes, one node, or only the targets that it draws. With 'follows-cluster' it
   * finds its nodes while it runs, so not even a rerun can choose them.
   */
  readonly targeting: 'any-nodes' | 'one-node' | 'drawn' | 'follows-cluster';
  /** Needed if `processes` is set. Reports describe other faults by their name and summary. */
  readonly words: StopWords | null;
}

/** How reports speak of a fault that stops nodes. */
export interface StopWords {
  /** As in "the power cut of n1". */
  readonly noun: string;
  /** The steps of a script, as in "cut the power of n1" and "restart n1". */
  readonly begin: string;
  readonly end: string;
  /** As in "n1 lost power". */
  readonly happened: string;
  /** Marks the node in a picture. */
  readonly label: string;
}

/** The base of each fault's traits, and all that is known of a user's custom fault. */
export const NO_TRAITS: FaultTraits = {
  processes: null,
  letsClose: false,
  messages: null,
  files: null,
  members: null,
  shiftsClocks: false,
  handsOver: false,
  strikesRepeatedly: false,
  targeting: 'drawn',
  words: null,
};

/**
 * By name, in the order of the registry. They are kept apart from the faults, so that describing a history loads no
 * fault and no schema.
 */
export const BUILT_IN_TRAITS = {
  partition: { ...NO_TRAITS, messages: 'blocked', targeting: 'one-node' },
  kill: {
    ...NO_TRAITS,
    processes: 'crashed',
    targeting: 'any-nodes',
    words: { noun: 'kill', begin: 'kill', end: 'restart', happened: 'was killed', label: 'killed' },
  },
  pause: {
    ...NO_TRAITS,
    processes: 'frozen',
    targeting: 'any-nodes',
    words: { noun: 'pause', begin: 'pause', end: 'resume', happened: 'was paused', label: 'paused' },
  },
  clock: { ...NO_TRAITS, shiftsClocks: true, targeting: 'one-node' },
  slow: { ...NO_TRAITS, messages: 'delayed' },
  lossy: { ...NO_TRAITS, messages: 'lost' },
  disk: { ...NO_TRAITS, files: 'failing', targeting: 'one-node' },
  membership: { ...NO_TRAITS, members: 'resized', targeting: 'follows-cluster' },
  transfer: { ...NO_TRAITS, handsOver: true, targeting: 'follows-cluster' },
  compact: { ...NO_TRAITS, files: 'compacted', targeting: 'one-node' },
  wipe: { ...NO_TRAITS, files: 'erased', members: 'replaced' },
  flip: { ...NO_TRAITS, files: 'corrupted', members: 'replaced' },
  chase: { ...NO_TRAITS, strikesRepeatedly: true, targeting: 'follows-cluster' },
  'message-type': { ...NO_TRAITS, messages: 'filtered', targeting: 'follows-cluster' },
  power: {
    ...NO_TRAITS,
    processes: 'crashed',
    files: 'unsynced-lost',
    targeting: 'any-nodes',
    words: { noun: 'power cut', begin: 'cut the power of', end: 'restart', happened: 'lost power', label: 'power cut' },
  },
  'late-request': NO_TRAITS,
  'lost-reply': NO_TRAITS,
  'clean-stop': {
    ...NO_TRAITS,
    processes: 'crashed',
    letsClose: true,
    targeting: 'any-nodes',
    words: {
      noun: 'clean stop',
      begin: 'send SIGTERM to',
      end: 'restart',
      happened: 'was stopped cleanly',
      label: 'clean stop',
    },
  },
} satisfies Record<string, FaultTraits>;

/** For a restart that is no fault of its own, such as the one after a disk error. */
export const RESTART_TRAITS: FaultTraits = {
  ...NO_TRAITS,
  processes: 'crashed',
  words: { noun: 'restart', begin: 'kill', end: 'restart', happened: 'was restarted by Ordeal', label: 'killed' },
};

/** For the time from SIGTERM to a kill that came before the node had closed. */
export const UNFINISHED_STOP_TRAITS: FaultTraits = {
  ...NO_TRAITS,
  letsClose: true,
  words: { noun: 'unfinished stop', begin: 'send SIGTERM to', end: 'kill', happened: 'got SIGTERM', label: 'SIGTERM' },
};
