/**
 * Decides who is to blame if the store did not serve again after healing, or if a final read kept failing. The result
 * is a liveness anomaly, or only a doubt if the store may be right.
 */

import { formatClientCall } from '../../checker/explain/client-call.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { isCompareAndSet, observesState, updatesState } from '../../history/declarations/questions.ts';
import { because, type Reason } from '../../history/reasons/reason.ts';
import { SECOND } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { freezesNodes, stopsNodes } from '../../nemesis/lookup.ts';
import { escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { joinWithAnd } from '../../runtime/text.ts';
import { operationKindOf } from '../../workload/operation-kinds.ts';
import type { DriveResult } from '../phases/driver.ts';
import type { AnsweredCall } from '../phases/probe.ts';
import type { RecoveryOutage } from '../phases/recovery.ts';
import type { UnreadableData } from '../phases/replica-reads.ts';
import { systemOf, workloadOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { clientNodesOf } from '../spec/spec.ts';

export interface PhaseFindings {
  readonly anomaly?: Anomaly;
  /** Why the trial cannot pass, although the store is not accused. */
  readonly doubt?: Reason;
}

/** For each of a running cluster's hooks, the call that ends its fault, and what that should bring back. */
const UNDO_CALLS = {
  kill: { name: 'restart()', subject: 'killed node' },
  pause: { name: 'resume()', subject: 'paused node' },
  cut: { name: 'cut([])', subject: 'cut link' },
};

/**
 * The store is accused only once the faults are known to be over. A node may also refuse damaged files. That the others
 * then cannot serve is the store's fault only if they are known to hold the data too.
 */
export function assessRecovery(spec: CompleteSpec, drive: DriveResult, faults: readonly FaultRecord[]): PhaseFindings {
  const failed = drive.finalReads?.unreadable ?? drive.outage?.exchange;
  if (failed && (failed.answer.isMistake || failed.answer.isTypeError)) return { doubt: blameClient(failed) };
  const findings = assessOutage(spec, drive, faults);
  const { anomaly } = findings;
  const { unhealedHook, damaged = [], servingNodeCounts = new Map<string, number>() } = drive;
  const { firstMistake: mistake } = drive;
  // After a fault, a client may stumble over a node's error page. That only leaves the call's outcome unknown.
  const isBeforeFaults = mistake !== undefined && faults.every(({ startedAt }) => mistake.at < startedAt);
  if (anomaly === undefined) return isBeforeFaults ? { doubt: blameClient(mistake) } : findings;
  const failure = anomaly.facts.summary ?? '';
  if (drive.outage?.majority && systemOf(spec).existingCluster)
    return { doubt: because('majority-unproved', { failure }) };
  if (unhealedHook) return { doubt: because('healing-unproved', { ...UNDO_CALLS[unhealedHook], failure }) };
  if (drive.unfinishedChange)
    return { doubt: because('change-unfinished', { problem: drive.unfinishedChange, failure }) };
  if (damaged.length === 0) return findings;
  const damage = escapeToOneLine(joinWithAnd(damaged.map(({ node, how }) => `${node} (${how})`)));
  // Damaged nodes are not probed. Where only the leader serves, a damaged node that runs may be that leader.
  const mayLead =
    damaged.some(({ isRunning }) => isRunning) && Math.min(...servingNodeCounts.values()) < clientNodesOf(spec).length;
  if (!systemOf(spec).replicates || mayLead) return { doubt: because('damage-stopped-service', { damage, failure }) };
  const summary = `"flip" damaged only ${damage}, but ${failure}`;
  return { anomaly: { ...anomaly, facts: { ...anomaly.facts, summary } } };
}

function blameClient(call: AnsweredCall): Reason {
  const place = call.answer.place ?? 'the client';
  return because('client-threw', { name: call.invocation.f, failure: describeFailedCall(call), place });
}

function assessOutage(spec: CompleteSpec, drive: DriveResult, faults: readonly FaultRecord[]): PhaseFindings {
  const unreadable = drive.finalReads?.unreadable ?? null;
  if (unreadable !== null) return assessUnreadableData(spec, drive, unreadable);
  const { written = 0, unchecked = written } = drive.shaped?.bulk ?? {};
  if (drive.recoveredAfterNs !== null)
    return unchecked === 0 ? {} : { doubt: because('bulk-unchecked', { unchecked, written }) };
  const { nodes = [], exchange = null, majority } = drive.outage ?? {};
  if (exchange === null) {
    const summary = nodes.length === 0 ? 'no client was served' : `${joinWithAnd(nodes)} did not become ready again`;
    return { anomaly: buildLivenessAnomaly(spec, drive, 'no-progress', summary, nodes, null) };
  }
  const { f } = exchange.invocation;
  const { hasOwnRules } = workloadOf(spec).traits;
  // The store may rightly refuse an operation of a user's workload whose meaning Ordeal does not know.
  const isOpaque = hasOwnRules && !updatesState(exchange.invocation) && !observesState(exchange.invocation);
  // Some clients report a compare-and-set that does not match as a refusal.
  const mayMismatch = isCompareAndSet(exchange.invocation) && drive.servingNodeCounts?.has(f) === false;
  if (exchange.answer.outcome === 'fail' && (isOpaque || mayMismatch))
    return {
      doubt: because('recovery-refused', { name: f, failure: describeFailedCall(exchange) }),
    };
  if (majority !== undefined) return { anomaly: buildMajorityAnomaly(spec, drive, faults, majority, exchange) };
  const summary = `no ${f} succeeded through ${joinWithAnd(nodes)} (${escapeToOneLine(exchange.answer.error ?? '')})`;
  return { anomaly: buildLivenessAnomaly(spec, drive, 'no-progress', summary, nodes, exchange) };
}

function assessUnreadableData(spec: CompleteSpec, drive: DriveResult, exchange: UnreadableData): PhaseFindings {
  const { invocation, answer } = exchange;
  const isEventuallyConsistent = workloadOf(spec).agreesInMs !== undefined;
  const { failingNodes = isEventuallyConsistent ? [answer.node] : undefined } = exchange;
  // These reads go through every node, but some nodes did not serve them even before the faults.
  if (
    isEventuallyConsistent &&
    (drive.servingNodeCounts?.get(operationKindOf(invocation)) ?? 0) < clientNodesOf(spec).length
  )
    return { doubt: because('final-read-failed', { failure: describeFailedCall(exchange) }) };
  const summary = `${formatClientCall(invocation)} did not succeed through ${failingNodes ? joinWithAnd(failingNodes) : 'any node'} (${escapeToOneLine(answer.error ?? '')})`;
  return { anomaly: buildLivenessAnomaly(spec, drive, 'unreadable', summary, failingNodes ?? [answer.node], exchange) };
}

function describeFailedCall({ invocation, answer }: AnsweredCall): string {
  return escapeToOneLine(`${formatClientCall(invocation)} through ${answer.node} failed with "${answer.error}"`);
}

function buildMajorityAnomaly(
  { recoveryMs }: CompleteSpec,
  { outage, mainEndedAt, nodeDiagnostics = [] }: DriveResult,
  faults: readonly FaultRecord[],
  { nodes, away, until }: NonNullable<RecoveryOutage['majority']>,
  exchange: AnsweredCall,
): Anomaly {
  const since = outage?.since ?? mainEndedAt;
  const healthy = joinWithAnd(nodes);
  const without = away.length === 0 ? '' : `without ${joinWithAnd(away)}, `;
  const summary = `${without}no ${exchange.invocation.f} succeeded through ${healthy}`;
  const inForce = faults.filter(({ startedAt, endedAt }) => startedAt < until && (endedAt ?? Infinity) >= until);
  const lastTry = exchange.answer.isTimeout
    ? `${escapeToOneLine(formatClientCall(exchange.invocation))} through ${exchange.answer.node} timed out`
    : describeFailedCall(exchange);
  // The page stresses the last sentence. The flag --recovery-time is not named, because some hunts refuse it.
  const sentences = [
    `A majority must serve within the recovery time, ${recoveryMs / 1000} s. If the store does not promise that, set majorityServes: false.`,
    ...[...Map.groupBy(away, (node) => describeAbsence(node, inForce))].map(
      ([state, absent]) => `${joinWithAnd(absent)} ${absent.length === 1 ? 'was' : 'were'} ${state}.`,
    ),
    `At the last try, with a new client, ${lastTry}.`,
    ...nodeDiagnostics,
    `${healthy} could have served for ${((until - since) / SECOND).toFixed(1)} s, but did not: a majority was up, connected and undisturbed.`,
  ];
  return {
    violation: 'liveness',
    shape: 'no-failover',
    key: null,
    core: [],
    confirmedBy: null,
    culprit: null,
    at: since,
    argument: sentences.map((text) => ({ text, operations: [] })),
    facts: { summary, nodes, invariant: 'majority serves', sinceNs: since, withinNs: until - since },
  };
}

/** Why a node was not among the healthy majority. */
function describeAbsence(node: string, inForce: readonly FaultRecord[]): string {
  const stop = inForce.find((fault) => stopsNodes(fault) && fault.targets.includes(node));
  if (stop?.facts.isFinal) return 'killed after the final reads, to test a failover';
  if (stop !== undefined) return freezesNodes(stop) ? 'paused' : 'down';
  const isCutOff = inForce.some(({ evidence }) => evidence.blockedLinks?.some((link) => link.startsWith(`${node}>`)));
  return isCutOff ? 'cut off from the majority' : 'down';
}

function buildLivenessAnomaly(
  { schedule, recoveryMs, byHand: isReplSession }: CompleteSpec,
  drive: DriveResult,
  shape: 'no-progress' | 'unreadable',
  summary: string,
  nodes: readonly string[],
  exchange: AnsweredCall | null,
): Anomaly {
  const { finalFaultEndedAt, mainEndedAt, servingNodeCounts, nodeDiagnostics = [], damaged = [] } = drive;
  // An outage may have begun in the main phase, or with a restart that never ended.
  const healedAt = Math.min(finalFaultEndedAt ?? drive.healedAt, drive.outage?.since ?? Infinity);
  const wasFaultFree = schedule.length === 0 && finalFaultEndedAt === undefined && !isReplSession;
  const waitedNs = recoveryMs * 1_000_000;
  const before =
    shape === 'unreadable' ? 'The store had acknowledged a change to this data.' : 'This worked when the trial began.';
  const sentences = [
    ...(shape === 'unreadable' || servingNodeCounts !== undefined ? [before] : []),
    wasFaultFree
      ? 'No fault was scheduled.'
      : 'Every fault was healed, every node was started, and all links were open.',
    ...(damaged.length === 0 ? [] : ['A damaged node need not run, but the majority of the replicas was intact.']),
    `Ordeal kept trying for ${recoveryMs / 1000} s (--recovery-time).`,
    ...(exchange === null ? [] : [`At the last try, ${describeFailedCall(exchange)}.`]),
    ...nodeDiagnostics,
  ];
  return {
    violation: 'liveness',
    shape,
    key: null,
    core: [],
    confirmedBy: null,
    culprit: null,
    at: Math.min(finalFaultEndedAt ?? mainEndedAt, healedAt),
    argument: sentences.map((text) => ({ text, operations: [] })),
    facts: {
      summary,
      nodes,
      ...(shape === 'unreadable' && { invariant: 'readable data' }),
      ...(wasFaultFree ? { withinNs: waitedNs, sinceNs: healedAt } : { waitedNs, healedAt }),
    },
  };
}
