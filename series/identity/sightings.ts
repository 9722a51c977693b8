/**
 * Finds the answers that show data to be still there. They tell a loss from another bug, and tell at which of several
 * restarts it happened.
 */

import { modelTraits } from '../../checker/models/registry.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import type { TrialRecord } from '../../diagnosis/record.ts';
import { expectedValueOf, listReads, listWrites } from '../../history/declarations/keys-and-values.ts';
import { isPlainRead, isSetWrite } from '../../history/declarations/questions.ts';
import { groupByKey } from '../../history/lists.ts';
import { endTimeOf, type Json, type Operation } from '../../history/operation.ts';
import type { IdentifiedAnomaly, TimeSpan } from './identity.ts';

type KeyValue = readonly [key: string | null, value: Json];

export class Sightings {
  readonly #record: TrialRecord;
  readonly #identified: readonly IdentifiedAnomaly[];
  #lastByValue: Map<string, Operation> | undefined;
  #byKey: ReadonlyMap<string | null, readonly Operation[]> | undefined;

  constructor(record: TrialRecord, identified: readonly IdentifiedAnomaly[]) {
    this.#record = record;
    this.#identified = identified;
  }

  /**
   * The part of the span in which the data that the anomaly lacks can have been lost. Null if it was seen again.
   * `restartedAt` is the time of the span's last restart.
   */
  narrow(anomaly: Anomaly, span: TimeSpan, restartedAt: number): TimeSpan | null {
    const { readBack } = modelTraits(this.#record.verdict.model);
    if (readBack === 'sum') return this.#narrowCount(anomaly, span);
    // In other models, such as that of locks, equal values may come from different writes.
    return readBack === 'value' || readBack === 'list' ? this.#narrowValue(anomaly, span, restartedAt) : span;
  }

  #narrowValue(anomaly: Anomaly, [from, to]: TimeSpan, restartedAt: number): TimeSpan | null {
    const { core, missing, witnesses } = diagnoseAnomaly(this.#record, anomaly);
    // If the proof names no write as the contradicted one, the likeliest is that which was seen the least long.
    const earlier = core.filter((call) => call.outcome === 'ok' && call.invokedAt < restartedAt);
    const contradicted =
      missing?.write ??
      witnesses?.contradicted ??
      earlier.sort((a, b) => this.#findLastSighting(a) - this.#findLastSighting(b))[0];
    if (contradicted === undefined) return null;
    const seenAt = this.#findLastSighting(contradicted);
    if (seenAt > to) return null;
    // One node of a cluster may still have what another has lost.
    if (this.#record.trial.nodes.length > 1) return [from, to];
    const start = Math.max(from, seenAt);
    // Every later read of a set lacks the element, and the proof may have the last of them.
    const isLater = (read: Operation): boolean => read.invokedAt > Math.max(start, endTimeOf(contradicted));
    const reads = isSetWrite(contradicted) ? this.#listAnswered(contradicted.key).filter(isPlainRead) : [];
    const firstMiss = reads.find(isLater);
    return [start, firstMiss === undefined ? to : Math.min(to, endTimeOf(firstMiss))];
  }

  /** Once a count is too low it stays so. Its proof has all adds, so only the first wrong answer tells the time. */
  #narrowCount({ key }: Anomaly, [from, to]: TimeSpan): TimeSpan {
    const answers = this.#identified
      .filter(({ anomaly }) => anomaly.key === key)
      .map(({ anomaly }) => diagnoseAnomaly(this.#record, anomaly))
      .flatMap(({ witnesses, core }) => witnesses?.impossible ?? core.at(-1) ?? []);
    const [first] = answers.sort((a, b) => a.invokedAt - b.invokedAt);
    if (first === undefined) return [from, to];
    // An answer may lack recent adds if the model lets nodes lag.
    if (modelTraits(this.#record.verdict.model).finalReads === 'converging') return [from, to];
    const lastRight = this.#listAnswered(key).findLast(
      (call) => typeof call.result === 'number' && endTimeOf(call) < first.invokedAt,
    );
    return [lastRight?.invokedAt ?? 0, endTimeOf(first)];
  }

  /** Until when all that the operation wrote, or else read, was seen. 0 if it never was. */
  #findLastSighting(operation: Operation): number {
    this.#lastByValue ??= indexLastSightings(this.#record.operations);
    const written = listWrites(operation);
    const values = toMapKeys(written.length > 0 ? written : listReads(operation));
    const times = values.map((value) => this.#lastByValue?.get(value)?.invokedAt ?? 0);
    return times.length === 0 ? 0 : times.reduce((a, b) => Math.min(a, b));
  }

  #listAnswered(key: string | null): readonly Operation[] {
    this.#byKey ??= groupByKey(this.#record.operations.filter(({ outcome }) => outcome === 'ok'));
    return this.#byKey.get(key) ?? [];
  }
}

function indexLastSightings(operations: readonly Operation[]): Map<string, Operation> {
  const last = new Map<string, Operation>();
  for (const operation of operations) {
    if (operation.outcome !== 'ok') continue;
    const replaced: KeyValue = [operation.key, expectedValueOf(operation) ?? null];
    for (const value of toMapKeys([...listReads(operation), replaced])) last.set(value, operation);
  }
  return last;
}

/** A list stands for its elements. An empty key shows no particular write. */
const toMapKeys = (values: readonly KeyValue[]): string[] =>
  values.flatMap(([key, value]) =>
    (Array.isArray(value) ? value : [value]).filter((one) => one !== null).map((one) => JSON.stringify([key, one])),
  );
