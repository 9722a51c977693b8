/**
 * Deduplicates violations across nightly runs: decides whether each belongs to a known failure or is a new one.
 *
 * A symptom is the fingerprint of one anomaly (see ../fingerprint.ts). One bug may have several, so a failure owns a
 * set of them, collected from the trial that first showed it, from its shrunk trial, and from its replays. A violation
 * belongs to the failure that owns its primary symptom.
 *
 * An expected failure is one that the configuration lists, so that it does not fail the run. The rules here keep a new
 * bug from hiding behind one.
 */

import type { ExpectedFailure, Fingerprint, NightlyItem } from '../../../history/store/nightly-run.ts';
import { collectSymptoms, type FailureHistory } from '../../../reports/nightly/failure-history.ts';
import { messageOf } from '../../../reports/nightly/failure-text.ts';
import type { TrialSummary } from '../../summary.ts';
import { findEquivalentIds, fingerprintOfUnexamined } from '../fingerprint.ts';

type FailureFields = Pick<NightlyItem, 'fingerprint' | 'symptoms' | 'isExpected' | 'finding'>;

interface TrackedFailure {
  readonly id: string;
  /** Missing if only the configuration names the failure. */
  readonly fingerprint?: Fingerprint;
  /** The ids of its symptoms, including its own id. */
  readonly symptoms: Set<string>;
  /**
   * `new`: first seen in this run. `open`: seen earlier, or listed in the configuration. `gone`: no longer reproduces.
   */
  state: 'new' | 'open' | 'gone';
}

export class KnownFailures {
  readonly #failures = new Map<string, TrackedFailure>();
  readonly #expected: ReadonlySet<string>;
  /** Also has the entries that have expired. */
  readonly #configured: ReadonlySet<string>;

  constructor(histories: readonly FailureHistory[] = [], expected: readonly ExpectedFailure[] = []) {
    this.#expected = new Set(expected.filter(({ hasExpired }) => !hasExpired).map(({ failure }) => failure));
    this.#configured = new Set(expected.map(({ failure }) => failure));
    for (const id of this.#configured) this.#failures.set(id, { id, symptoms: new Set([id]), state: 'open' });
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

  /** Whether a violation belongs to a failure that an earlier run left open, or to an expected one. */
  isKnown(symptoms: readonly Fingerprint[], system: string): boolean {
    const primary = this.#findPrimarySymptom(symptoms, system);
    const owner = primary && this.#findOwner(primary, system);
    return owner !== undefined && (owner.state === 'open' || this.#expected.has(owner.id));
  }

  /** If so, failed trials must be examined in full (see examine.ts). */
  get expectsAny(): boolean {
    return this.#expected.size > 0;
  }

  /** Tells whether a run shows only expected failures. Undefined if there are none. */
  createExcuseTest(system: string): ((run: TrialSummary) => boolean) | undefined {
    return this.expectsAny ? ({ fingerprints = [] }) => this.#excuses(fingerprints, system) : undefined;
  }

  /** Whether expected failures own all these symptoms. False for a trial that was not examined, and so has none. */
  #excuses(symptoms: readonly Fingerprint[], system: string): boolean {
    const primary = this.#findPrimarySymptom(symptoms, system);
    return primary !== undefined && this.#expected.has(this.#findOwner(primary, system)?.id ?? '');
  }

  markGone(id: string): void {
    const failure = this.#failures.get(id);
    if (failure !== undefined) failure.state = 'gone';
  }

  /**
   * Returns the result with the fingerprint of its failure. `replayOf` is set if the result comes from replaying that
   * failure, and failed the same check. The first rule that applies chooses the failure:
   *
   * 1. An unknown crash beside a tracked anomaly is a new failure.
   * 2. A replay belongs to the replayed failure, unless that is expected, or all that the replay shows is. A
   *    sanitizer's report is matched only by its name.
   * 3. The failure that owns the primary symptom takes the result.
   * 4. Otherwise a new failure is created.
   */
  identify<Result extends FailureFields>(result: Result, system: string, replayOf?: string): Result {
    const { symptoms = [] } = result;
    const primary = this.#findPrimarySymptom(symptoms, system);
    if (primary === undefined) return result;
    const crash = this.#findNewCrash(symptoms, system);
    const replaceFinding = (symptom: Fingerprint) =>
      symptom === symptoms[0] ? {} : { finding: buildSecondFinding(symptom) };
    const isTracked = replayOf !== undefined || this.#findOwner(primary, system) !== undefined;
    if (crash !== undefined && isTracked)
      return this.identify({ ...result, symptoms: [crash], ...replaceFinding(crash) }, system);
    // An expected failure gains no symptoms: they might be those of a new bug, which would then never fail a run.
    const replayed =
      replayOf === undefined ||
      this.#expected.has(replayOf) ||
      standsAlone(this.#failures.get(replayOf)?.fingerprint) ||
      this.#excuses(symptoms, system)
        ? undefined
        : this.#failures.get(replayOf);
    const failure = replayed ?? this.#findOwner(primary, system) ?? this.#addFailure(primary);
    const isExpected = this.#expected.has(failure.id);
    // A failure that an earlier run left open gains symptoms only from its own replays.
    const mayGainSymptoms = !isExpected && (failure === replayed || failure.state !== 'open');
    // If a failure owned this symptom, expecting it would excuse answers that nobody examined.
    const unexaminedId = fingerprintOfUnexamined({ system }).id;
    const gained = symptoms.filter((symptom) => symptom.id !== unexaminedId && !standsAlone(symptom));
    if (mayGainSymptoms && !standsAlone(failure.fingerprint)) for (const { id } of gained) failure.symptoms.add(id);
    return {
      ...result,
      ...replaceFinding(primary),
      fingerprint: failure.id === primary.id ? primary : (failure.fingerprint ?? { ...primary, id: failure.id }),
      symptoms: symptoms.filter((symptom) => includesSymptom(failure.symptoms, symptom, system)),
      ...(isExpected && { isExpected }),
    };
  }

  /**
   * `identify` chooses one failure for a trial. This returns those that must be listed even if they were not chosen:
   * sanitizers' reports, and the failures that the configuration names.
   */
  identifySeparate({ symptoms = [] }: FailureFields, system: string): FailureFields[] {
    return symptoms
      .filter((symptom) => standsAlone(symptom) || this.#configured.has(this.#findOwner(symptom, system)?.id ?? ''))
      .map((symptom) => ({
        ...this.identify({ fingerprint: symptom, symptoms: [symptom] }, system),
        ...(symptom !== symptoms[0] && { finding: buildSecondFinding(symptom) }),
      }));
  }

  /**
   * A crash beside a known wrong answer is more likely a new bug than a new symptom. Only crashes and sanitizers'
   * reports have a code.
   */
  #findNewCrash(symptoms: readonly Fingerprint[], system: string): Fingerprint | undefined {
    if (symptoms.every(({ code }) => code !== undefined)) return undefined;
    return symptoms.find((symptom) => symptom.code !== undefined && this.#findOwner(symptom, system) === undefined);
  }

  /**
   * The first symptom that is not expected, or else the first of all. So a violation is expected only if all of its
   * symptoms are.
   */
  #findPrimarySymptom(symptoms: readonly Fingerprint[], system: string): Fingerprint | undefined {
    return symptoms.find((symptom) => !this.#expected.has(this.#findOwner(symptom, system)?.id ?? '')) ?? symptoms[0];
  }

  /** Prefers a failure that is not gone, and then the one that is named after the symptom. */
  #findOwner(symptom: Fingerprint, system: string): TrackedFailure | undefined {
    const all = [...this.#failures.values()].filter(({ symptoms }) => includesSymptom(symptoms, symptom, system));
    const present = all.filter(({ state }) => state !== 'gone');
    const owners = present.length > 0 ? present : all;
    return owners.find(({ id }) => includesSymptom([id], symptom, system)) ?? owners[0];
  }

  #addFailure(fingerprint: Fingerprint): TrackedFailure {
    const failure: TrackedFailure = {
      id: fingerprint.id,
      fingerprint,
      symptoms: new Set([fingerprint.id]),
      state: 'new',
    };
    this.#failures.set(failure.id, failure);
    return failure;
  }
}

/** Replaces a report's name and headline if these belong to another failure in the same trial. */
function buildSecondFinding(symptom: Fingerprint): NightlyItem['finding'] {
  const note = 'It occurred beside another failure, with which the trial’s report opens.';
  return { headline: symptom.code === undefined ? note : `${messageOf(symptom)}. ${note}` };
}

/** A sanitizer's report shares its failure with no other symptom, so that expecting one never excuses the other. */
const standsAlone = (symptom: Fingerprint | undefined): boolean => symptom?.code === 'sanitizer-report';

function includesSymptom(ids: Iterable<string>, symptom: Fingerprint, system: string): boolean {
  const equivalentIds = findEquivalentIds(symptom.id, system);
  return [...ids].some((id) => equivalentIds.includes(id));
}
