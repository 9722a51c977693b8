/**
 * The worker thread that checks a history while its trial still runs. It answers each batch of operations from
 * live-judge.ts with an anomaly or null.
 */

import { parentPort, workerData } from 'node:worker_threads';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { Operation } from '../../history/operation.ts';
import type { SpecNames, UserFileRecord } from '../spec/definitions.ts';
import { GrowingHistory } from './growing-history.ts';

export interface LiveSettings {
  readonly judgeOptions: JudgeOptions;
  readonly operationsPerKey: number;
  readonly specNames: SpecNames;
  /** The user's files that may define the model. */
  readonly files: readonly UserFileRecord[];
}

export interface LiveBatch extends Pick<JudgeOptions, 'clockFaults'> {
  readonly operations: readonly Operation[];
}

const { judgeOptions, operationsPerKey, specNames, files } = workerData as LiveSettings;

/** Loaded only when needed, because it imports every system. */
async function loadUserModel() {
  const { loadDefinitions } = await import('../spec/user-files.ts');
  const { modelOf } = await import('../spec/definitions.ts');
  return { model: modelOf({ ...specNames, definitions: await loadDefinitions(files) }) };
}

const history = new GrowingHistory(
  { ...judgeOptions, ...(files.length > 0 && (await loadUserModel())) },
  operationsPerKey,
);
parentPort?.on('message', async ({ operations, ...faultsSoFar }: LiveBatch) =>
  parentPort?.postMessage(await history.add(operations, faultsSoFar)),
);
