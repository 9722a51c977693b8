/** The results and options of a check. */

export type Outcome = 'pass' | 'violation' | 'unknown';

export interface CheckResult {
  /** 'violation' if any partition has a violation; otherwise 'unknown' if any is undecided. */
  readonly outcome: Outcome;
  readonly model: string;
  readonly partitions: readonly PartitionResult[];
  readonly statistics: CheckStatistics;
}

export interface PartitionResult {
  /** The key its operations share; empty where the model does not partition. */
  readonly key: string;
  readonly outcome: Outcome;
  /** The search that decided the partition, or was running when the check stopped. */
  readonly method: string;
  readonly operations: number;
  /**
   * On a pass, lists the operation ids in an order that explains the history. Includes open operations that took
   * effect.
   */
  readonly linearization: readonly number[] | null;
  /** Set for a violation, unless the partition was not explained (see `explainMax`). */
  readonly violation: Violation | null;
  /** Set if the outcome is 'unknown'. */
  readonly unknown: UnknownReason | null;
  /** Largest number of operations open at once. */
  readonly concurrencyMax: number;
  /** Configurations visited. */
  readonly steps: number;
  readonly ms: number;
}

export interface Violation {
  /**
   * The ids of a few operations that no order explains, whatever the others did. Also includes a possible writer for
   * each value they read. Sorted in call order.
   */
  readonly core: readonly number[];
  /** The independent method that also rejects the core; null if it ran out of time. */
  readonly confirmedBy: 'enumeration' | 'textbook search' | null;
  /**
   * Set if the core depends on only part of the outputs, such as `whether it has 3`. The rest of each output is
   * ignored, including in `longest`.
   */
  readonly about: string | null;
  /**
   * Set if the core begins with an operation whose output determines the state: that operation and the state after it.
   * The remaining operations have no valid order from that state, and `longest` covers only them.
   */
  readonly startsFrom: { readonly operation: number; readonly state: string } | null;
  /** True if no operation can be dropped from the core, apart from writers added for context. */
  readonly minimal: boolean;
  /** The operation at which the search got stuck: no legal order of the partition extends beyond its return. */
  readonly stuckAt: number;
  /** The longest legal prefixes of an order of the core. */
  readonly longest: readonly LegalPrefix[];
  /** Set if the core is too large to read. */
  readonly impasse?: Impasse;
}

/** The first operation whose return no order gets past. The history before that return has a legal order. */
export interface Impasse {
  readonly id: number;
  /** A description of the operation with its output. */
  readonly operation: string;
  /** Descriptions of states that were possible while it ran. None allows its output. There may be more. */
  readonly states: readonly string[];
}

export interface LegalPrefix {
  readonly ids: readonly number[];
  /** A description of the resulting state. */
  readonly state: string;
  /** Each core operation that real time allows next, and why the model rejects it. */
  readonly blocked: readonly { readonly id: number; readonly operation: string; readonly why: string }[];
}

export interface UnknownReason {
  readonly cause: 'time' | 'memory' | 'steps' | 'aborted' | 'not reached';
  /** One sentence: which limit was reached, and why the partition was hard. */
  readonly text: string;
  /** Why the partition was hard: the second half of `text`. */
  readonly hardship: string;
  /** Ids of the operations open at peak concurrency. */
  readonly widest: readonly number[];
  /**
   * The ids of up to 100 operations that never returned or have an unknown output. These are the usual cause of a hard
   * search.
   */
  readonly open: readonly number[];
}

export interface CheckStatistics {
  readonly operations: number;
  readonly partitions: number;
  readonly decided: number;
  readonly concurrencyMax: number;
  readonly steps: number;
  readonly ms: number;
}

export interface CheckLimits {
  /** Wall time for the whole check, explanations included; milliseconds. */
  readonly timeMs?: number;
  /** Total memory for all search tables. */
  readonly memoryBytes?: number;
  /** The maximum number of configurations to visit across all partitions. */
  readonly stepsMax?: number;
}

/** @throws RangeError if a limit is negative or not a number */
export const validateLimits = (options: CheckOptions): void => {
  for (const name of ['timeMs', 'memoryBytes', 'stepsMax', 'explainMax', 'explainMs'] as const) {
    const value = options[name];
    if (value !== undefined && !(typeof value === 'number' && value >= 0))
      throw new RangeError(`the limit ${name} is ${value}; expected a non-negative number, or none`);
  }
};

export interface CheckOptions extends CheckLimits {
  /**
   * `check` is synchronous, so only its own callbacks can abort it. `checkInWorkers` can also be aborted from a timer.
   */
  readonly signal?: AbortSignal;
  /** Called about ten times a second at most. */
  readonly onProgress?: (progress: CheckProgress) => void;
  /** Called with each partition as soon as it is decided; violations are explained later. */
  readonly onDecided?: (result: PartitionResult) => void;
  /** Leave the other partitions undecided once one is a violation. False by default. */
  readonly stopAtViolation?: boolean;
  /** How many violations are given a core; 10 by default. */
  readonly explainMax?: number;
  /**
   * The part of `timeMs` reserved for explanations once a violation has been found. Defaults to a fifth, unless
   * `explainMax` is 0.
   */
  readonly explainMs?: number;
}

export interface CheckProgress {
  readonly partitions: number;
  readonly decided: number;
  readonly violations: number;
  readonly steps: number;
  readonly ms: number;
}
