/** What a hunt has not put to the test yet. */

import { oneLine } from '../../runtime/visible.ts';
import type { TrialSystem } from '../../systems/running-system.ts';
import { namedSystem } from '../../trial/spec/definitions.ts';
import { aimedNames } from '../../trial/spec/system-faults.ts';
import type { Tally } from '../tally.ts';
import type { Hunt } from './hunt.ts';

/** The faults and workloads that were planned or tried, and are in no trial that passed. */
export function untestedIn(hunt: Hunt, tally: Tally): string[] {
  const planned =
    hunt.kind === 'processes'
      ? [...hunt.plan.workloads, ...withRoles(hunt.plan.faults, namedSystem(hunt.hunted))]
      : [...tally.idle, ...(hunt.kind === 'programs' ? hunt.plan.faults : [])];
  return [...new Set([...tally.untested, ...planned])].filter((name) => !tally.tested.has(name));
}

/** Adds the roles that faults which stop nodes should each have hit: "kill", and "kill:cache". */
function withRoles(faults: readonly string[], system: TrialSystem): string[] {
  const stopping = system.roles === undefined ? [] : faults.filter((name) => name === 'kill' || name === 'pause');
  return [...faults, ...stopping.flatMap((name) => aimedNames(system, name))];
}

/** The end of the progress line of a hunt on processes. */
export function describeUntested(hunt: Hunt, tally: Tally): string {
  const untested = hunt.kind === 'processes' ? untestedIn(hunt, tally) : [];
  return untested.length === 0 ? '' : `; ${untested.length} untested: ${oneLine(untested.join(', '))}`;
}
