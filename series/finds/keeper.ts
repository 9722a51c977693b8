/**
 * Keeps the violations ("finds") of a hunt while it runs, for `ordeal hunt` and for nightly runs. The first find of
 * each group is stored at once, so that neither the end of the budget nor an interruption loses it. An experiment then
 * shows which faults it needs, and so whether it really is a group of its own.
 */

import { traitsOf } from '../../world/traits.ts';
import { type CauseEvidence, causeOfBlame, proveCause } from '../identity/cause.ts';
import { isIdentical, lacksPrintedStack, standsAlone } from '../identity/compare.ts';
import type { Identity } from '../identity/identity.ts';
import { isCounted } from '../purposes.ts';
import type { FollowUp } from '../series.ts';
import type { Experiment } from '../shrink/blame/experiment.ts';
import { type ExperimentOptions, runExperiment } from '../shrink/blame/run-experiment.ts';
import type { TrialSummary } from '../summary.ts';
import { type FindGroup, findGroup, isInSameCode, type Symptom, symptomOf } from './groups.ts';
import {
  addExperiment,
  canBeKept,
  describeSymptom,
  type KeepOptions,
  type KeptFind,
  specOf,
  tryStoreFind,
} from './kept-find.ts';

export interface KeeperOptions extends KeepOptions, Pick<ExperimentOptions, 'examines' | 'onExperimenting'> {
  /** Ends the experiments, and must also do so at an interruption. Finds are still stored after it. */
  readonly cutoff: AbortSignal;
  /** Whether to store a find although its group may have an example. */
  readonly isWanted?: (find: TrialSummary) => boolean;
  /**
   * The next find waits for this. `kept` is null if the find needed no record, and an error if it could not get one.
   */
  readonly onGrouped?: (find: TrialSummary, group: FindGroup, kept: KeptFind | Error | null) => Promise<void>;
  /** The hunt ends once this is false. */
  readonly wantsMore?: () => boolean;
}

/** A find that fits a group gets an experiment only while experiments have taken less than this share of the hunt. */
const EXPERIMENT_SHARE_MAX = 0.25;
/** Only their records tell crashes without a printed stack apart. */
const SILENT_CRASHES_STORED = 5;

export class FindKeeper implements FollowUp {
  readonly groups: FindGroup[] = [];
  /** Every find that was stored, also if it is not the example of its group. */
  readonly kept: KeptFind[] = [];
  readonly errors: Error[] = [];
  readonly #options: KeeperOptions;
  readonly #unread: Iterator<TrialSummary>;
  #queued = 0;
  #done = 0;
  #work = Promise.resolve();
  #experimentMs = 0;

  constructor(options: KeeperOptions) {
    this.#options = options;
    this.#unread = options.tally.finds.keys();
  }

  get backlog(): number {
    return this.#queued - this.#done;
  }

  get wantsMore(): boolean {
    return this.#options.wantsMore?.() ?? true;
  }

  /** Keeps the finds that the tally has gained, one after another. */
  catchUp(): Promise<void> {
    for (; this.#queued < this.#options.tally.finds.size; this.#queued++) {
      const find: TrialSummary = this.#unread.next().value;
      this.#work = this.#work.then(() => (this.wantsMore ? this.#keep(find) : undefined)).finally(() => this.#done++);
    }
    return this.#work;
  }

  async #keep(find: TrialSummary): Promise<void> {
    let stored = this.#looksNew(find) ? await this.#store(find) : null;
    const recorded = stored instanceof Error ? null : stored;
    const summarized = symptomOf(find);
    const withStack = lacksPrintedStack(summarized.identity) ? recorded?.symptoms[0] : undefined;
    const seen = { ...summarized, identity: withStack ?? summarized.identity };
    const experiment = stored instanceof Error ? undefined : await this.#experiment(find, seen, recorded);
    const symptom = { ...seen, cause: seen.cause && (readCause(experiment) ?? seen.cause) };
    const group = findGroup(this.groups, symptom, traitsOf(find).isDeterministic) ?? this.#addGroup(symptom);
    const isBetter = needsExample(group, find) || (experiment?.blame !== undefined && !group.example?.blame);
    if (isBetter) stored ??= await this.#store(find);
    group.finds.push(find);
    if (stored !== null && !(stored instanceof Error)) {
      stored = this.#addExperiment(stored, experiment);
      this.kept.push(stored);
      if (isBetter) Object.assign(group, { symptom, example: stored, besideSentence: undefined });
      this.#addGroupsBeside(stored);
    }
    await this.#options.onGrouped?.(find, group, stored);
  }

  #looksNew(find: TrialSummary): boolean {
    if (this.#options.isWanted?.(find)) return true;
    const symptom = symptomOf(find);
    const group = findGroup(this.groups, symptom);
    if (group === undefined || needsExample(group, find)) return true;
    if (this.#listUngrouped(find.symptoms).length > 0) return true;
    if (!traitsOf(find).isDeterministic || !lacksPrintedStack(symptom.identity)) return false;
    return (
      this.kept.filter((one) => isIdentical(one.find.symptoms?.[0], symptom.identity)).length < SILENT_CRASHES_STORED
    );
  }

  async #store(find: TrialSummary): Promise<KeptFind | Error> {
    const stored = await tryStoreFind(find, this.#options);
    if (stored instanceof Error && canBeKept(find)) this.errors.push(stored);
    return stored;
  }

  async #experiment(find: TrialSummary, symptom: Symptom, kept: KeptFind | null): Promise<Experiment | undefined> {
    const { parts, cutoff } = this.#options;
    if (!traitsOf(find).isDeterministic || kept?.isReproduced === false) return undefined;
    if (cutoff.aborted || (kept === null && !this.#isWorthExperiment(symptom))) return undefined;
    // A find that gets no report needs no proof. It is enough that it comes down to a proved group.
    const isKnownCause = (cause: CauseEvidence): boolean =>
      kept === null &&
      findGroup(this.groups, { ...symptom, cause: { ...cause, ...proveCause(cause.cause) } })?.example?.blame !==
        undefined;
    const startedAt = performance.now();
    const experiment = await runExperiment(specOf(find, parts), find, {
      ...this.#options,
      symptoms: kept?.symptoms,
      signal: cutoff,
      isKnownCause,
    }).catch((error: Error) => void this.errors.push(error));
    this.#experimentMs += performance.now() - startedAt;
    return experiment;
  }

  /** The find stands even if its verdict cannot be revised, as on a full disk. */
  #addExperiment(kept: KeptFind, experiment: Experiment | undefined): KeptFind {
    try {
      return addExperiment(kept, experiment, this.#options.store);
    } catch (error) {
      this.errors.push(error as Error);
      return kept;
    }
  }

  #isWorthExperiment(symptom: Symptom): boolean {
    const group = findGroup(this.groups, symptom, true);
    if (group === undefined || !isInSameCode(group, symptom)) return true;
    if (symptom.cause?.cause === 'none' && group.symptom.cause?.isProved) return false;
    const isOpen = group.example?.blame === undefined || symptom.cause !== undefined;
    return isOpen && this.#experimentMs < EXPERIMENT_SHARE_MAX * this.#options.tally.effort.wallMs;
  }

  #addGroup(symptom: Symptom): FindGroup {
    const group = { symptom, finds: [], example: null };
    this.groups.push(group);
    return group;
  }

  /** A crash or a loss may never be the first symptom of a trial. */
  #addGroupsBeside(kept: KeptFind): void {
    for (const identity of this.#listUngrouped(kept.find.symptoms))
      this.groups.push({
        symptom: { identity, cause: undefined },
        finds: [kept.find],
        example: kept,
        besideSentence: describeSymptom(kept, identity, this.#options.store),
      });
  }

  #listUngrouped(symptoms: readonly Identity[] = []): Identity[] {
    return symptoms
      .slice(1)
      .filter((identity) => standsAlone(identity) && !findGroup(this.groups, { identity, cause: undefined }));
  }
}

/** A group gets this many attempts to store one of its finds. */
const ATTEMPTS_MAX = 3;

/** A seed reproduces and shrinks better than a brief planning trial. */
function needsExample({ example, finds, besideSentence }: FindGroup, find: TrialSummary): boolean {
  if (example === null) return finds.length < ATTEMPTS_MAX;
  return canBeKept(find) && (besideSentence !== undefined || (isCounted(find) && !isCounted(example.find)));
}

/** Without a proof, the reduced trial still tells more than the find did. */
const readCause = (experiment: Experiment | undefined): Symptom['cause'] =>
  experiment?.blame
    ? { ...experiment.reduced.trial.cause, ...proveCause(causeOfBlame(experiment.blame)) }
    : experiment?.reduced.trial.cause;
