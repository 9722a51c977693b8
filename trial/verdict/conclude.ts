/**
 * Derives a trial's outcome from all its evidence; `DISTRUST` and `CAUSES` hold the rules. The outcomes are:
 * - violation: the store did something wrong.
 * - broken: the test itself failed, for example through a bug in the client.
 * - unknown: the trial or the checker did not finish.
 * - vacuous: too little was tested, for example because a fault had no effect.
 * - pass: every phase gave positive evidence.
 */

import { lacksRefusal, onlyIssuesTokens } from '../../checker/models/lease/refusals.ts';
import { isObservedMismatch } from '../../checker/models/mismatch.ts';
import { countHistory } from '../../checker/statistics.ts';
import {
  findNeverSucceededReasons,
  findVacuousHistoryReasons,
  findVacuousTrialReasons,
} from '../../checker/vacuous.ts';
import type { Anomaly, AnomalyShape, Coverage, PreflightMismatch, RaftClue, Verdict } from '../../checker/verdict.ts';
import { attachTraits } from '../../history/declarations/built-in.ts';
import { readsManyKeys, splitIntoKeyReads } from '../../history/declarations/key-reads.ts';
import { createGap } from '../../history/gaps/gap.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { describeNeverConnected, NO_PEER_CONNECTED } from '../../history/reasons/peers.ts';
import { because, buildVerdictReasons, hasReason, type Reason, reasonsOf } from '../../history/reasons/reason.ts';
import type { FaultRecord, TrialOutcome } from '../../history/trial-records.ts';
import { describeFaultDifferences } from '../../nemesis/rerun/differences.ts';
import { crashesClients } from '../../nemesis/scheduling/moments.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { formatPercent, joinWithAnd, truncate } from '../../runtime/text.ts';
import { operationKindOf } from '../../workload/operation-kinds.ts';
import { resolveOperations } from '../../workload/registry.ts';
import type { RefusedCall } from '../../world/refused-call.ts';
import type { InvariantViolation } from '../../world/simulator/watch.ts';
import type { DriveResult } from '../phases/driver.ts';
import { EVERY_NODE_SERVES } from '../phases/serving-nodes.ts';
import { summarizeShapes } from '../shapes/summary.ts';
import { systemOf, workloadOf } from '../spec/definitions.ts';
import { lacksHoldTime } from '../spec/hold-time.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { clientNodesOf } from '../spec/spec.ts';
import { hasServers } from '../spec/world-kind.ts';
import { findClosingTrouble } from './closings.ts';
import { checkAvailability, computeFigures } from './figures.ts';
import { addAllowedGaps, classifyGaps, markBypassedFaults } from './gaps.ts';
import { isMissedDeadline } from './missed-deadline.ts';
import { assessRecovery } from './phase-findings.ts';
import { markIneffectiveCuts } from './power-cuts.ts';
import { explainRefusals } from './refusals.ts';
import { listRenewals, metNoFault } from './renewals.ts';
import { addSanitizerReports, isSanitizerReport } from './sanitizer-reports.ts';
import { explainUndeclaredData } from './undeclared-data.ts';

/** A problem that ended or invalidated the trial, reported by its world. */
export interface TrialFailure {
  readonly at: number;
  readonly reason: Reason;
  /** If a node exited, `node` names it. `spoilsHistory` says that the recorded answers may be wrong. */
  readonly detail: Json;
}

export interface TrialEvidence {
  readonly spec: CompleteSpec;
  /** The clients' history, without the replies that came after a timeout. */
  readonly operations: readonly Operation[];
  /** The checker's verdict on the history. */
  readonly judged: Verdict;
  readonly faults: readonly FaultRecord[];
  readonly failures: readonly TrialFailure[];
  /** Violated invariants, sanitizers' reports and other findings from the replicas' internal state. */
  readonly anomalies: readonly Anomaly[];
  /** Listed after what clients saw, which gives a failure its id. */
  readonly termRegression?: InvariantViolation | undefined;
  /** Breaches of Raft's rules that were seen in the nodes' messages. They are no violation by themselves. */
  readonly clues?: readonly RaftClue[];
  /** Null if only the stored record is available, so the trial's progress is unknown. */
  readonly drive: DriveResult | null;
  readonly interrupted: boolean;
  readonly coverage?: Coverage | undefined;
  /** The nodes that exchanged nothing with any other. It is known even if the preflight failed. */
  readonly unconnected?: readonly string[];
  /** The calls that the simulator has refused, the latest first. */
  readonly refusals?: readonly RefusedCall[];
  /** What else may have hindered the nodes, such as a leftover file. Any verdict but a pass tells of it. */
  readonly obstacles?: readonly Reason[];
}

/** If Ordeal held up the nodes' messages for more of the trial than this, the nodes are not blamed for being late. */
const STALLED_SHARE_MAX = 0.4;

/** Fewer renewals may all time out by chance. */
const HUNG_RENEWALS_MIN = 3;

/** The checker gave up, so the history may hold a contradiction. */
export const UNDECIDED_CODES = [
  'search-undecided',
  'levels-undecided',
  'rejection-unconfirmed',
  'expiry-unstated',
] as const;

/** These clues prevent a pass. Those about elections also arise among correct nodes with several Raft groups. */
const isAboutCommits = ({ rule }: RaftClue): boolean => rule === 'justified commit' || rule === 'leader completeness';

/** The evidence, and what was found in it. */
interface Assessment extends TrialEvidence {
  /** All anomalies: from the history, invariants, crashes and liveness checks. */
  readonly found: readonly Anomaly[];
  /** Why the trial cannot pass, if the store failed to recover but may not be to blame. */
  readonly doubt: Reason | undefined;
  /** What the trial left untested. */
  readonly gaps: ReturnType<typeof classifyGaps>;
}

type Reasons = readonly (Reason | string)[];

/** Returns a falsy value, or the reasons for an outcome. `condition && []` adds no reason to the checker's own. */
type Cause = (assessment: Assessment) => Reasons | false | undefined;

/** These make the recorded answers worthless, so the trial is broken, and its anomalies are discarded. */
const DISTRUST: readonly Cause[] = [
  // Nodes and clients may fail on a full disk before Ordeal notices it, so the order of the failures does not count.
  (assessment) => whyHistoryUnreliable(assessment, reportsFullDisk),
  // A client that never passed the preflight can make any store look wrong.
  (assessment) => assessment.drive?.servingNodeCounts === undefined && whyPreflightFailed(assessment),
  (assessment) => whyHistoryUnreliable(assessment, spoilsHistory),
  whyHarnessStalled,
];

/** Otherwise the first outcome that has a cause is the trial's. Without any, it passes. */
const CAUSES: { readonly [outcome in Exclude<TrialOutcome, 'pass'>]: readonly Cause[] } = {
  violation: [({ found, judged }) => (found.length > 0 || judged.outcome === 'violation') && []],
  broken: [
    whyPreflightFailed,
    ({ failures }) => failures.length > 0 && failures.map(({ reason }) => reason),
    ({ drive, spec }) => drive?.neverServed && hasServers(spec) && [because('never-served')],
    ({ doubt }) => (doubt?.code === 'healing-unproved' || doubt?.code === 'client-threw') && [doubt],
    ({ judged }) => judged.outcome === 'broken' && [],
  ],
  unknown: [
    ({ interrupted }) => interrupted && [because('interrupted')],
    ({ drive }) => (drive?.abandoned || drive?.stoppedEarly === 'contradiction') && [because('ended-early')],
    ({ doubt }) => doubt && !isAboutDamage(doubt) && [doubt],
    whyNeverServed,
    whyOutageUnconfirmed,
    whyClientCrashed,
    whyCommitSuspect,
    whyRenewalHung,
    whyClosingFailed,
    whyUndecided,
  ],
  vacuous: [
    // The cluster served only after the world's own faults had stopped.
    ({ drive }) => drive?.neverServed && [because('start-too-harsh')],
    ({ spec }) => spec.idle && [because('no-operations')],
    ({ doubt }) => doubt && [doubt],
    ({ judged, gaps }) => judged.outcome === 'vacuous' && (rejectsNothing(judged) ? gaps.vacuous : []),
    (assessment) =>
      assessment.gaps.vacuous.length > 0 && [...explainSilentNodes(assessment), ...assessment.gaps.vacuous],
  ],
};

/** A store may refuse damaged files. No other failure to serve is lawful, whoever is to blame. */
const isAboutDamage = ({ code }: Reason): boolean => code === 'damage-stopped-service';

export function conclude(evidence: TrialEvidence): Verdict {
  const anomalies = evidence.anomalies.filter((anomaly) => !isSanitizerReport(anomaly));
  const workload = workloadOf(evidence.spec);
  const ownTraits = resolveOperations(workload);
  const operations = evidence.operations.map((operation) => attachTraits(operation, ownTraits));
  const verdict = findOutcome({ ...evidence, operations, anomalies });
  const declared = { ...verdict, ...(workload.operations && { declarations: workload.operations }) };
  return addSanitizerReports(declared, evidence.anomalies.filter(isSanitizerReport));
}

function findOutcome(evidence: TrialEvidence): Verdict {
  const assessment = assessEvidence(evidence);
  const explain = (outcome: TrialOutcome, causes: readonly Cause[]): Reasons | undefined => {
    const reasons = causes
      .values()
      .map((cause) => cause(assessment) || undefined)
      .find(Boolean);
    if (reasons === undefined || hasReason(buildVerdictReasons(reasons), 'program-unfit')) return reasons;
    const refusals = explainRefusals(evidence.refusals ?? [], outcome, assessment.found);
    return [...reasons, ...refusals, ...(assessment.obstacles ?? []), ...noteCrashOfClients(assessment)];
  };
  const distrust = explain('broken', DISTRUST);
  if (distrust !== undefined) return buildUntrustedVerdict(assessment, distrust);
  for (const outcome of ['violation', 'broken', 'unknown', 'vacuous'] as const) {
    const reasons = explain(outcome, CAUSES[outcome]);
    if (reasons !== undefined) return buildVerdict(assessment, outcome, reasons);
  }
  return buildVerdict(assessment, 'pass', []);
}

/** A hunt rules this cause out only as far as a young store shows it. */
function noteCrashOfClients({ spec, found }: Assessment): Reason[] {
  const showsInAnswers = found.some(({ violation }) => violation !== 'crash' && violation !== 'invariant');
  const mayKeepState = !systemOf(spec).hasTrustedClient && spec.schedule.some(crashesClients);
  return showsInAnswers && mayKeepState ? [because('clients-crashed')] : [];
}

function assessEvidence(evidence: TrialEvidence): Assessment {
  const { spec, operations, failures, drive, coverage } = evidence;
  const judged = downgradeViolation(evidence);
  const hasEnded = drive !== null && hasRunToEnd(spec, drive);
  const { anomaly, doubt } = hasEnded && !spec.idle ? assessRecovery(spec, drive, evidence.faults) : {};
  // The few calls of a script, or of a trial that stopped early, are no sample of the store's availability.
  const availability = spec.script || drive?.stoppedEarly ? undefined : systemOf(spec).guarantees?.availability;
  const found = [
    ...evidence.anomalies,
    ...judged.anomalies,
    // The world reports only the exits that no fault explains. Any other failure is the test's own.
    ...failures.filter((failure) => hasDetail(failure, 'node')).map(toCrashAnomaly),
    ...(anomaly === undefined ? [] : [anomaly]),
    ...(hasEnded && availability !== undefined ? checkAvailability(operations, drive, availability) : []),
    ...(evidence.termRegression === undefined ? [] : [toInvariantAnomaly(evidence.termRegression)]),
  ];
  const untested = judged.outcome === 'pass' || rejectsNothing(judged) ? findUntested(evidence) : [];
  const { vacuous, allowed } = classifyGaps(untested, spec, drive, coverage, evidence.faults, operations);
  const differences = describeFaultDifferences(spec, evidence.faults).map((how) => createGap('fault-differs', how));
  return { ...evidence, judged, found, doubt, gaps: { vacuous, allowed: [...differences, ...allowed] } };
}

/** A user's model could have rejected nothing. The trial's gaps, such as reads that never succeeded, may say why. */
const rejectsNothing = (judged: Verdict): boolean => hasReason(judged, 'none-returned', 'model-rejects-nothing');

function downgradeViolation({ spec, operations, judged, drive }: TrialEvidence): Verdict {
  if (judged.outcome !== 'violation') return judged;
  // Until a write was read back, a client that reads the wrong key looks like a store that lost it.
  const doubt = drive?.isClientUnproven ? because('contradiction-untrusted') : explainUndeclaredData(spec, operations);
  return doubt === null ? judged : withoutFindings(judged, 'unknown', [doubt]);
}

/**
 * Only a trial that ran to its end can blame the store for not serving. If the store never served even without faults,
 * the machine may be to blame.
 */
function hasRunToEnd(spec: CompleteSpec, { abandoned, clientMismatch, neverServed }: DriveResult): boolean {
  if (abandoned || clientMismatch !== undefined) return false;
  return !neverServed || !hasServers(spec);
}

function whyPreflightFailed({ spec, drive, unconnected = [] }: Assessment): Reasons | false {
  if (drive?.clientMismatch === undefined) return false;
  const reasons = preflightReasons(drive.clientMismatch);
  // Nodes that have never met look like followers that serve nothing.
  if (drive.clientMismatch.expected === EVERY_NODE_SERVES && unconnected.length === spec.nodes)
    return reasons.toSpliced(-1, 0, NO_PEER_CONNECTED);
  if (systemOf(spec).roles === undefined || unconnected.length === 0) return reasons;
  return [...reasons, `${describeNeverConnected(unconnected)}: see the logs under "nodes" in the results folder`];
}

/** A rejection that nobody handled, for example, may be of a write that the client acknowledged without waiting. */
const spoilsHistory = (failure: TrialFailure): boolean => hasDetail(failure, 'spoilsHistory');

/** Other errors in writing the record do not affect the nodes, so they do not spoil the history. */
const reportsFullDisk = (failure: TrialFailure): boolean =>
  failure.reason.code === 'record-unwritten' && spoilsHistory(failure);

function whyHistoryUnreliable(
  { failures, judged }: Assessment,
  isCause: (failure: TrialFailure) => boolean,
): Reasons | false {
  const spoiling = failures.find(isCause);
  if (spoiling === undefined) return false;
  return [spoiling.reason, ...(judged.outcome === 'violation' ? [because('contradiction-untrusted')] : [])];
}

/** A lock that never refuses makes its callers wait, and may make its owner wait too. */
function whyRenewalHung({ operations, faults }: Assessment): Reasons | false {
  const renewals = listRenewals(operations);
  const hasHung =
    renewals.every(({ outcome }) => outcome === 'info') &&
    renewals.filter((one) => metNoFault(one, faults)).length >= HUNG_RENEWALS_MIN;
  return hasHung && !lacksRefusal(operations) && [because('renewal-unanswered')];
}

/** Without a search that gave up, the checker only lacks the final reads. Damage explains that. */
function whyUndecided({ judged, doubt }: Assessment): Reasons | false {
  if (judged.outcome !== 'unknown') return false;
  return doubt === undefined ? [] : hasReason(judged, ...UNDECIDED_CODES) && [doubt];
}

function whyClosingFailed({ faults, operations }: Assessment): Reasons | undefined {
  const trouble = findClosingTrouble(faults, operations);
  return trouble && [trouble];
}

/** If the client is trusted, the trial goes on after a preflight in which the store took no change. */
function whyNeverServed({ drive, gaps }: Assessment): Reasons | undefined {
  const { unservedChange: name } = drive ?? {};
  return name === undefined ? undefined : [because('change-never-served', { name }), ...gaps.vacuous];
}

/** A workload's own rules, or a lock that is never released, may make a store refuse every call on the keys in use. */
function whyOutageUnconfirmed({ spec, drive }: Assessment): Reasons | false {
  if (drive?.stoppedEarly !== 'outage' || drive.isOutageConfirmed || drive.wereRefusalsLawful) return false;
  return [because('outage-unconfirmed', { seconds: spec.recoveryMs / 1000 })];
}

/** The client may have died of something that the store sent. */
function whyClientCrashed({ drive }: Assessment): Reasons | false {
  const times = drive?.clientRestarts?.crashes ?? 0;
  return times > 0 && [because('client-exited', { times })];
}

function whyCommitSuspect({ clues = [] }: Assessment): Reasons | undefined {
  const clue = clues.find(isAboutCommits);
  return clue && [because('commit-suspect', { clue: clue.text })];
}

const areAllMissedDeadlines = (found: readonly Anomaly[]): boolean => found.length > 0 && found.every(isMissedDeadline);

function whyHarnessStalled({ drive, found }: Assessment): Reasons | false {
  const share = drive?.stalledShare ?? 0;
  return (
    share > STALLED_SHARE_MAX &&
    areAllMissedDeadlines(found) && [because('messages-stalled', { share: formatPercent(share, 1) })]
  );
}

function buildVerdict(assessment: Assessment, outcome: TrialOutcome, reasons: Reasons): Verdict {
  const { operations, judged, drive, coverage, found, gaps } = assessment;
  const clues = (assessment.clues ?? []).filter((clue) => outcome === 'violation' || isAboutCommits(clue));
  const hint = outcome === 'vacuous' && coverage?.peersConnected === false ? [NO_PEER_CONNECTED] : [];
  const allowedGaps = outcome === 'pass' || outcome === 'vacuous' ? gaps.allowed : [];
  const shapes = outcome === 'violation' && drive?.shaped && summarizeShapes(found, operations, drive.shaped);
  const figures = drive === null ? undefined : computeFigures(operations, drive, judged.model);
  return {
    ...judged,
    outcome,
    valid: outcome === 'violation' ? false : judged.valid,
    ...buildVerdictReasons([...reasons, ...reasonsOf(judged), ...hint]),
    anomalies: found,
    ...(coverage !== undefined && { coverage: addAllowedGaps(coverage, allowedGaps) }),
    ...(figures !== undefined && { figures }),
    ...(clues.length > 0 && { clues }),
    ...(outcome !== 'violation' && drive?.clientMismatch && { misunderstanding: drive.clientMismatch }),
    ...(shapes && { shapes }),
  };
}

/** Why too little was put to the test. Probes do not count, because they run without faults. */
function findUntested({ spec, operations, judged, faults, drive, coverage }: TrialEvidence): Reason[] {
  const { firstMainIndex, finalReads, performed = [], servingNodeCounts, skipped = [] } = drive ?? {};
  const main =
    firstMainIndex === undefined ? operations : operations.slice(firstMainIndex, firstMainIndex + performed.length);
  const counted = finalReads === undefined ? operations : [...main, ...operations.slice(finalReads.lastRoundStart)];
  // A REPL session has no concurrency, so it needs only what a history file needs. Final reads alone do not suffice.
  if (spec.byHand) return findVacuousHistoryReasons(main.some(wasAnswered) ? counted : main);
  const needsRecount = counted.length < operations.length || drive?.timedOut !== undefined;
  const recount = needsRecount ? countHistory(counted) : undefined;
  const overlaps = counted.some(readsManyKeys) && {
    overlappingPairs: countHistory(splitIntoKeyReads(counted)).overlappingPairs,
  };
  const statistics = { ...judged.statistics, ...recount, ...overlaps };
  const nodes = clientNodesOf(spec).length;
  const serving = Math.max(...(servingNodeCounts?.values() ?? [nodes]));
  const neverFormedCluster = coverage?.peersConnected === false && serving < nodes;
  // Operations that the client has no method for matter only if no other operation returned a value to check.
  const skippedObservers = operations.some(({ outcome, result }) => outcome === 'ok' && result !== null) ? [] : skipped;
  return [
    ...skippedObservers.map((name) => because('operation-skipped', { name })),
    ...(lacksHoldTime(spec) && !onlyIssuesTokens(main) ? [because('hold-time-unstated')] : []),
    ...findNeverSucceededReasons(main, operationKindOf).map(onOneLine),
    ...findVacuousTrialReasons(
      statistics,
      // A restart of idle nodes at the end does not stand in for the kills that were asked for.
      markIneffectiveCuts(markBypassedFaults(faults, coverage), spec.nodes).filter(({ facts }) => !facts.isFinal),
      spec.faults,
    ),
    ...(neverFormedCluster ? [because('few-nodes-served', { serving, nodes })] : []),
  ];
}

/** Nodes that served nothing and did not even refuse in the end are the likely cause of a vacuous trial. */
function explainSilentNodes({ operations, coverage }: TrialEvidence): Reason[] {
  const nodes = (coverage?.silentNodes ?? []).filter((node) => {
    const outcomes = operations.filter((operation) => operation.node === node).map(({ outcome }) => outcome);
    return !outcomes.includes('ok') && outcomes.at(-1) === 'info';
  });
  return nodes.length === 0 ? [] : [because('nodes-silent', { nodes: joinWithAnd(nodes) })];
}

const wasAnswered = (operation: Operation): boolean => operation.outcome === 'ok' || isObservedMismatch(operation);

const onOneLine = (reason: Reason): Reason => ({ ...reason, text: escapeToOneLine(reason.text) });

function buildUntrustedVerdict({ judged, drive, failures }: Assessment, reasons: Reasons): Verdict {
  const clientMismatch = failures.some(reportsFullDisk) ? undefined : drive?.clientMismatch;
  return { ...withoutFindings(judged, 'broken', reasons), ...(clientMismatch && { misunderstanding: clientMismatch }) };
}

function withoutFindings({ model, judging, statistics }: Verdict, outcome: TrialOutcome, reasons: Reasons): Verdict {
  return {
    outcome,
    valid: 'unknown',
    model,
    judging,
    ...buildVerdictReasons(reasons),
    anomalies: [],
    keys: [],
    statistics,
  };
}

function preflightReasons(mismatch: PreflightMismatch): (Reason | string)[] {
  const { call, node, got, expected, place, hint } = mismatch;
  return [
    onOneLine(
      because('preflight-failed', {
        name: call.replace(/\(.*/s, ''),
        call,
        node,
        got: truncate(got, 200),
      }),
    ),
    escapeToOneLine(`expected ${expected}${place === null ? '' : ` (see ${place})`}`),
    ...(hint === undefined ? [] : [hint]),
  ];
}

/**
 * Converts a broken invariant to an anomaly. If a response broke it, `operation` is the request that was being
 * answered.
 */
export function toInvariantAnomaly(violation: InvariantViolation, operation: number | null = null): Anomaly {
  const { invariant, kind, summary, nodes, event, at, facts } = violation;
  return {
    violation: kind === 'liveness' ? 'liveness' : 'invariant',
    shape: kind === 'liveness' ? (invariant.replaceAll(' ', '-') as AnomalyShape) : 'invariant',
    key: null,
    core: [],
    confirmedBy: null,
    culprit: null,
    at,
    argument: [{ text: summary, operations: [] }],
    facts: { ...facts, ...(operation === null ? {} : { operation }), invariant, summary, nodes, event },
  };
}

function hasDetail({ detail }: TrialFailure, field: string): boolean {
  return typeof detail === 'object' && detail !== null && field in detail;
}

function toCrashAnomaly(failure: TrialFailure): Anomaly {
  return {
    violation: 'crash',
    shape: failure.reason.code === 'node-broke-protocol' ? 'protocol-error' : 'crash',
    key: null,
    core: [],
    confirmedBy: null,
    culprit: null,
    at: failure.at,
    argument: [{ text: failure.reason.text, operations: [] }],
    facts: { reason: failure.reason.text, codedReason: failure.reason, detail: failure.detail },
  };
}
