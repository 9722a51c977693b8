/**
 * Entry point of the worker threads that threads.ts starts. Each simulates and judges one trial at a time, in memory.
 */

import { parentPort } from 'node:worker_threads';
import type { ImageCache } from '../../trial/images/cache.ts';
import type { SimulateOptions } from '../../trial/simulated.ts';
import type { Definitions, UserFileRecord } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { loadDefinitions } from '../../trial/spec/user-files.ts';
import type { TrialSummary } from '../summary.ts';
import { type SummaryExtras, simulateUnrecorded } from './unrecorded-run.ts';

export interface ThreadTask extends SummaryExtras, Pick<SimulateOptions, 'preflight'> {
  /** As JSON, which is quicker to send than the object. */
  readonly spec: string;
  readonly files: readonly UserFileRecord[];
  readonly images?: ImageCache | undefined;
  /** Shared with the pool, which may end the thread at any moment. Becomes 1 at a violation. */
  readonly hasFailed?: Uint8Array | undefined;
}

/** The systems and workloads loaded from each set of user files. */
const definitionsCache = new Map<string, Promise<Definitions>>();

export async function simulate({ spec: text, files, hasFailed, ...extras }: ThreadTask): Promise<TrialSummary> {
  const key = JSON.stringify(files);
  const definitions = definitionsCache.get(key) ?? loadDefinitions(files);
  definitionsCache.set(key, definitions);
  const spec: CompleteSpec = { ...JSON.parse(text), definitions: await definitions };
  return simulateUnrecorded(spec, {
    ...extras,
    onFailure: () => hasFailed?.fill(1),
    onPreflightError: (preflightError) => parentPort?.postMessage({ preflightError }),
  });
}

export { doNothing } from '../../runtime/process/thread-pool.ts';
