/** What trials, reports and hints need to know about a model. They decide by these traits, and never by its name. */

/** Every field is required, so that a new model cannot lack one of these checks by oversight. */
export interface ModelTraits {
  /** What one key holds. It says how to read and guess `--initial`, and which gaps a pass can have. */
  readonly holds: 'value' | 'count' | 'set' | 'queue' | 'stack' | 'balances' | 'other' | 'nothing';
  /**
   * The form in which answers show what was written. The preflight, a trial's fault-free first phase, checks this form;
   * with null, it checks only that operations succeed.
   */
  readonly readBack: 'value' | 'list' | 'text' | 'sum' | 'log' | 'balances' | 'token' | null;
  /**
   * What a trial does after the faults. 'repeated': a store that is only late can fail the model, so the reads go on
   * until nothing is missing. 'converging': the same, and only each reader's final read must be up to date.
   */
  readonly finalReads: 'none' | 'once' | 'repeated' | 'converging';
  /** Its violations show without the final reads, and no later operation excuses them. `--fail-fast` needs this. */
  readonly isJudgedEarly: boolean;
  /** It judges the order of concurrent operations, so a trial without any is vacuous. */
  readonly needsOverlap: boolean;
  /** A store usually needs a leader to satisfy this model, so it is a gap in coverage if no fault could target one. */
  readonly needsLeader: boolean;
  /** The model that takes its place if the store promises to read a range as one snapshot. */
  readonly snapshotVariant?: string;
}

/** For a model that asks for one order of all operations. */
export const TOTAL_ORDER_TRAITS = {
  finalReads: 'once',
  isJudgedEarly: true,
  needsOverlap: true,
  needsLeader: true,
} as const;

/** For a user's model, and for one that is yet to be detected. */
export const UNKNOWN_TRAITS: ModelTraits = { ...TOTAL_ORDER_TRAITS, holds: 'other', readBack: null };

export const isCollection = ({ holds }: ModelTraits): boolean => ['set', 'queue', 'stack'].includes(holds);
