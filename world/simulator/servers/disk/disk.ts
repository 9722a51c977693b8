/** The disk of one simulated server. Its real files play the page cache, so a kill keeps all that was written. */

import fs from 'node:fs';
import { SECOND } from '../../../../history/time-units.ts';
import { draws, pick } from '../../../../seed/draw.ts';
import { damageRecentFiles } from '../../../disk/damage.ts';
import { decodePath, type PowerCutLoss, summarizeLoss } from '../../../disk/loss.ts';
import { createSurvivorDraw } from '../../../disk/undo-log.ts';
import type { Clock, DiskCounts, Evidence, FileDamage, FileSystemFault } from '../../../world.ts';
import type { EmittedRecord, StepRecord } from '../../programs/records.ts';
import { empty, namesIn } from './access.ts';
import { Mirror } from './mirror.ts';
import { conditionOrder, type DiskCondition, type DiskReport, folderOrder, reportIn } from './records.ts';

const STALL_NS_MAX = 3 * SECOND;
/** Each trial draws one of these. Quick disks hide the mistakes in which an answer overtakes a sync. */
const SLOWNESS = [1, 1, 3, 10];
const UNSEEN_TOLD_MAX = 5;
const WRITES: readonly DiskReport['kind'][] = ['created', 'written', 'punched', 'reserved'];

export interface DiskPlan {
  readonly clock: Clock;
  readonly seed: number;
  /** The node's real folder, which must exist. */
  readonly folder: string;
  /** Only a mounted disk can lose power or have trouble. It costs a report for each change. */
  readonly isMounted: boolean;
  /** Tells all running programs of the node, before they run again. */
  readonly tell: (record: StepRecord) => void;
}

export type CutEvidence = {
  /** Since the node began to serve, and without those to files that no cut can harm. */
  readonly writes: number;
  readonly syncs: number;
  readonly lost: PowerCutLoss | null;
  /** Files that lost nothing, because they were mapped for writing or changed in another way that Ordeal cannot see. */
  readonly unseen: readonly string[];
  /** The last file outside its folder that it has written since it began to serve. */
  readonly elsewhere?: string;
};

export class ServerDisk {
  /** The last file that the node has written, and that the next trial will find. */
  lastingFile: string | undefined;
  readonly #plan: DiskPlan;
  readonly #folder: string;
  readonly #counts = { writes: 0, syncs: 0, slowed: 0, refused: 0 } satisfies DiskCounts;
  #condition: DiskCondition = { trouble: { kind: 'none' }, stalledUntilNs: 0, slowness: 1 };
  #mirror: Mirror | null = null;
  /**
   * A boot lasts until Ordeal changes the files. What the node did before it served does not show that it uses them.
   */
  #boot = { number: 0, beforeServing: null as DiskCounts | null };
  #recent: readonly string[] = [];
  #elsewhere: string | undefined;
  #isDown = true;

  constructor(plan: DiskPlan) {
    this.#plan = plan;
    this.#folder = fs.realpathSync(plan.folder);
  }

  /** Since the trial began. */
  get counts(): DiskCounts {
    return { ...this.#counts };
  }

  launchRecords(): StepRecord[] {
    const { isMounted, clock } = this.#plan;
    if (this.#isDown) {
      this.#isDown = false;
      if (isMounted) this.#mirror ??= new Mirror(this.#existingFolder(), clock);
      // The system file may have written a configuration.
      this.#mirror?.catchUp();
    }
    return [folderOrder(this.#folder, isMounted, this.#boot.number), conditionOrder(this.#condition)];
  }

  /** Takes each record of a step before the next event, and also those of a kill. */
  take(record: EmittedRecord): void {
    const report = reportIn(record);
    const { kind, path } = report;
    if (WRITES.includes(kind) && !this.#mirror?.spares(path)) this.#counts.writes++;
    else if (kind === 'synced' || kind === 'all-synced') this.#counts.syncs++;
    else if (kind === 'sync-called') this.#counts.slowed += Number(report.isSlowed);
    else if (kind === 'refused') this.#counts.refused++;
    else if (kind === 'recent') this.#recent = [...this.#recent.slice(0, report.rank), decodePath(path)];
    else if (kind === 'elsewhere') this.#noteElsewhere(decodePath(path), report.outlastsTrial);
    this.#mirror?.take(report);
  }

  noteServing(): void {
    this.#boot.beforeServing ??= this.counts;
  }

  noteDown(): void {
    this.#isDown = true;
  }

  /** Ends the setup: all is durable, and the drive takes on the trial's speed. */
  syncAll(): void {
    this.#mirror?.syncAll();
    if (!this.#isDown) this.#boot.beforeServing = this.counts;
    this.#change({ slowness: pick(draws(this.#plan.seed, 'disk.slowness')(), SLOWNESS) });
  }

  stallSyncs(): void {
    if (this.#plan.isMounted) this.#change({ stalledUntilNs: this.#plan.clock.now() + STALL_NS_MAX });
  }

  trouble(trouble: FileSystemFault): DiskCounts {
    if (this.#plan.isMounted) this.#change({ trouble });
    return this.counts;
  }

  /** This and the following are for a node that is down. */
  cut(tearSeed: number | null): CutEvidence {
    const { writes, syncs } = this.#counts;
    const before = this.#boot.beforeServing ?? this.#counts;
    const { loss, unseen = [] } = this.#mirror?.cut(createSurvivorDraw(tearSeed)) ?? {};
    this.#reboot();
    return {
      writes: writes - before.writes,
      syncs: syncs - before.syncs,
      lost: loss === undefined ? null : summarizeLoss(loss),
      unseen: unseen.slice(0, UNSEEN_TOLD_MAX).map(decodePath),
      ...(this.#elsewhere !== undefined && { elsewhere: this.#elsewhere }),
    };
  }

  damage(damage: FileDamage): Evidence {
    this.#reboot();
    return damageRecentFiles(this.#folder, this.#recent, damage);
  }

  wipe(): Evidence {
    const folder = this.#existingFolder();
    const files = namesIn(folder).map(decodePath);
    empty(folder);
    this.#reboot();
    return { wiped: true, files };
  }

  #noteElsewhere(file: string, outlastsTrial: boolean): void {
    if (this.#boot.beforeServing !== null) this.#elsewhere = file;
    if (outlastsTrial) this.lastingFile = file;
  }

  /** A node may have removed its own folder. */
  #existingFolder(): Buffer {
    fs.mkdirSync(this.#folder, { recursive: true });
    return Buffer.from(this.#folder);
  }

  #change(change: Partial<DiskCondition>): void {
    this.#condition = { ...this.#condition, ...change };
    this.#plan.tell(conditionOrder(this.#condition));
  }

  #reboot(): void {
    this.#isDown = true;
    this.#mirror = null;
    this.#condition = { ...this.#condition, stalledUntilNs: 0 };
    this.#boot = { number: this.#boot.number + 1, beforeServing: null };
  }
}
