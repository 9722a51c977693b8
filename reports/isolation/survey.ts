/**
 * The results of an isolation survey, which runs transactions at each isolation level of a database and counts the
 * anomalies. Both the terminal output and the page are built from them.
 */

import type { AnomalyKindName } from '../../checker/explain/kinds.ts';
import { isAtLeast, type LevelName } from '../../checker/isolation/src/index.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';

export interface SurveyedSystem {
  /** The system's name, e.g. "postgres". */
  readonly name: string;
  /** "PostgreSQL 15.18" if the system reported a version; otherwise its name. */
  readonly title: string;
  /** Weakest first. */
  readonly levels: readonly SurveyedLevel[];
}

export interface SurveyedLevel {
  /** The system's own name for the level; null if it has only one level. */
  readonly name: string | null;
  /** The consistency model that this level is supposed to provide. */
  readonly promised: LevelName;
  /** The strongest level that held in every trial. */
  readonly held: LevelName | 'none';
  readonly outcome: TrialOutcome;
  /** Why the verdict is missing or incomplete, and failures that have nothing to do with isolation, such as a crash. */
  readonly reasons: readonly string[];
  readonly trials: readonly string[];
  readonly transactions: number;
  readonly findings: readonly SurveyFinding[];
}

export interface SurveyFinding {
  readonly kind: AnomalyKindName;
  /** Whether the level promises that this never happens. */
  readonly forbidden: boolean;
  /** How often it occurred across all trials at this level. */
  readonly count: number;
  /** A sentence that describes one example. The path of its report is relative to the survey's folder. */
  readonly sentence: string;
  readonly report: string;
}

export interface Phenomenon {
  readonly title: string;
  readonly meaning: string;
  readonly kinds: readonly AnomalyKindName[];
}

/** The textbook phenomena that distinguish the levels, ordered by the weakest level that forbids each. */
export const PHENOMENA: readonly Phenomenon[] = [
  {
    title: 'Dirty read',
    meaning: 'A transaction reads data that another has not committed yet, or never commits.',
    kinds: ['aborted-read', 'intermediate-read', 'circular-reads', 'dirty-update', 'dirty-write'],
  },
  {
    title: 'Non-repeatable read',
    meaning: 'A transaction reads the same key twice and gets different values.',
    kinds: ['internal-inconsistency'],
  },
  {
    title: 'Lost update',
    meaning: 'Two transactions read the same value and both change it: neither sees the other’s change.',
    kinds: ['lost-update'],
  },
  {
    title: 'Read skew',
    meaning: 'A transaction sees some of another’s writes but misses the rest.',
    kinds: ['read-skew'],
  },
  {
    title: 'Long fork',
    meaning: 'Two transactions see the writes of two others in opposite orders.',
    kinds: ['long-fork'],
  },
  {
    title: 'Write skew',
    meaning: 'Two transactions each act on a value that the other is about to change.',
    kinds: ['write-skew'],
  },
];

const OTHER_PHENOMENON: Phenomenon = {
  title: 'Other',
  meaning: 'Acknowledged writes that later transactions miss, values that nobody wrote, and the like.',
  kinds: [],
};

/** Selects the phenomena that get a column in the table for these systems. */
export function selectPhenomena(systems: readonly SurveyedSystem[]): readonly Phenomenon[] {
  const known = PHENOMENA.flatMap(({ kinds }) => kinds);
  const found = systems.flatMap(({ levels }) => levels.flatMap(({ findings }) => findings.map(({ kind }) => kind)));
  const others = [...new Set(found)].filter((kind) => !known.includes(kind));
  return others.length === 0 ? PHENOMENA : [...PHENOMENA, { ...OTHER_PHENOMENON, kinds: others }];
}

/** Whether the level's trials ran transactions and reached a verdict. Otherwise `held` means nothing. */
export const isTested = ({ outcome, transactions }: SurveyedLevel): boolean =>
  transactions > 0 && (outcome === 'pass' || outcome === 'violation');

export const isWeakerThanClaimed = ({ outcome, held, promised }: SurveyedLevel): boolean =>
  outcome === 'violation' && (held === 'none' || !isAtLeast(held, promised));

export function countOccurrences({ findings }: SurveyedLevel, { kinds }: Phenomenon): number {
  return findings.filter(({ kind }) => kinds.includes(kind)).reduce((sum, { count }) => sum + count, 0);
}

/**
 * Spells out a level's name. Drops "strong-", which makes no difference on a single server, but keeps "strong-session".
 */
export function formatLevelName(level: string): string {
  return level === 'none' ? 'no level' : level.replace(/^strong-(?!session)/, '').replaceAll('-', ' ');
}
