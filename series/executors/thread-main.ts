/** A thread that simulates and judges one trial at a time, in memory. */

import { clientMethods } from '../../trial/client-methods.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { type Definitions, type GivenFile, systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { definitionsOf } from '../../trial/spec/user-files.ts';
import { summaryOf, type TrialSummary } from '../summary.ts';

export interface ThreadTask {
  /** As JSON, which is quicker to send than the object. */
  readonly spec: string;
  readonly files: readonly GivenFile[];
  readonly withCourse: boolean;
}

/** Trials of the same files share their definitions, and so their preflight. */
const loaded = new Map<string, Promise<Definitions>>();

export async function simulate({ spec: text, files, withCourse }: ThreadTask): Promise<TrialSummary> {
  const key = JSON.stringify(files);
  const definitions = loaded.get(key) ?? definitionsOf(files);
  loaded.set(key, definitions);
  const spec: CompleteSpec = { ...JSON.parse(text), definitions: await definitions };
  const ran = await simulateTrial(spec, { details: false, listsFiles: withCourse });
  const { performed = [], ordealBeganAt = 0, elections } = ran.drive ?? {};
  const shownAfterNs = (ran.verdict.anomalies[0]?.at ?? Number.MAX_SAFE_INTEGER) - ordealBeganAt;
  const { loadedFiles, hasOnlyRecordedVariables } = ran;
  const methods = clientMethods(systemOf(spec).operations, ran.recording.operations);
  return {
    ...summaryOf(spec, { ...ran, methods }),
    ...(withCourse && { course: { performed, shownAfterNs, elections, loadedFiles, hasOnlyRecordedVariables } }),
  };
}
