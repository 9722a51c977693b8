/**
 * What a verdict holds. The types in verdict.ts are inferred from this schema, which also validates stored verdicts and
 * bundles, and documents the API. The checker imports only the types, because loading zod takes longer than most
 * checks.
 */

import { z } from 'zod';
import type { Json } from '../history/operation.ts';
import type { AnomalyFacts } from '../history/schemas/anomaly-facts.ts';
import { declarationsSchema } from '../history/schemas/declarations.ts';
import { codedGapsSchema } from '../history/schemas/gap.ts';
import { reasonSchema } from '../history/schemas/reason.ts';
import { seenSitesSchema } from '../history/schemas/seen-sites.ts';
import { OUTCOMES } from '../history/trial-records.ts';
import { EXPECTATIONS, isIsolationExpectation, WEAK_CONSISTENCY_MODELS } from './expectations.ts';
import { KIND_OF_ISOLATION_ANOMALY } from './explain/kinds/isolation-names.ts';
import { KIND_NAMES } from './explain/kinds.ts';
import { type AnomalyName, LEVEL_NAMES } from './isolation/src/index.ts';

export const VIOLATION_KINDS = ['linearizability', 'invariant', 'liveness', 'crash'] as const;

const count = z.int().min(0);
const json = z.json() as z.ZodType<Json>;
const list = <T extends z.ZodType>(item: T) => z.array(item) as z.ZodType<readonly z.output<T>[]>;
const valid = z.union([z.boolean(), z.literal('unknown')]);

export const outcomeSchema = z.enum(OUTCOMES);

/** How a history was judged: enough to judge it again. The other fields mean the same as in JudgeOptions. */
export const judgingSchema = z.object({
  /** A model by its name. A user's model never has the name of a built-in one. */
  model: z.string(),
  /** If set, this workload supplies the model. */
  workload: z.string().exactOptional(),
  expect: list(z.enum(EXPECTATIONS)).exactOptional(),
  initial: json.exactOptional(),
  initialOfFormat: json.exactOptional(),
  nilReads: z.enum(['value', 'any', 'any if 0 at first']).exactOptional(),
  total: z.union([z.number(), z.string()]).exactOptional(),
  negativeBalances: z.literal(true).exactOptional(),
  holdMs: z.number().min(0).exactOptional(),
  clockFaults: list(
    z.object({ from: z.number(), to: z.number().exactOptional(), gainMs: z.number().min(0).exactOptional() }),
  ).exactOptional(),
  cutShort: z.literal(true).exactOptional(),
  timeless: z.literal(true).exactOptional(),
  /** Whether answers beyond those that the model declares were looked at. Absent if there are none, and for trials. */
  everyAnswer: z.boolean().exactOptional(),
  waitedMs: z.number().exactOptional(),
  timeMs: z.number().exactOptional(),
  memoryBytes: z.number().exactOptional(),
});

/** What an exported history may say about how it was judged. */
export const exportedJudgingSchema = judgingSchema
  .pick({
    expect: true,
    initial: true,
    nilReads: true,
    total: true,
    negativeBalances: true,
    holdMs: true,
    clockFaults: true,
    cutShort: true,
    timeless: true,
    everyAnswer: true,
  })
  .extend({ model: z.string().exactOptional() })
  .strict();

const anomalySchema = z
  .object({
    /** The class of the violation. Every anomaly that is found in the history has "linearizability". */
    violation: z.enum(VIOLATION_KINDS),
    /** The kind of anomaly, such as "stale-read". Each has an entry in explain/kinds.ts. */
    shape: z.enum(KIND_NAMES),
    key: z.string().nullable(),
    /**
     * The indexes of the smallest set of operations found that no order explains. Empty for invariant and liveness
     * violations.
     */
    core: list(count),
    /**
     * The second, independent method that rejects the core too: "enumeration", "textbook search". Null if not
     * applicable.
     */
    confirmedBy: z.string().nullable(),
    /** The operation that exposes the contradiction (usually a read), or null. */
    culprit: count.nullable(),
    /** Where the timeline should open, in nanoseconds since the trial began. */
    at: z.number(),
    /** A numbered argument, each step naming the operations it rests on. */
    argument: list(z.object({ text: z.string(), operations: list(count) })),
    /**
     * Inputs to the anomaly's sentence: operations by role, and other details. For stale-read: `{read, overwrittenBy,
     * write, staleByNs}`.
     */
    facts: z.record(z.string(), json) as z.ZodType<AnomalyFacts>,
  })
  .meta({ id: 'Anomaly' });

export const statisticsSchema = z
  .object({
    operations: count,
    ok: count,
    fail: count,
    info: count,
    keys: count,
    /** Largest number of operations of one key that were open at once. */
    concurrencyMax: count,
    /** Pairs of concurrent operations on the same key: a measure of how much the history tests. */
    overlappingPairs: count,
    /** States or configurations visited by the search. */
    steps: z.number(),
    ms: z.number(),
  })
  .meta({ id: 'Statistics' });

const level = z.enum(LEVEL_NAMES);
const scalar = z.union([z.string(), z.number(), z.boolean(), z.null()]).exactOptional();
const step = z.object({ transaction: count, step: z.int() });
const edge = z.object({
  kind: z.enum(['ww', 'wr', 'rw', 'process', 'realtime']),
  from: count,
  to: count,
  key: scalar,
  fromStep: z.int().exactOptional(),
  toStep: z.int().exactOptional(),
  proof: step.exactOptional(),
});

/** The fields are described at IsolationResult in isolation/. */
const isolationSchema = z.object({
  expected: list(z.enum(EXPECTATIONS.filter(isIsolationExpectation))),
  /**
   * The level proved by replaying an order of all transactions; null if the level that holds has no such certificate.
   */
  proved: level.nullable(),
  strongest: level.or(z.literal('none')),
  holds: list(level),
  broken: list(level),
  undecided: list(level),
  anomalies: list(
    z.object({
      name: z.enum(Object.keys(KIND_OF_ISOLATION_ANOMALY) as AnomalyName[]),
      breaks: level,
      count,
      steps: list(step),
      key: scalar,
      value: scalar,
      /** The edges of the dependency cycle; empty for an anomaly that is not a cycle. */
      circle: list(edge),
      isShortest: z.boolean(),
    }),
  ),
});

/** What the store got in place of the history's short keys and small numbers. */
const sentShapesSchema = z.object({
  keyPrefixBytes: count.exactOptional(),
  /** The least and the greatest length. */
  keyBytes: z.tuple([count, count]).exactOptional(),
  valueBytes: z.tuple([count, count]).exactOptional(),
  bulk: z.object({ written: count, deleted: count }).exactOptional(),
  /** The lengths of an anomaly's key and values. `culprit` identifies the anomaly. */
  examples: list(
    z.object({
      culprit: count.nullable(),
      key: z.string(),
      keyBytes: count.exactOptional(),
      values: list(z.object({ value: z.number(), bytes: count })),
    }),
  ),
});

/** What a trial exercised, so that a report can say what a pass does not cover. */
const coverageSchema = z.object({
  /** Null if no node ever said that it leads. */
  leaderChanges: count.nullable(),
  restarts: count,
  okDuringFaults: count,
  /** The number of keys that the final reads covered. */
  keysRead: count,
  unsyncedDropped: z.boolean(),
  /** Whether any node sent anything to another. Null if Ordeal cannot see that. */
  peersConnected: z.boolean().nullable(),
  /**
   * The nodes never talk to each other, and their links carried the clients' traffic. `peersConnected` is then null.
   */
  independentNodes: z.boolean().exactOptional(),
  /** Whether the nodes had nothing to say to each other. Present only if Ordeal carries all their messages. */
  peersSilent: z.boolean().exactOptional(),
  /** The store promised that a healthy majority serves. */
  majorityServes: z.boolean().exactOptional(),
  /** The nodes through which no operation of the main phase succeeded. */
  silentNodes: list(z.string()).exactOptional(),
  /** Whether a read through one node showed a write through another. Absent if the operations cannot tell. */
  writesSpread: z.boolean().exactOptional(),
  /** The workload's operations that a user's client has no method for. */
  skippedOperations: list(z.string()).exactOptional(),
  /** The methods of a user's client that were never called. */
  uncalledMethods: list(z.string()).exactOptional(),
  /** Why no delete was sent, although the client has one. */
  noDeletes: z.string().exactOptional(),
  /** The greatest size to which values were padded on their way to the store. */
  valueBytes: z.number().exactOptional(),
  /** Which of the spec's long keys, long values and bulk keys the store did not get, and why. */
  noLargeValues: z.string().exactOptional(),
  /** The client refused all of those with `NotDone`. */
  largeValuesRefused: z.boolean().exactOptional(),
  /** The crash sites that simulated servers came to: in the preflight (`routine`), and only later (`other`). */
  sites: seenSitesSchema.exactOptional(),
  /** The main phase's operations: how many its rate asked for (0 without a rate), ran and succeeded. */
  load: z
    .object({
      asked: count,
      ran: count,
      ok: count,
      /** If they are the calls of a script: the index of the first. */
      firstScripted: count.exactOptional(),
    })
    .exactOptional(),
  /** In a system with roles: those that no fault hit, and the nodes that exchanged nothing with any other. */
  sparedRoles: list(z.string()).exactOptional(),
  unconnected: list(z.string()).exactOptional(),
  /** How often each node exited after a fault on one of its dependencies, and was started again. */
  dependantExits: z.record(z.string(), count).exactOptional(),
  /** How often the client program was restarted, because it had exited or answered nothing. */
  clientRestarts: count.exactOptional(),
  /** How many operations a reply completed after their timeout. The other counts here take them as unanswered. */
  lateReplies: count.exactOptional(),
  /** Present if simulated servers used UDP. Datagrams to the outside were dropped; the first addresses are listed. */
  datagrams: z.object({ betweenNodes: count, toOutside: count, outsideAddresses: list(z.string()) }).exactOptional(),
  /** A node had several threads or processes, which the simulator switches only at system calls. */
  simulatedThreads: z.boolean().exactOptional(),
  /** What the machine that ran the trial could not do, as sentences. */
  platformGaps: list(z.string()).exactOptional(),
  /** What would have made the trial vacuous, had it not been allowed. */
  allowedGaps: list(z.string()).exactOptional(),
  /** The codes and remedies of those two lists. */
  codedGaps: codedGapsSchema.exactOptional(),
  /** The failover time that the system states; 0 if it never fails over. */
  failoverMs: z.number().exactOptional(),
  /** What no fault can do to this system. It is no gap that this did not happen. */
  impossible: list(z.enum(['restart', 'power-loss'])).exactOptional(),
});

/** Performance figures, measured as in Maelstrom. */
const figuresSchema = z.object({
  /** The share of the main phase's operations that succeeded. */
  availability: z.number(),
  /** Messages with no client at either end, and the operations during which they were sent. */
  messages: count,
  operations: count,
  messagesPerOperation: z.number(),
  /**
   * Counts of elements. A stable one is in every read from some time on; it is also stale if a read missed it after it
   * was known.
   */
  stableLatency: z
    .object({
      stable: count,
      stale: count,
      lost: count,
      neverRead: count,
      quantilesMs: z.record(z.string(), z.number()).nullable(),
    })
    .exactOptional(),
});

/** A rule of Raft that the nodes' messages broke. */
const clueSchema = z.object({
  rule: z.string().exactOptional(),
  text: z.string(),
  at: z.number(),
  nodes: list(z.string()),
  messages: list(z.object({ from: z.string(), to: z.string(), sentAt: z.number() })),
});

/** A call that failed in the preflight, the fault-free phase that checks that client and store work together. */
const preflightFailureSchema = z.object({
  call: z.string(),
  node: z.string(),
  expected: z.string(),
  /** Completes the sentence "The call …". */
  got: z.string(),
  /** The likely line of the system file. */
  place: z.string().nullable(),
  hint: z.string().exactOptional(),
});

/** The result for each weaker consistency model. One that is in neither list was untested or undecided. */
const consistencySchema = z.object({
  expected: list(z.enum(['linearizable', ...WEAK_CONSISTENCY_MODELS])),
  holds: list(z.enum(WEAK_CONSISTENCY_MODELS)),
  broken: list(z.enum(WEAK_CONSISTENCY_MODELS)),
  /** The stalest read, and how long before it began a write that replaced its value had been acknowledged. */
  stalest: z.object({ read: count, staleByNs: z.number() }).nullable(),
});

/** The result of running a trial that failed in the simulator again on real processes. */
export const worldsSchema = z.object({
  /** Whether real processes failed too. Null if their trial could not tell. */
  agree: z.boolean().nullable(),
  /** The simulator is the likelier cause, so the outcome is unknown. */
  withdrawn: z.boolean(),
  text: z.string(),
});

/** What reruns with fewer and milder faults have shown about the anomaly that a trial's report opens with. */
const blameSchema = z.object({
  /** The faults without which it did not recur. Empty if it recurred without any fault. */
  needs: list(
    z.object({
      /** The mildest kind that was enough. It may be "kill" although the trial had only power cuts. */
      kind: z.string(),
      /** The crash site, if a crash at another time was not enough. */
      site: z.string().exactOptional(),
      /** The index of the trial's own fault that it stands for, if the reruns singled one out. */
      index: count.exactOptional(),
    }),
  ),
  runs: count,
});

export const verdictSchema = z
  .object({
    outcome: outcomeSchema,
    valid,
    /** Model the history was judged by, e.g. "cas-register". */
    model: z.string(),
    /** The checker's options, with which the history can be judged again. */
    judging: judgingSchema.optional(),
    /**
     * The reasons for an unknown, vacuous or broken outcome, one sentence each, and the codes of those that have one.
     */
    reasons: list(z.string()),
    codedReasons: list(reasonSchema).optional(),
    /** In the order in which they should be explained. */
    anomalies: list(anomalySchema),
    /**
     * The keys that failed or could not be decided, and why not. Keys that passed are only counted, in the statistics.
     */
    keys: list(
      z.object({ key: z.string().nullable(), valid, operations: count, ms: z.number(), reason: z.string().nullable() }),
    ),
    statistics: statisticsSchema,
    /** Present for transactions that are checked against isolation levels. */
    isolation: isolationSchema.exactOptional(),
    /** Present for a trial that reached its faults. */
    coverage: coverageSchema.exactOptional(),
    /** For a violation with long keys, long values or bulk keys: their lengths and their number. */
    shapes: sentShapesSchema.exactOptional(),
    /** What the user's workload declared about its operations. */
    declarations: declarationsSchema.exactOptional(),
    /** Present for a trial of Maelstrom nodes that ran to its end. */
    figures: figuresSchema.exactOptional(),
    /** Broken rules of Raft that the trial did not ask for. Without a violation, only those about commits. */
    clues: list(clueSchema).exactOptional(),
    /** Present if a simulated program failed without any fault, or after a refused call. */
    worlds: worldsSchema.exactOptional(),
    /** Present for a simulated violation, if an experiment has shown which faults it needs. */
    blame: blameSchema.exactOptional(),
    /** Present for a trial that failed its preflight. */
    misunderstanding: preflightFailureSchema.exactOptional(),
    /**
     * The weaker consistency models. Present for registers if one was expected, or if their values are unique and
     * linearizability is violated.
     */
    promises: consistencySchema.exactOptional(),
  })
  .meta({ id: 'Verdict' });
