/** The single steps of one round. Each draws a fault's parameters, and adds the fault to the timeline. */

import { MS } from '../../../history/time-units.ts';
import type { FaultParams } from '../../../history/trial-records.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import type { PlannedCrashPoint } from '../../../nemesis/faults/at-crash-point.ts';
import { dropsUnsynced } from '../../../nemesis/lookup.ts';
import { buildAimParams, canAim, drawSeedParams, nodeOrderOf } from '../../../nemesis/scheduling/params.ts';
import type { RoundStep } from '../../../nemesis/scheduling/schedule.ts';
import { below, type Draw, draws, pick } from '../../../runtime/draw.ts';
import { allLinks } from '../../../world/world.ts';
import { drawLogUniform } from '../hosted/ranges.ts';
import type { RoundContext } from './context.ts';
import type { OpenFault, RoundTimeline } from './timeline.ts';

export type Hits = NonNullable<RoundStep['hits']>;
type Size = 'one' | 'minority' | 'others' | 'all';

/** In a system with roles, successive occurrences of a fault take the roles in turn. This many reach each role. */
const OCCURRENCES_PER_FAULT = 17;
const LINK_GAP_MAX_MS = 500;
const RUSH_NS = 40 * MS;
/** A script keeps a crashed node down for at least this long, so a shorter time would change when it is shrunk. */
export const DOWNTIME_MS = 200;

export class RoundSteps {
  readonly #context: RoundContext;
  readonly #timeline: RoundTimeline;
  readonly #draw: Draw;
  #drawCount = 0;
  /** The nodes among which the first fault chooses: all, or those of one role. */
  #group: readonly string[] | undefined;

  constructor(context: RoundContext, timeline: RoundTimeline) {
    this.#context = context;
    this.#timeline = timeline;
    this.#draw = draws(context.seed, 'hunt.rounds');
  }

  get hasPeers(): boolean {
    return this.#group?.length !== 1;
  }

  chance(percent: number): boolean {
    return below(this.#drawNext(), 100) < percent;
  }

  pick<T>(list: readonly T[]): T {
    return pick(this.#drawNext(), list);
  }

  drawLogUniform(min: number, max: number): number {
    return drawLogUniform(this.#drawNext(), Math.ceil(min), Math.ceil(Math.max(min, max)));
  }

  /** Waits until the system serves, and lets clients use it for a moment. */
  serve(): void {
    const { failoverMs, recoveryMs, hasSites } = this.#context;
    if (recoveryMs === null) this.#timeline.sleep(1.5 * failoverMs);
    else this.#timeline.awaitService(this.#context.serviceWaitMs);
    this.#timeline.sleep(this.pick(hasSites ? [150, 150, 400] : [300, 600]));
  }

  /** Waits until the last fault has healed, which may take as long as a recovery, and the system serves. */
  recover(): void {
    const { recoveryMs } = this.#context;
    this.serve();
    if (recoveryMs !== null) this.#timeline.awaitService(recoveryMs);
  }

  /** Lets clients hurry just before the fault, so that it meets calls in flight. */
  rushBefore(fault: OpenFault | undefined, extraMs = 0): void {
    if (fault !== undefined && this.#context.hasSites) fault.rushNs = RUSH_NS + extraMs * MS;
  }

  /** On processes, the point is left out. */
  crash(hits: Hits, size: Size, point?: Partial<PlannedCrashPoint>, isSimultaneous = false): OpenFault | undefined {
    const { faults, hasSites } = this.#context;
    return this.#begin(
      faults.crash,
      hits,
      (fault) => ({
        ...buildAimParams(fault, size),
        ...(hasSites && { holdNs: 0, ...(point && { point: point as NonNullable<FaultParams['point']> }) }),
        ...(dropsUnsynced(fault) && { tearSeed: this.chance(50) ? this.#drawNext() : null }),
      }),
      isSimultaneous && hasSites,
    );
  }

  /** A crash in the code that each write takes. */
  crashInService(hits: Hits, size: Size): OpenFault | undefined {
    const crash = this.crash(hits, size, { choose: 'frequent', during: 'service', limitNs: 150 * MS });
    this.rushBefore(crash);
    return crash;
  }

  /** With 'drop', connections stay open, and their backlogs arrive when the links reopen. */
  partition(hits: Hits, size: 'one' | 'minority', mode: 'drop' | 'cut'): OpenFault | undefined {
    const { failoverMs } = this.#context;
    const backlogSpeedup = this.pick([10, 20, 40]);
    // Each link is ahead of the next by one or two timeouts' worth of messages.
    const linkGapMs = Math.ceil(this.drawLogUniform(failoverMs, 1.9 * failoverMs) / backlogSpeedup);
    const reopen = {
      seed: this.#drawNext(),
      inboundFirst: this.chance(90),
      linkGapNs: Math.min(linkGapMs, LINK_GAP_MAX_MS) * MS,
      backlogSpeedup,
    };
    return this.#begin(this.#context.faults.isolation, hits, (fault) => ({
      ...buildAimParams(fault, size),
      mode,
      ...(mode === 'drop' && { reopen }),
    }));
  }

  pause(hits: Hits, size: 'one' | 'minority'): OpenFault | undefined {
    return this.#begin(this.#context.faults.freeze, hits, (fault) => buildAimParams(fault, size));
  }

  stallDisk(hits: Hits): OpenFault | undefined {
    return this.#begin(this.#context.faults.stall, hits, (fault) => ({
      ...buildAimParams(fault, 'one'),
      ...fault.stallParams,
    }));
  }

  /** Delays the messages to one node, those from it, or both. Each connection gets half to all of `delayMs`. */
  delay(hits: Hits, direction: 'in' | 'out' | 'both', delayMs: number): OpenFault | undefined {
    const halfNs = (delayMs * MS) / 2;
    const parameters = { delayNs: halfNs, jitterNs: halfNs, reorderPpm: 0, bytesPerSecond: 0 };
    return this.#begin(this.#context.faults.delay, hits, (_, order) => {
      const links = allLinks(order).filter(({ from, to }) => (direction === 'in' ? to : from) === order[0]);
      return { target: { target: 'one', order: [...order] }, parameters, ...(direction !== 'both' && { links }) };
    });
  }

  compact(hits: Hits, size: Size): OpenFault | undefined {
    return this.#begin(this.#context.faults.compact, hits, (fault) => buildAimParams(fault, size));
  }

  /** Makes the writes or syncs of one node fail. */
  failDisk(hits: Hits, mustTakeEffect = false): OpenFault | undefined {
    return this.#begin(this.#context.faults.diskError, hits, (fault) => ({
      ...buildAimParams(fault, 'one'),
      ...(mustTakeEffect ? fault.errorParams?.[0] : this.pick(fault.errorParams ?? [])),
    }));
  }

  /** `involve` gives a part in the request to the round's first node. */
  transfer(involve?: (node: string) => FaultParams): OpenFault | undefined {
    return this.#begin(this.#context.faults.handover, involve && 'same', (_, [first = '']) => involve?.(first) ?? {});
  }

  /** To any size from one up. The nodes that it `hits` are the last to lose their vote. */
  resize(hits: Hits | undefined, involve?: (node: string) => FaultParams): OpenFault | undefined {
    return this.#begin(this.#context.faults.resize, hits, (_, order) => {
      const sizes = order.map((_node, index) => index + 1);
      return { size: this.pick(sizes), ...involve?.(order[0] ?? '') };
    });
  }

  beginExtra(fault: Fault | undefined, isAwayNodeRunning = false): OpenFault | undefined {
    if (fault === undefined) return undefined;
    if (!canAim(fault)) return this.#begin([fault], undefined, () => ({}));
    const hits = isAwayNodeRunning && this.chance(40) ? 'same' : 'leader';
    return this.#begin([fault], hits, () => buildAimParams(fault, 'one'));
  }

  restart(crash: OpenFault | undefined): void {
    if (crash === undefined) return;
    this.#timeline.sleep(DOWNTIME_MS);
    this.#timeline.heal(crash);
  }

  /** Begins one of `kinds`, if there is any. In a system with roles, it takes the round's role if it can. */
  #begin(
    kinds: readonly Fault[],
    hits: Hits | undefined,
    override: (fault: Fault, order: readonly string[]) => FaultParams,
    isSimultaneous = false,
  ): OpenFault | undefined {
    if (kinds.length === 0) return undefined;
    const { seed, nodes } = this.#context;
    const fault = this.pick(kinds);
    const first = this.#timeline.schedule.length * OCCURRENCES_PER_FAULT;
    const candidates = Array.from({ length: OCCURRENCES_PER_FAULT }, (_, offset) =>
      drawSeedParams(fault, seed, first + offset, nodes),
    );
    // A role of one node has its peers in the other roles.
    const staysInGroup = hits === 'same' || this.hasPeers;
    const isInGroup = (params: FaultParams): boolean => nodeOrderOf(params).toSorted().join() === this.#group?.join();
    const drawn = candidates.find((params) => isInGroup(params) === staysInGroup) ?? candidates[0] ?? {};
    this.#group ??= nodeOrderOf(drawn).toSorted();
    return this.#timeline.begin(fault.name, { ...drawn, ...override(fault, nodeOrderOf(drawn)) }, hits, {
      isSimultaneous,
    });
  }

  #drawNext(): number {
    return this.#draw(this.#timeline.roundNumber, this.#drawCount++);
  }
}
