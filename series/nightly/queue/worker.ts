/**
 * A queue worker's side of a nightly run. The worker computes the plan from its own configuration and compares its hash
 * with the sender's, so a job only names an item. It takes no job until it has caught the canaries (known bugs that
 * show that its checkers work).
 */

import { chmodSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { createTemporaryFolder } from '../../../runtime/temporary-folder.ts';
import { discoveredWorkloadsSchema } from '../../../trial/project/config.ts';
import type { ProjectFlags } from '../../../trial/project/project.ts';
import { configName } from '../../../trial/project/root.ts';
import type { Definitions } from '../../../trial/spec/definitions.ts';
import { requireHostSupport } from '../../../trial/spec/possible-faults.ts';
import type { WorldName } from '../../../world/name.ts';
import { scenariosSchema } from '../../hunt/hunt.ts';
import { batchJobSchema, runBatch, usesExistingCluster } from '../../queue/hunt.ts';
import { decodePayload, dropIfTooLarge } from '../../queue/payload.ts';
import type { Assignment } from '../../queue/worker.ts';
import { Runner, withRunner } from '../../runner.ts';
import { runPlanItem } from '../execute/run-item.ts';
import type { ItemResult } from '../item.ts';
import { loadNightlyInputs } from '../load-inputs.ts';
import { planNightlyRun } from '../plan.ts';
import type { PlanItem } from '../plan-item.ts';

export const nightlyWorkSchema = z.object({
  kind: z.literal('night'),
  date: z.iso.date(),
  simulatedDate: z.string().optional(),
  discoveredWorkloads: z.array(discoveredWorkloadsSchema).optional(),
  budgetMs: z.number().positive(),
  bugs: z.array(z.string()),
  hash: z.string(),
});

/** A job is either one item of the plan, or a batch of a hunt's seeds, starting at `from`. */
const jobSchema = z.union([
  z.strictObject({ item: z.string() }),
  batchJobSchema.extend({
    item: z.string().default('hunt'),
    examines: z.boolean().optional(),
    scenarios: scenariosSchema,
  }),
]);

/** Throws if this worker's plan differs from the sender's, or if it misses a canary. */
export async function acceptNightlyRun(
  { date, simulatedDate, discoveredWorkloads, bugs, budgetMs, hash }: z.output<typeof nightlyWorkSchema>,
  { config: file, system, node, workload, threads }: ProjectFlags & { readonly threads?: number },
  signal: AbortSignal,
): Promise<Assignment> {
  const buildPlan = async (target: ProjectFlags) => {
    const { config, regressions } = await loadNightlyInputs({ ...target, config: file, budget: budgetMs });
    return planNightlyRun({ ...config, discoveredWorkloads }, { date, simulatedDate, bugs, regressions });
  };
  // The worker's flags only permit files, and the sender may not have used them. So first try the plan of the
  // configuration alone.
  const defaultPlan = await buildPlan({}).catch(() => null);
  const { items, definitions, ...localPlan } =
    defaultPlan?.hash === hash ? defaultPlan : await buildPlan({ system, node, workload });
  if (localPlan.hash !== hash)
    throw new Error(
      `the worker plans a different nightly run (${localPlan.hash}) from the sender's (${hash}): its ${configName()}, its corpus, its flags or the faults that its machine allows differ`,
    );
  for (const item of items) if (item.kind === 'trial') requireHostSupport(item.spec);
  const canaries = new Map<string, SentResult>();
  // A canary on an existing cluster needs exclusive access, so it runs later, as a job.
  for (const item of items.filter((planned) => planned.kind === 'canary' && !usesExistingCluster(planned.hunted))) {
    const result = await runItem(item, definitions, signal, threads);
    if (result.outcome !== 'pass') throw new Error(`the worker missed ${item.id}: ${result.sentence}`);
    canaries.set(item.id, result);
  }
  const runner = new Runner({ max: threads });
  let huntWorld: WorldName | null = null;
  return {
    title: `the nightly run of ${date}`,
    // The trials of a matrix have the machine to themselves, because their latencies are compared from one nightly run
    // to the next.
    capacity: () => (huntWorld === null ? 1 : runner.capacity(huntWorld)),
    async run(data, stop) {
      const job = decodePayload('job', data, jobSchema);
      huntWorld = 'from' in job ? job.scenarios.world : null;
      const item = items.find(({ id }) => id === job.item);
      if ('from' in job && item?.kind === 'hunt')
        return runBatch({ ...job.scenarios, target: item.hunted, bugs, examines: job.examines }, job, runner, stop);
      if (item === undefined || item.kind === 'hunt' || 'from' in job)
        throw new Error('the job is not in the plan of this nightly run');
      return canaries.get(item.id) ?? runItem(item, definitions, stop, threads);
    },
    close: () => runner.close(),
  };
}

/** `packed` is the whole record of a trial that did not pass, in base64. */
type SentResult = ItemResult & { readonly packed: string | undefined; readonly wallMs: number };

/** Runs an item as a local nightly run does, in a folder that is deleted afterwards. */
async function runItem(
  item: PlanItem,
  definitions: Definitions,
  signal: AbortSignal,
  threads?: number,
): Promise<SentResult> {
  signal.throwIfAborted();
  const startedAt = performance.now();
  const out = createTemporaryFolder().path;
  // A server may run as a user of its own.
  chmodSync(out, 0o755);
  try {
    const options = {
      budgetMs: item.limitMs,
      limitMs: item.limitMs,
      signal,
      definitions,
      paths: { store: out, out },
      source: { ownerOf: () => null },
      runStartedAt: 0,
      onProgress() {},
    };
    const [result] = (await withRunner({ max: threads }, (runner) => runPlanItem(item, { ...options, runner }))) as [
      ItemResult,
    ];
    const packed =
      result.trial === null || result.bundle === null
        ? undefined
        : dropIfTooLarge(readFileSync(join(out, result.bundle), 'base64'));
    return { ...result, packed, wallMs: Math.round(performance.now() - startedAt) };
  } finally {
    rmSync(out, { recursive: true, force: true, maxRetries: 3 });
  }
}
