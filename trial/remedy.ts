/** Suggests a trial that is likely to test what a vacuous one did not. */

import type { Verdict } from '../checker/verdict.ts';
import type { Json } from '../history/operation.ts';
import { hasReason, reasonsOf } from '../history/reasons/reason.ts';
import { numberField } from '../reports/json-field.ts';
import type { TrialData } from '../reports/trial/trial-data.ts';
import { ordealCommand } from '../runtime/shell-quoting.ts';

const CLIENTS = 15;
const RATE = 100;
const SECONDS = 30;

/** Whether some kind of fault had no effect, possibly because the trial was too short. */
export function faultsLackedTime(verdict: Verdict): boolean {
  if (verdict.outcome !== 'vacuous' || verdict.coverage?.peersConnected === false) return false;
  // Links that a fault names may never carry anything, and a known cause is better advice.
  return reasonsOf(verdict).some(
    ({ code, data }) =>
      code === 'fault-never-happened' ||
      (code === 'fault-without-effect' && !String(data.name).includes(':') && !data.why),
  );
}

/** Nothing if more load or time would not help. `trial` names the trial and its store on a command line. */
export function remedyFor(verdict: Verdict, spec: Json, trial: readonly string[]): Pick<TrialData, 'remedy'> {
  const [clients, rate, timeMs] = ['clients', 'ratePerSecond', 'timeMs'].map((name) => numberField(spec, name));
  if (verdict.outcome !== 'vacuous' || clients == null || rate == null || timeMs == null) return {};
  const lacksLoad = hasReason(verdict, 'few-overlapped', 'few-succeeded', 'no-operations');
  const lacksTime = hasReason(verdict, 'few-succeeded') || faultsLackedTime(verdict);
  const flags = [
    ...(lacksLoad ? ['--clients', clients < CLIENTS ? CLIENTS : 2 * clients] : []),
    ...(lacksLoad && rate > 0 && rate < RATE ? ['--rate', RATE] : []),
    ...(lacksTime ? ['--time', `${Math.max(SECONDS, Math.ceil(timeMs / 500))}s`] : []),
  ];
  if (flags.length === 0) return {};
  const more = [lacksLoad && 'more clients', lacksTime && 'more time'].filter(Boolean).join(' and ');
  return {
    remedy: {
      name: 'remedy',
      command: ordealCommand('run', '--spec-of', ...trial, ...flags),
      expect: `the same trial, with ${more}`,
    },
  };
}
