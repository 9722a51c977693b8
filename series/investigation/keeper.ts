/**
 * Keeps the violations ("finds") of a hunt while it runs, for `ordeal hunt` and for nightly runs. The first find of
 * each group goes into the list of failures at once, and is then recorded. An experiment shows which faults it needs,
 * and so whether it really is a group of its own.
 */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { anomalyTitleOf } from '../../reports/trial/sentence/anomaly-sentence.ts';
import { summarizeAnomaly } from '../../reports/trial/sentence/short-verdict.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { isSimulated } from '../../world/name.ts';
import { findUndecidedCrash } from '../failure/failure.ts';
import { buildSeedSpec } from '../hunt/seed-spec.ts';
import type { HuntParts } from '../hunt/worlds.ts';
import { huntPartOf, NotRepeatable } from '../hunt/worlds.ts';
import type { CauseEvidence } from '../identity/cause.ts';
import { causeOfBlame, proveCause } from '../identity/cause.ts';
import { isIdentical, isRecurrence, lacksPrintedStack, standsAlone } from '../identity/compare.ts';
import { identifyAnomalies } from '../identity/identify.ts';
import type { Identity } from '../identity/identity.ts';
import type { KeptTrial } from '../import-bundle.ts';
import { isCounted } from '../purposes.ts';
import type { FollowUp } from '../series.ts';
import type { Experiment } from '../shrink/blame/experiment.ts';
import type { TrialSummary } from '../summary.ts';
import type { Tally } from '../tally.ts';
import type { Find, InvestigationOptions } from './find.ts';
import type { FindGroup, Symptom } from './groups.ts';
import { findGroup, isInSameCode, symptomOf } from './groups.ts';
import { createFind, investigate, reportFind, retractFind } from './investigate.ts';
import { canBeRecorded } from './stages/record.ts';

export interface KeeperOptions extends InvestigationOptions {
  readonly parts: HuntParts;
  /** Whether to store a find although its group may have an example. */
  readonly isWanted?: (run: TrialSummary) => boolean;
  /** The next find waits for this. */
  readonly onGrouped?: (find: Find, group: FindGroup) => Promise<void>;
  /** The hunt ends once this is false. */
  readonly wantsMore?: () => boolean;
  readonly onBegan?: (run: TrialSummary) => void;
}

/** A find that fits a group gets an experiment only while experiments have taken less than this share of the hunt. */
const EXPERIMENT_SHARE_MAX = 0.25;
/** Only their records tell crashes without a printed stack apart. */
const SILENT_CRASHES_STORED = 5;

export class FindKeeper implements FollowUp {
  readonly groups: FindGroup[] = [];
  /** Every find that is in the list, also if it is not the example of its group. */
  readonly kept: Find[] = [];
  readonly errors: Error[] = [];
  readonly #options: KeeperOptions;
  readonly #unread: Iterator<TrialSummary>;
  /** The ids of the finds that were listed as they came. */
  readonly #seenIds = new Set<string | undefined>();
  readonly #problems = new Map<TrialSummary, Find>();
  readonly #waiting: { readonly run: TrialSummary; readonly listed: Find | undefined }[] = [];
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

  listNew(): void {
    for (const crash of listUndecidedCrashes(this.#options.tally)) this.#reportProblem(crash);
    while (this.#queued + this.#waiting.length < this.#options.tally.finds.size) {
      const run: TrialSummary = this.#unread.next().value;
      // An earlier find may keep this one waiting for minutes.
      const isFirst = this.wantsMore && !this.#seenIds.has(run.fingerprint?.id) && this.#looksNew(run);
      if (isFirst) this.#seenIds.add(run.fingerprint?.id);
      this.#waiting.push({ run, listed: isFirst ? reportFind(this.#describe(run), this.#options) : undefined });
    }
  }

  /** Keeps the finds that the tally has gained, one after another. */
  catchUp(): Promise<void> {
    this.listNew();
    for (const { run, listed } of this.#waiting.splice(0)) {
      this.#queued++;
      this.#work = this.#work.then(() => this.#keep(run, listed)).finally(() => this.#done++);
    }
    return this.#work;
  }

  /** Stores a trial that was broken or undecided, if it can be. */
  async keepProblem(run: TrialSummary): Promise<Find> {
    this.#options.onBegan?.(run);
    const find = this.#reportProblem(run);
    return canBeRecorded(run) ? investigate(find, ['record'], this.#options) : find;
  }

  #reportProblem(run: TrialSummary): Find {
    return this.#problems.getOrInsertComputed(run, () => reportFind(this.#describe(run), this.#options));
  }

  #describe(run: TrialSummary) {
    return { run, spec: run.spec ?? buildSeedSpec(run.seed, huntPartOf(this.#options.parts, run)) };
  }

  async #keep(run: TrialSummary, listed: Find | undefined): Promise<void> {
    if (listed === undefined && !this.wantsMore) return;
    this.#options.onBegan?.(run);
    const looksNew = this.#looksNew(run);
    let find = listed ?? createFind(this.#describe(run));
    if (looksNew) find = await this.#record(find);
    const summarized = symptomOf(run);
    const withStack = lacksPrintedStack(summarized.identity) ? find.failure?.symptoms[0]?.identity : undefined;
    const seen = { ...summarized, identity: withStack ?? summarized.identity };
    if (find.errors.length === 0) find = await this.#experiment(find, seen);
    const symptom = { ...seen, cause: seen.cause && (readCause(find.experiment) ?? seen.cause) };
    const group = findGroup(this.groups, symptom, isSimulated(run)) ?? this.#addGroup(symptom);
    const isBetter = needsExample(group, run) || (find.blame !== undefined && !group.example?.blame);
    if (isBetter && !looksNew) find = await this.#record(find);
    group.finds.push(run);
    // An in-process node that keeps state between trials can look like a violation.
    const isFalse = find.errors.some((error) => error instanceof NotRepeatable);
    if (isFalse || (!looksNew && !isBetter)) find = retractFind(find, this.#options);
    if (canBeRecorded(run)) this.errors.push(...find.errors);
    if (find.listings.length > 0) this.kept.push(find);
    if (find.trial !== null) {
      if (isBetter) Object.assign(group, { symptom, example: find, besideSentence: undefined });
      this.#addGroupsBeside(find, run);
    }
    await this.#options.onGrouped?.(find, group);
  }

  #record(find: Find): Promise<Find> {
    return investigate(find.listings.length > 0 ? find : reportFind(find, this.#options), ['record'], this.#options);
  }

  #looksNew(run: TrialSummary): boolean {
    if (this.#options.isWanted?.(run)) return true;
    const symptom = symptomOf(run);
    const group = findGroup(this.groups, symptom);
    if (group === undefined || needsExample(group, run)) return true;
    if (this.#listUngrouped(run.symptoms).length > 0) return true;
    if (!isSimulated(run) || !lacksPrintedStack(symptom.identity)) return false;
    return (
      this.kept.filter((one) => isIdentical(one.run?.symptoms?.[0], symptom.identity)).length < SILENT_CRASHES_STORED
    );
  }

  async #experiment(find: Find, symptom: Symptom): Promise<Find> {
    if (find.trial === null && !this.#isWorthExperiment(symptom)) return find;
    // A find that gets no report needs no proof. It is enough that it comes down to a proved group.
    const isKnownCause = (cause: CauseEvidence): boolean =>
      find.trial === null &&
      findGroup(this.groups, { ...symptom, cause: { ...cause, ...proveCause(cause.cause) } })?.example?.blame !==
        undefined;
    const startedAt = performance.now();
    const result = await investigate(find, ['blame'], { ...this.#options, isKnownCause });
    this.#experimentMs += performance.now() - startedAt;
    return result;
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
  #addGroupsBeside(find: Find, run: TrialSummary): void {
    for (const identity of this.#listUngrouped(run.symptoms)) {
      const besideSentence = describeSymptom(find.trial as KeptTrial, identity, this.#options.store);
      this.groups.push({ symptom: { identity, cause: undefined }, finds: [run], example: find, besideSentence });
    }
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
  return (
    canBeRecorded(find) &&
    (besideSentence !== undefined || (isCounted(find) && !isCounted(example.run as TrialSummary)))
  );
}

/** Without a proof, the reduced trial still tells more than the find did. */
const readCause = (experiment: Experiment | undefined): Symptom['cause'] =>
  experiment?.blame
    ? { ...experiment.reduced.trial.cause, ...proveCause(causeOfBlame(experiment.blame)) }
    : experiment?.reduced.trial.cause;

/** The name and sentence of a symptom that the trial's report does not open with. */
function describeSymptom({ id }: KeptTrial, identity: Identity, database: ResultsDatabase): string {
  const data = loadTrialData(database, id);
  // The record may add a native stack to the identity.
  const anomaly = identifyAnomalies(data).find((one) => isRecurrence(one.identity, identity))?.anomaly;
  return anomaly ? `${anomalyTitleOf(data, anomaly)}: ${summarizeAnomaly(data, anomaly).sentence}` : identity.kind;
}

/** One of each kind of crash that left a trial of the hunt undecided. */
export function listUndecidedCrashes({ brokenOrUnknown }: Tally): TrialSummary[] {
  const byKind = Map.groupBy(brokenOrUnknown, ({ reasons }) => findUndecidedCrash(reasons)?.code);
  return [...byKind].flatMap(([code, [first]]) => (code && first?.outcome === 'unknown' ? first : []));
}
