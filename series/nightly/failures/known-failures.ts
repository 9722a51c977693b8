/**
 * Decides which failure a violation belongs to. One bug may have several symptoms, so a failure collects them: those of
 * the trial that first showed it, of its shrunk trial, and of its replays.
 */

import type { ExpectedFailure, Fingerprint, NightlyItem } from '../../../history/store/nightly-run.ts';
import { collectSymptoms, type FailureHistory } from '../../../reports/nightly/failure-history.ts';
import { idsAlike } from '../fingerprint.ts';

type Identity = Pick<NightlyItem, 'fingerprint' | 'symptoms' | 'isExpected'>;

interface Failure {
  readonly id: string;
  /** Missing if only the configuration names the failure. */
  readonly fingerprint?: Fingerprint;
  /** The ids of fingerprints, with its own. */
  readonly symptoms: Set<string>;
  state: 'new' | 'open' | 'gone';
}

export class KnownFailures {
  readonly #failures = new Map<string, Failure>();
  readonly #expected: ReadonlySet<string>;

  constructor(histories: readonly FailureHistory[] = [], expected: readonly ExpectedFailure[] = []) {
    this.#expected = new Set(expected.filter(({ hasExpired }) => !hasExpired).map(({ failure }) => failure));
    for (const { failure: id } of expected) this.#failures.set(id, { id, symptoms: new Set([id]), state: 'open' });
    for (const history of histories) {
      const { fingerprint, isGone } = history;
      const symptoms = new Set([fingerprint, ...(isGone ? [] : collectSymptoms(history))].map(({ id }) => id));
      this.#failures.set(fingerprint.id, {
        id: fingerprint.id,
        fingerprint,
        symptoms,
        state: isGone ? 'gone' : 'open',
      });
    }
  }

  /** Whether a violation is one that an earlier night left open, or that is expected. */
  isKnown(symptoms: readonly Fingerprint[], system: string): boolean {
    const leading = this.#leading(symptoms, system);
    const owner = leading && this.#ownerOf(leading, system);
    return owner !== undefined && (owner.state === 'open' || this.#expected.has(owner.id));
  }

  markGone(id: string): void {
    const failure = this.#failures.get(id);
    if (failure !== undefined) failure.state = 'gone';
  }

  /** Gives a violation its failure's fingerprint. `replayOf`: the failure whose trial failed its check again. */
  identify<Result extends Identity>(result: Result, system: string, replayOf?: string): Result {
    const { symptoms = [] } = result;
    const leading = this.#leading(symptoms, system);
    if (leading === undefined) return result;
    const crash = this.#newCrash(symptoms, system);
    const isOld = replayOf !== undefined || this.#ownerOf(leading, system) !== undefined;
    if (crash !== undefined && isOld) return this.identify({ ...result, symptoms: [crash] }, system);
    // An expected failure gains no symptoms: they might be those of a new bug, which would then never fail a night.
    const replayed = replayOf === undefined || this.#expected.has(replayOf) ? undefined : this.#failures.get(replayOf);
    const failure = replayed ?? this.#ownerOf(leading, system) ?? this.#add(leading);
    const isExpected = this.#expected.has(failure.id);
    if (!isExpected && (failure === replayed || failure.state !== 'open'))
      for (const { id } of symptoms) failure.symptoms.add(id);
    return {
      ...result,
      fingerprint: failure.id === leading.id ? leading : (failure.fingerprint ?? { ...leading, id: failure.id }),
      symptoms: symptoms.filter((symptom) => isAmong(failure.symptoms, symptom, system)),
      ...(isExpected && { isExpected }),
    };
  }

  /** A crash beside a known wrong answer is more likely a new bug than a new symptom. Only crashes have a code. */
  #newCrash(symptoms: readonly Fingerprint[], system: string): Fingerprint | undefined {
    if (symptoms.every(({ code }) => code !== undefined)) return undefined;
    return symptoms.find((one) => one.code !== undefined && this.#ownerOf(one, system) === undefined);
  }

  /** A trial is expected to fail only if all of its symptoms are. */
  #leading(symptoms: readonly Fingerprint[], system: string): Fingerprint | undefined {
    return symptoms.find((one) => !this.#expected.has(this.#ownerOf(one, system)?.id ?? '')) ?? symptoms[0];
  }

  /** Prefers a failure that is not gone, and then the one that is named after the symptom. */
  #ownerOf(symptom: Fingerprint, system: string): Failure | undefined {
    const all = [...this.#failures.values()].filter(({ symptoms }) => isAmong(symptoms, symptom, system));
    const present = all.filter(({ state }) => state !== 'gone');
    const owners = present.length > 0 ? present : all;
    return owners.find(({ id }) => isAmong([id], symptom, system)) ?? owners[0];
  }

  #add(fingerprint: Fingerprint): Failure {
    const failure: Failure = { id: fingerprint.id, fingerprint, symptoms: new Set([fingerprint.id]), state: 'new' };
    this.#failures.set(failure.id, failure);
    return failure;
  }
}

function isAmong(ids: Iterable<string>, symptom: Fingerprint, system: string): boolean {
  const alike = idsAlike(symptom.id, system);
  return [...ids].some((id) => alike.includes(id));
}
