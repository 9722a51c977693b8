/**
 * Certifies the linearizability search's result for each partition (usually one key), for linearizability.ts. A pass is
 * certified by replaying its linearization. A rejection is confirmed by a second method and explained as an anomaly.
 * One confirmed violation decides the history, so rejections are confirmed as the search finds them, until one holds.
 */

import type { Operation } from '../history/operation.ts';
import { because, type Reason } from '../history/reasons/reason.ts';
import { findFinalReadsStart } from './absence.ts';
import { explainAnomaly } from './explain/explain.ts';
import type { CheckedModel } from './explain/proof.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from './judge-options.ts';
import { type HistoryModel, keyOfTag } from './models/history-model.ts';
import { isConstraining } from './models/registry.ts';
import type { PartitionState } from './porcupine-ts/src/check.ts';
import type { Value } from './porcupine-ts/src/model.ts';
import type { CheckOperation } from './porcupine-ts/src/operation.ts';
import type { PartitionResult } from './porcupine-ts/src/outcome.ts';
import { assumptionsOf } from './porcupine-ts/src/states/assumptions.ts';
import { verify } from './porcupine-ts/src/verify.ts';
import type { Anomaly, KeyVerdict } from './verdict.ts';

/** The maximum number of violating keys to explain; the rest are only counted. */
const EXPLAIN_MAX = 10;
/** The time for explaining all violations after the first. Each may take half of what is left. */
const EXPLAIN_OTHERS_MS = 1000;

type Calls = readonly CheckOperation<unknown, Value>[];
type KeyPartition = PartitionState<unknown, Value>;
/** An anomaly, a linearization with which the second method refutes the rejection, or null if it is unconfirmed. */
type Explanation = ReturnType<typeof explainAnomaly>;

const isAnomaly = (explanation: Explanation): explanation is Anomaly => explanation !== null && 'shape' in explanation;

interface CheckContext {
  readonly model: CheckedModel;
  readonly historyModel: HistoryModel;
  readonly initial: Value;
  readonly operations: readonly Operation[];
  readonly options: JudgeOptions;
  /** When judging began, by `performance.now()`. */
  readonly startedMs: number;
}

interface Conclusion {
  readonly anomalies: readonly Anomaly[];
  /** The keys that did not pass. */
  readonly keys: readonly KeyVerdict[];
  /** Evidence of a bug in the checker: an invalid certificate, or two searches that disagree. */
  readonly checkerBugs: readonly Reason[];
  /** Why keys are undecided. */
  readonly undecided: readonly (Reason | string)[];
}

export class KeyVerdicts {
  readonly #context: CheckContext;
  readonly #timeMs: number;
  readonly #deadlineMs: number;
  readonly #explained = new Map<KeyPartition, Explanation>();
  readonly #furtherAnomalies: Anomaly[] = [];

  constructor(context: CheckContext) {
    this.#context = context;
    this.#timeMs = context.options.timeMs ?? DEFAULT_TIME_MS;
    this.#deadlineMs = context.startedMs + this.#timeMs;
  }

  /**
   * The search calls this when it rejects a partition. Returns whether the rejection was confirmed. While other keys
   * are undecided, it uses only half of the remaining time, in case the confirmation fails.
   */
  readonly confirmRejection = (part: KeyPartition, parts: readonly KeyPartition[]): boolean => {
    const timeShare = parts.some(({ result }) => result === undefined) ? 0.5 : 1;
    const explanation = this.#explain(part, parts, timeShare * (this.#deadlineMs - performance.now()));
    return isAnomaly(explanation);
  };

  /** Certifies all results after the search has ended. `results[i]` belongs to `parts[i]`. */
  conclude(results: readonly PartitionResult[], parts: readonly KeyPartition[]): Conclusion {
    const { model, options } = this.#context;
    let explainBudgetMs = EXPLAIN_OTHERS_MS;
    const checkerBugs: Reason[] = [];
    const undecided: (Reason | string)[] = [];
    const anomalies: Anomaly[] = [];
    const keys: KeyVerdict[] = [];
    for (const [index, result] of results.entries()) {
      // Partitions are identified by index, because two may have the same name.
      const part = parts[index] as KeyPartition;
      const key = this.#nameOf(part);
      const label = key === null ? 'the history' : `key ${JSON.stringify(key)}`;
      let valid: KeyVerdict['valid'] = 'unknown';
      if (result.outcome === 'pass') {
        const replayError = part.isVerified ? null : whyCertificateInvalid(model, part.operations, result);
        if (replayError === null) continue;
        checkerBugs.push(because('order-invalid', { part: label, why: replayError }));
      } else if (part.rejection === undefined) {
        undecided.push(because('search-undecided', { part: label, why: whyUnknown(result, this.#timeMs, model) }));
      } else if (options.onlyPass === true) {
        undecided.push(because('rejection-unconfirmed', { part: label }));
      } else if (anomalies.length >= EXPLAIN_MAX || (explainBudgetMs <= 0 && !this.#explained.has(part))) {
        valid = false;
      } else {
        const explainStartedMs = performance.now();
        const explanation = this.#explain(
          part,
          parts,
          Math.min(explainBudgetMs / 2, this.#deadlineMs - explainStartedMs),
        );
        explainBudgetMs = Math.min(explainStartedMs + explainBudgetMs, this.#deadlineMs) - performance.now();
        if (explanation === null) undecided.push(because('rejection-unconfirmed', { part: label }));
        else if (isAnomaly(explanation)) {
          anomalies.push(explanation);
          valid = false;
        } else {
          // One of the two searches has a bug, so its other results cannot be trusted either.
          const replayError = verify(model, part.operations, explanation);
          const replay = replayError === null ? 'which replays' : `which does not replay: ${replayError}`;
          checkerBugs.push(because('searches-disagree', { part: label, replay }));
        }
      }
      const reason = result.outcome === 'unknown' ? whyUnknown(result, this.#timeMs, model) : null;
      keys.push({ key, valid, operations: result.operations, ms: Math.round(result.ms), reason });
    }
    const stoppedAtViolation = anomalies.length > 0 && undecided.length > 0;
    return {
      anomalies: [...anomalies.sort(compareAnomalies), ...this.#furtherAnomalies],
      keys,
      checkerBugs,
      undecided: stoppedAtViolation ? [because('keys-undecided', { count: undecided.length })] : undecided,
    };
  }

  #nameOf({ key }: KeyPartition): string | null {
    return this.#context.historyModel.byKey ? keyOfTag(key) : key || null;
  }

  /** Each key is explained only once. */
  #explain(part: KeyPartition, parts: readonly KeyPartition[], timeMs: number): Explanation {
    const { model, historyModel, initial, operations, options } = this.#context;
    const { rejection } = part;
    if (rejection === undefined || this.#explained.has(part)) return this.#explained.get(part) ?? null;
    const recorded =
      parts.length === 1 ? operations : collectRecordedOperations(operations, part.operations, historyModel);
    const explanation = explainAnomaly({
      model,
      historyModel,
      initial,
      key: this.#nameOf(part),
      rejection,
      operations: recorded,
      finalFrom: findFinalReadsStart(recorded, options),
      timeMs: Math.max(0, timeMs),
      onFurther: options.everyAnomaly ? (anomaly) => this.#furtherAnomalies.push(anomaly) : undefined,
    });
    this.#explained.set(part, explanation);
    return explanation;
  }
}

/** A timeout reports the caller's time limit, not the remainder that the search was given. */
function whyUnknown({ unknown }: PartitionResult, timeMs: number, model: CheckedModel): string {
  if (unknown === null) return 'no reason is known';
  const why = unknown.cause === 'time' ? `out of time after ${timeMs} ms; ${unknown.hardship}` : unknown.text;
  const advice = unknown.cause === 'time' || unknown.cause === 'memory' ? assumptionsOf(model)?.advice : undefined;
  return advice === undefined ? why : `${why}; ${advice}`;
}

/** Why the certificate of a passing partition is invalid; null if it is valid. */
export function whyCertificateInvalid(model: CheckedModel, part: Calls, result: PartitionResult): string | null {
  if (part.length !== result.operations) return 'it is of other operations';
  if (result.linearization === null) return 'there is none';
  return verify(model, part, result.linearization);
}

/**
 * Collects a partition's recorded operations. Includes those on its keys that the checker never received, such as
 * failed ones.
 */
function collectRecordedOperations(
  operations: readonly Operation[],
  part: Calls,
  model: HistoryModel,
): readonly Operation[] {
  const members = new Set(part.map(({ id }) => id));
  const keys = new Set(operations.filter(({ index }) => members.has(index)).map(({ key }) => key));
  return operations.filter(
    (operation) => members.has(operation.index) || (!isConstraining(operation, model) && keys.has(operation.key)),
  );
}

/** Sorts classified anomalies before unclassified ones, then smaller cores first, then by time. */
function compareAnomalies(a: Anomaly, b: Anomaly): number {
  const rankOf = (anomaly: Anomaly): number => (anomaly.shape === 'no-order' ? 1 : 0);
  return rankOf(a) - rankOf(b) || a.core.length - b.core.length || a.at - b.at;
}
