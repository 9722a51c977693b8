/** Isolation levels, their names, and which implies which. */

export const LEVELS = [
  'serializable',
  'snapshot-isolation',
  'prefix',
  'parallel-snapshot-isolation',
  'causal',
  'read-atomic',
  'read-committed',
  'read-uncommitted',
] as const;

export type Level = (typeof LEVELS)[number];

/**
 * Extra ordering constraints. PLAIN: none. SESSION: a client sees its own earlier transactions. STRONG: a transaction
 * sees all transactions acknowledged before it began.
 */
export const PLAIN = 0;
export const SESSION = 1;
export const STRONG = 2;
export const NEVER = 3;
export type Strength = typeof PLAIN | typeof SESSION | typeof STRONG;

export type LevelName =
  | Level
  | `strong-session-${Level}`
  | `strong-${Exclude<Level, 'serializable'>}`
  | 'strict-serializable';

const WEAKER: { readonly [level in Level]: readonly Level[] } = {
  serializable: ['snapshot-isolation'],
  'snapshot-isolation': ['prefix', 'parallel-snapshot-isolation'],
  prefix: ['causal'],
  'parallel-snapshot-isolation': ['causal'],
  causal: ['read-atomic'],
  'read-atomic': ['read-committed'],
  'read-committed': ['read-uncommitted'],
  'read-uncommitted': [],
};

const withWeaker = (level: Level): readonly Level[] => [...new Set([level, ...WEAKER[level].flatMap(withWeaker)])];
const IMPLIED = Object.fromEntries(LEVELS.map((level) => [level, withWeaker(level)])) as typeof WEAKER;

/** The level and all that it implies. */
export const impliedBy = (level: Level): readonly Level[] => IMPLIED[level];

export const implies = (stronger: Level, weaker: Level): boolean => impliedBy(stronger).includes(weaker);

export const levelName = (level: Level, strength: Strength): LevelName => {
  if (strength === PLAIN) return level;
  if (strength === SESSION) return `strong-session-${level}`;
  return level === 'serializable' ? 'strict-serializable' : `strong-${level}`;
};

export interface Model {
  readonly level: Level;
  readonly strength: Strength;
}

export const MODELS: readonly Model[] = ([STRONG, SESSION, PLAIN] as const).flatMap((strength) =>
  LEVELS.map((level) => ({ level, strength })),
);

export const LEVEL_NAMES: readonly LevelName[] = MODELS.map(({ level, strength }) => levelName(level, strength));

export const modelOf = (name: LevelName): Model => MODELS[LEVEL_NAMES.indexOf(name)]!;

/** Whether level `name` implies level `other`. */
export const isAtLeast = (name: LevelName, other: LevelName): boolean => {
  const one = modelOf(name);
  const weaker = modelOf(other);
  return one.strength >= weaker.strength && implies(one.level, weaker.level);
};

/** The names that people know, strongest first. */
const FAMILIAR: readonly LevelName[] = ['strict-serializable', 'strong-session-serializable', ...LEVELS];

export type From = Strength | typeof NEVER;

/** For each level, the lowest strength at which it is broken, or NEVER if it holds at every strength. */
export type BrokenFrom = { readonly [level in Level]: From };

export const UNBROKEN = Object.fromEntries(LEVELS.map((level) => [level, NEVER])) as BrokenFrom;

export const NOTHING_HELD = Object.fromEntries(LEVELS.map((level) => [level, PLAIN])) as BrokenFrom;

/** Propagates each broken level to all stronger levels. */
export const closed = (brokenFrom: BrokenFrom): BrokenFrom =>
  Object.fromEntries(
    LEVELS.map((level) => [level, Math.min(...impliedBy(level).map((weaker) => brokenFrom[weaker]))]),
  ) as unknown as BrokenFrom;

export interface LevelSummary {
  readonly strongest: LevelName | 'none';
  /** The strongest levels that hold, without the levels they imply. */
  readonly holds: readonly LevelName[];
  /** The weakest levels that are broken. */
  readonly broken: readonly LevelName[];
  /** The levels that the checker could not decide within its limits. */
  readonly undecided: readonly LevelName[];
}

/** @param heldBelow as in `summarise` */
export const isHeld = (name: LevelName, brokenFrom: BrokenFrom, heldBelow: BrokenFrom): boolean | 'unknown' => {
  const { level, strength } = modelOf(name);
  if (strength >= brokenFrom[level]) return false;
  return strength < heldBelow[level] ? true : 'unknown';
};

/**
 * @param brokenFrom each level is proven broken at this strength and above
 * @param heldBelow each level is proven to hold below this strength; differs from `brokenFrom` where a level is
 * undecided
 */
export const summarise = (brokenFrom: BrokenFrom, heldBelow: BrokenFrom = brokenFrom): LevelSummary => {
  const holds = ({ level, strength }: Model): boolean => strength < heldBelow[level];
  const isBroken = ({ level, strength }: Model): boolean => strength >= brokenFrom[level];
  const stronger = (one: Model, other: Model): boolean =>
    one !== other && one.strength >= other.strength && implies(one.level, other.level);
  const held = MODELS.filter(holds);
  const broken = MODELS.filter(isBroken);
  const nameOf = ({ level, strength }: Model): LevelName => levelName(level, strength);
  return {
    strongest: FAMILIAR.find((name) => holds(modelOf(name))) ?? 'none',
    holds: held.filter((model) => !held.some((other) => stronger(other, model))).map(nameOf),
    broken: broken.filter((model) => !broken.some((other) => stronger(model, other))).map(nameOf),
    undecided: MODELS.filter((model) => !holds(model) && !isBroken(model)).map(nameOf),
  };
};
