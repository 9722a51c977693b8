/**
 * Picks out the distinct changes of one node's files: its first call at each crash site since its start. The node is
 * then held for a moment, so that what it has sent arrives, and a crash at the end of that moment has most to lose.
 *
 * A trial holds its nodes whether or not it crashes them. So it runs like each of its branches, up to their crashes.
 */

import { isSendSite, isServiceSite } from '../../../../history/crash-sites.ts';
import { MS } from '../../../../history/time-units.ts';
import type { Clock, DistinctChange } from '../../../world.ts';
import type { StepRecord } from '../../programs/records.ts';

/** Longer than a message usually takes, and far shorter than any timeout. */
const HOLD_NS = 10 * MS;
const UNSYNCED_FILES_MAX = 4;
/** Files with random names may give ever new sites. */
const CHANGES_PER_START_MAX = 200;

interface ChangingMachine {
  setPaused(isPaused: boolean): void;
  broadcastRecord(record: StepRecord): void;
  readonly disk: { readonly unsyncedFileCount: number };
}

export class NodeChanges {
  readonly #clock: Clock;
  readonly #machine: ChangingMachine;
  readonly #onChange: (change: Omit<DistinctChange, 'node'>) => void;
  readonly #seen = new Set<string>();
  #cancelHold: (() => void) | null = null;

  constructor(clock: Clock, machine: ChangingMachine, onChange: (change: Omit<DistinctChange, 'node'>) => void) {
    this.#clock = clock;
    this.#machine = machine;
    this.#onChange = onChange;
  }

  noteCall(site: string): void {
    // An answer that leaves one more file unsynced is a promise of another kind.
    const unsyncedFiles = isSendSite(site) ? Math.min(UNSYNCED_FILES_MAX, this.#machine.disk.unsyncedFileCount) : 0;
    const key = `${site} ${unsyncedFiles}`;
    if (this.#cancelHold !== null || this.#seen.has(key) || this.#seen.size >= CHANGES_PER_START_MAX) return;
    this.#seen.add(key);
    this.#machine.setPaused(true);
    // Ending a step at each later call there would almost double the steps of a store that only takes writes.
    if (isServiceSite(site))
      this.#machine.broadcastRecord({ subject: 'routine-site', kind: 0, values: [], data: Buffer.from(site) });
    this.#cancelHold = this.#clock.after(HOLD_NS, () => {
      this.#onChange({ site, unsyncedFiles });
      this.#cancelHold = null;
      this.#machine.setPaused(false);
    });
  }

  noteDown(): void {
    this.#cancelHold?.();
    this.#cancelHold = null;
    this.#seen.clear();
  }
}
