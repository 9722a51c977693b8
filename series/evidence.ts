/**
 * Decides whether a trial counts as evidence about the store. The tally of a series uses this to count its conclusive
 * trials.
 *
 * Normally passes and violations count, and vacuous trials (which tested too little) do not. Reruns of a recorded
 * failure differ in two ways. A clean rerun does not count unless it had the recorded faults and the failing
 * operations. And a shrunk trial may be too small ever to pass, yet still show that the failure is gone, so some
 * reasons for being vacuous are waived. Crash sites are counted over all reruns, in repro/sites/.
 */

import type { Reason } from '../history/reasons/reason.ts';
import type { ReasonCode } from '../history/reasons/sentences.ts';
import type { TrialSummary } from './summary.ts';

/** Whether this reason for a vacuous outcome may be ignored in this trial. */
type Waiver = (trial: TrialSummary, reason: Reason) => boolean;

const mostSucceeded: Waiver = ({ ok, operations }) => ok > operations / 2;
const anySucceeded: Waiver = ({ ok, operations }) => ok > 0 || operations === 0;
/**
 * The client methods whose success is accepted in place of an operation's. The recovery phase tries no compare-and-set
 * and no delete.
 */
const SUBSTITUTE_METHODS: { readonly [kind: string]: readonly string[] } = {
  cas: ['write'],
  delete: ['write', 'append'],
  'read-only txn': ['txn'],
};
const succeededInAnotherPhase: Waiver = ({ methods }, { data: { name } }) =>
  methods?.succeeded.some((method) => method === name || SUBSTITUTE_METHODS[String(name)]?.includes(method)) ?? false;
const hadNoEffectOriginally: Waiver = ({ originallyIneffective }, { data: { name } }) =>
  originallyIneffective?.includes(String(name)) ?? false;

/**
 * The waivers by reason. `free` applies if the workload generated the operations, and `picked` if shrinking has listed
 * them in the spec. Nothing is waived for a store that has stopped serving. A fault without effect is waived only if it
 * had none in the recorded failure either.
 */
const WAIVERS: { readonly [code in ReasonCode]?: { readonly free?: Waiver; readonly picked: Waiver } } = {
  'few-overlapped': { free: () => true, picked: () => true },
  // This note only repeats what was asked for.
  'keys-judged-alone': { free: () => true, picked: () => true },
  'few-succeeded': { free: mostSucceeded, picked: anySucceeded },
  'fault-never-happened': { free: hadNoEffectOriginally, picked: hadNoEffectOriginally },
  'fault-without-effect': { free: hadNoEffectOriginally, picked: hadNoEffectOriginally },
  'script-unanswered': { picked: anySucceeded },
  'no-operations': { picked: () => true },
  'kind-never-succeeded': { picked: succeededInAnotherPhase },
};

/** Whether a vacuous trial was only too small, and its store still served. */
export const isOnlyTooSmall = ({ reasons }: TrialSummary): boolean => reasons.every(({ code }) => code in WAIVERS);

/** For a run with an ignored violation. Under faults, even a sound store may fail most calls. */
const SUCCESS_SHARE_MIN = 0.2;

/** What a clean rerun of a failure must have done to count. */
export interface EvidenceRule {
  /**
   * The client methods in the failure's proof, each of which must succeed. A delete that always fails loses nothing.
   */
  readonly methods?: readonly string[] | undefined;
  /** Lets a pass count although its faults hit other nodes than in the record. */
  readonly mayFaultsDiffer?: boolean;
  /** Violations that cannot hide the failure. Such a run is clean if these faults took effect in it. */
  readonly ignored?: { matches(trial: TrialSummary): boolean; readonly faults: readonly string[] };
}

const isIgnored = (trial: TrialSummary, failure: EvidenceRule | null): boolean =>
  failure?.ignored?.matches(trial) === true;

export const withoutIgnored = (finds: Iterable<TrialSummary>, failure: EvidenceRule | null): TrialSummary[] =>
  [...finds].filter((trial) => !isIgnored(trial, failure));

/** Null if the trial counts as evidence. `failure` is null unless the trial reruns one. */
export function whyInconclusive(trial: TrialSummary, failure: EvidenceRule | null): string | null {
  const { outcome, reasons, summary } = trial;
  if (outcome === 'violation') {
    if (!isIgnored(trial, failure)) return null;
    // A violation's verdict does not say whether the trial tested enough.
    const covered = [...trial.tested, ...(trial.originallyIneffective ?? [])];
    const missed = failure?.ignored?.faults.find((name) => !covered.includes(name));
    if (missed !== undefined) return `the fault ${missed} had no effect`;
    if (trial.ok <= trial.operations * SUCCESS_SHARE_MIN) return 'too few operations succeeded';
    return whyInconclusive({ ...trial, outcome: 'pass', summary: trial.differences?.join('; ') ?? '' }, failure);
  }
  if (failure === null) return outcome === 'pass' ? null : summary;
  const operationSource = trial.hasPickedOperations ? 'picked' : 'free';
  const isWaived = (reason: Reason) => WAIVERS[reason.code as ReasonCode]?.[operationSource]?.(trial, reason);
  if (outcome !== 'pass' && !(outcome === 'vacuous' && reasons.every(isWaived))) return summary;
  if (trial.differences !== undefined && !failure.mayFaultsDiffer) return summary;
  // A store may be fixed by refusing the data that it mishandled.
  if (trial.refusedShapes !== undefined && !trial.areShapesRefused)
    return `unlike the failure, it lacked ${trial.refusedShapes}`;
  const missing = failure.methods?.find((method) => !trial.methods?.succeeded.includes(method));
  return missing === undefined ? null : `the failure needs ${missing}, which no longer succeeds`;
}
