/**
 * The promises that `--expect` names: isolation levels, also under Elle's names, consistency models of registers, and
 * how often a job is done.
 */

import { type AnomalyName, LEVEL_NAMES, type LevelName, SYNONYMS, usualName } from './isolation/src/index.ts';

/** Promises of registers that are weaker than linearizability, strongest first. */
export const WEAKER_PROMISES = ['sequential-across-keys', 'sequential', 'read-your-writes', 'monotonic-reads'] as const;
export type WeakerPromise = (typeof WEAKER_PROMISES)[number];
export type PromiseOfKey = Exclude<WeakerPromise, 'sequential-across-keys'>;
export type RegisterPromise = 'linearizable' | WeakerPromise;

const JOB_PROMISES = ['at-least-once', 'exactly-once'] as const;
export type JobPromise = (typeof JOB_PROMISES)[number];

/**
 * A level is broken if the weaker one is, or if an anomaly occurs that it forbids. It holds if the stronger one does.
 */
export interface Bounds {
  /** Absent if it implies none of the levels that have a check. */
  readonly weaker?: LevelName;
  readonly stronger: LevelName;
  readonly forbids?: AnomalyName;
}

/** Levels that have no check of their own. Between their bounds the outcome is unknown. */
const BOUNDED = {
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
} as const satisfies { readonly [name: string]: Bounds };

export type IsolationPromise = LevelName | keyof typeof BOUNDED;
export type Expectation = IsolationPromise | RegisterPromise | JobPromise;

export const EXPECTATIONS = [
  'linearizable',
  ...WEAKER_PROMISES,
  ...LEVEL_NAMES,
  ...Object.keys(BOUNDED),
  ...JOB_PROMISES,
] as readonly Expectation[];

export const EXPECTED_NAMES: readonly string[] = [...EXPECTATIONS, ...SYNONYMS.keys()];

/** Looks up a level by name, ignoring colons, case and spaces. Returns undefined for an unknown name. */
export function levelNamed(text: string): Expectation | undefined {
  const name = usualName(text);
  return EXPECTATIONS.find((level) => level === name);
}

export const isWeakerPromise = (level: Expectation): level is WeakerPromise =>
  WEAKER_PROMISES.some((one) => one === level);
export const isRegisterPromise = (level: Expectation): level is RegisterPromise =>
  level === 'linearizable' || isWeakerPromise(level);

export const isJobPromise = (level: Expectation): level is JobPromise => JOB_PROMISES.some((one) => one === level);
export const isIsolationPromise = (level: Expectation): level is IsolationPromise =>
  !isRegisterPromise(level) && !isJobPromise(level);

export const boundsOf = (level: IsolationPromise): Bounds =>
  level in BOUNDED
    ? BOUNDED[level as keyof typeof BOUNDED]
    : { weaker: level as LevelName, stronger: level as LevelName };
