/**
 * Distributes a hunt (a search through many seeds) over the workers of a Redis queue. A job is a batch of consecutive
 * seeds, and its result is a summary of each trial. The sender's side begins at `queueHunt`, and the worker's at
 * `acceptHunt`.
 */

import { z } from 'zod';
import { worldsSchema } from '../../checker/verdict-schema.ts';
import { because } from '../../history/reasons/reason.ts';
import { codedGapsSchema } from '../../history/schemas/gap.ts';
import { reasonSchema } from '../../history/schemas/reason.ts';
import { fingerprintSchema } from '../../history/store/nightly-run.ts';
import { OUTCOMES } from '../../history/trial-records.ts';
import { crashCountsSchema } from '../../nemesis/crash-sites/counts.ts';
import { seenChangeSchema } from '../../nemesis/scheduling/moments.ts';
import { scheduledFaultSchema } from '../../nemesis/scheduling/schedule.ts';
import { SEED_MAX } from '../../runtime/draw.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { specFieldsOf, type TestTarget } from '../../trial/project/project.ts';
import { filesOf, namedSystem, type SpecNames, systemOf, type WithDefinitions } from '../../trial/spec/definitions.ts';
import { findUntrustedOptions } from '../../trial/spec/option-choices.ts';
import { requireHostSupport } from '../../trial/spec/possible-faults.ts';
import { specSchema } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { oracleSchema } from '../../trial/verdict/oracle.ts';
import { WORLD_NAMES } from '../../world/name.ts';
import { STEPS_MAX, stepSchema } from '../hunt/aged/steps.ts';
import { runHunt, type SeedShare } from '../hunt/driver.ts';
import { type Hunt, isSlow, scenariosSchema } from '../hunt/hunt.ts';
import { HuntTally } from '../hunt/hunt-tally.ts';
import { learnedSchema } from '../hunt/search/learned.ts';
import { createLocalExecutor, type SeedExecutor } from '../hunt/seed-executor.ts';
import type { SeedBatch } from '../hunt/seed-spec.ts';
import { CAUSES } from '../identity/cause.ts';
import { identitySchema } from '../identity/identity.ts';
import { isCounted } from '../purposes.ts';
import { Runner } from '../runner.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../summary.ts';
import { decodePayload, dropIfTooLarge } from './payload.ts';
import { Sender, type SenderOptions } from './sender.ts';
import type { Assignment } from './worker.ts';

/** About a second of work, which makes the round trip to Redis negligible. */
export const SEEDS_PER_BATCH = 32;
const SEEDS_PER_JOB = { hosted: SEEDS_PER_BATCH, programs: 4, servers: 1, processes: 1 };
/**
 * The sender keeps `factor` times the workers' capacity in Redis, so that a worker that joins or finishes has its next
 * job at once.
 */
const BACKLOG = { factor: 2, min: 16 };

const countSchema = z.number().int().min(0);
const nameSchema = z.string().max(1000);

export const huntWorkSchema = z.object({
  kind: z.literal('hunt'),
  hunted: z
    .strictObject({
      system: nameSchema,
      workload: nameSchema,
      model: nameSchema,
      expect: nameSchema,
      holdMs: countSchema,
      options: specSchema.shape.options,
      network: specSchema.shape.network,
      date: specSchema.shape.date,
      nodes: countSchema,
      deletes: z.boolean(),
      largeValues: z.boolean(),
      faults: z.array(nameSchema),
      check: z.strictObject({ invariants: z.boolean() }),
    })
    .partial(),
  scenarios: scenariosSchema,
  bugs: z.array(nameSchema),
  stopAtFind: z.boolean(),
});

export const batchJobSchema = z.strictObject({
  from: countSchema.max(SEED_MAX),
  count: countSchema.min(1).max(SEEDS_PER_BATCH),
  learned: learnedSchema.optional(),
  branch: z.array(stepSchema).max(STEPS_MAX).optional(),
});

/** A seed's own trial, and the reruns of it that failed. */
const TRIALS_PER_SEED_MAX = 20;

const findingSchema = z.object({
  oracle: oracleSchema.nullable(),
  symptoms: z.array(identitySchema).optional(),
  fingerprint: fingerprintSchema.optional(),
  fingerprints: z.array(fingerprintSchema).optional(),
  summary: z.string(),
});

const summarySchema = z.object({
  seed: countSchema,
  world: z.enum(WORLD_NAMES),
  scenario: nameSchema.optional(),
  outcome: z.enum(OUTCOMES),
  shape: nameSchema.nullable(),
  ...findingSchema.shape,
  cause: z
    .object({
      isProved: z.boolean(),
      cause: z.enum(CAUSES),
      possible: z.array(z.enum(CAUSES)),
      isInRareCode: z.boolean().optional(),
    })
    .optional(),
  reasons: z.array(reasonSchema),
  operations: countSchema,
  ok: countSchema,
  virtualNs: z.number(),
  traceHash: nameSchema.nullable(),
  answersDigest: nameSchema.optional(),
  reruns: countSchema.optional(),
  marks: z.record(nameSchema, countSchema),
  tested: z.array(nameSchema),
  crashSites: z.object({ counts: crashCountsSchema, schedule: z.array(scheduledFaultSchema) }).optional(),
  changes: z.array(seenChangeSchema).optional(),
  writes: countSchema.optional(),
  clientsKeepState: z.boolean().optional(),
  pairs: z.array(nameSchema).optional(),
  gaps: codedGapsSchema.optional(),
  methods: z.object({ offered: z.array(nameSchema), succeeded: z.array(nameSchema) }).optional(),
  worlds: worldsSchema.optional(),
  overloaded: z.boolean().optional(),
  independentNodes: z.boolean().optional(),
  peersConnected: z.boolean().optional(),
  purpose: z.enum(['seed', 'confirmation']).exactOptional(),
  triedShapes: z.array(nameSchema).optional(),
  refusedShapes: z.string().optional(),
  areShapesRefused: z.boolean().optional(),
  shapeNote: z.string().optional(),
  bundle: z.string().optional(),
});

/** A hunt without its target, which a worker takes only from its own project. */
export const scenariosOf = ({ target: _, bugs: __, ...scenarios }: Hunt) => scenarios;

/** Offers a hunt to the workers. */
export async function queueHunt(
  hunt: Hunt,
  { from, seedsMax, keepGoing }: SeedShare & { readonly keepGoing: boolean },
  options: Omit<SenderOptions, 'files'>,
): Promise<SeedExecutor & { readonly sender: Sender }> {
  const { target, bugs } = hunt;
  const work = {
    kind: 'hunt',
    scenarios: scenariosOf(hunt),
    hunted: target,
    bugs,
    stopAtFind: !keepGoing,
    from,
    seedsMax,
  };
  const sender = await Sender.open(work, { ...options, files: filesOf(target) }, usesExistingCluster(target));
  return { ...createQueueExecutor(sender, hunt), sender, release: () => sender.withdraw() };
}

/** Trials on an existing cluster would suffer each other's faults, so they run one at a time. */
export function usesExistingCluster(target: SpecNames): boolean {
  const options = namedSystem(target).options.parse(target.options ?? {});
  return systemOf({ ...target, options }).existingCluster !== undefined;
}

/** An executor that sends each batch to the queue. `extraFields` are added to every job. */
export function createQueueExecutor(sender: Sender, { kind, world }: Hunt, extraFields: object = {}): SeedExecutor {
  let branchCount = 0;
  return {
    seedsPerJob: SEEDS_PER_JOB[kind],
    capacity: () => Math.max(BACKLOG.min, BACKLOG.factor * sender.capacity),
    async run(seeds, signals) {
      const name = `seed-${seeds.from}${seeds.branch ? `-branch-${++branchCount}` : ''}`;
      const end = await sender.run(name, { ...seeds, ...extraFields }, signals);
      if (end === null) return [];
      const batch = { ...seeds, world };
      return 'problem' in end ? markSeedsBroken(batch, end.problem) : parseBatchResult(batch, end.result);
    },
  };
}

type Batch = SeedBatch & Pick<Hunt, 'world'>;

/** A result that does not account for each of its seeds makes them broken. Only a violation may end a batch early. */
export function parseBatchResult(seeds: Batch, result: unknown): readonly TrialSummary[] {
  try {
    const all = decodePayload('result', result, z.array(summarySchema).max(seeds.count * TRIALS_PER_SEED_MAX));
    const trials = all.filter(isCounted);
    const isComplete =
      trials.length === seeds.count || (trials.length < seeds.count && trials.at(-1)?.outcome === 'violation');
    if (isComplete && trials.every(({ seed }, offset) => seed === seeds.from + offset)) return all;
    return markSeedsBroken(seeds, 'the result does not account for its seeds');
  } catch (error) {
    return markSeedsBroken(seeds, messageOf(error));
  }
}

function markSeedsBroken({ from, count: length, world }: Batch, problem: string): TrialSummary[] {
  const reason = because('other', {
    cause: `no worker finished the seeds ${from} to ${from + length - 1}: ${problem}`,
  });
  return Array.from({ length }, (_, offset) =>
    summarizeWithoutVerdict({ seed: from + offset, world }, 'broken', reason),
  );
}

/** Throws if this project or this machine cannot run the hunt. */
export function acceptHunt(
  work: z.output<typeof huntWorkSchema>,
  project: { readonly targets: readonly TestTarget[] } & WithDefinitions,
  threads?: number,
): Assignment {
  const { scenarios, bugs } = work;
  const { world } = scenarios;
  const target = { ...work.hunted, definitions: project.definitions };
  const planned = isSlow(scenarios) && {
    faults: scenarios.plan.faults,
    workload: scenarios.plan.workloads[0],
  };
  const [disallowedOption] = findUntrustedOptions(
    target,
    project.targets.map((target) => specFieldsOf(target).options),
  );
  if (disallowedOption !== undefined)
    throw new Error(
      `the option ${disallowedOption} has a text that the worker's project does not use: give it to the worker with --allow-set`,
    );
  requireHostSupport(parseSpec({ ...target, ...planned, world, bugs, seed: 0 }));
  const runner = new Runner({ max: threads });
  return {
    title: `a hunt of ${target.system ?? DEFAULT_SYSTEM}`,
    capacity: () => runner.capacity(world),
    run: (job, signal) =>
      runBatch(
        { ...scenarios, target, bugs },
        decodePayload('job', job, batchJobSchema),
        runner,
        signal,
        work.stopAtFind,
      ),
    close: () => runner.close(),
  };
}

/** Runs the seeds in sequence, because the worker already takes as many jobs at once as its machine can handle. */
export async function runBatch(
  hunt: Hunt,
  job: SeedBatch,
  runner: Runner,
  signal: AbortSignal,
  stopAtFind = true,
): Promise<TrialSummary[]> {
  const trials: TrialSummary[] = [];
  const onTrial = ({ spec: _, reached: __, ...trial }: TrialSummary): void =>
    void trials.push({ ...trial, bundle: dropIfTooLarge(trial.bundle) });
  const createExecutor = (): SeedExecutor => ({ ...createLocalExecutor(hunt, runner), capacity: () => 1 });
  // Only the sender sees all seeds, so only it may give up.
  const limits = { from: job.from, seedsMax: job.count, job, signal, keepGoing: !stopAtFind, isHopeless: undefined };
  // Only the sender knows whether the failure of a rerun is expected too.
  const add = (trial: TrialSummary): void => {
    if (hunt.examines && trial.purpose === 'confirmation' && trial.outcome === 'violation')
      onTrial({ ...trial, bundle: undefined });
  };
  const tally = new HuntTally({ parent: { add } });
  await runHunt({ main: hunt }, { ...limits, tally, createExecutor, onTrial });
  return trials;
}
