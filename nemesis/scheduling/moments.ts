/**
 * In a trial with images, each distinct change of a node's files is a moment at which a branch can crash. This file
 * names those moments by the schedule's next step, and tells the player of rounds when that step's early point comes.
 */

import { z } from 'zod';
import type { DistinctChange, Images, Moment, NodeId, World } from '../../world/world.ts';
import { crashPointOf } from '../crash-point.ts';
import { crashSiteSchema } from '../crash-sites/counts.ts';
import { crashesAbruptly, dropsUnsynced } from '../lookup.ts';
import { nodeOrderOf, paramsOf } from './params.ts';
import type { ScheduledFault } from './schedule.ts';

const countSchema = z.number().int().min(0);

/** A `DistinctChange` with its `Moment`. */
export const seenChangeSchema = z.object({
  node: z.string(),
  site: crashSiteSchema,
  unsyncedFiles: countSchema,
  before: countSchema,
  count: countSchema,
});

export type SeenChange = Readonly<z.output<typeof seenChangeSchema>>;

/** The change for which one of the faults of a step waits. */
export function findEarlyPoint(faults: readonly ScheduledFault[]): Moment['change'] {
  for (const fault of faults) {
    const { early, sites: [site] = [], count = 1 } = crashPointOf(fault) ?? {};
    const [node] = nodeOrderOf(paramsOf(fault));
    if (early && site !== undefined && node !== undefined) return { node, site, count };
  }
  return undefined;
}

export const crashesClients = (fault: ScheduledFault): boolean =>
  crashesAbruptly(fault) && paramsOf(fault).withClients === true;

interface MomentObserver {
  changed?(change: DistinctChange, moment: Moment): void;
  clientsCrashed?(): void;
}

export class MomentWatch {
  readonly #world: World;
  readonly #images: Images;
  readonly #observer: MomentObserver;
  /** Undefined while a step begins, and after the last. */
  #nextStep:
    | { readonly at: number; readonly point: Moment['change']; readonly counts: Map<string, number> }
    | undefined;
  /** At the latest change. A branch may ask the world only what its parent has asked. */
  #upNodes: readonly NodeId[] = [];
  #isStopped = false;

  constructor(world: World, images: Images, observer: MomentObserver) {
    this.#world = world;
    this.#images = images;
    this.#observer = observer;
  }

  /** `onReached` must begin the next step. */
  watch(onReached: (moment: Moment) => void): void {
    this.#images.watchChanges((distinct) => {
      if (this.#nextStep === undefined || this.#isStopped) return;
      const { at, point, counts } = this.#nextStep;
      const { node, site } = distinct;
      const count = 1 + (counts.get(`${node} ${site}`) ?? 0);
      const moment = { before: at, change: { node, site, count } };
      counts.set(`${node} ${site}`, count);
      this.#upNodes = this.#listUpNodes();
      this.#observer.changed?.(distinct, moment);
      if (point?.node === node && point.site === site && point.count === count) onReached(moment);
      else this.#images.offer(moment);
    });
  }

  /** Names the step that comes next, with the faults that begin in it. */
  expect(at: number | undefined, faults: readonly ScheduledFault[]): void {
    this.#nextStep = at === undefined ? undefined : { at, point: findEarlyPoint(faults), counts: new Map() };
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** The clients crash only if no node is left that could run on. Shrinking may have spared one. */
  crashesClients(faults: readonly ScheduledFault[], isAtChange: boolean): boolean {
    if (!faults.some(crashesClients)) return false;
    const hit = faults.filter(isImmediateCrash).flatMap(listNamedTargets);
    return (isAtChange ? this.#upNodes : this.#listUpNodes()).every((node) => hit.includes(node));
  }

  /** Returns the function that cancels the wait. */
  crashEverything(moment: Moment, faults: readonly ScheduledFault[], done: () => void): () => void {
    this.#nextStep = undefined;
    this.#images.crashEverything(moment, faults.some(dropsUnsynced), () => {
      this.#observer.clientsCrashed?.();
      done();
    });
    // The nodes have lost their programs, so their faults must follow even if the trial is ending.
    return () => {};
  }

  #listUpNodes(): NodeId[] {
    return this.#world.nodes.filter((node) => !['killed', 'exited'].includes(this.#world.view(node).state));
  }
}

function isImmediateCrash(fault: ScheduledFault): boolean {
  const point = crashPointOf(fault);
  const waits = fault.awaitServiceNs ?? fault.rushNs ?? fault.recorded ?? fault.round?.hits ?? (point && !point.early);
  return crashesAbruptly(fault) && !waits;
}

function listNamedTargets(fault: ScheduledFault): readonly NodeId[] {
  const params = paramsOf(fault);
  const order = nodeOrderOf(params);
  return order.length === 1 || params.target === 'all' ? order : [];
}
