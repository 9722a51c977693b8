/**
 * The state of one hunt. To the tally of any series it adds what only a hunt reports, what decides its next seed, and
 * three more conditions for a pass: some fault took effect, the simulated seeds served, and a named scenario met its
 * aims.
 */

import { OUTCOMES, type TrialOutcome } from '../../history/trial-records.ts';
import { addCrashCounts, type CrashCounts } from '../../nemesis/crash-sites/counts.ts';
import { pluralize } from '../../runtime/text.ts';
import { isAlsoVacuous } from '../../trial/verdict/sanitizer-reports.ts';
import { isSimulated } from '../../world/name.ts';
import { purposeOf } from '../purposes.ts';
import type { TrialSummary } from '../summary.ts';
import { increment, Tally } from '../tally.ts';
import type { AgeingCoverage } from './aged/exploration.ts';
import type { Aim } from './scenarios/aims.ts';
import type { SeedBatch } from './seed-spec.ts';

const SENTENCE_CHARS_MAX = 300;
const UNSERVED_REASONS = [
  'nodes-silent',
  'few-succeeded',
  'none-succeeded',
  'kind-never-succeeded',
  'final-read-failed',
];
/** Harsh faults keep a working program from serving in some seeds, but not in nearly all. */
const UNSERVED_THRESHOLD = { seedsMin: 3, share: 0.9 };

export class HuntTally extends Tally {
  // The hunt's driver and its order of seeds write these.

  /** Some fault must take effect in a trial that passes. It is set if the seeds have faults to choose from. */
  needsFault = false;
  /** Those of the scenario that the user named. */
  aims: readonly Aim[] = [];
  /** The seeds whose trials were stopped at the end of the budget, and do not count. */
  readonly stopped: number[] = [];
  /** The seeds of simulated servers, in the order in which they began. */
  readonly serverSeeds: number[] = [];
  /** For each scenario, how many seeds count, and the wall time that its seeds were under way. */
  readonly scenarios = new Map<string, { readonly seeds: number; readonly ms: number }>();
  /** What the branches of aged stores have covered. Undefined until such a trial has ended. */
  ageing: AgeingCoverage | undefined;
  /** In both worlds: the lower seeds were simulated. */
  firstProcessSeed = Infinity;
  /** Why the simulator could not run a seed, and so left the rest of the hunt to processes. */
  simulatorRefusal: string | undefined;
  /** On processes: the outcomes of each scenario's trials. */
  readonly processOutcomes = new Map<string, TrialOutcome[]>();
  /** On processes: the time before the first seed. */
  planningMs: number | undefined;
  /** On processes: what a trial needs to start, recover and be judged. */
  overheadMs = 0;

  // These are sums over the seeds' trials.

  /** -1 if there is no trial. */
  highestSeed = -1;
  /** Of the trials that went on from a seed's aged store. `outcomes` includes them. */
  readonly branchOutcomes = { pass: 0, violation: 0, unknown: 0, vacuous: 0, broken: 0 };
  /** An aged store got no branches, because its clients do not survive their own crash. */
  clientsKeepState = false;
  /** The trials that ran on real processes. */
  onProcesses = 0;
  overloaded = 0;
  independentNodes = false;
  /** For each cause of vacuous trials, one of its sentences and their number. */
  readonly vacuous = new Map<string, { readonly text: string; trials: number }>();
  /** How often each rare state was reached, and in how many trials. */
  readonly marks = new Map<string, { readonly times: number; readonly seeds: number }>();
  /** In how many passes and violations each pair of faults took effect. */
  readonly pairs = new Map<string, number>();
  /** Which of long keys, long values and bulk keys were in a pass or a violation. */
  readonly triedShapes = new Set<string>();
  /** How often simulated servers crashed at each site. Undefined until a trial has reported its sites. */
  crashCounts: CrashCounts | undefined;
  /** The simulated seeds that were vacuous because too little succeeded. */
  #unservedSeeds = 0;
  #hasTestedFault = false;
  /** For each fault that was injected in vain, what happened the first time, if that is known. */
  readonly #idleReasons = new Map<string, string>();

  get branches(): number {
    return Object.values(this.branchOutcomes).reduce((sum, count) => sum + count);
  }

  get seedOutcomes(): Tally['outcomes'] {
    const outcomes = { ...this.outcomes };
    for (const outcome of OUTCOMES) outcomes[outcome] -= this.branchOutcomes[outcome];
    return outcomes;
  }

  /** Such as "12 seeds and 40 branches". */
  describeCount(trials = this.trials): string {
    const { branches } = this;
    return (
      pluralize(trials - branches, 'seed') + (branches > 0 ? ` and ${pluralize(branches, 'branch', 'branches')}` : '')
    );
  }

  get seeds(): number {
    return this.trials - this.branches;
  }

  /** The budget has ended the job. A branch is only one that did not run, like many others. */
  noteStopped({ from, count, branch }: SeedBatch): void {
    for (let offset = 0; offset < count && branch === undefined; offset++) this.stopped.push(from + offset);
  }

  /** For faults that took effect outside the hunt. Those that were requested must still take effect within it. */
  addEffectiveFaults(names: readonly string[]): void {
    for (const name of names) this.effective.add(name);
    this.#hasTestedFault ||= names.length > 0;
  }

  addToScenario(name: string, { seeds = 0, ms = 0 }): void {
    const sum = this.scenarios.get(name) ?? { seeds: 0, ms: 0 };
    this.scenarios.set(name, { seeds: sum.seeds + seeds, ms: sum.ms + ms });
  }

  protected override count(trial: TrialSummary): void {
    super.count(trial);
    this.highestSeed = Math.max(this.highestSeed, trial.seed);
    if (!isSimulated(trial)) this.onProcesses++;
    if (trial.isBranch) this.branchOutcomes[trial.outcome]++;
    else if (trial.scenario !== undefined) this.addToScenario(trial.scenario, { seeds: 1 });
    this.clientsKeepState ||= trial.clientsKeepState === true;
    if (trial.overloaded) this.overloaded++;
    this.independentNodes ||= trial.independentNodes === true;
    this.#addCoverage(trial);
    this.#addReasons(trial);
  }

  #addCoverage({ outcome, marks, tested, pairs, triedShapes, crashSites }: TrialSummary): void {
    for (const [name, times] of Object.entries(marks)) {
      const sum = this.marks.get(name) ?? { times: 0, seeds: 0 };
      this.marks.set(name, { times: sum.times + times, seeds: sum.seeds + 1 });
    }
    // `tested` begins with the workload.
    this.#hasTestedFault ||= outcome === 'pass' && tested.length > 1;
    if (outcome === 'pass' || outcome === 'violation') {
      for (const name of pairs ?? []) increment(this.pairs, name);
      for (const name of triedShapes ?? []) this.triedShapes.add(name);
    }
    if (crashSites !== undefined) this.crashCounts = addCrashCounts(this.crashCounts ?? {}, crashSites.counts);
  }

  #addReasons(trial: TrialSummary): void {
    const { outcome, reasons } = trial;
    for (const { code, data } of reasons) {
      const name = String(data.name);
      if (code === 'fault-without-effect' && !this.#idleReasons.has(name))
        this.#idleReasons.set(name, String(data.why).replace(/^\W+/, '').slice(0, SENTENCE_CHARS_MAX));
    }
    if (outcome === 'vacuous' || isAlsoVacuous(trial)) {
      const isSimulatedSeed = isSimulated(trial) && purposeOf(trial) === 'seed';
      if (isSimulatedSeed && (trial.ok === 0 || reasons.some(({ code }) => UNSERVED_REASONS.includes(code))))
        this.#unservedSeeds++;
    }
    if (outcome === 'vacuous') {
      const { code = '', data, text = '' } = reasons[0] ?? {};
      const key = `${code} ${data?.name}`;
      const cause = this.vacuous.get(key) ?? { text: text.slice(0, SENTENCE_CHARS_MAX), trials: 0 };
      this.vacuous.set(key, { ...cause, trials: cause.trials + 1 });
    }
  }

  /** The faults that were injected, and took effect in no trial at all, each with what happened in one trial. */
  get idleFaults(): Map<string, string> {
    return new Map([...this.#idleReasons].filter(([name]) => !this.effective.has(name)));
  }

  get missedAims(): string[] {
    return this.aims.filter((aim) => !aim.isMet(this)).map(({ what }) => what);
  }

  get lacksFault(): boolean {
    return this.needsFault && !this.#hasTestedFault;
  }

  /**
   * For a hunt in the simulator and on processes: whether the program served too little in nearly all simulated seeds.
   * The few seeds on processes do not make up for that.
   */
  get hardlyServed(): boolean {
    const simulated = this.trials - this.onProcesses;
    return (
      this.onProcesses > 0 &&
      this.#unservedSeeds >= Math.max(UNSERVED_THRESHOLD.seedsMin, UNSERVED_THRESHOLD.share * simulated)
    );
  }

  protected override get lacksEvidence(): boolean {
    return super.lacksEvidence || this.lacksFault || this.hardlyServed || this.missedAims.length > 0;
  }
}
