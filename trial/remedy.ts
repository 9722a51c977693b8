/** Suggests a command that tests more: after a vacuous trial, the same with more load or time; after a pass, a hunt. */

import type { Verdict } from '../checker/verdict.ts';
import { hasReason, reasonsOf } from '../history/reasons/reason.ts';
import type { StoredSpec } from '../history/schemas/spec.ts';
import type { TrialData } from '../reports/trial/trial-data.ts';
import { ordealCommand } from '../runtime/shell-quoting.ts';

const CLIENTS_MIN = 15;
const RATE_MIN_PER_SECOND = 100;
const TIME_MIN_SECONDS = 30;

/** Whether some kind of fault had no effect, possibly because the trial was too short. */
export function faultsLackedTime(verdict: Verdict): boolean {
  if (verdict.outcome !== 'vacuous' || verdict.coverage?.peersConnected === false) return false;
  // More time is no advice for a fault on named links ("partition:web-db"), which may never carry traffic, or for one
  // whose lack of effect has a known cause.
  return reasonsOf(verdict).some(
    ({ code, data }) =>
      code === 'fault-never-happened' ||
      (code === 'fault-without-effect' && !String(data.name).includes(':') && !data.why),
  );
}

/** `ordeal run` records those of its arguments that a hunt takes too. */
export function suggestHunt({ outcome, provenance: { huntArgs } }: TrialData['trial']): Pick<TrialData, 'remedy'> {
  if (outcome !== 'pass' || !Array.isArray(huntArgs)) return {};
  const command = ordealCommand('hunt', ...huntArgs.map(String));
  return { remedy: { name: 'remedy', command, expect: 'many trials, each with other faults' } };
}

/** Returns nothing if more load or time would not help. `trialArgs` name the trial and its results folder. */
export function suggestRemedy(
  verdict: Verdict,
  spec: StoredSpec | null,
  trialArgs: readonly string[],
): Pick<TrialData, 'remedy'> {
  const { clients, ratePerSecond: rate, timeMs, script } = spec ?? {};
  if (verdict.outcome !== 'vacuous' || clients == null || rate == null || timeMs == null) return {};
  if (script) return {};
  const lacksLoad = hasReason(verdict, 'few-overlapped', 'few-succeeded', 'no-operations');
  const lacksTime = hasReason(verdict, 'few-succeeded') || faultsLackedTime(verdict);
  const flags = [
    ...(lacksLoad ? ['--clients', clients < CLIENTS_MIN ? CLIENTS_MIN : 2 * clients] : []),
    ...(lacksLoad && rate > 0 && rate < RATE_MIN_PER_SECOND ? ['--rate', RATE_MIN_PER_SECOND] : []),
    ...(lacksTime ? ['--time', `${Math.max(TIME_MIN_SECONDS, Math.ceil((2 * timeMs) / 1000))}s`] : []),
  ];
  if (flags.length === 0) return {};
  const increases = [lacksLoad && 'more clients', lacksTime && 'more time'].filter(Boolean).join(' and ');
  return {
    remedy: {
      name: 'remedy',
      command: ordealCommand('run', '--spec-of', ...trialArgs, ...flags),
      expect: `the same trial, with ${increases}`,
    },
  };
}
