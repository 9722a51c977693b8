/**
 * The guarantees that `--expect` can name: isolation levels (also under Elle's names), consistency models of registers,
 * and how often a background job runs or a queue delivers an element.
 */

import { type AnomalyName, LEVEL_NAMES, type LevelName, normalizeLevelName, SYNONYMS } from './isolation/src/index.ts';

/** The consistency models of registers that are weaker than linearizability, strongest first. */
export const WEAK_CONSISTENCY_MODELS = [
  'sequential-across-keys',
  'sequential',
  'read-your-writes',
  'monotonic-reads',
] as const;
export type WeakConsistency = (typeof WEAK_CONSISTENCY_MODELS)[number];
export type PerKeyConsistency = Exclude<WeakConsistency, 'sequential-across-keys'>;
export type RegisterConsistency = 'linearizable' | WeakConsistency;

const JOB_GUARANTEES = ['at-least-once', 'exactly-once'] as const;
export type JobGuarantee = (typeof JOB_GUARANTEES)[number];

/**
 * Places an isolation level between two that the checker can decide. The level is violated if `weaker` is, or if the
 * anomaly `forbids` occurs. It holds if `stronger` does.
 */
export interface LevelBounds {
  /** Absent if it implies none of the levels that have a check. */
  readonly weaker?: LevelName;
  readonly stronger: LevelName;
  readonly forbids?: AnomalyName;
}

/** Levels that have no check of their own. Between their bounds the outcome is unknown. */
const BOUNDED_LEVELS = {
  'cursor-stability': { weaker: 'read-committed', stronger: 'parallel-snapshot-isolation', forbids: 'lost-update' },
  'monotonic-atomic-view': { weaker: 'read-committed', stronger: 'read-atomic' },
  'monotonic-view': { weaker: 'read-committed', stronger: 'parallel-snapshot-isolation' },
  'monotonic-snapshot-read': { weaker: 'read-committed', stronger: 'snapshot-isolation' },
  rola: { weaker: 'read-atomic', stronger: 'parallel-snapshot-isolation', forbids: 'lost-update' },
  'update-atomic': { weaker: 'read-atomic', stronger: 'parallel-snapshot-isolation', forbids: 'lost-update' },
  'forward-consistent-view': { weaker: 'parallel-snapshot-isolation', stronger: 'snapshot-isolation' },
  'update-serializable': { weaker: 'parallel-snapshot-isolation', stronger: 'serializable' },
  // These let clients disagree on the order of writes, which even read uncommitted forbids.
  pram: { stronger: 'strong-session-causal', forbids: 'garbage-read' },
  'monotonic-writes': { stronger: 'strong-session-causal', forbids: 'garbage-read' },
  'writes-follow-reads': { stronger: 'strong-session-causal', forbids: 'garbage-read' },
} as const satisfies { readonly [name: string]: LevelBounds };

export type IsolationExpectation = LevelName | keyof typeof BOUNDED_LEVELS;
export type Expectation = IsolationExpectation | RegisterConsistency | JobGuarantee;

export const EXPECTATIONS = [
  'linearizable',
  ...WEAK_CONSISTENCY_MODELS,
  ...LEVEL_NAMES,
  ...Object.keys(BOUNDED_LEVELS),
  ...JOB_GUARANTEES,
] as readonly Expectation[];

export const EXPECTATION_NAMES: readonly string[] = [...EXPECTATIONS, ...SYNONYMS.keys()];

/** Looks up a level by name, ignoring colons, case and spaces. Returns undefined for an unknown name. */
export function parseExpectation(text: string): Expectation | undefined {
  const name = normalizeLevelName(text);
  return EXPECTATIONS.find((level) => level === name);
}

export const isWeakConsistency = (level: Expectation): level is WeakConsistency =>
  WEAK_CONSISTENCY_MODELS.some((name) => name === level);
export const isRegisterConsistency = (level: Expectation): level is RegisterConsistency =>
  level === 'linearizable' || isWeakConsistency(level);

export const isJobGuarantee = (level: Expectation): level is JobGuarantee =>
  JOB_GUARANTEES.some((name) => name === level);
export const isIsolationExpectation = (level: Expectation): level is IsolationExpectation =>
  !isRegisterConsistency(level) && !isJobGuarantee(level);

/** A level that has a check of its own is both of its bounds. */
export const boundsOf = (level: IsolationExpectation): LevelBounds =>
  level in BOUNDED_LEVELS
    ? BOUNDED_LEVELS[level as keyof typeof BOUNDED_LEVELS]
    : { weaker: level as LevelName, stronger: level as LevelName };
