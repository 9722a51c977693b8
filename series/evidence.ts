/** Whether a trial says something about the store. */

import type { Reason } from '../history/reasons/reason.ts';
import type { ReasonCode } from '../history/reasons/sentences.ts';
import type { Oracle } from '../trial/verdict/oracle.ts';
import type { TrialSummary } from './summary.ts';

type Excuse = (trial: TrialSummary, reason: Reason) => boolean;

const mostSucceeded: Excuse = ({ ok, operations }) => ok > operations / 2;
const anySucceeded: Excuse = ({ ok, operations }) => ok > 0 || operations === 0;
/** The methods that stand in for a kind of operation. The recovery tries no compare-and-set, and no delete. */
const STAND_INS: { readonly [kind: string]: readonly string[] } = {
  cas: ['write'],
  delete: ['write', 'append'],
  'read-only txn': ['txn'],
};
const succeededInAnotherPhase: Excuse = ({ methods }, { data: { name } }) =>
  methods?.succeeded.some((method) => method === name || STAND_INS[String(name)]?.includes(method)) ?? false;
const wasIdleBefore: Excuse = ({ idleBefore }, { data: { name } }) => idleBefore?.includes(String(name)) ?? false;

/**
 * The rerun of a failure may be too small to pass, and still show that the failure is gone. These are the reasons for
 * which it may be vacuous: if its clients ran freely, and if shrinking has picked their operations. A store that has
 * stopped serving is never excused. A fault without effect is excused only if the failure occurred without its effect.
 */
const EXCUSES: { readonly [code in ReasonCode]?: { readonly free?: Excuse; readonly picked: Excuse } } = {
  'few-overlapped': { free: () => true, picked: () => true },
  'few-succeeded': { free: mostSucceeded, picked: anySucceeded },
  'fault-never-happened': { free: wasIdleBefore, picked: wasIdleBefore },
  'fault-without-effect': { free: wasIdleBefore, picked: wasIdleBefore },
  'no-operations': { picked: () => true },
  'kind-never-succeeded': { picked: succeededInAnotherPhase },
};

/** `repeats` is set if the trial repeats a failure, to the check that found it. */
export function isEvidence(trial: TrialSummary, repeats: Oracle | null): boolean {
  const { outcome, reasons, hasPickedOperations } = trial;
  if (outcome === 'violation') return true;
  if (repeats !== null && trial.differences !== undefined) return false;
  if (outcome === 'pass') return true;
  if (outcome !== 'vacuous' || repeats === null) return false;
  const clients = hasPickedOperations ? 'picked' : 'free';
  return reasons.every((reason) => EXCUSES[reason.code as ReasonCode]?.[clients]?.(trial, reason));
}
