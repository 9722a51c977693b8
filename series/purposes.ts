/** Why a trial runs, and what its result then counts for. */

import type { Purpose, TrialSummary } from './summary.ts';

/** `outage`: a violation of liveness. `unfit`: the workload or the simulator does not suit the system. */
type Result = 'clean' | 'violation' | 'outage' | 'unfit' | 'spoiled';

/**
 * `counts`: the trial is one of those that the series consists of, and only these can make it pass.
 * `find`: the series is a violation. `spoils`: it is broken or unknown, like the trial.
 * `echo`: the trial should only repeat a known violation. If none is known, it is a find.
 */
export type Effect = 'counts' | 'find' | 'spoils' | 'echo' | 'none';

const COUNTS = { clean: 'counts', violation: 'counts', outage: 'counts', unfit: 'counts', spoiled: 'counts' } as const;

const EFFECTS: Record<Purpose, Record<Result, Effect>> = {
  /** A seed of a hunt. */
  seed: COUNTS,
  /** A trial that was asked for by itself: by `run`, `compare`, `isolation` or a night's plan. */
  single: COUNTS,
  /** A recorded trial, or a seed near it, that `repro` or the corpus runs again. */
  repeat: COUNTS,
  /** A recorded trial with fewer faults, or in another world. */
  variant: COUNTS,
  /** Shows which workloads suit a client. */
  planning: { clean: 'none', violation: 'find', outage: 'find', unfit: 'none', spoiled: 'spoils' },
  /** Shows whether a simulation repeats. It may pause a node, although the system need not serve through that. */
  probe: { clean: 'none', violation: 'find', outage: 'none', unfit: 'none', spoiled: 'spoils' },
  /** The first run of a spec, with which later ones are compared. */
  baseline: { clean: 'none', violation: 'find', outage: 'find', unfit: 'spoils', spoiled: 'spoils' },
  /** A further run of a doubtful trial, alone or without faults. Its result goes into that trial. */
  rerun: { clean: 'none', violation: 'none', outage: 'none', unfit: 'none', spoiled: 'none' },
  /** Runs with only the aid of a planted bug, and so tests another system. */
  control: { clean: 'none', violation: 'none', outage: 'none', unfit: 'none', spoiled: 'none' },
  /** Runs a simulated trial again, to store it. */
  recording: { clean: 'none', violation: 'echo', outage: 'echo', unfit: 'none', spoiled: 'none' },
  shrinking: { clean: 'none', violation: 'echo', outage: 'echo', unfit: 'none', spoiled: 'none' },
};

/** Reasons that say nothing against programs on real processes. */
export const SIMULATOR_REFUSALS = ['simulator-unavailable', 'program-unfit', 'program-unrepeatable'];
/** A probe may end before the first election, and then no message of Raft is recognised. */
const UNFIT = [
  'preflight-failed',
  'method-missing',
  'workload-unsupported',
  'raft-unrecognised',
  ...SIMULATOR_REFUSALS,
];

export function resultOf({ outcome, oracle, reasons }: TrialSummary): Result {
  if (outcome === 'pass' || outcome === 'vacuous') return 'clean';
  if (outcome === 'violation') return oracle?.violation === 'liveness' ? 'outage' : 'violation';
  return reasons.some(({ code }) => UNFIT.includes(code)) ? 'unfit' : 'spoiled';
}

export const purposeOf = ({ purpose = 'seed' }: TrialSummary): Purpose => purpose;

export const effectOf = (trial: TrialSummary): Effect => EFFECTS[purposeOf(trial)][resultOf(trial)];

export const isCounted = (trial: TrialSummary): boolean => effectOf(trial) === 'counts';

export const seedsFirst = (a: TrialSummary, b: TrialSummary): number =>
  Number(isCounted(b)) - Number(isCounted(a)) || a.seed - b.seed;

/** "seed 7", or "planning trial". */
export const nameOf = (trial: TrialSummary): string =>
  purposeOf(trial) === 'seed' ? `seed ${trial.seed}` : `${purposeOf(trial)} trial`;
