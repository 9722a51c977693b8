/**
 * Besides the trials that the user asked for, a command runs auxiliary ones: for planning, shrinking, recording and so
 * on. Each trial is tagged with its purpose. The table here tells the tally (tally.ts) how a result with that purpose
 * affects the outcome of the whole series.
 */

import type { Purpose, TrialSummary } from './summary.ts';

/**
 * `outage`: a violation of liveness. `unfit`: the workload or the simulator does not suit the system. `spoiled`: broken
 * or unknown for any other reason.
 */
type ResultClass = 'clean' | 'violation' | 'outage' | 'unfit' | 'spoiled';

/**
 * - `counts`: the trial is one of those that the series consists of. Only these can make it pass.
 * - `find`: the series becomes a violation.
 * - `spoils`: the series becomes broken or unknown, like the trial.
 * - `echo`: the trial was meant to reproduce a known violation. If none is known, it acts as `find`.
 * - `none`: the trial is not listed. Its violation still keeps the series from passing; see set-aside.ts.
 */
export type SeriesEffect = 'counts' | 'find' | 'spoils' | 'echo' | 'none';

const ALWAYS_COUNTS = {
  clean: 'counts',
  violation: 'counts',
  outage: 'counts',
  unfit: 'counts',
  spoiled: 'counts',
} as const;

const EFFECTS: Record<Purpose, Record<ResultClass, SeriesEffect>> = {
  /** A seed of a hunt. */
  seed: ALWAYS_COUNTS,
  /** A trial that was requested individually: by `run`, `compare`, `isolation` or the plan of a nightly run. */
  single: ALWAYS_COUNTS,
  /** A recorded trial, or a seed near it, that `repro` or the corpus runs again. */
  repeat: ALWAYS_COUNTS,
  /** A recorded trial with fewer faults, or in another world. */
  variant: ALWAYS_COUNTS,
  /** Starts the system, to see which methods its client has, or whether it takes long and many keys. */
  planning: { clean: 'none', violation: 'find', outage: 'find', unfit: 'none', spoiled: 'spoils' },
  /**
   * Checks that a simulation is deterministic, or measures the election timeout. It may pause a node, although the user
   * has not asked for that fault.
   */
  calibration: { clean: 'none', violation: 'find', outage: 'none', unfit: 'none', spoiled: 'spoils' },
  /** The first run of a spec, with which later ones are compared. */
  baseline: { clean: 'none', violation: 'find', outage: 'find', unfit: 'spoils', spoiled: 'spoils' },
  /** A further run of a doubtful trial, alone or without faults. Its result goes into that trial. */
  confirmation: { clean: 'none', violation: 'none', outage: 'none', unfit: 'none', spoiled: 'none' },
  /**
   * A control experiment for a planted bug: it only disables the safeguard that would mask the bug, and so tests
   * another system.
   */
  control: { clean: 'none', violation: 'none', outage: 'none', unfit: 'none', spoiled: 'none' },
  /** Runs a simulated trial again, to store it. */
  recording: { clean: 'none', violation: 'echo', outage: 'echo', unfit: 'none', spoiled: 'none' },
  shrinking: { clean: 'none', violation: 'echo', outage: 'echo', unfit: 'none', spoiled: 'none' },
};

/** Reasons why the simulator cannot run a program. It may still work on real processes. */
export const SIMULATOR_REFUSALS = ['simulator-unavailable', 'program-unfit', 'program-unrepeatable'];
/** A calibration trial may end before the first election, and then no message of Raft is recognised. */
const UNFIT_REASONS = [
  'preflight-failed',
  'method-missing',
  'workload-unsupported',
  'raft-unrecognised',
  ...SIMULATOR_REFUSALS,
];

export function classifyResult({ outcome, oracle, reasons, purpose }: TrialSummary): ResultClass {
  if (outcome === 'pass' || outcome === 'vacuous') return 'clean';
  if (outcome === 'violation') return oracle?.violation === 'liveness' ? 'outage' : 'violation';
  // The program may serve only outside the simulator, which is what a calibration is to find out.
  if (purpose === 'calibration' && reasons.some(({ code }) => code === 'change-never-served')) return 'unfit';
  return reasons.some(({ code }) => UNFIT_REASONS.includes(code)) ? 'unfit' : 'spoiled';
}

export const purposeOf = ({ purpose = 'seed' }: TrialSummary): Purpose => purpose;

/** The name of a purpose in JSON output and in the ids of a nightly run's items, which users' programs read. */
export const publicNameOf = (purpose: Purpose): string => PUBLIC_NAMES[purpose] ?? purpose;

const PUBLIC_NAMES: { readonly [purpose in Purpose]?: string } = { calibration: 'probe', confirmation: 'rerun' };

export const effectOf = (trial: TrialSummary): SeriesEffect => EFFECTS[purposeOf(trial)][classifyResult(trial)];

export const isCounted = (trial: TrialSummary): boolean => effectOf(trial) === 'counts';

/** Sorts counted trials before auxiliary ones, and then by seed. */
export const compareCountedFirst = (a: TrialSummary, b: TrialSummary): number =>
  Number(isCounted(b)) - Number(isCounted(a)) || a.seed - b.seed;

/** "seed 7", "replay", or "planning trial". */
export function formatTrialName(trial: TrialSummary): string {
  const purpose = purposeOf(trial);
  if (purpose === 'seed') return `${trial.isBranch ? 'branch of ' : ''}seed ${trial.seed}`;
  if (purpose === 'repeat' || purpose === 'confirmation') return 'replay';
  return `${purpose === 'calibration' ? 'planning' : purpose} trial`;
}
