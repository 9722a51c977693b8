/** What to do after `ordeal repro`. A violation goes on as trial/next-step.ts says; a pass needs nothing more. */

import { readSpecSettings } from '../../history/schemas/spec.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { originalOf, type TrialRow } from '../../history/store/stored-trial.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import type { Reproduction } from '../../series/repro/reproduce.ts';
import { formatNextStep } from '../../trial/next-step.ts';
import type { ProjectFlags } from '../../trial/project/project.ts';
import { parseStoredSpec } from '../../trial/stored.ts';
import { isSimulated } from '../../world/name.ts';
import { buildStoreArgs, type OutputFlags } from '../flags/parsers.ts';

export const TRIES_MAX = 10_000;
const MORE_TRIES_FACTOR = 3;

type Flags = ProjectFlags & OutputFlags;

/** The flags that a further command needs to find the trial and to load its files. */
export const buildTrialFlags = (flags: Flags): string[] => [
  ...(['config', 'system', 'node', 'workload', 'model'] as const).flatMap((name) =>
    flags[name] === undefined ? [] : [`--${name}`, flags[name]],
  ),
  ...buildStoreArgs(flags.store),
];

/** False if shrinking made the trial, or has been tried on it. */
export function isWorthShrinking(database: ResultsDatabase, trial: TrialRow): boolean {
  if (originalOf(trial) !== null || database.listShrunk(trial.id).length > 0) return false;
  return readSpecSettings(trial.spec)?.script === undefined && parseStoredSpec(trial).original === undefined;
}

interface Reruns extends Pick<Reproduction, 'outcome' | 'recurrence' | 'recorded' | 'decisiveRun' | 'isCutShort'> {
  readonly trial: TrialRow;
  readonly isWorthShrinking: boolean;
  readonly flags: Flags;
}

/** Null after a pass, and if the logs of a rerun are the place to look. */
export function suggestAfterReruns(reruns: Reruns): string | null {
  const { trial, outcome, recurrence, recorded, decisiveRun, isCutShort } = reruns;
  const flags = buildTrialFlags(reruns.flags);
  if (isCutShort) return formatNextStep('found', trial.id, ...flags);
  if (outcome === 'violation') {
    if (recurrence !== null && recorded.same > 0)
      return reruns.isWorthShrinking ? formatNextStep('reproduced', trial.id, ...flags) : null;
    // The recorded trial did not fail in this way, so the run that did takes its place.
    return decisiveRun?.stored ? formatNextStep('found', decisiveRun.stored.id, ...flags) : null;
  }
  if (outcome !== 'unknown' || !recurrence?.isClean) return null;
  const tries = Math.min(TRIES_MAX, MORE_TRIES_FACTOR * recurrence.cleanTries);
  // More runs of a simulated trial would all be the same.
  return ordealCommand('repro', trial.id, ...(isSimulated(trial) ? [] : ['--tries', `${tries}`]), ...flags);
}
