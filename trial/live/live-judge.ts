/**
 * Checks a history while it is being recorded, on a worker thread, so that a violation is reported within seconds. This
 * is only an early warning: the verdict comes from the complete history.
 */

import { Worker } from 'node:worker_threads';
import { modelTraits } from '../../checker/models/registry.ts';
import { nameOfModel } from '../../checker/models/user/user-model.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { compiledPath } from '../../runtime/compiled.ts';
import { isSimulated } from '../../world/name.ts';
import { filesOf, modelOf, workloadOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { clockFaultsOf } from '../verdict/clock-faults.ts';
import { buildJudgeOptions } from '../verdict/judging.ts';
import { OperationChanges } from './operation-changes.ts';
import type { LiveBatch, LiveSettings } from './thread.ts';

const SEND_EVERY_MS = 1000;

/** Why a trial can't be ended at its first violation, as a sentence for the user. Null if it can. */
export function whyNoFailFast(spec: CompleteSpec): string | null {
  const why = whyNotLive(spec);
  return why && `--fail-fast has no effect ${why}`;
}

/** In the simulator, failing fast is part of the spec, so that a rerun stops at the same event. */
export const withFailFast = (spec: CompleteSpec): CompleteSpec =>
  isSimulated(spec) && canJudgeLive(spec) ? { ...spec, stopsEarly: true } : spec;

export const canJudgeLive = (spec: CompleteSpec): boolean => whyNotLive(spec) === null;

function whyNotLive(spec: CompleteSpec): string | null {
  const model = modelOf(spec);
  if (isSimulated(spec)) {
    if (spec.script !== undefined) return 'on a simulated script';
    // Only real time limits a user's code, and that must not decide where a simulated trial stops.
    if (typeof model !== 'string') return 'in the simulator with a model or judge function of your own';
    if (workloadOf(spec).traits.expiry === 'unknown') return 'in the simulator on a lock that may be a lease';
  }
  if (model === 'auto') return 'unless the workload or --model names the model';
  if (typeof model === 'string')
    return modelTraits(model).isJudgedEarly ? null : `with the model ${model}, which needs the final reads`;
  // `own` is the user's code: a state machine, or a function that judges a whole history.
  if (typeof model.own === 'function') return 'with a judge function, which needs the whole history';
  // A thread gets a user's model from its file.
  return findModelFiles(spec).length > 0 ? null : 'with a model that is given as an object: give the name of its file';
}

const findModelFiles = (spec: CompleteSpec) =>
  filesOf(spec).filter(({ role }) => role === (spec.model === undefined ? 'workload' : 'model'));

export class LiveJudge {
  /** The caller reports all operations here. Null once the judge has stopped. */
  changes: OperationChanges | null = new OperationChanges();
  #worker: Worker | null = null;
  #timer: NodeJS.Timeout | null;
  #isBusy = false;

  /** `onViolation` is called at most once, and only while `isActive` holds. */
  constructor(
    spec: CompleteSpec,
    faults: ReadonlyMap<number, FaultRecord>,
    isActive: () => boolean,
    onViolation: (anomaly: Anomaly) => void,
  ) {
    const { workload, model, operationsPerKey } = spec;
    const judgeOptions = { ...buildJudgeOptions(spec), model: nameOfModel(modelOf(spec)) };
    const workerData: LiveSettings = {
      judgeOptions,
      operationsPerKey,
      specNames: { workload, model },
      files: findModelFiles(spec),
    };
    const onResult = (anomaly: Anomaly | null): void => {
      this.#isBusy = false;
      if (anomaly === null || this.#timer === null) return;
      this.stop();
      if (isActive()) onViolation(anomaly);
    };
    this.#timer = setInterval(() => {
      if (this.#isBusy || !isActive()) return;
      this.#worker ??= new Worker(compiledPath('live-judge.mjs'), { workerData, execArgv: [] })
        .on('message', onResult)
        .on('error', () => this.stop());
      this.#isBusy = true;
      const batch: LiveBatch = {
        operations: this.changes?.take() ?? [],
        ...clockFaultsOf(spec, [...faults.values()]),
      };
      this.#worker.postMessage(batch);
    }, SEND_EVERY_MS);
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
    this.changes = null;
    void this.#worker?.terminate();
  }
}
