/**
 * A worker's side of a night. It plans the night from its own configuration, so a job only names an item. It takes no
 * job until it has caught every canary itself.
 */

import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { configName } from '../../trial/project/root.ts';
import type { Definitions } from '../../trial/spec/definitions.ts';
import { requireHostSupport } from '../../trial/spec/possible-faults.ts';
import type { WorldKind } from '../../world/traits.ts';
import { scenariosSchema } from '../hunt/hunt.ts';
import { doItem } from '../nightly/do-item.ts';
import type { ItemResult } from '../nightly/item.ts';
import { loadNight } from '../nightly/load-night.ts';
import { planNight } from '../nightly/plan.ts';
import type { PlanItem } from '../nightly/plan-item.ts';
import { Runner, withRunner } from '../runner.ts';
import { batchJobSchema, runBatch, sharesFaults } from './hunt.ts';
import { decode, ifSendable } from './payload.ts';
import type { Assignment } from './worker.ts';

export const nightWorkSchema = z.object({
  kind: z.literal('night'),
  date: z.iso.date(),
  budgetMs: z.number().positive(),
  bugs: z.array(z.string()),
  hash: z.string(),
});

const jobSchema = z.union([
  z.strictObject({ item: z.string() }),
  batchJobSchema.extend({ scenarios: scenariosSchema }),
]);

/** Throws if this worker plans another night, or misses a canary. */
export async function acceptNight(
  { date, bugs, budgetMs, hash }: z.output<typeof nightWorkSchema>,
  { config: file, system, node, workload, threads }: ProjectFlags & { readonly threads?: number },
  signal: AbortSignal,
): Promise<Assignment> {
  const planFor = async (target: ProjectFlags) => {
    const { config, regressions } = await loadNight({ ...target, config: file, budget: budgetMs });
    return planNight(config, { date, bugs, regressions });
  };
  // The flags only permit files, so the night may as well be that of the configuration alone.
  const usual = await planFor({}).catch(() => null);
  const { items, definitions, ...own } = usual?.hash === hash ? usual : await planFor({ system, node, workload });
  if (own.hash !== hash)
    throw new Error(
      `the worker plans another night (${own.hash}) than the sender (${hash}): its ${configName()}, its corpus, its flags or the faults that its machine allows differ`,
    );
  for (const item of items) if (item.kind === 'trial') requireHostSupport(item.spec);
  const canaries = new Map<string, SentResult>();
  // A canary on an existing cluster waits for its turn, as a job.
  for (const item of items.filter((one) => one.kind === 'canary' && !sharesFaults(one.hunted))) {
    const result = await runItem(item, definitions, signal);
    if (result.outcome !== 'pass') throw new Error(`the worker missed ${item.id}: ${result.sentence}`);
    canaries.set(item.id, result);
  }
  const runner = new Runner({ max: threads });
  const hunt = items.find((item) => item.kind === 'hunt');
  let huntedIn: WorldKind | null = null;
  return {
    title: `the night of ${date}`,
    // The trials of a matrix have the machine to themselves, because their latencies are compared from night to night.
    capacity: () => (huntedIn === null ? 1 : runner.capacity(huntedIn)),
    async run(data, stop) {
      const job = decode('job', data, jobSchema);
      huntedIn = 'from' in job ? job.scenarios.world : null;
      if ('from' in job && hunt !== undefined)
        return runBatch({ ...job.scenarios, hunted: hunt.hunted, bugs }, job, runner, stop);
      const item = items.find(({ id, kind }) => 'item' in job && id === job.item && kind !== 'hunt');
      if (item === undefined) throw new Error('the job is not in the plan of this night');
      return canaries.get(item.id) ?? runItem(item, definitions, stop);
    },
    close: () => runner.close(),
  };
}

type SentResult = ItemResult & { readonly packed: string | undefined; readonly wallMs: number };

/** Runs an item as a local night does, in a folder that is deleted afterwards. */
async function runItem(item: PlanItem, definitions: Definitions, signal: AbortSignal): Promise<SentResult> {
  signal.throwIfAborted();
  const began = performance.now();
  const out = mkdtempSync(join(tmpdir(), 'ordeal-item-'));
  // A server may run as a user of its own.
  chmodSync(out, 0o755);
  try {
    const options = {
      budgetMs: item.limitMs,
      limitMs: item.limitMs,
      signal,
      definitions,
      places: { store: out, out },
      onProgress() {},
    };
    const [result] = (await withRunner({}, (runner) => doItem(item, { ...options, runner }))) as [ItemResult];
    const packed = result.bundle === null ? undefined : ifSendable(readFileSync(join(out, result.bundle), 'base64'));
    return { ...result, packed, wallMs: Math.round(performance.now() - began) };
  } finally {
    rmSync(out, { recursive: true, force: true, maxRetries: 3 });
  }
}
