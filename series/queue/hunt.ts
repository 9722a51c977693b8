/** A hunt on a queue: its batches are the jobs. */

import { z } from 'zod';
import { messageOf } from '../../runtime/user-answers.ts';
import { SEED_MAX } from '../../seed/draw.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { filesOf, systemOf } from '../../trial/spec/definitions.ts';
import { requireEquipment } from '../../trial/spec/possible-faults.ts';
import { specSchema } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import type { HuntOptions } from '../hunt/hunt.ts';
import { type Hunters, startHunters } from '../hunt/hunters.ts';
import { planSchema } from '../hunt/processes/plan.ts';
import type { Hunted } from '../hunt/scenario-spec.ts';
import { EMPTY_BATCH, type HuntBatch, type HuntTask } from '../hunt/task.ts';
import { checkOptionTexts, type OwnProject } from './own-project.ts';
import { decode, ifSendable } from './payload.ts';
import { Sender, type SenderOptions } from './sender.ts';
import type { Assignment } from './worker.ts';

/** About a second of work, against a round trip to Redis. */
export const SEEDS_PER_BATCH = 32;
/** Jobs wait in Redis, so that a worker that joins or finishes has its next one at once. */
const AHEAD = { times: 2, least: 16 };

const count = z.number().int().min(0);
const name = z.string().max(1000);
const outcome = z.enum(['pass', 'violation', 'unknown', 'vacuous', 'broken']);

export const huntWorkSchema = z.object({
  kind: z.literal('hunt'),
  hunted: z
    .strictObject({
      system: name,
      workload: name,
      model: name,
      expect: name,
      options: specSchema.shape.options,
      nodes: count,
      faults: z.array(name),
    })
    .partial(),
  plan: planSchema.optional(),
  bugs: z.array(name),
  timeMs: specSchema.shape.timeMs,
  stopAtFind: z.boolean(),
});

export const batchJobSchema = z.strictObject({ from: count.max(SEED_MAX), count: count.min(1).max(SEEDS_PER_BATCH) });

const findingSchema = z.object({
  seed: count,
  outcome,
  oracle: z
    .object({ violation: z.enum(['linearizability', 'invariant', 'liveness', 'crash']), invariant: name.nullable() })
    .nullable(),
  shape: name.nullable(),
  summary: z.string(),
  reason: z
    .object({ code: name, data: z.record(name, z.union([z.string(), z.number()])), text: z.string() })
    .optional(),
  operations: count,
  virtualNs: z.number(),
  traceHash: name.nullable(),
  bundle: z.string().optional(),
  batchSeeds: count,
  batchVirtualNs: z.number(),
});

const batchSchema = z.object({
  seeds: count,
  operations: count,
  virtualNs: z.number(),
  outcomes: z.record(outcome, count),
  marks: z.record(name, z.object({ times: count, seeds: count })),
  vacuous: z.record(name, count),
  findings: z.array(findingSchema).max(SEEDS_PER_BATCH),
});

/** Offers a hunt to the workers. */
export async function queueHunt(
  hunt: HuntOptions,
  options: Omit<SenderOptions, 'files'>,
): Promise<Hunters & { readonly sender: Sender }> {
  const { hunted = {}, plan, bugs, timeMs, from, seedsMax, keepGoing } = hunt;
  const work = { kind: 'hunt', hunted, plan, bugs, timeMs, stopAtFind: !keepGoing, from, seedsMax };
  const sender = await Sender.open(work, { ...options, files: filesOf(hunted) }, sharesFaults(hunted));
  return { ...huntersOn(sender), sender };
}

/** Trials on an existing cluster would suffer each other's faults, so they run one at a time. */
export function sharesFaults(hunted: Hunted): boolean {
  const options = systemOf(hunted).options.parse(hunted.options ?? {});
  return systemOf({ ...hunted, options }).existingCluster !== undefined;
}

/** `more` is what a job needs besides its seeds and the offer. */
export function huntersOn(sender: Sender, more = (_task: HuntTask): object => ({})): Hunters {
  return {
    seedsPerBatch: SEEDS_PER_BATCH,
    capacity: () => Math.max(AHEAD.least, AHEAD.times * sender.capacity),
    async run(task, signals) {
      const end = await sender.run(`seed-${task.from}`, { from: task.from, count: task.count, ...more(task) }, signals);
      if (end === null) return EMPTY_BATCH;
      return 'problem' in end ? brokenBatch(task, end.problem) : batchOf(task, end.result);
    },
  };
}

/** A result that does not account for each of its seeds makes them broken. */
export function batchOf(task: HuntTask, result: unknown): HuntBatch {
  try {
    const batch = decode('result', result, batchSchema);
    const { seeds, outcomes, findings } = batch;
    const violations = findings.filter((finding) => finding.outcome === 'violation').length;
    const isWhole = seeds === task.count || (seeds < task.count && task.stopAtFind && violations > 0);
    const addsUp =
      Object.values(outcomes).reduce((sum, one) => sum + one) === seeds && violations === outcomes.violation;
    if (isWhole && addsUp && findings.every(({ seed }) => seed >= task.from && seed < task.from + seeds)) return batch;
    return brokenBatch(task, 'the result does not account for its seeds');
  } catch (error) {
    return brokenBatch(task, messageOf(error));
  }
}

function brokenBatch({ from: seed, count: seeds }: HuntTask, problem: string): HuntBatch {
  const summary = `no worker finished the seeds ${seed} to ${seed + seeds - 1}: ${problem}`;
  const nothing = {
    oracle: null,
    shape: null,
    traceHash: null,
    operations: 0,
    virtualNs: 0,
    batchSeeds: 0,
    batchVirtualNs: 0,
  };
  const findings = [{ ...nothing, seed, summary, outcome: 'broken' as const }];
  return { ...EMPTY_BATCH, seeds, outcomes: { ...EMPTY_BATCH.outcomes, broken: seeds }, findings };
}

/** Throws if this project or this machine cannot run the hunt. */
export function acceptHunt(work: z.output<typeof huntWorkSchema>, project: OwnProject, threads?: number): Assignment {
  const { plan, bugs } = work;
  const hunted = { ...work.hunted, definitions: project.definitions };
  const world = plan === undefined ? { world: 'simulator' } : { faults: plan.faults, workload: plan.workloads[0] };
  checkOptionTexts(hunted, project);
  requireEquipment(parseSpec({ ...hunted, ...world, bugs, seed: 0 }));
  const hunters = startHunters(threads);
  return {
    title: `a hunt of ${hunted.system ?? DEFAULT_SYSTEM}`,
    capacity: () => hunters.capacity(plan !== undefined),
    run: (job, signal) =>
      runBatch(hunters, { ...work, hunted, ...decode('job', job, batchJobSchema), invariants: true }, signal),
    close: hunters.close,
  };
}

export async function runBatch(hunters: Hunters, task: HuntTask, signal: AbortSignal): Promise<HuntBatch> {
  const batch = await hunters.run(task, { signal, closing: signal });
  return { ...batch, findings: batch.findings.map((one) => ({ ...one, bundle: ifSendable(one.bundle) })) };
}
