/**
 * A spec is one record of everything that determines a trial. It is stored with the trial, so that the trial can be
 * rerun.
 */

import { z } from 'zod';
import { crashCountsSchema } from '../../nemesis/crash-sites/counts.ts';
import { DEFAULT_FAULTS } from '../../nemesis/lists.ts';
import { scheduledFaultSchema } from '../../nemesis/scheduling/schedule.ts';
import { SEED_MAX } from '../../runtime/draw.ts';
import { holdTimeSchema } from '../../systems/define/schema.ts';
import { raftSettingsSchema } from '../../systems/raft/settings.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { scriptCallSchema } from '../../workload/script/script.ts';
import { NETWORK_MODES } from '../../world/hosts.ts';
import { WORLD_NAMES } from '../../world/name.ts';
import { environmentSchema } from '../environment/schema.ts';
import { DATE_ADVICE, isValidDate } from './date.ts';
import type { Definitions, WithDefinitions } from './definitions.ts';
import { shapesSchema } from './shapes.ts';
import { DEFAULT_RECOVERY_MS, DEFAULT_TIME_MS, RECOVERY_MAX_MS } from './timing.ts';

export const DEFAULT_RATE = 400;

export const SPEC_VERSION = 3;

export const SCRIPT_CALLS_MAX = 10_000;

export const specSchema = z.strictObject({
  /** The version of this format. */
  version: z.literal(SPEC_VERSION).default(SPEC_VERSION),
  /** Determines every random choice. Default: a new one. */
  seed: z.number().int().min(0).max(SEED_MAX),
  /** The scenario of the hunt that drew it. It is only a label. */
  scenario: z.string().max(100).optional(),
  /** Whether the nodes run as real processes or in the simulator. */
  world: z.enum(WORLD_NAMES).default('processes'),
  /** The system under test: a name or a file. */
  system: z.string().default(DEFAULT_SYSTEM),
  /** The system's options, from `--set`. */
  options: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).optional(),
  /**
   * With `namespaces`, each node has its own address, host name and loopback. Default: the system's, or `proxies`.
   */
  network: z.enum(NETWORK_MODES).optional(),
  /** What simulated programs inherited. Ordeal writes it; to set a variable, use the option `env.NAME`. */
  environment: environmentSchema.optional(),
  /**
   * The wall clocks of simulated servers and Maelstrom programs begin within an hour after this time in UTC, such as
   * `2027-01-31T14:00Z`. `now` means the next full hour, and `legacy` 2025-01-01. Default: `now`.
   */
  date: z.string().refine(isValidDate, DATE_ADVICE).optional(),
  /** Size of the cluster: at most 9, or 24 with roles. Default: the system's; 5 for the built-in cluster. */
  nodes: z.number().int().min(1).default(5),
  /**
   * Extra running nodes that a membership change can add. They get no clients. Default: 1 if a fault can destroy a
   * node, otherwise 0; a cluster of servers then gets one more ordinary node instead.
   */
  spares: z.number().int().min(0).max(9).optional(),
  /** What clients do: a name or a file. */
  workload: z.string().default('register'),
  /** The model that judges the history: a name or a file. Default: the workload's. */
  model: z.string().optional(),
  /**
   * The consistency model to check: an isolation level, or `sequential-across-keys`, `sequential`, `read-your-writes`
   * or `monotonic-reads`. Commas separate several. Default: linearizability; for transactions, the system's level.
   */
  expect: z.string().max(200).optional(),
  /** How long a lease lasts from the call of its `acquire`; 0 for a lock that never expires. Default: the system's. */
  holdMs: holdTimeSchema.optional(),
  /** Concurrent clients, each with at most one open operation. */
  clients: z.number().int().min(1).max(1000).default(15),
  /**
   * Operations per second across all clients. With 0, each client continues as soon as it has an answer. Default: 400,
   * or the workload's; 30 for simulated servers.
   */
  ratePerSecond: z
    .number()
    .min(0)
    .max(1_000_000)
    .refine((rate) => rate === 0 || rate >= 0.01, 'too small, it must be 0 or at least 0.01')
    .default(DEFAULT_RATE),
  /** Sends no request at all, to watch the nodes on their own. Such a trial cannot pass. */
  idle: z.boolean().optional(),
  /** Keys in use at the same time. Default: 4, or the workload's. */
  keys: z.number().int().min(1).max(10_000).default(4),
  /** Operations before a key is retired. Default: 500, or the workload's. */
  operationsPerKey: z.number().int().min(1).max(1_000_000).default(500),
  /** The share of operations that only read, outside bursts. Default: the workload's own mix. */
  readPercent: z.number().int().min(1).max(99).optional(),
  /**
   * How long clients and faults run, excluding startup, healing and final reads. Default: 20 s; longer if failovers are
   * slow.
   */
  timeMs: z.number().int().min(100).max(86_400_000).default(DEFAULT_TIME_MS),
  /** How much longer clients and faults may run if failovers are slow. Default: none if `timeMs` is given. */
  overtimeMs: z.number().int().min(0).max(3_600_000).optional(),
  /**
   * In the simulator, clients and faults stop once answers contradict each other, and clients slow down in an outage.
   * Recovery and the final reads follow. `--fail-fast` and hunts of servers set it.
   */
  stopsEarly: z.boolean().optional(),
  /** The trial ends after its preflight. A simulated `defineNode` or Maelstrom node gets one such trial per command. */
  onlyPreflight: z.boolean().optional(),
  /** The shortest and the longest time that a drawn fault lasts. Default: short and long ones. */
  faultTimeMs: z
    .tuple([z.number().int().min(1), z.number().int().max(28_800_000)])
    .refine(([min, max]) => min <= max, 'the shorter time must come first')
    .optional(),
  /**
   * While faults run, how often `status` is called, apart from once in each rush (`rushNs`). Default: every 200 ms.
   * Hunts of simulated servers call it less often, to save time.
   */
  statusPollMs: z.number().int().min(10).max(600_000).optional(),
  /** How long a node's process may take to become ready. Default: the system's own limit. */
  startMs: z.number().int().min(100).max(3_600_000).optional(),
  /** How long a client waits for an answer. After that, the outcome of the operation is unknown. */
  operationTimeoutMs: z.number().int().min(10).max(600_000).default(1000),
  /** How long to wait before the final reads for replies that Maelstrom nodes still owe. Default: not at all. */
  lateRepliesMs: z.number().int().min(0).max(600_000).optional(),
  /**
   * The kinds of faults to draw a schedule from. Default: those of `schedule`, or else partition, kill, pause and
   * clock, as far as the system allows.
   */
  faults: z.array(z.string()).default(DEFAULT_FAULTS),
  /**
   * If set, faults start together with the nodes, and clients start this many milliseconds later. If null, clients and
   * faults both start once every client has connected.
   */
  clientsAfterMs: z.number().int().min(0).max(60_000).nullable().default(null),
  /**
   * While faults run, a client that is refused moves on to the next node. So clients gather at a leader whose followers
   * do not forward.
   */
  clientsMoveOn: z.boolean().optional(),
  /**
   * While faults run, one client stays on each node. The others leave a node that refuses them for one that serves.
   * Clients of locks and of a user's workload all stay.
   */
  followLeader: z.boolean().optional(),
  /**
   * In the workloads `register`, `lin-kv` and `kv`, clients add writes around each fault, to keys that are never
   * written again. They read them after later failovers, and at the end.
   */
  writeOnceKeys: z.boolean().optional(),
  /**
   * The final reads go through each node that serves, and some write-once keys are deleted for good. Hunts set it. It
   * does nothing for queues, locks and a user's workload or model.
   */
  examineReplicas: z
    .strictObject({
      /** All nodes are killed and restarted before these reads, if there were bulk keys or faults besides delays. */
      restart: z.boolean().optional(),
      /**
       * If only one node answers them, it is killed until another does, and they are repeated. With `majorityServes`,
       * this and the restart need no earlier fault.
       */
      failover: z.boolean().optional(),
    })
    .optional(),
  /**
   * Some clients only read, so that a node that is cut off is still asked while its writes hang. Default: true with
   * faults, on processes and for simulated servers, unless `schedule` is given.
   */
  readers: z.boolean().optional(),
  /** While a fault is aimed at a node, its clients only read. So a leader that is cut off stays idle. */
  targetsOnlyRead: z.boolean().optional(),
  /**
   * Clients now and then act all at once on one key, and some compare-and-sets use a key that no other client is
   * changing. Default: true on processes and for simulated servers, unless `schedule` is given.
   */
  bursts: z.boolean().optional(),
  /**
   * The workloads `register`, `lin-kv` and `kv` also delete keys, if the client has `delete` and the model is built in.
   * Default: true, unless `schedule` is given or the built-in cluster is simulated.
   */
  deletes: z.boolean().optional(),
  /**
   * In the workload `lease`, one client keeps renewing a lease and another competes for it. Default: true.
   */
  renewals: z.boolean().optional(),
  /**
   * The store gets long keys, long values and many keys, within the system's `limits`. The history keeps short keys
   * and small numbers. A user's workload gets them only if it declares its operations, and gets no bulk keys.
   */
  shapes: shapesSchema.optional(),
  /** In the workloads `register` and `lin-kv`, each value is a text of this many bytes, unless `shapes` is set. */
  valueBytes: z.number().int().min(64).max(500_000).optional(),
  /** If false, keys and values stay short and few, whatever `shapes` and `valueBytes` say. */
  largeValues: z.boolean().optional(),
  /**
   * The fault schedule; null to generate it from the seed. A spec with a schedule repeats a certain trial, so
   * `readers`, `bursts` and `deletes` are off unless it sets them.
   */
  schedule: z.array(scheduledFaultSchema).max(100_000).nullable().default(null),
  /** Set by a hunt: how often its earlier trials crashed at each crash site, for the points with `choose`. */
  crashCounts: crashCountsSchema.optional(),
  /** If set, clients send exactly these calls while the faults run. */
  script: z.array(scriptCallSchema).max(SCRIPT_CALLS_MAX).optional(),
  /** If set, clients run only these operations. Each is a pair of client and zero-based sequence number. */
  operations: z
    .array(z.tuple([z.number().int().min(0), z.number().int().min(0).max(10_000_000)]))
    .max(1_000_000)
    .nullable()
    .default(null),
  /**
   * How long the system may take to serve while no fault is active: in the preflight, after healing, and for a final
   * read. Default: the system's, or 30 s.
   */
  recoveryMs: z.number().int().min(100).max(RECOVERY_MAX_MS).default(DEFAULT_RECOVERY_MS),
  /**
   * Set by Ordeal: the system's recovery time when the spec was made, or null if one was given. While `recoveryMs` is
   * equal to it, a rerun takes the system's present one.
   */
  systemRecoveryMs: z.number().int().nullable().default(null),
  /** Set by shrinking: the world, seed, load and faults of the trial that this one was shrunk from. Reruns try both. */
  original: z.record(z.string(), z.unknown()).optional(),
  // Fields that only the built-in cluster reads.
  ...raftSettingsSchema.shape,
  /** Limits and settings of the checker. */
  check: z
    .strictObject({
      /** Time limit for judging the history. Beyond it, the outcome is unknown. */
      timeMs: z.number().int().min(1).max(86_400_000).default(60_000),
      /** Memory limit for the checker's search. Beyond it, the outcome is unknown. */
      memoryMb: z.number().int().min(16).max(64_000).default(2000),
      /**
       * Checks the nodes' invariants after every event (simulator only). If false, a violation must be visible to
       * clients.
       */
      invariants: z.boolean().default(true),
    })
    .prefault({}),
});

export type Spec = z.output<typeof specSchema> & {
  readonly spares: number;
  readonly definitions: Definitions;
  /** Its operations and faults were typed in `ordeal cluster`. No parsed spec has this, because it cannot run. */
  readonly byHand?: true;
  /** The value of `ordeal cluster --election-timeout`. Only a spec with `byHand` has it. */
  readonly electionTimeoutMs?: number;
};

export type CompleteSpec = Spec & { readonly schedule: NonNullable<Spec['schedule']> };

export type SpecInput = z.input<typeof specSchema> & WithDefinitions;
