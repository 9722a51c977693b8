/** A thread that simulates and judges one trial at a time, in memory. */

import type { Definitions, UserFileRecord } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { loadDefinitions } from '../../trial/spec/user-files.ts';
import type { TrialSummary } from '../summary.ts';
import { simulateUnrecorded } from './unrecorded-run.ts';

export interface ThreadTask {
  /** As JSON, which is quicker to send than the object. */
  readonly spec: string;
  readonly files: readonly UserFileRecord[];
  readonly withCourse: boolean;
}

/** Trials of the same files share their definitions, and so their preflight. */
const loaded = new Map<string, Promise<Definitions>>();

export async function simulate({ spec: text, files, withCourse }: ThreadTask): Promise<TrialSummary> {
  const key = JSON.stringify(files);
  const definitions = loaded.get(key) ?? loadDefinitions(files);
  loaded.set(key, definitions);
  const spec: CompleteSpec = { ...JSON.parse(text), definitions: await definitions };
  return simulateUnrecorded(spec, { withCourse });
}

export { doNothing } from '../../runtime/process/thread-pool.ts';
