/**
 * Freezes a failing run: its operations become literal calls, and its faults get the nodes and times that they had.
 * A drawn operation changes its kind, key and time when earlier ones are removed. A frozen one stays as it is.
 */

import type { Anomaly, SentShapes } from '../../checker/verdict.ts';
import { keysOf } from '../../history/declarations/keys-and-values.ts';
import { isPoll, isReadOnlyOperation } from '../../history/declarations/questions.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { crashPointOf, reachedSiteOf, withCrashPoint } from '../../nemesis/crash-point.ts';
import { dropsUnsynced, followsCluster } from '../../nemesis/lookup.ts';
import { readRecordedTargets } from '../../nemesis/records.ts';
import { planFault } from '../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import type { DriveResult } from '../../trial/phases/driver.ts';
import type { SimulatedTrial } from '../../trial/simulated.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { clientNodesOf } from '../../trial/spec/spec.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { selectMainPhase } from '../../trial/verdict/figures.ts';
import type { ScriptCall } from '../../workload/script/script.ts';
import { isIdentical } from '../identity/compare.ts';
import { identifyAnomalies } from '../identity/identify.ts';
import { buildRunData } from '../run-data.ts';
import { toPlainCrash } from '../schedules.ts';

/** All times count from the start of the main phase. */
export interface FrozenRun {
  readonly calls: readonly FrozenCall[];
  readonly faults: readonly FrozenFault[];
  /** The most promising first. */
  readonly proofs: readonly FrozenProof[];
  /** The lengths that the first anomaly's key and values had in the store. */
  readonly lengths?: SentShapes['examples'][number] | undefined;
}

export interface FrozenCall {
  readonly call: ScriptCall;
  /** Its client and sequence number, as in a spec's `operations`. */
  readonly drawnAs: readonly [client: number, count: number];
  readonly endNs: number;
  /** It is not a read, and the store did not refuse it. */
  readonly mayHaveChanged: boolean;
}

export interface FrozenFault {
  readonly fault: ScheduledFault;
  /** Its position in the schedule of the run. */
  readonly index: number;
  /** When it hit its nodes, after any wait for a crash point or with stalled syncs. */
  readonly struckNs: number;
}

/** The core of one anomaly: the operations that contradict each other. A crash or an outage has none. */
export interface FrozenProof {
  /** Positions in `calls`. The core may also hold probes and final reads, which every trial makes by itself. */
  readonly positions: readonly number[];
  readonly keys: readonly (string | null)[];
  /** The node that gave its last answer. */
  readonly node?: string | null | undefined;
  readonly fromNs: number;
  readonly toNs: number;
}

const PROOFS_MAX = 3;

/** Other simulated trials are cheap enough for thousands of runs, and barely change when an operation is removed. */
export const shrinksToScript = (spec: CompleteSpec): boolean =>
  worldKindOf(spec) === 'servers' || spec.script !== undefined;

/** Undefined unless the run has an anomaly, and has reached its main phase. */
export function freezeRun(spec: CompleteSpec, run: SimulatedTrial): FrozenRun | undefined {
  const { verdict, recording, faults, drive } = run;
  if (verdict.anomalies.length === 0 || drive?.firstMainIndex === undefined) return undefined;
  const identified = identifyAnomalies(buildRunData(spec, run));
  const proofs = identified
    .filter(({ identity }) => isIdentical(identity, identified[0]?.identity))
    // The verdict's order breaks ties.
    .sort((a, b) => verdict.anomalies.indexOf(a.anomaly) - verdict.anomalies.indexOf(b.anomaly))
    .map(({ anomaly }) =>
      anomaly.shape === 'no-progress' ? locateOutage(run, drive) : freezeProof(anomaly, recording.operations, drive),
    );
  // A proof that rests on a probe alone would leave the reader no call to follow.
  const costOf = ({ positions }: FrozenProof): number => positions.length || Number.MAX_SAFE_INTEGER;
  return {
    calls: selectMainPhase(recording.operations, drive).map((operation, position) =>
      freezeCall(
        // A call goes to the node that was asked, because another may lead in the script.
        { ...operation, node: drive.redirectedFrom?.get(operation.index) ?? operation.node },
        drive.performed[position] ?? [0, 0],
        clientNodesOf(spec),
        drive.mainBeganAt,
      ),
    ),
    faults: faults.flatMap((record) => freezeFault(record, spec, drive) ?? []).sort((a, b) => a.fault.at - b.fault.at),
    proofs: proofs.sort((a, b) => costOf(a) - costOf(b) || a.toNs - b.toNs).slice(0, PROOFS_MAX),
    lengths: verdict.shapes?.examples[0],
  };
}

/** The kills after the final reads. A run that is not frozen has no other record of them. */
export const freezeFinalFaults = (spec: CompleteSpec, { faults, drive }: SimulatedTrial): FrozenFault[] =>
  faults.flatMap((record) => (drive && record.facts.isFinal && freezeFault(record, spec, drive)) || []);

function freezeCall(
  operation: Operation,
  drawnAs: FrozenCall['drawnAs'],
  nodes: string[],
  beganAt: number,
): FrozenCall {
  const { f, key, value, invokedAt, outcome, result } = operation;
  const [client] = drawnAs;
  const node = nodes.find((candidate) => candidate === operation.node) ?? (nodes[client % nodes.length] as string);
  const at = Math.round(invokedAt - beganAt);
  return {
    // An offset means nothing once appends are removed.
    call: { at, client, node, f, key, value: isPoll(operation) ? 0 : (value as ScriptCall['value']) },
    drawnAs,
    endNs: endTimeOf(operation) - beganAt,
    mayHaveChanged: !isReadOnlyOperation(operation) && outcome !== 'fail' && result !== false,
  };
}

/** Null if the fault found no target. */
function freezeFault(record: FaultRecord, { schedule }: CompleteSpec, drive: DriveResult): FrozenFault | null {
  const { index, startedAt, endedAt, params, facts } = record;
  const targets = readRecordedTargets(record);
  if (targets === null) return null;
  const planned = schedule[index] ?? schedule.find(({ kind }) => kind.startsWith(record.kind));
  const healAt = drive.healTimes?.get(index) ?? endedAt ?? startedAt + (planned?.durationNs ?? 0);
  const stallNs = dropsUnsynced(record) ? (params.holdNs ?? 0) : 0;
  const at = Math.round(startedAt - drive.mainBeganAt);
  const fault = {
    ...planFault(planned?.kind ?? record.kind, at, Math.round(healAt - startedAt), params),
    recorded: {
      nodes: followsCluster(record) ? [] : targets.nodes,
      ...(targets.leaders?.length && { leaders: targets.leaders }),
    },
  };
  const struckAt = facts.struckAt ?? startedAt + stallNs;
  const struckNs = Math.round(struckAt - drive.mainBeganAt);
  return { fault: keepReachedSite(fault, record, struckNs), index, struckNs };
}

/** A fault that reached none of its sites becomes a plain crash. */
function keepReachedSite(fault: ScheduledFault, record: FaultRecord, struckNs: number): ScheduledFault {
  const point = crashPointOf(fault);
  const site = reachedSiteOf(record);
  if (point === undefined || point.call !== undefined) return fault;
  if (site === undefined) return toPlainCrash(fault, struckNs);
  const { choose: _, ...named } = point;
  return withCrashPoint(fault, { ...named, sites: [site], count: record.facts.crashPoint?.count ?? point.count });
}

/** An outage is reported only after the recovery time. It began with the fault that followed the last change. */
function locateOutage({ recording, faults }: SimulatedTrial, drive: DriveResult): FrozenProof {
  const { mainBeganAt, mainEndedAt } = drive;
  const lastChange = selectMainPhase(recording.operations, drive).findLast(
    (operation) => operation.outcome === 'ok' && !isReadOnlyOperation(operation),
  );
  const from = lastChange?.invokedAt ?? mainBeganAt;
  const to =
    drive.finalFaultEndedAt ?? faults.find(({ endedAt }) => endedAt === null || endedAt > from)?.endedAt ?? mainEndedAt;
  return { positions: [], keys: [], fromNs: from - mainBeganAt, toNs: to - mainBeganAt };
}

function freezeProof({ core, at }: Anomaly, operations: readonly Operation[], drive: DriveResult): FrozenProof {
  const { firstMainIndex = 0, performed, mainBeganAt } = drive;
  const proof = core.flatMap((index) => operations[index] ?? []);
  return {
    positions: core.map((index) => index - firstMainIndex).filter((position) => position in performed),
    keys: [...new Set(proof.flatMap(keysOf))],
    node: proof.toSorted((a, b) => a.invokedAt - b.invokedAt).at(-1)?.node,
    fromNs: Math.min(at, ...proof.map(({ invokedAt }) => invokedAt)) - mainBeganAt,
    toNs: Math.max(at, ...proof.map(endTimeOf)) - mainBeganAt,
  };
}
