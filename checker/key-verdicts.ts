/**
 * Certifies what the search says about each key: replays a pass, and confirms and explains a rejection. One confirmed
 * violation decides the history, so rejections are confirmed as they are found, until one holds.
 */

import type { Operation } from '../history/operation.ts';
import { because, type Reason } from '../history/reasons/reason.ts';
import { finalFrom } from './absence.ts';
import { explainAnomaly } from './explain/explain.ts';
import type { CheckedModel } from './explain/proof.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from './judge-options.ts';
import { type HistoryModel, keyOfTag } from './models/history-model.ts';
import { constrains } from './models/registry.ts';
import type { Part } from './porcupine-ts/src/check.ts';
import type { Value } from './porcupine-ts/src/model.ts';
import type { CheckOperation } from './porcupine-ts/src/operation.ts';
import type { PartitionResult } from './porcupine-ts/src/outcome.ts';
import { verify } from './porcupine-ts/src/verify.ts';
import type { Anomaly, KeyVerdict } from './verdict.ts';

/** The maximum number of violating keys to explain; the rest are only counted. */
const EXPLAIN_MAX = 10;
/** The time for explaining all violations after the first. Each may take half of what is left. */
const EXPLAIN_OTHERS_MS = 1000;

type Calls = readonly CheckOperation<unknown, Value>[];
type Key = Part<unknown, Value>;
type Explanation = ReturnType<typeof explainAnomaly>;

interface Judged {
  readonly model: CheckedModel;
  readonly historyModel: HistoryModel;
  readonly initial: Value;
  readonly operations: readonly Operation[];
  readonly options: JudgeOptions;
  readonly started: number;
}

interface Conclusion {
  readonly anomalies: readonly Anomaly[];
  /** The keys that did not pass. */
  readonly keys: readonly KeyVerdict[];
  readonly broken: readonly Reason[];
  readonly unproved: readonly (Reason | string)[];
}

export class KeyVerdicts {
  readonly #judged: Judged;
  readonly #timeMs: number;
  readonly #deadline: number;
  readonly #explained = new Map<Key, Explanation>();

  constructor(judged: Judged) {
    this.#judged = judged;
    this.#timeMs = judged.options.timeMs ?? DEFAULT_TIME_MS;
    this.#deadline = judged.started + this.#timeMs;
  }

  /** If the rejection cannot be confirmed, the keys that are still undecided keep half of the time. */
  readonly confirms = (part: Key, parts: readonly Key[]): boolean => {
    const share = parts.some(({ result }) => result === undefined) ? 0.5 : 1;
    const found = this.#explain(part, parts, share * (this.#deadline - performance.now()));
    return found !== null && 'shape' in found;
  };

  conclude(results: readonly PartitionResult[], parts: readonly Key[]): Conclusion {
    const { model, options } = this.#judged;
    let explainMs = EXPLAIN_OTHERS_MS;
    const broken: Reason[] = [];
    const unproved: (Reason | string)[] = [];
    const anomalies: Anomaly[] = [];
    const keys: KeyVerdict[] = [];
    for (const [at, result] of results.entries()) {
      // Partitions are identified by index, because two may have the same name.
      const part = parts[at] as Key;
      const key = this.#nameOf(part);
      const shown = key === null ? 'the history' : `key ${JSON.stringify(key)}`;
      let valid: KeyVerdict['valid'] = 'unknown';
      if (result.outcome === 'pass') {
        const wrong = certificateError(model, part.operations, result);
        if (wrong === null) continue;
        broken.push(because('order-invalid', { part: shown, why: wrong }));
      } else if (part.rejection === undefined) {
        unproved.push(because('search-undecided', { part: shown, why: whyUnknown(result, this.#timeMs) }));
      } else if (options.onlyPass === true) {
        unproved.push(`${shown} was rejected`);
      } else if (anomalies.length >= EXPLAIN_MAX || (explainMs <= 0 && !this.#explained.has(part))) {
        valid = false;
      } else {
        const began = performance.now();
        const found = this.#explain(part, parts, Math.min(explainMs / 2, this.#deadline - began));
        explainMs = Math.min(began + explainMs, this.#deadline) - performance.now();
        if (found === null) unproved.push(because('rejection-unconfirmed', { part: shown }));
        else if ('shape' in found) {
          anomalies.push(found);
          valid = false;
        } else {
          // One of the two searches has a bug, so its other results cannot be trusted either.
          const wrong = verify(model, part.operations, found);
          const replay = wrong === null ? 'which replays' : `which does not replay: ${wrong}`;
          broken.push(because('searches-disagree', { part: shown, replay }));
        }
      }
      const reason = result.outcome === 'unknown' ? whyUnknown(result, this.#timeMs) : null;
      keys.push({ key, valid, operations: result.operations, ms: Math.round(result.ms), reason });
    }
    const isCutShort = anomalies.length > 0 && unproved.length > 0;
    return {
      anomalies: anomalies.sort(byUrgency),
      keys,
      broken,
      unproved: isCutShort ? [because('keys-undecided', { count: unproved.length })] : unproved,
    };
  }

  #nameOf({ key }: Key): string | null {
    return this.#judged.historyModel.byKey ? keyOfTag(key) : key || null;
  }

  /** Each key is explained only once. */
  #explain(part: Key, parts: readonly Key[], timeMs: number): Explanation {
    const { model, historyModel, initial, operations, options } = this.#judged;
    const { rejection } = part;
    if (rejection === undefined || this.#explained.has(part)) return this.#explained.get(part) ?? null;
    const recorded = parts.length === 1 ? operations : recordedPart(operations, part.operations);
    const found = explainAnomaly({
      model,
      historyModel,
      initial,
      key: this.#nameOf(part),
      rejection,
      operations: recorded,
      finalFrom: finalFrom(recorded, options),
      timeMs: Math.max(0, timeMs),
    });
    this.#explained.set(part, found);
    return found;
  }
}

/** A timeout reports the caller's time limit, not the remainder that the search was given. */
function whyUnknown({ unknown }: PartitionResult, timeMs: number): string {
  if (unknown === null) return 'no reason is known';
  return unknown.cause === 'time' ? `out of time after ${timeMs} ms; ${unknown.hardship}` : unknown.text;
}

/** Why the certificate of a passing partition is invalid; null if it is valid. */
export function certificateError(model: CheckedModel, part: Calls, result: PartitionResult): string | null {
  if (part.length !== result.operations) return 'it is of other operations';
  if (result.linearization === null) return 'there is none';
  return verify(model, part, result.linearization);
}

/**
 * Collects a partition's recorded operations. Includes those on its keys that the checker never received, such as
 * failed ones.
 */
function recordedPart(operations: readonly Operation[], part: Calls): readonly Operation[] {
  const members = new Set(part.map(({ id }) => id));
  const keys = new Set(operations.filter(({ index }) => members.has(index)).map(({ key }) => key));
  return operations.filter((one) => members.has(one.index) || (!constrains(one) && keys.has(one.key)));
}

/** Sorts classified anomalies before unclassified ones, then smaller cores first, then by time. */
function byUrgency(a: Anomaly, b: Anomaly): number {
  const vague = (anomaly: Anomaly): number => (anomaly.shape === 'no-order' ? 1 : 0);
  return vague(a) - vague(b) || a.core.length - b.core.length || a.at - b.at;
}
