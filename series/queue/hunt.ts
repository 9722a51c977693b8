/** A hunt on a queue: its batches are the jobs. */

import { z } from 'zod';
import { worldsSchema } from '../../checker/verdict-schema.ts';
import { because } from '../../history/reasons/reason.ts';
import { reasonSchema } from '../../history/reasons/schema.ts';
import { OUTCOMES } from '../../history/trial-records.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { SEED_MAX } from '../../seed/draw.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { specFieldsOf, type TestTarget } from '../../trial/project/project.ts';
import { filesOf, namedSystem, type SpecNames, systemOf, type WithDefinitions } from '../../trial/spec/definitions.ts';
import { findUntrustedOptions } from '../../trial/spec/option-choices.ts';
import { requireHostSupport } from '../../trial/spec/possible-faults.ts';
import { specSchema } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { oracleSchema } from '../../trial/verdict/oracle.ts';
import { WORLD_KINDS } from '../../world/traits.ts';
import { runHunt, type SeedShare } from '../hunt/driver.ts';
import { type Hunt, scenariosSchema } from '../hunt/hunt.ts';
import { createLocalExecutor, type SeedBatch, type SeedExecutor } from '../hunt/hunters.ts';
import { Runner } from '../runner.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import { decode, ifSendable } from './payload.ts';
import { Sender, type SenderOptions } from './sender.ts';
import type { Assignment } from './worker.ts';

/** About a second of work, against a round trip to Redis. */
export const SEEDS_PER_BATCH = 32;
const SEEDS_PER_JOB = { hosted: SEEDS_PER_BATCH, programs: 4, servers: 1, processes: 1 };
/** Jobs wait in Redis, so that a worker that joins or finishes has its next one at once. */
const AHEAD = { times: 2, least: 16 };

const count = z.number().int().min(0);
const name = z.string().max(1000);

export const huntWorkSchema = z.object({
  kind: z.literal('hunt'),
  hunted: z
    .strictObject({
      system: name,
      workload: name,
      model: name,
      expect: name,
      holdMs: count,
      options: specSchema.shape.options,
      nodes: count,
      deletes: z.boolean(),
      faults: z.array(name),
      check: z.strictObject({ invariants: z.boolean() }),
    })
    .partial(),
  scenarios: scenariosSchema,
  bugs: z.array(name),
  stopAtFind: z.boolean(),
});

export const batchJobSchema = z.strictObject({ from: count.max(SEED_MAX), count: count.min(1).max(SEEDS_PER_BATCH) });

const summarySchema = z.object({
  seed: count,
  world: z.enum(WORLD_KINDS),
  outcome: z.enum(OUTCOMES),
  oracle: oracleSchema.nullable(),
  shape: name.nullable(),
  summary: z.string(),
  reasons: z.array(reasonSchema),
  operations: count,
  ok: count,
  virtualNs: z.number(),
  traceHash: name.nullable(),
  marks: z.record(name, count),
  tested: z.array(name),
  gaps: z.object({ uncovered: z.array(z.string()), allowed: z.array(z.string()) }).optional(),
  methods: z.object({ offered: z.array(name), succeeded: z.array(name) }).optional(),
  worlds: worldsSchema.optional(),
  overloaded: z.boolean().optional(),
  independentNodes: z.boolean().optional(),
  peersConnected: z.boolean().optional(),
  silentNodes: z.array(name).optional(),
  uncalledMethods: z.array(name).optional(),
  bundle: z.string().optional(),
});

/** A hunt without its target, which a worker takes only from its own project. */
export const scenariosOf = ({ hunted: _, bugs: __, ...scenarios }: Hunt) => scenarios;

/** Offers a hunt to the workers. */
export async function queueHunt(
  hunt: Hunt,
  { from, seedsMax, keepGoing }: SeedShare & { readonly keepGoing: boolean },
  options: Omit<SenderOptions, 'files'>,
): Promise<SeedExecutor & { readonly sender: Sender }> {
  const { hunted, bugs } = hunt;
  const work = { kind: 'hunt', scenarios: scenariosOf(hunt), hunted, bugs, stopAtFind: !keepGoing, from, seedsMax };
  const sender = await Sender.open(work, { ...options, files: filesOf(hunted) }, sharesFaults(hunted));
  return { ...huntersOn(sender, hunt), sender, release: () => sender.withdraw() };
}

/** Trials on an existing cluster would suffer each other's faults, so they run one at a time. */
export function sharesFaults(hunted: SpecNames): boolean {
  const options = namedSystem(hunted).options.parse(hunted.options ?? {});
  return systemOf({ ...hunted, options }).existingCluster !== undefined;
}

/** `more` is what a job needs besides its seeds and the offer. */
export function huntersOn(sender: Sender, { kind, world }: Hunt, more: object = {}): SeedExecutor {
  return {
    seedsPerJob: SEEDS_PER_JOB[kind],
    capacity: () => Math.max(AHEAD.least, AHEAD.times * sender.capacity),
    async run(seeds, signals) {
      const end = await sender.run(`seed-${seeds.from}`, { ...seeds, ...more }, signals);
      if (end === null) return [];
      const batch = { ...seeds, world };
      return 'problem' in end ? brokenSeeds(batch, end.problem) : trialsOf(batch, end.result);
    },
  };
}

type Batch = SeedBatch & Pick<Hunt, 'world'>;

/** A result that does not account for each of its seeds makes them broken. Only a violation may end a batch early. */
export function trialsOf(seeds: Batch, result: unknown): readonly TrialSummary[] {
  try {
    const trials = decode('result', result, z.array(summarySchema).max(seeds.count));
    const isWhole = trials.length === seeds.count || trials.at(-1)?.outcome === 'violation';
    if (isWhole && trials.every(({ seed }, at) => seed === seeds.from + at)) return trials;
    return brokenSeeds(seeds, 'the result does not account for its seeds');
  } catch (error) {
    return brokenSeeds(seeds, messageOf(error));
  }
}

function brokenSeeds({ from, count: length, world }: Batch, problem: string): TrialSummary[] {
  const reason = because('other', {
    cause: `no worker finished the seeds ${from} to ${from + length - 1}: ${problem}`,
  });
  return Array.from({ length }, (_, at) => summarizeWithoutVerdict({ seed: from + at, world }, 'broken', reason));
}

/** Throws if this project or this machine cannot run the hunt. */
export function acceptHunt(
  work: z.output<typeof huntWorkSchema>,
  project: { readonly targets: readonly TestTarget[] } & WithDefinitions,
  threads?: number,
): Assignment {
  const { scenarios, bugs } = work;
  const { world } = scenarios;
  const hunted = { ...work.hunted, definitions: project.definitions };
  const planned = (scenarios.kind === 'processes' || scenarios.kind === 'servers') && {
    faults: scenarios.plan.faults,
    workload: scenarios.plan.workloads[0],
  };
  const [foreign] = findUntrustedOptions(
    hunted,
    project.targets.map((target) => specFieldsOf(target).options),
  );
  if (foreign !== undefined)
    throw new Error(
      `the option ${foreign} has a text that the worker's project does not use: give it to the worker with --allow-set`,
    );
  requireHostSupport(parseSpec({ ...hunted, ...planned, world, bugs, seed: 0 }));
  const runner = new Runner({ max: threads });
  return {
    title: `a hunt of ${hunted.system ?? DEFAULT_SYSTEM}`,
    capacity: () => runner.capacity(world),
    run: (job, signal) =>
      runBatch({ ...scenarios, hunted, bugs }, decode('job', job, batchJobSchema), runner, signal, work.stopAtFind),
    close: () => runner.close(),
  };
}

/** Runs the seeds one after the other, because the worker takes as many jobs at once as its machine carries. */
export async function runBatch(
  hunt: Hunt,
  { from, count: seedsMax }: SeedBatch,
  runner: Runner,
  signal: AbortSignal,
  stopAtFind = true,
): Promise<TrialSummary[]> {
  const trials: TrialSummary[] = [];
  const onTrial = (trial: TrialSummary): void => void trials.push({ ...trial, bundle: ifSendable(trial.bundle) });
  const hunters = (): SeedExecutor => ({ ...createLocalExecutor(hunt, runner), capacity: () => 1 });
  // Only the sender sees all seeds, so only it may give up.
  const limits = { from, seedsMax, signal, keepGoing: !stopAtFind, isHopeless: undefined };
  await runHunt({ main: hunt }, { ...limits, tally: new Tally(), hunters, onTrial });
  return trials;
}
