/**
 * Adds up the trials of a series (such as a hunt, or the reruns of a failure) and decides its outcome. purposes.ts says
 * how each trial counts.
 *
 * A violation makes the series a violation, or at least unknown if its trial was only an aid (set-aside.ts).
 * Otherwise a broken or unknown trial decides, and then an interruption. A
 * pass needs positive evidence: enough conclusive trials, and each requested fault and workload in effect in a trial
 * that passed, and in a hunt at least one fault. Without that, the series is vacuous.
 */

import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../history/outcome.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import { blocksLinks, crashesOnly, delaysMessages, freezesNodes, isConfined, shiftsClocks } from '../nemesis/lookup.ts';
import { isAlsoVacuous } from '../trial/verdict/sanitizer-reports.ts';
import { traitsOf } from '../world/traits.ts';
import { CoverageGaps } from './coverage-gaps.ts';
import { whyInconclusive } from './evidence.ts';
import { learnFromTrial, NOTHING_LEARNED } from './hunt/servers/learned.ts';
import { effectOf, purposeOf } from './purposes.ts';
import { SetAsideViolations } from './set-aside.ts';
import type { Purpose, TrialSummary } from './summary.ts';

export interface TallyOptions {
  /** The faults and workloads that were asked for by name. Each must take effect in a trial that passes. */
  readonly requested?: readonly string[] | undefined;
  /** How many trials must be conclusive (see evidence.ts). Default: one. */
  readonly needed?: number;
  /** Default: passes and violations are. Reruns of a failure have their own rule; see evidence.ts. */
  readonly isConclusive?: (trial: TrialSummary) => boolean;
  /** Whether the user expects a violation. */
  readonly isExcused?: ((trial: TrialSummary) => boolean) | undefined;
  /** Gets every trial too. It is the tally of a command that runs several series. */
  readonly parent?: Pick<Tally, 'add'> | undefined;
}

/** The work that a series had done at some point. */
export interface Effort {
  readonly trials: number;
  readonly virtualNs: number;
  /** Processor time of this process, with all its threads. */
  readonly cpuMs: number;
  readonly wallMs: number;
}

/** How many full records to keep for each kind of anomaly. A long hunt may fail thousands of times in the same way. */
export const BUNDLES_PER_SHAPE_MAX = 5;
const INEFFECTIVE_FAULT_REASONS = ['fault-without-effect', 'fault-never-happened'];
const UNSERVED_REASONS = [
  'nodes-silent',
  'few-succeeded',
  'none-succeeded',
  'kind-never-succeeded',
  'final-read-failed',
];
/** Harsh faults keep a working program from serving in some seeds, but not in nearly all. */
const UNSERVED_THRESHOLD = { seedsMin: 3, share: 0.9 };

export class Tally {
  readonly outcomes = { pass: 0, violation: 0, unknown: 0, vacuous: 0, broken: 0 };
  /** The trials that the series consists of. The other numbers are sums over these. */
  trials = 0;
  /** How many trials ran for each purpose. */
  readonly purposes = new Map<Purpose, number>();
  /** As in the options. A hunt knows what "all faults" means only after its planning. */
  requested: readonly string[];
  /** Some fault must take effect in a trial that passes. A hunt sets this if its seeds have faults to choose from. */
  needsFault = false;
  /** The highest seed among the trials; -1 if there is none. */
  highestSeed = -1;
  /** The trials that ran on real processes. */
  onProcesses = 0;
  operations = 0;
  ok = 0;
  virtualNs = 0;
  overloaded = 0;
  /** The number of conclusive trials; see evidence.ts. */
  counted = 0;
  interrupted = false;
  /** The series ended early, because further trials would be broken too. */
  gaveUp = false;
  /** Whether a node reached another in any trial. Undefined if no trial could tell. */
  peersConnected: boolean | undefined;
  independentNodes = false;
  /** The violations, each with the work that it took to find it. */
  readonly finds = new Map<TrialSummary, Effort>();
  /** The seeds whose trials were stopped at the end of the budget, and do not count. */
  readonly stopped: number[] = [];
  /** For each cause of vacuous trials, one of its sentences and their number. */
  readonly vacuous = new Map<string, { readonly text: string; trials: number }>();
  /** How often each rare state was reached, and in how many trials. */
  readonly marks = new Map<string, { readonly times: number; readonly seeds: number }>();
  /** In how many passes each workload and fault took effect. */
  readonly tested = new Map<string, number>();
  /** In how many passes and violations each pair of faults took effect. */
  readonly pairs = new Map<string, number>();
  /** The faults that had no effect in some trial. */
  readonly ineffectiveFaults = new Set<string>();
  /** Which of long keys, long values and bulk keys were in a pass or a violation. */
  readonly triedShapes = new Set<string>();
  /** In a pass, the preflight ruled some of them out. That pass has a gap for it. */
  hasRefusedShapes = false;
  /** In a hunt on processes: the outcomes of each standard scenario's trials. */
  readonly standardOutcomes = new Map<string, readonly TrialOutcome[]>();
  /** In a hunt on processes: the time before its first seed, and what a trial needs to start, recover and be judged. */
  planningMs: number | undefined;
  overheadMs = 0;
  /** In a hunt of simulated servers: what its trials have shown of the store. */
  learned = NOTHING_LEARNED;
  /** In a hunt in both worlds: the lower seeds were simulated. */
  firstProcessSeed = Infinity;
  /** Why the simulator could not run a seed, and so left the rest of the hunt to processes. */
  simulatorRefusal: string | undefined;
  readonly gaps = new CoverageGaps();
  /** The simulated seeds that were vacuous because too little succeeded. */
  #unservedSeeds = 0;
  #hasTestedFault = false;
  readonly #spoiled: TrialSummary[] = [];
  readonly #setAside: SetAsideViolations;
  readonly #effective = new Set<string>();
  /** For each fault that was injected in vain, the first sentence that says so. */
  readonly #idleSentences = new Map<string, string>();
  readonly #countsByShape = new Map<string, number>();
  readonly #options: TallyOptions;
  readonly #startedAt = performance.now();
  readonly #cpuUsageAtStart = process.cpuUsage();

  constructor(options: TallyOptions = {}) {
    this.#options = options;
    this.#setAside = new SetAsideViolations(options.isExcused);
    this.requested = options.requested ?? [];
  }

  add(trial: TrialSummary): void {
    this.#options.parent?.add(trial);
    increment(this.purposes, purposeOf(trial));
    if (trial.reruns) increment(this.purposes, 'confirmation', trial.reruns);
    const findsBefore = this.finds.size;
    switch (effectOf(trial)) {
      case 'counts':
        this.#count(trial);
        break;
      case 'find':
        if (!this.#hasTraceOf(trial)) this.finds.set(trial, this.effort);
        break;
      // A rerun of a violation, as in shrinking, counts only if the tally has no violation yet.
      case 'echo':
        if (this.finds.size === 0) this.finds.set(trial, this.effort);
        break;
      case 'spoils':
        this.#spoiled.push(trial);
        break;
      case 'none':
    }
    // Whatever the table of purposes says, no violation of the store under test is dropped.
    const isUnlisted = trial.outcome === 'violation' && this.finds.size === findsBefore;
    if (isUnlisted && purposeOf(trial) !== 'control') this.#setAside.add(trial);
    this.#setAsideDisplaced(trial);
  }

  #setAsideDisplaced(trial: TrialSummary): void {
    for (const run of trial.displaced ?? []) this.#setAside.add({ ...trial, ...run, outcome: 'violation' });
  }

  /** An unknown trial for each violation that is neither listed as a find, nor accounted for by one. */
  get doubts(): readonly TrialSummary[] {
    return this.#setAside.listDoubts(this.finds.keys());
  }

  /** The trials that were broken or undecided, or else the doubts. */
  get brokenOrUnknown(): readonly TrialSummary[] {
    return this.#spoiled.length > 0 ? this.#spoiled : this.doubts;
  }

  /** For auxiliary trials that were broken, and that the series turns out to depend on. */
  addSpoiled(...trials: readonly TrialSummary[]): void {
    this.#spoiled.push(...trials);
  }

  /** For a trial beyond the end of its series. It counts only as the first violation, so timing changes no totals. */
  addSurplus(trial: TrialSummary): void {
    if (trial.outcome !== 'violation') return;
    if (this.finds.size === 0) this.add(trial);
    else {
      this.#setAside.add(trial);
      this.#setAsideDisplaced(trial);
    }
  }

  /** For faults that took effect outside the series. Those that were requested must still take effect within it. */
  addEffectiveFaults(names: readonly string[]): void {
    for (const name of names) this.#effective.add(name);
    this.#hasTestedFault ||= names.length > 0;
  }

  /** Ends the series before it begins, because an auxiliary trial was broken in a way that all trials would be. */
  giveUpAfter(trial: TrialSummary): void {
    this.#spoiled.push(trial);
    this.gaveUp = true;
  }

  #hasTraceOf(trial: TrialSummary): boolean {
    return (
      traitsOf(trial).isDeterministic && [...this.finds.keys()].some(({ traceHash }) => traceHash === trial.traceHash)
    );
  }

  #count(trial: TrialSummary): void {
    const { outcome, reasons } = trial;
    this.trials++;
    this.learned = learnFromTrial(this.learned, trial);
    this.highestSeed = Math.max(this.highestSeed, trial.seed);
    if (traitsOf(trial).hasRealTime) this.onProcesses++;
    this.outcomes[outcome]++;
    this.operations += trial.operations;
    this.ok += trial.ok;
    this.virtualNs += trial.virtualNs;
    if (trial.overloaded) this.overloaded++;
    this.independentNodes ||= trial.independentNodes === true;
    this.peersConnected ||= trial.peersConnected ?? this.peersConnected;
    const isConclusive = this.#options.isConclusive?.(trial) ?? whyInconclusive(trial, null) === null;
    if (isConclusive) this.counted++;
    this.gaps.add(trial, isConclusive && outcome !== 'violation');
    for (const [name, times] of Object.entries(trial.marks)) {
      const sum = this.marks.get(name) ?? { times: 0, seeds: 0 };
      this.marks.set(name, { times: sum.times + times, seeds: sum.seeds + 1 });
    }
    for (const name of trial.tested) {
      this.#effective.add(name);
      if (outcome === 'pass') increment(this.tested, name);
    }
    // `tested` begins with the workload.
    this.#hasTestedFault ||= outcome === 'pass' && trial.tested.length > 1;
    if (outcome === 'pass' || outcome === 'violation') {
      for (const name of trial.pairs ?? []) increment(this.pairs, name);
      for (const name of trial.triedShapes ?? []) this.triedShapes.add(name);
    }
    this.hasRefusedShapes ||= outcome === 'pass' && trial.refusedShapes !== undefined;
    for (const { code, data, text } of reasons) {
      const name = String(data.name);
      if (code === 'fault-without-effect' && !this.#idleSentences.has(name))
        this.#idleSentences.set(name, text.slice(0, 300));
      if (INEFFECTIVE_FAULT_REASONS.includes(code) && !trial.originallyIneffective?.includes(name))
        this.ineffectiveFaults.add(name);
    }
    if (outcome === 'vacuous' || isAlsoVacuous(trial)) {
      const isSimulatedSeed = traitsOf(trial).isDeterministic && purposeOf(trial) === 'seed';
      if (isSimulatedSeed && (trial.ok === 0 || reasons.some(({ code }) => UNSERVED_REASONS.includes(code))))
        this.#unservedSeeds++;
    }
    if (outcome === 'vacuous') {
      const { code = '', data, text = '' } = reasons[0] ?? {};
      const cause = this.vacuous.get(`${code} ${data?.name}`) ?? { text: text.slice(0, 300), trials: 0 };
      this.vacuous.set(`${code} ${data?.name}`, { ...cause, trials: cause.trials + 1 });
    } else if (outcome !== 'pass') {
      const kind = JSON.stringify([trial.symptoms?.[0] ?? trial.shape ?? outcome, trial.cause?.cause]);
      const keepsBundle = increment(this.#countsByShape, kind) <= BUNDLES_PER_SHAPE_MAX;
      const kept = keepsBundle ? trial : { ...trial, bundle: undefined };
      if (outcome === 'violation') this.finds.set(kept, this.effort);
      else this.#spoiled.push(kept);
    }
  }

  get effort(): Effort {
    // Node 20 cannot measure processor time per thread.
    const { user, system } = process.cpuUsage(this.#cpuUsageAtStart);
    const { trials, virtualNs } = this;
    return { trials, virtualNs, cpuMs: (user + system) / 1000, wallMs: performance.now() - this.#startedAt };
  }

  /** How many more conclusive trials are needed. */
  get missing(): number {
    return Math.max(0, (this.#options.needed ?? 1) - this.counted);
  }

  /** The faults and workloads that keep the series from passing. */
  get untested(): string[] {
    // A default fault need not be drawn. But if it was, and never had an effect, it may be unable to reach the system.
    // If no node reached another, the same goes for delays, which may be all that a short hunt has drawn.
    const needed = [blocksLinks, crashesOnly, freezesNodes, shiftsClocks];
    if (this.peersConnected === false) needed.push(delaysMessages);
    const ineffective = [...this.ineffectiveFaults].filter((name) => !isConfined(name) && !this.#effective.has(name));
    const neverEffective = needed.flatMap((does) => ineffective.filter(does));
    return [...new Set([...this.requested, ...neverEffective])].filter((name) => !this.tested.has(name));
  }

  /** The faults that were injected, and took effect in no trial at all, each with what happened in one trial. */
  get idleFaults(): Map<string, string> {
    return new Map([...this.#idleSentences].filter(([name]) => !this.#effective.has(name)));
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

  get outcome(): TrialOutcome {
    if (this.finds.size > 0) return 'violation';
    if (this.brokenOrUnknown.length > 0) return worstOf(this.brokenOrUnknown.map(({ outcome }) => outcome));
    if (this.interrupted) return 'unknown';
    return this.missing > 0 || this.untested.length > 0 || this.lacksFault || this.hardlyServed ? 'vacuous' : 'pass';
  }

  get exitCode(): number {
    return this.interrupted && this.finds.size === 0 ? EXIT_INTERRUPTED : exitCodeOf(this.outcome);
  }
}

function increment<Name>(counts: Map<Name, number>, name: Name, by = 1): number {
  const count = (counts.get(name) ?? 0) + by;
  counts.set(name, count);
  return count;
}
