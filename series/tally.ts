/**
 * Adds up the trials of a series and decides its outcome. purposes.ts says how each trial counts.
 *
 * A violation makes the series a violation, or at least unknown if its trial was only an aid (set-aside.ts). Otherwise
 * a broken or unknown trial decides, and then an interruption. A pass needs positive evidence: enough conclusive
 * trials, and each requested fault and workload in effect in a trial that passed. Without that, the series is vacuous.
 */

import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../history/outcome.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import { blocksLinks, crashesOnly, delaysMessages, freezesNodes, isConfined, shiftsClocks } from '../nemesis/lookup.ts';
import { isSimulated } from '../world/name.ts';
import { CoverageGaps } from './coverage-gaps.ts';
import { whyInconclusive } from './evidence.ts';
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

/** How many full records to keep for each kind of anomaly. A series may fail thousands of times in the same way. */
export const BUNDLES_PER_SHAPE_MAX = 5;
const INEFFECTIVE_FAULT_REASONS = ['fault-without-effect', 'fault-never-happened'];

export class Tally {
  readonly outcomes = { pass: 0, violation: 0, unknown: 0, vacuous: 0, broken: 0 };
  /** The trials that the series consists of. The other numbers are sums over these. */
  trials = 0;
  /** How many trials ran for each purpose. */
  readonly purposes = new Map<Purpose, number>();
  /** As in the options. A command may know what "all faults" means only after its planning. */
  requested: readonly string[];
  operations = 0;
  ok = 0;
  virtualNs = 0;
  /** The number of conclusive trials; see evidence.ts. */
  counted = 0;
  interrupted = false;
  /** The series ended early, because further trials would be broken too. */
  gaveUp = false;
  /** Whether a node reached another in any trial. Undefined if no trial could tell. */
  peersConnected: boolean | undefined;
  /** The violations, each with the work that it took to find it. */
  readonly finds = new Map<TrialSummary, Effort>();
  /** In how many passes each workload and fault took effect. */
  readonly tested = new Map<string, number>();
  /** The faults that had no effect in some trial. */
  readonly ineffectiveFaults = new Set<string>();
  readonly gaps = new CoverageGaps();
  /** The workloads and faults that took effect in any trial. */
  protected readonly effective = new Set<string>();
  readonly #spoiled: TrialSummary[] = [];
  readonly #setAside: SetAsideViolations;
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
        this.count(trial);
        break;
      case 'find':
        if (!this.#hasTraceOf(trial)) this.finds.set(trial, this.effort);
        break;
      // A further run of a violation counts only if the tally has no violation yet.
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
  }

  /** An unknown trial for each violation that is neither listed as a find, nor accounted for by one. */
  get doubts(): readonly TrialSummary[] {
    return this.#setAside.listDoubts(this.finds.keys());
  }

  /** The trials that were broken or undecided, or else the doubts. */
  get brokenOrUnknown(): readonly TrialSummary[] {
    return this.#spoiled.length > 0 ? this.#spoiled : this.doubts;
  }

  /** For a trial beyond the end of its series. It counts only as the first violation, so timing changes no totals. */
  addSurplus(trial: TrialSummary): void {
    if (trial.outcome !== 'violation') return;
    if (this.finds.size === 0) this.add(trial);
    else this.#setAside.add(trial);
  }

  /** Ends the series before it begins, because an auxiliary trial was broken in a way that all trials would be. */
  giveUpAfter(trial: TrialSummary): void {
    this.#spoiled.push(trial);
    this.gaveUp = true;
  }

  #hasTraceOf(trial: TrialSummary): boolean {
    return isSimulated(trial) && [...this.finds.keys()].some(({ traceHash }) => traceHash === trial.traceHash);
  }

  /** Adds one of the trials that the series consists of. */
  protected count(trial: TrialSummary): void {
    const { outcome, reasons } = trial;
    this.trials++;
    this.outcomes[outcome]++;
    this.operations += trial.operations;
    this.ok += trial.ok;
    this.virtualNs += trial.virtualNs;
    this.peersConnected ||= trial.peersConnected ?? this.peersConnected;
    const isConclusive = this.#options.isConclusive?.(trial) ?? whyInconclusive(trial, null) === null;
    if (isConclusive) this.counted++;
    this.gaps.add(trial, isConclusive && outcome !== 'violation');
    for (const name of trial.tested) {
      this.effective.add(name);
      if (outcome === 'pass') increment(this.tested, name);
    }
    for (const { code, data } of reasons) {
      const name = String(data.name);
      if (INEFFECTIVE_FAULT_REASONS.includes(code) && !trial.originallyIneffective?.includes(name))
        this.ineffectiveFaults.add(name);
    }
    if (outcome !== 'pass' && outcome !== 'vacuous') {
      const kind = JSON.stringify([trial.symptoms?.[0] ?? trial.shape ?? outcome, trial.cause?.cause]);
      const keepsBundle = increment(this.#countsByShape, kind) <= BUNDLES_PER_SHAPE_MAX;
      const kept = keepsBundle ? trial : { ...trial, bundle: undefined };
      if (outcome === 'violation') this.finds.set(kept, this.effort);
      else this.#spoiled.push(kept);
    }
  }

  get effort(): Effort {
    // The whole process counts, because trials run in other threads.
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
    // If no node reached another, the same goes for delays, which may be all that a short series has drawn.
    const needed = [blocksLinks, crashesOnly, freezesNodes, shiftsClocks];
    if (this.peersConnected === false) needed.push(delaysMessages);
    const ineffective = [...this.ineffectiveFaults].filter((name) => !isConfined(name) && !this.effective.has(name));
    const neverEffective = needed.flatMap((does) => ineffective.filter(does));
    return [...new Set([...this.requested, ...neverEffective])].filter((name) => !this.tested.has(name));
  }

  /** Whether the trials tested too little for a pass. */
  protected get lacksEvidence(): boolean {
    return this.missing > 0 || this.untested.length > 0;
  }

  get outcome(): TrialOutcome {
    if (this.finds.size > 0) return 'violation';
    if (this.brokenOrUnknown.length > 0) return worstOf(this.brokenOrUnknown.map(({ outcome }) => outcome));
    if (this.interrupted) return 'unknown';
    return this.lacksEvidence ? 'vacuous' : 'pass';
  }

  get exitCode(): number {
    return this.interrupted && this.finds.size === 0 ? EXIT_INTERRUPTED : exitCodeOf(this.outcome);
  }
}

export function increment<Name>(counts: Map<Name, number>, name: Name, by = 1): number {
  const count = (counts.get(name) ?? 0) + by;
  counts.set(name, count);
  return count;
}
