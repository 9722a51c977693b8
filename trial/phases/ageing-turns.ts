/**
 * Keeps the ageing of a store cheap. The clients of a crashed node rest, since their tries would only cost time. And
 * while a step waits for many writes, one client makes them without a pause, so that it never waits for another's lock.
 */

import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { crashesNodes } from '../../nemesis/lookup.ts';
import type { NodeId } from '../../world/world.ts';
import type { TrialClient, TrialContext } from './clients.ts';

export const REST_NS = 100 * MS;
/** A writer that has had no success for this long makes way for the others. */
const WRITER_PATIENCE_NS = 500 * MS;

export class AgeingTurns {
  readonly #trial: TrialContext;
  /** The targets of each crash that is in force. */
  readonly #crashes = new Map<number, readonly NodeId[]>();
  #changesWanted = 0;
  #lastChange: { readonly client: TrialClient; readonly at: number } | undefined;

  constructor(trial: TrialContext) {
    this.#trial = trial;
  }

  onFault(fault: FaultRecord): void {
    if (crashesNodes(fault) && fault.endedAt === null) this.#crashes.set(fault.index, fault.targets);
    else this.#crashes.delete(fault.index);
  }

  /** `changeCount` counts from the start of the trial. */
  writeUntil(changeCount: number): void {
    this.#changesWanted = changeCount;
  }

  onChange(client: TrialClient): void {
    if (!this.mustRest(client)) this.#lastChange = { client, at: this.#trial.system.world.clock.now() };
  }

  /** Undefined unless a step waits for writes. */
  get writer(): TrialClient | undefined {
    const { clients, system } = this.#trial;
    if (this.#lastChange === undefined || clients.changeCount >= this.#changesWanted) return undefined;
    const { client, at } = this.#lastChange;
    return system.world.clock.now() - at < WRITER_PATIENCE_NS ? client : undefined;
  }

  mustRest(client: TrialClient): boolean {
    return (this.writer ?? client) !== client || [...this.#crashes.values()].flat().includes(client.home);
  }
}
