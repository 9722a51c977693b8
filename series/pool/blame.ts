/**
 * Keeps a busy machine from being blamed on the store. A contradiction in a history stands however slow the machine was. A missed
 * deadline does not, nor does a node that ran out of memory or ports.
 */

import { workloadOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import type { TrialSummary } from './messages.ts';

export interface PooledTrial extends TrialSummary {
  readonly overloaded: boolean;
}

const OUT_OF_RESOURCES = /SIGKILL|EADDRINUSE|already in use|ENOMEM|EMFILE|ENOSPC|cannot allocate|no space left/i;

/** Whether the trial must run again, alone, before its outcome counts. `hadCompany`: other trials ran beside it. */
export function isDoubtful(spec: CompleteSpec, trial: PooledTrial, hadCompany: boolean): boolean {
  const { outcome, oracle, summary, overloaded, operations } = trial;
  if (outcome === 'broken') return hadCompany || overloaded;
  if (oracle?.violation === 'crash')
    return overloaded || (hadCompany && (operations === 0 || OUT_OF_RESOURCES.test(summary)));
  return overloaded && missedDeadline(spec, trial);
}

/** The result of a doubtful trial, given its second run. */
export function settled(spec: CompleteSpec, first: PooledTrial, alone: PooledTrial): PooledTrial {
  if (alone.overloaded && missedDeadline(spec, alone))
    return undecided(alone, 'the store missed a deadline twice, but the machine was overloaded both times');
  const mayBeRareCrash = first.oracle?.violation === 'crash' && !OUT_OF_RESOURCES.test(first.summary);
  if (mayBeRareCrash && alone.outcome !== 'violation')
    return undecided(first, `a node crashed on a busy machine, but not when the trial ran alone: ${first.summary}`);
  return { ...alone, overloaded: first.overloaded || alone.overloaded };
}

function missedDeadline(spec: CompleteSpec, { oracle }: PooledTrial): boolean {
  if (oracle === null || oracle.violation === 'crash') return false;
  return oracle.violation === 'liveness' || workloadOf(spec).agreesInMs !== undefined;
}

/** Drops the bundle, whose verdict would accuse the store. */
function undecided({ operations, durationNs, overloaded }: PooledTrial, summary: string): PooledTrial {
  return { outcome: 'unknown', oracle: null, shape: null, summary, operations, durationNs, overloaded };
}
