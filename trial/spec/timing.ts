/**
 * How long a trial and its faults last. Both follow from the time that the system needs to fail over. A "held" fault
 * stays active until another node has taken over, up to a limit; a trial may get overtime for that.
 */

import { MS } from '../../history/time-units.ts';
import type { Fault } from '../../nemesis/fault.ts';
import { addFailoverFaults, choosePace, drawSchedule, type ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { arrangeInTurns } from '../../nemesis/scheduling/turns.ts';
import { isNetworkFault } from '../../nemesis/targets/roles/aims.ts';
import type { TrialSystem } from '../../systems/running-system.ts';
import type { WorldName } from '../../world/name.ts';
import type { SpecNames } from './definitions.ts';
import { holdMsOf } from './hold-time.ts';
import { hasServers } from './world-kind.ts';

export const DEFAULT_TIME_MS = 20_000;
export const DEFAULT_RECOVERY_MS = 30_000;
export const RECOVERY_MAX_MS = 600_000;

/** Real stores fail over after 5 to 30 s. This range applies unless the system states its own time. */
const DEFAULT_FAILOVER_MS = [5000, 35_000] as const;
/** The share of a trial's time that a held fault may take. The rest is kept for other faults. */
const HOLD_SHARE = 0.7;
const HOLD_EVERY_MS = 8000;

interface TimingFields extends SpecNames {
  readonly seed: number;
  readonly world: WorldName;
  readonly nodes: number;
  readonly timeMs: number;
  readonly overtimeMs?: number | undefined;
  readonly faultTimeMs?: readonly [min: number, max: number] | undefined;
}

/** The length of a trial whose user gave none. No fault takes more than a third of it. */
export function defaultLength(spec: TimingFields, system: TrialSystem): Pick<TimingFields, 'timeMs' | 'overtimeMs'> {
  const longestMs = spec.faultTimeMs?.[1] ?? 2 * (system.failoverMs ?? 0);
  const timeMs = Math.max(DEFAULT_TIME_MS, 3 * longestMs);
  return { timeMs, ...(waitsForFailovers(spec, system) && { overtimeMs: holdLimitMs(system) }) };
}

export function defaultRecoveryMs({ recoveryMs, failoverMs = 0 }: TrialSystem): number {
  return recoveryMs ?? Math.min(RECOVERY_MAX_MS, Math.max(DEFAULT_RECOVERY_MS, 3 * failoverMs));
}

/** Undefined if the spec took its recovery time from the system. */
export const givenRecoveryMs = (spec: { recoveryMs: number; systemRecoveryMs: number | null }): number | undefined =>
  spec.recoveryMs === spec.systemRecoveryMs ? undefined : spec.recoveryMs;

/**
 * Draws the fault schedule. For a system that recovers slowly, it also adds held faults, and if possible rearranges the
 * faults to run one after another.
 */
export function drawTimedSchedule(
  spec: TimingFields,
  system: TrialSystem,
  kinds: readonly Fault[],
  nodes: readonly string[],
): ScheduledFault[] {
  const { failoverMs } = system;
  const windowNs = spec.timeMs * MS;
  const longMs =
    failoverMs === undefined ? DEFAULT_FAILOVER_MS : ([Math.round(1.5 * failoverMs), 2 * failoverMs] as const);
  // A node that forgets its leases is caught only if it is back before they expire.
  const briefCrashMs = Math.ceil((holdMsOf(spec) ?? 0) / 10) || undefined;
  const lengths = { allMs: spec.faultTimeMs, longMs: hasSlowFailover(spec) ? longMs : undefined, briefCrashMs };
  const drawn = drawSchedule(spec.seed, kinds, nodes, windowNs, choosePace(kinds.length, windowNs), lengths);
  if (!hasServers(spec)) return drawn;
  const networkFaults = kinds.filter(isNetworkFault).map(({ name }) => name);
  const schedule = drawn.map((fault) => (networkFaults.includes(fault.kind) ? { ...fault, movable: true } : fault));
  const limitMs = Math.min(holdLimitMs(system), Math.round(spec.timeMs * HOLD_SHARE) + (spec.overtimeMs ?? 0));
  // In a trial this short, a held fault would be no longer than the others, and only crowd them out.
  const holdsFaults = waitsForFailovers(spec, system) && limitMs >= Math.max(DEFAULT_FAILOVER_MS[0], failoverMs ?? 0);
  const everyNs = (HOLD_EVERY_MS + 2 * (failoverMs ?? 0)) * MS;
  const overlapping = holdsFaults
    ? addFailoverFaults(schedule, spec.seed, kinds, nodes, { windowNs, everyNs, limitNs: limitMs * MS })
    : schedule;
  const held = overlapping.filter(({ until }) => until !== undefined);
  const turns = {
    seed: spec.seed,
    windowNs,
    extraNs: windowNs / 2 + (spec.overtimeMs ?? 0) * MS,
    hasPairs: system.roles === undefined,
    lengthMinNs: spec.faultTimeMs && spec.faultTimeMs[0] * MS,
  };
  return arrangeInTurns(schedule, held, turns) ?? overlapping;
}

/** True for clusters of servers. Other simulated nodes elect a leader within even a short fault. */
const hasSlowFailover = (spec: TimingFields): boolean => hasServers(spec) && spec.nodes > 1;

function waitsForFailovers(spec: TimingFields, { hasStatus = false, failoverMs }: TrialSystem): boolean {
  return hasSlowFailover(spec) && hasStatus && failoverMs !== 0 && spec.faultTimeMs === undefined;
}

/** The longest that a fault is held. It allows for elections that need several attempts. */
export function holdLimitMs({ failoverMs }: TrialSystem): number {
  return failoverMs === undefined ? DEFAULT_FAILOVER_MS[1] : 3 * failoverMs + DEFAULT_FAILOVER_MS[0];
}
