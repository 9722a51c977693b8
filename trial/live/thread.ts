/** The live judge's thread. It answers each batch of operations with an anomaly or null. */

import { parentPort, workerData } from 'node:worker_threads';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { Operation } from '../../history/operation.ts';
import type { SpecNames, UserFileRecord } from '../spec/definitions.ts';
import { GrowingHistory } from './growing-history.ts';

export interface LiveSettings {
  readonly judging: JudgeOptions;
  readonly operationsPerKey: number;
  readonly named: SpecNames;
  /** The user's files that may define the model. */
  readonly files: readonly UserFileRecord[];
}

export interface LiveBatch extends Pick<JudgeOptions, 'clockFaults'> {
  readonly operations: readonly Operation[];
}

const { judging, operationsPerKey, named, files } = workerData as LiveSettings;

/** Loaded only when needed, because it imports every system. */
async function loadUserModel() {
  const { loadDefinitions } = await import('../spec/user-files.ts');
  const { modelOf } = await import('../spec/definitions.ts');
  return { model: modelOf({ ...named, definitions: await loadDefinitions(files) }) };
}

const history = new GrowingHistory({ ...judging, ...(files.length > 0 && (await loadUserModel())) }, operationsPerKey);
parentPort?.on('message', async ({ operations, ...faultsSoFar }: LiveBatch) =>
  parentPort?.postMessage(await history.add(operations, faultsSoFar)),
);
