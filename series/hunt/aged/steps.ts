/**
 * The trials of an aged store are lists of steps. A branch keeps the first steps of its parent, and so the beginning of
 * its schedule: the time of a step depends only on those before it, and all waits come after their step.
 */

import { z } from 'zod';
import { MS } from '../../../history/time-units.ts';
import type { FaultParams } from '../../../history/trial-records.ts';
import { crashSiteSchema } from '../../../nemesis/crash-sites/counts.ts';
import { compactsLogs, crashesOnly, dropsUnsynced, findBuiltInFault, stopsCleanly } from '../../../nemesis/lookup.ts';
import { planFault } from '../../../nemesis/scheduling/params.ts';
import { type ScheduledFault, SERVICE_WAIT_MAX_NS } from '../../../nemesis/scheduling/schedule.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { NodeId } from '../../../world/world.ts';
import type { OpenFault } from '../rounds/timeline.ts';

export const STEPS_MAX = 60;

/** Steps travel to a queue's workers. */
export const stepSchema = z.strictObject({
  action: z.enum(['crash', 'stop cleanly', 'compact logs', 'start']),
  nodes: z.array(z.string().max(100)).min(1).max(24),
  /** The step is over once clients have made this many writes. With 0, one is enough. */
  writes: z.number().int().min(0).max(1_000_000).optional(),
  /** Makes a crash a power cut. */
  tearSeed: z.uint32().nullable().optional(),
  withClients: z.boolean().optional(),
  /** The change of its first node at which a crash strikes. */
  point: z.strictObject({ site: crashSiteSchema, count: z.number().int().min(1) }).optional(),
});

export type AgedStep = Readonly<z.output<typeof stepSchema>>;

const LEAD_IN_MS = 200;
/** After a wait for service, clients hurry for this long. */
const SERVICE_MS = 100;
/** All trials have the same length, because its timer is among the calls that a branch shares with its parent. */
export const TRIAL_MS = 2200;
const GUESSED_FAILOVER_MS = 1000;
/** Even a slow store takes a write in this time. */
const MS_PER_WRITE_MAX = 25;

/** When each step is due, and at the end, when another would be. The schedule's clock stands still during waits. */
export function listStepTimes(steps: readonly AgedStep[]): number[] {
  const times = [LEAD_IN_MS * MS];
  for (const { writes } of steps) times.push((times.at(-1) as number) + (writes === undefined ? 1 : SERVICE_MS) * MS);
  return times;
}

export const fitsTrial = (steps: readonly AgedStep[]): boolean =>
  steps.length <= STEPS_MAX && (listStepTimes(steps).at(-1) as number) <= TRIAL_MS * MS;

export const countWrites = (steps: readonly AgedStep[]): number =>
  steps.reduce((sum, { writes = 0 }) => sum + writes, 0);

/** The nodes that are down after these steps. */
export function listDownNodes(steps: readonly AgedStep[]): NodeId[] {
  const down = new Set<NodeId>();
  for (const { action, nodes } of steps)
    for (const node of action === 'compact logs' ? [] : nodes) action === 'start' ? down.delete(node) : down.add(node);
  return [...down];
}

/** Each node gets a fault of its own, because they start again at different times. */
export function buildSchedule(spec: CompleteSpec, steps: readonly AgedStep[]): ScheduledFault[] {
  const times = listStepTimes(steps);
  const schedule: OpenFault[] = [];
  let down: { readonly node: NodeId; readonly fault: OpenFault }[] = [];
  for (const [index, step] of steps.entries()) {
    const { action, nodes, writes } = step;
    const at = times[index] as number;
    const healed = action === 'start' ? down.filter(({ node }) => nodes.includes(node)) : [];
    for (const { fault } of healed) fault.durationNs = at - fault.at;
    down = down.filter((entry) => !healed.includes(entry));
    for (const node of action === 'start' ? [] : nodes) {
      const durationNs = (times[index + 1] as number) - at;
      const fault = { ...planFault(nameFault(step), at, durationNs, buildParams(step, node)), round: { number: 1 } };
      // Clients hurry during the waits only if the schedule has a rush. All branches share the first step.
      schedule.push(Object.assign(fault, schedule.length === 0 && { rushNs: SERVICE_MS * MS }));
      if (action !== 'compact logs') down.push({ node, fault });
    }
    const last = action === 'start' ? healed.at(-1)?.fault : schedule.at(-1);
    if (writes === undefined || last === undefined) continue;
    last.round[action === 'start' ? 'waitAfterHealNs' : 'waitAfterBeginNs'] = chooseWaitNs(spec, writes, down.length);
    if (writes > 0) last.round.writes = writes;
  }
  return schedule;
}

function nameFault({ action, tearSeed }: AgedStep): string {
  const crashes = tearSeed === undefined ? crashesOnly : dropsUnsynced;
  return findBuiltInFault(action === 'crash' ? crashes : action === 'compact logs' ? compactsLogs : stopsCleanly).name;
}

function buildParams({ action, nodes: [first], tearSeed, withClients, point }: AgedStep, node: NodeId): FaultParams {
  return {
    target: 'one',
    order: [node],
    ...(action === 'crash' && { holdNs: 0 }),
    ...(tearSeed !== undefined && { tearSeed }),
    ...(node === first && withClients && { withClients }),
    ...(node === first && point && { point: { sites: [point.site], when: 'after', count: point.count, early: true } }),
  };
}

/** A quorum gets the time for a few elections. If the store promises that it serves, the trial waits on by itself. */
function chooseWaitNs(spec: CompleteSpec, writes: number, downCount: number): number {
  const electionsMs = 2.5 * (systemOf(spec).failoverMs || GUESSED_FAILOVER_MS) + 1000;
  const waitMs = (downCount === 0 ? spec.recoveryMs : electionsMs) + writes * MS_PER_WRITE_MAX;
  return Math.min(Math.round(waitMs) * MS, SERVICE_WAIT_MAX_NS);
}
