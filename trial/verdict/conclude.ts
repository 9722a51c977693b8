/**
 * Derives a trial's outcome from all its evidence. A violation overrides everything but a client that cannot be trusted. A pass needs
 * positive evidence from every phase.
 */

import { countHistory } from '../../checker/statistics.ts';
import { neverDoneReasons, vacuousReasons } from '../../checker/vacuous.ts';
import type { Anomaly, AnomalyShape, Clue, Coverage, Misunderstanding, Verdict } from '../../checker/verdict.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { because, type Reason, reasoned, reasonsOf } from '../../history/reasons/reason.ts';
import type { FaultRecord, TrialOutcome } from '../../history/trial-records.ts';
import { NO_PEER_CONNECTED, neverConnected } from '../../reports/trial/coverage-words.ts';
import { listed, percent, shortened } from '../../reports/wording.ts';
import { oneLine } from '../../runtime/visible.ts';
import { kindOf } from '../../workload/operation-kinds.ts';
import type { InvariantViolation } from '../../world/simulator/watch.ts';
import { traitsOf } from '../../world/traits.ts';
import type { DriveResult } from '../phases/driver.ts';
import { systemOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { clientNodesOf } from '../spec/spec.ts';
import { figuresOf, unavailability } from './figures.ts';
import { sortOutGaps } from './gaps.ts';
import { isMissedDeadline } from './missed-deadline.ts';
import { phaseFindings } from './phase-findings.ts';

/** A problem that ended or invalidated the trial, reported by its world. */
export interface Failure {
  readonly at: number;
  readonly reason: Reason;
  /** If a node exited, `node` names it. `spoilsHistory` says that the clients' answers cannot be trusted. */
  readonly detail: Json;
}

export interface Evidence {
  readonly spec: CompleteSpec;
  /** The clients' history. */
  readonly operations: readonly Operation[];
  /** The checker's verdict on the history. */
  readonly judged: Verdict;
  readonly faults: readonly FaultRecord[];
  readonly failures: readonly Failure[];
  /** Violated invariants and other findings from the replicas' internal state. */
  readonly anomalies: readonly Anomaly[];
  readonly clues?: readonly Clue[];
  /** Null if only the stored record is available, so the trial's progress is unknown. */
  readonly drive: DriveResult | null;
  readonly interrupted: boolean;
  readonly coverage?: Coverage | undefined;
  /** The nodes that exchanged nothing with any other. It is known even if the preflight failed. */
  readonly unconnected?: readonly string[];
}

/** If Ordeal held up the nodes' messages for more of the trial than this, the nodes are not blamed for being late. */
const STALLED_SHARE_MAX = 0.4;

export function conclude(evidence: Evidence): Verdict {
  const { spec, judged, failures, drive, coverage, clues = [] } = evidence;
  const misunderstanding = drive?.misunderstanding;
  const hint = coverage?.peersConnected === false ? [NO_PEER_CONNECTED] : [];
  const { unconnected = [] } = systemOf(spec).roles === undefined ? {} : evidence;
  const idle =
    unconnected.length === 0 ? [] : [`${neverConnected(unconnected)}: see the logs in the store's folder "nodes"`];
  if (misunderstanding !== undefined)
    return { ...untrusted(judged, [...preflightReasons(misunderstanding), ...idle]), misunderstanding };
  const spoiling = failures.find((failure) => has(failure, 'spoilsHistory'));
  if (spoiling !== undefined) return untrusted(judged, [spoiling.reason]);

  const found: Anomaly[] = [...evidence.anomalies, ...judged.anomalies];
  const reasons: Reason[] = [];
  // A node exit is a finding, because the world reports only exits that no fault explains. Any other failure is a harness bug.
  found.push(...failures.filter((failure) => has(failure, 'node')).map(crash));
  // A cluster that never served is a finding only in the simulator. With real processes, the machine may be to blame.
  const started = drive !== null && (!drive.neverServed || !traitsOf(spec).hasRealTime);
  const { anomaly, doubt } = started && !drive.abandoned && !spec.idle ? phaseFindings(spec, drive) : {};
  if (anomaly !== undefined) found.push(anomaly);
  const { availability } = systemOf(spec).promises ?? {};
  if (started && !drive.abandoned && availability !== undefined)
    found.push(...unavailability(evidence.operations, drive, availability));
  const stalled = drive?.stalledShare ?? 0;
  if (stalled > STALLED_SHARE_MAX && found.length > 0 && found.every(isMissedDeadline))
    return untrusted(judged, [because('messages-stalled', { share: percent(stalled, 1) })]);
  const figures = drive === null ? undefined : figuresOf(evidence.operations, drive, judged.model);

  let allowedGaps: readonly string[] = [];
  let outcome: TrialOutcome = judged.outcome;
  if (found.length > 0 || outcome === 'violation') outcome = 'violation';
  else if (failures.length > 0) {
    outcome = 'broken';
    reasons.push(...failures.map((failure) => failure.reason));
  } else if (drive?.neverServed && !traitsOf(spec).startsCalm) {
    // The cluster served only after the random background faults stopped, so they were too harsh for startup.
    outcome = 'vacuous';
    reasons.push(because('start-too-harsh'));
  } else if (drive?.neverServed) {
    outcome = 'broken';
    reasons.push(because('never-served'));
  } else if (evidence.interrupted) {
    outcome = 'unknown';
    reasons.push(because('interrupted'));
  } else if (drive?.abandoned) {
    outcome = 'unknown';
    reasons.push(because('ended-early'));
  } else if (spec.idle) {
    outcome = 'vacuous';
    reasons.push(because('no-operations'));
  } else if (doubt !== undefined) {
    outcome = 'vacuous';
    reasons.push(doubt);
  } else if (outcome === 'pass') {
    const { vacuous, allowed } = sortOutGaps(untestedReasons(evidence), spec, drive, coverage);
    allowedGaps = allowed;
    if (vacuous.length > 0) {
      outcome = 'vacuous';
      reasons.push(...silence(evidence), ...vacuous);
    }
  }
  return {
    ...judged,
    outcome,
    valid: outcome === 'violation' ? false : judged.valid,
    ...reasoned([...reasons, ...reasonsOf(judged), ...(outcome === 'vacuous' ? hint : [])]),
    anomalies: found,
    ...(coverage !== undefined && { coverage: { ...coverage, ...(allowedGaps.length > 0 && { allowedGaps }) } }),
    ...(figures !== undefined && { figures }),
    ...(outcome === 'violation' && clues.length > 0 && { clues }),
  };
}

/** Why too little was put to the test. Probes do not count, because they run without faults. */
function untestedReasons({ spec, operations, judged, faults, drive, coverage }: Evidence): Reason[] {
  const { mainFrom, finalReads, performed = [], service } = drive ?? {};
  const main = mainFrom === undefined ? operations : operations.slice(mainFrom, mainFrom + performed.length);
  const counted = finalReads === undefined ? operations : [...main, ...operations.slice(finalReads.from)];
  const statistics = { ...judged.statistics, ...(counted.length < operations.length && countHistory(counted)) };
  const nodes = clientNodesOf(spec).length;
  const serving = Math.max(...(service?.values() ?? [nodes]));
  const neverMet = coverage?.peersConnected === false && serving < nodes;
  return [
    ...neverDoneReasons(main, kindOf).map(onOneLine),
    ...vacuousReasons(statistics, faults, spec.faults),
    ...(neverMet ? [because('few-nodes-served', { serving, nodes })] : []),
  ];
}

/** Nodes that served nothing and did not even refuse in the end are the likely cause of a vacuous trial. */
function silence({ operations, coverage }: Evidence): Reason[] {
  const nodes = (coverage?.silentNodes ?? []).filter((node) => {
    const outcomes = operations.filter((one) => one.node === node).map(({ outcome }) => outcome);
    return !outcomes.includes('ok') && outcomes.at(-1) === 'info';
  });
  return nodes.length === 0 ? [] : [because('nodes-silent', { nodes: listed(nodes) })];
}

const onOneLine = (reason: Reason): Reason => ({ ...reason, text: oneLine(reason.text) });

/** The history of a mistaken client says nothing about the store. */
function untrusted({ model, judging, statistics }: Verdict, reasons: readonly (Reason | string)[]): Verdict {
  return {
    outcome: 'broken',
    valid: 'unknown',
    model,
    judging,
    ...reasoned(reasons),
    anomalies: [],
    keys: [],
    statistics,
  };
}

function preflightReasons({ call, node, got, expected, place, hint }: Misunderstanding): (Reason | string)[] {
  return [
    onOneLine(because('preflight-failed', { name: call.replace(/\(.*/s, ''), call, node, got: shortened(got, 200) })),
    oneLine(`expected ${expected}${place === null ? '' : ` (see ${place})`}`),
    ...(hint === undefined ? [] : [hint]),
  ];
}

/** Converts a broken invariant to an anomaly. If a response broke it, `operation` is the request that was being answered. */
export function brokenInvariant(violation: InvariantViolation, operation: number | null = null): Anomaly {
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

function has({ detail }: Failure, field: string): boolean {
  return typeof detail === 'object' && detail !== null && field in detail;
}

function crash(failure: Failure): Anomaly {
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
