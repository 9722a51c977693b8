/**
 * The top level of `ordeal worker`. It loads the worker's own project, and then serves the Redis queue: each offer of
 * work is validated, and prepared as a hunt or as a nightly run.
 */

import { z } from 'zod';
import type { ProjectFlags } from '../trial/project/project.ts';
import { loadTarget, normalizeFileNames, openProject, targetsOf } from '../trial/project/project.ts';
import { whyNoSimulator } from '../world/simulator/programs/site.ts';
import { acceptNightlyRun, nightlyWorkSchema } from './nightly/queue/worker.ts';
import { acceptHunt, huntWorkSchema } from './queue/hunt.ts';
import { runWorker, type WorkerOptions } from './queue/worker.ts';

const workSchema = z.discriminatedUnion('kind', [huntWorkSchema, nightlyWorkSchema]);

export async function runProjectWorker(
  flags: ProjectFlags & { readonly threads?: number },
  options: Omit<WorkerOptions, 'accept' | 'files'>,
): Promise<void> {
  const { config } = openProject(flags.config);
  // A job only chooses among the files and option texts that the worker's own configuration and flags name.
  const targets = [normalizeFileNames(flags, '.'), ...targetsOf(config)];
  const definitions = await loadTarget(...targets);
  await runWorker({
    ...options,
    files: definitions.files,
    async accept(offered, signal) {
      const { data, error } = workSchema.safeParse(offered);
      if (data === undefined) throw new Error(`the offered work is not valid: ${z.prettifyError(error)}`);
      const refusal =
        data.kind === 'hunt' && ['programs', 'servers'].includes(data.scenarios.kind) ? await whyNoSimulator() : null;
      if (refusal !== null) throw new Error(`this worker cannot simulate programs: ${refusal}`);
      return data.kind === 'night'
        ? acceptNightlyRun(data, flags, signal)
        : acceptHunt(data, { targets, definitions }, flags.threads);
    },
  });
}
