/**
 * Moves a crash to an earlier time at which the store comes to its site.
 *
 * A store that takes a checkpoint after so many writes or bytes comes to the site only at certain calls. Removing
 * earlier calls or restarts shifts the checkpoint away from the crash, so the other steps hardly shrink such a failure.
 */

import { crashPointOf } from '../../../nemesis/crash-point.ts';
import { followsFault } from '../../../nemesis/faults/at-crash-point.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { whyNotScriptable } from '../../../workload/script/rules.ts';
import type { FrozenFault } from '../../observed/freeze.ts';
import { awaitSiteDuring, buildScript, useFewerClients } from '../servers/build-script.ts';
import type { FailingRun } from './step.ts';

/** A script of at most this many calls is left to the other steps. */
const FEW_CALLS = 4;
const CRASHES_MAX = 3;

/**
 * Keeps one crash and the first 4, 8, 16, … changes. The crash waits for its site during the second half of them, so a
 * bug that the first checkpoint does not show gets later ones. The final reads expose the damage.
 */
export function* proposeEarlierCrashes({ spec, calls, faults, proof }: FailingRun): Iterable<CompleteSpec> {
  if (calls.length <= FEW_CALLS || whyNotScriptable(workloadOf(spec), spec.options) !== null) return;
  const crashes = faults.filter((crash) => isAtServingSite(crash) && crash.struckNs <= proof.toNs);
  for (const { fault, struckNs } of crashes.slice(-CRASHES_MAX).reverse()) {
    const changes = calls.filter(({ call, mayHaveChanged }) => mayHaveChanged && call.at < struckNs);
    for (let from = 0, to = FEW_CALLS; from < changes.length; from = to, to *= 2) {
      const kept = changes.slice(0, to);
      if (kept.length < calls.length || faults.length > 1)
        yield buildScript(spec, useFewerClients(spec, kept), [awaitSiteDuring(fault, kept.slice(from))]);
    }
  }
}

function isAtServingSite({ fault }: FrozenFault): boolean {
  const point = crashPointOf(fault);
  return point?.sites !== undefined && !followsFault(point);
}
