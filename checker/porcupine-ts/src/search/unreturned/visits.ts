/**
 * The memo of a search in which some operations never returned. For each visit to a configuration, it remembers which
 * of those operations had been used up ("spent"). A visit that has spent all that an earlier one had is dominated: it
 * can get no further, and is skipped.
 */

import { ConfigurationSet } from '../configuration-set.ts';
import type { Spent, Supply } from './supply.ts';

const VISIT_BYTES = 80;

export class Visits {
  /** False once a visit was skipped only because of `visitsMax`. Finding no order then proves nothing. */
  isExhaustive = true;
  private readonly configurations: ConfigurationSet;
  private readonly supply: Supply;
  private readonly visitsMax: number;
  /** Linked lists: the latest visit to each configuration, and the one before each visit. */
  private readonly latest: number[] = [];
  private readonly previous: number[] = [];
  private readonly spent: Spent[] = [];

  constructor(recordWords: number, supply: Supply, visitsMax: number) {
    this.configurations = new ConfigurationSet(recordWords);
    this.supply = supply;
    this.visitsMax = visitsMax;
  }

  get memoryBytes(): number {
    return this.configurations.memoryBytes + VISIT_BYTES * this.spent.length;
  }

  add(record: Int32Array): void {
    const { configurations, latest } = this;
    const index = configurations.add(record) ? latest.push(-1) - 1 : configurations.indexOf(record);
    this.previous.push(latest[index]!);
    latest[index] = this.spent.push(this.supply.spent) - 1;
  }

  /** Whether to skip this visit. */
  has(record: Int32Array): boolean {
    const index = this.configurations.indexOf(record);
    if (index < 0) return false;
    let count = 0;
    for (let visit = this.latest[index]!; visit >= 0; visit = this.previous[visit]!, count++)
      if (this.supply.hasSpentAll(this.spent[visit]!)) return true;
    if (count < this.visitsMax) return false;
    this.isExhaustive = false;
    return true;
  }
}
