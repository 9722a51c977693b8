/**
 * A case is a store whose truth is known, the way a user has described it, and a command. Each list begins with its
 * simplest entry.
 *
 * To add a flaw, mistake or command, name it here, and build it in store/, descriptions/ or command-line.ts. Keep a
 * shrunk case that found a bug in found-cases/, because a seed draws another case whenever a list changes.
 */

import type { WorldName } from '../../world/name.ts';

export const WORKLOADS = [
  'register',
  'set',
  'counter',
  'queue',
  'log',
  'kv',
  'g-set',
  'unique-ids',
  'list-append',
  'lease',
  'watch',
  'scan',
] as const;
export type Workload = (typeof WORKLOADS)[number];

/**
 * A supervisor starts the server in a new session; the server detaches a worker; the other nodes exit when the primary
 * is away; a watchdog connects often while a timer sends it signals (descriptions/watchdog.py, which needs python3).
 */
export const PROCESS_QUIRKS = ['supervised', 'detaches-worker', 'needs-primary', 'has-watchdog'] as const;

/**
 * Only for simulated servers. One kind works only on a host with its own name, and the user asks for namespaces in the
 * command or the spec. The other talks over UDP sockets that it connects before its peers have bound their ports.
 */
export const NETWORK_QUIRKS = ['needs-own-host', 'connects-udp'] as const;

/**
 * What a lease has: tokens and a stated hold time, only one of them, or `neither`. `unnamed` has only tokens, and is
 * hunted without a workload, so that Ordeal cannot tell it from a lock.
 */
export const LEASES = ['timed', 'tokenless', 'untimed', 'neither', 'unnamed'] as const;
export const HOLD_MS = 200;

/** These need long keys and values. A store that fills up refuses all further changes. */
export const SIZE_QUIRKS = [
  'limits-sizes',
  'fills-up',
  'compares-numbers',
  'returns-previous',
  'limits-answers',
] as const;
const STEADY_SIZE_FLAWS = [
  'hides-long-values',
  'miscompares-long-values',
  'fails-after-many-keys',
  'hangs-on-long-deletes',
] as const;
export const SIZE_FLAWS = ['loses-long-keys', 'hides-one-length', 'hangs-at-one-length', ...STEADY_SIZE_FLAWS] as const;

/** These show every time, and no system file excuses them. steady-flaws.ts sets them up. */
export const STEADY_FLAWS = [
  ...STEADY_SIZE_FLAWS,
  'scans-too-little',
  'repeats-events',
  'watch-includes-end',
  'followers-hide-old-keys',
  'recovers-slowly-once',
  'never-fails-over',
  'leaves-hole-in-log',
  'aborts-long-after-disk-error',
  'writes-need-all-nodes',
  'hangs-after-one-restart',
  'hangs-while-closing',
  'hangs-with-port-closed',
] as const;
export type SteadyFlaw = (typeof STEADY_FLAWS)[number];

/**
 * How a user's own workload is judged: by a built-in model, or by a judge with more or less right declarations. The
 * last declares nothing, and gives its scan the name of one of Ordeal's other operations.
 */
export const OWN_WORKLOADS = ['built-in-model', 'declared', 'misdeclared', 'undeclared', 'borrows-name'] as const;
const BORROWED_NAMES = ['peek', 'top', 'pop', 'insert', 'contains', 'send'];

/** Ways in which a correct store is awkward. */
export const QUIRKS = [
  'slow',
  'busy',
  'drops-replies',
  'only-primary-serves',
  'starts-late',
  'plain-text',
  'independent',
  'changes-role',
  'refuses-streams-late',
  'watch-takes-callback',
  ...SIZE_QUIRKS,
  ...PROCESS_QUIRKS,
  ...NETWORK_QUIRKS,
] as const;
export type Quirk = (typeof QUIRKS)[number];

/** What a Maelstrom program relies on. Linux provides all of it, and so must the simulator. */
export const HABITS = ['launched', 'pool', 'short-ticks', 'signals', 'cache'] as const;
export type Habit = (typeof HABITS)[number];

/** What a Maelstrom program does only in the simulator. This stands for a mistake of the simulator's own. */
export const WHEN_SIMULATED = ['silent', 'exits'] as const;

/** How a server writes diagnostic output to its directory. */
export const DIAGNOSTICS = ['unsynced', 'synced-at-start', 'synced'] as const;

/** How a server writes a file that it needs after a power cut. With the flaw `skips-syncs`, it is never synced. */
export const DATA_FILES = ['written', 'mapped'] as const;

export const FLAWS = [
  'loses',
  'duplicates',
  'stale',
  'invents',
  'garbage',
  'garbage-once',
  'forgets-on-restart',
  'hides-on-restart',
  'forgets-on-stop',
  'refuses-everything',
  'ignores-deletes',
  'keeps-exiting',
  'grants-all',
  'skips-syncs',
  'aborts-in-checkpoint',
  'forgets-in-checkpoint',
  'aborts-on-stop',
  'throws-on-stop',
  'aborts-when-removed',
  'renumbers-events',
  ...new Set([...SIZE_FLAWS, ...STEADY_FLAWS]),
] as const;
export type Flaw = (typeof FLAWS)[number];

/** `hooks` is a system file for a cluster that is already running. */
export const DESCRIPTIONS = ['defineNode', 'hooks', 'javascript', 'yaml', 'maelstrom'] as const;
export type Description = (typeof DESCRIPTIONS)[number];

/**
 * How YAML forms the cluster: from lists of members, from files, with a join step, or with commands that change the
 * members.
 */
export const CLUSTERS = ['listed', 'configured', 'joined', 'changing'] as const;
export type Cluster = (typeof CLUSTERS)[number];

/** What holds the state of the user's own model. */
export const MODEL_STATES = ['list', 'map', 'set', 'nested-map'] as const;

/** How an invariant says that it is broken. */
export const INVARIANT_STYLES = ['text', 'and', 'boolean', 'list', 'error'] as const;

const WITH_CLIENT: readonly Description[] = ['hooks', 'javascript', 'yaml'];

/** A user's mistakes, each with the descriptions in which it can be made. */
export const MISTAKES = {
  'empty-config': DESCRIPTIONS,
  'two-configs': DESCRIPTIONS,
  'misspelt-field': ['defineNode', ...WITH_CLIENT],
  'missing-program': ['javascript', 'yaml', 'maelstrom'],
  'wrong-port': ['javascript', 'yaml'],
  'peers-use-udp': ['javascript', 'yaml'],
  'peers-learn-addresses': ['javascript', 'yaml'],
  'peers-connect-udp-early': ['javascript', 'yaml'],
  'data-elsewhere': ['javascript', 'yaml'],
  'client-does-not-parse': WITH_CLIENT,
  'client-returns-nothing': WITH_CLIENT,
  'client-wraps-result': WITH_CLIENT,
  'client-returns-false': WITH_CLIENT,
  'client-throws': WITH_CLIENT,
  'client-has-typo': ['hooks', 'javascript'],
  'client-falls-out-of-step': ['javascript', 'yaml'],
  'model-throws': DESCRIPTIONS,
  'model-is-async': DESCRIPTIONS,
  'model-returns-boolean': DESCRIPTIONS,
  'model-returns-null': DESCRIPTIONS,
  'model-returns-pair': DESCRIPTIONS,
  'model-forgets-timeouts': DESCRIPTIONS,
  'model-changes-its-state': DESCRIPTIONS,
  'model-hides-its-state': DESCRIPTIONS,
  'hooks-do-nothing': ['hooks'],
  'hooks-throw': ['hooks'],
  'hooks-never-heal': ['hooks'],
  'hooks-hit-first-node': ['hooks'],
  'unknown-placeholder': ['yaml'],
  'wrong-status-path': ['yaml'],
  'placeholder-in-script': ['yaml'],
  'members-written-out': ['yaml'],
  'join-fails': ['yaml'],
  'admin-cannot-add': ['yaml'],
  'admin-cannot-remove': ['yaml'],
  'member-must-return-empty': ['yaml'],
  'disk-gets-text': ['defineNode'],
  'disk-gets-object': ['defineNode'],
  'timer-arguments-swapped': ['defineNode'],
  'invariant-throws': ['defineNode'],
  'invariant-among-handlers': ['defineNode'],
  'invariant-gets-no-state': ['defineNode'],
} as const satisfies { readonly [name: string]: readonly Description[] };
export type Mistake = keyof typeof MISTAKES;

/** The kind of cluster in which a mistake is made. */
export const CLUSTER_OF: { readonly [mistake in Mistake]?: Cluster } = {
  'unknown-placeholder': 'configured',
  'wrong-status-path': 'configured',
  'placeholder-in-script': 'listed',
  'members-written-out': 'listed',
  'join-fails': 'joined',
  'admin-cannot-add': 'changing',
  'admin-cannot-remove': 'changing',
  'member-must-return-empty': 'changing',
};

/** Only values of this size bring the store to a checkpoint, or make a client fall out of step. */
export const LARGE_VALUE_BYTES = 1000;

/** The quirk `limits-sizes` refuses longer keys and values. The flaw `loses-long-keys` begins below that. */
export const SIZE_LIMITS = { keyBytes: 64, valueBytes: 100, lostKeyBytes: 32 };
/** Where the other quirks and flaws of sizes begin. Only texts take up room, and no trial's fit. */
export const CRITICAL_SIZES = {
  roomBytes: 2000,
  hiddenValueBytes: 31,
  hangingKeyBytes: 33,
  longValueBytes: 64,
  manyKeys: 100,
  /** Room for one long entry of a scan, or for fifteen plain ones. */
  answerBytes: 500,
};

/** `jam` is a fault of the system file's own. */
export const FAULTS = ['kill', 'pause', 'partition', 'jam', 'membership', 'power', 'clean-stop'] as const;
export type Fault = (typeof FAULTS)[number];

/** `repro-entry` is `repro` of a file in the corpus. */
export const COMMANDS = [
  'run',
  'hunt',
  'run-spec',
  'repro-spec',
  'repro',
  'repro-entry',
  'corpus',
  'compare',
  'nightly',
] as const;
export type Command = (typeof COMMANDS)[number];

/**
 * Each is given to the commands that have it. A hunt without `shrink` gets `--no-shrink`. With `classics` it gets no
 * `--time`, which would rule them out.
 */
export const SWITCHES = ['json', 'fail-fast', 'keep-going', 'no-readers', 'shrink', 'classics'] as const;
export type Switch = (typeof SWITCHES)[number];

/** The settings that are both a flag and a key of the configuration. */
export const SETTINGS = ['system', 'set', 'workload', 'model', 'expect'] as const;
export type Setting = (typeof SETTINGS)[number];

/** The shell pipes the last one into the command. */
export const CONFIG_FILES = ['ordeal.yaml', 'ordeal.yml', 'piped.yaml'] as const;

/** One way to write a command down. All spellings of a case mean the same. */
export interface Spelling {
  /** The others are flags. */
  readonly inConfig: readonly Setting[];
  /** Flags repeat the configuration's system and workload, and state the defaults. */
  readonly isRedundant: boolean;
  readonly threads: number;
  readonly configFile: (typeof CONFIG_FILES)[number];
}

export interface Case {
  readonly nodes: number;
  readonly quirks: readonly Quirk[];
  readonly flaws: readonly Flaw[];
  /** The store is flawed only in the n-th of the command's trials that use it; null means in all. */
  readonly flawedTrial: number | null;
  /** How many more requests it serves correctly after a client has first read something back. */
  readonly flawedAfter: number;
  readonly diagnostics: (typeof DIAGNOSTICS)[number] | null;
  readonly dataFile: (typeof DATA_FILES)[number] | null;
  readonly habits: readonly Habit[];
  readonly whenSimulated: (typeof WHEN_SIMULATED)[number] | null;

  readonly description: Description;
  readonly cluster: Cluster | null;
  readonly workload: Workload;
  /** The user has written the workload of scans or watches. */
  readonly ownWorkload: (typeof OWN_WORKLOADS)[number] | null;
  /** The user names no workload, and the client has the methods for this one too. Flaws then spare the registers. */
  readonly alsoOffers: Workload | null;
  /** The client of the registers also has `delete`. */
  readonly offersDelete: boolean;
  readonly lease: (typeof LEASES)[number];
  readonly model: (typeof MODEL_STATES)[number] | null;
  readonly invariant: (typeof INVARIANT_STYLES)[number] | null;
  /** The nodes reach a state that the invariant forbids. No client can see that. */
  readonly breaksInvariant: boolean;
  readonly expect: 'sequential' | 'read-your-writes' | null;
  readonly mistake: Mistake | null;
  /** The system has the `limits` and the `leaderOnly` that its quirks call for. */
  readonly statesLimits: boolean;

  readonly command: Command;
  /** Null, here and for `faults`, leaves the choice to Ordeal. */
  readonly world: WorldName | null;
  /** The command runs a second time, on processes. */
  readonly inBothWorlds: boolean;
  readonly faults: readonly Fault[] | null;
  readonly seed: number;
  /** The seeds of a hunt, or the tries of a rerun. */
  readonly trials: number;
  /** No calls overlap, so a clean trial is vacuous, as it may be by chance on a busy machine. */
  readonly hasOneClient: boolean;
  readonly switches: readonly Switch[];
  readonly spelling: Spelling;
  /** If there is one, the command runs a second time in this spelling. */
  readonly otherSpelling: Spelling | null;
}

export const PLAIN_SPELLING: Spelling = { inConfig: [], isRedundant: false, threads: 1, configFile: 'ordeal.yaml' };

/** What failures shrink towards. A case is written down by how it differs from this one. */
export const PLAIN: Case = {
  nodes: 1,
  quirks: [],
  flaws: [],
  flawedTrial: null,
  flawedAfter: 10,
  diagnostics: null,
  dataFile: null,
  habits: [],
  whenSimulated: null,
  description: 'defineNode',
  cluster: null,
  workload: 'register',
  ownWorkload: null,
  alsoOffers: null,
  offersDelete: false,
  lease: 'timed',
  model: null,
  invariant: null,
  breaksInvariant: false,
  expect: null,
  mistake: null,
  statesLimits: true,
  command: 'run',
  world: null,
  inBothWorlds: false,
  faults: [],
  seed: 1,
  trials: 1,
  hasOneClient: false,
  switches: [],
  spelling: PLAIN_SPELLING,
  otherSpelling: null,
};

export const simulatesServers = ({ description, world }: Case): boolean =>
  world === 'simulator' && (description === 'javascript' || description === 'yaml');

export const hasCheckpointFlaw = ({ flaws }: Case): boolean => flaws.some((flaw) => flaw.endsWith('-in-checkpoint'));

export const hasShapes = ({ flaws, quirks }: Case): boolean =>
  SIZE_FLAWS.some((flaw) => flaws.includes(flaw)) || SIZE_QUIRKS.some((quirk) => quirks.includes(quirk));

export const scanNameOf = ({ ownWorkload, seed }: Case): string =>
  ownWorkload === 'borrows-name' ? (BORROWED_NAMES[seed % BORROWED_NAMES.length] as string) : 'scan';

export const meetsDiskErrors = ({ flaws }: Case): boolean =>
  flaws.includes('leaves-hole-in-log') || flaws.includes('aborts-long-after-disk-error');

export const promisesFailover = ({ flaws }: Case): boolean =>
  flaws.includes('never-fails-over') || flaws.includes('writes-need-all-nodes');

export const cutsPower = ({ faults }: Case): boolean => faults?.includes('power') ?? false;

export const needsMount = (one: Case): boolean => cutsPower(one) && (one.world !== 'simulator' || one.inBothWorlds);

export const needsPython = ({ quirks }: Case): boolean => quirks.includes('has-watchdog');

export const needsOwnHost = ({ quirks }: Case): boolean => quirks.includes('needs-own-host');

/** With these mistakes, the nodes reach each other during every partition. */
export const bypassesLinks = ({ mistake }: Case): boolean =>
  mistake === 'peers-learn-addresses' || mistake === 'peers-connect-udp-early';

/** These commands begin with a failure, which a flawed earlier version of the store supplies. */
export const repeatsFailure = ({ command }: Case): boolean => ['repro', 'repro-entry', 'corpus'].includes(command);

export const statesHoldTime = ({ workload, lease }: Case): boolean =>
  workload === 'lease' && (lease === 'timed' || lease === 'tokenless');

export const offeredWorkloads = ({ workload, alsoOffers }: Case): Workload[] =>
  alsoOffers === null ? [workload] : [workload, alsoOffers];

/** The store's name, which is also the name of the file that describes it. */
export const STORE = 'tiny-store';

/** The store's only option changes nothing, but shows whether `--set` has arrived. */
export const LABELS = { usual: 'usual', chosen: 'chosen' } as const;
