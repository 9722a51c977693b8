/** Keeps a disk model in step with a node's real folder, from one boot to the next power cut. */

import fs from 'node:fs';
import { MS, SECOND } from '../../../../history/time-units.ts';
import { collectPaths, Errno, type Inode } from '../../../disk/inode.ts';
import type { PowerCutLoss } from '../../../disk/loss.ts';
import { DiskModel } from '../../../disk/model.ts';
import type { SurvivorDraw } from '../../../disk/undo-log.ts';
import type { Clock } from '../../../world.ts';
import { adoptFolder } from './adopt.ts';
import { cutFolder } from './cut.ts';
import { Pages } from './pages.ts';
import type { DiskReport } from './records.ts';

const TIDY_EVERY_NS = SECOND;

export class Mirror {
  readonly #folder: Buffer;
  readonly #clock: Clock;
  readonly #pages = new Pages();
  readonly #model: DiskModel;
  /**
   * Files that change without reports, as through a mapping. It is not enough to compare them before a cut: the bytes
   * that a write, a truncation or a removal has replaced are unknown too.
   */
  readonly #opaque = new Set<Inode>();
  /** The paths of the reports that did not fit the model. */
  readonly #misfits = new Set<string>();
  /** After such a report, the model waits for the end of the step, and takes the folder as it is then. */
  #cancelCatchUp: (() => void) | null = null;
  #tidiedAtNs = 0;

  constructor(folder: Buffer, clock: Clock) {
    this.#folder = folder;
    this.#clock = clock;
    this.#model = new DiskModel(fs.statSync(folder), this.#pages, () => Math.floor(clock.now() / MS));
  }

  take(report: DiskReport): void {
    if (this.#cancelCatchUp !== null) return;
    if (this.#clock.now() >= this.#tidiedAtNs + TIDY_EVERY_NS) this.#tidy();
    try {
      this.#apply(report);
    } catch (error) {
      if (!(error instanceof Errno)) throw error;
      this.#misfits.add(report.path);
      this.#cancelCatchUp = this.#clock.after(0, () => this.catchUp());
    }
  }

  /** Whether a cut will leave this file whole. */
  spares(path: string): boolean {
    if (this.#opaque.size === 0) return false;
    let inode: Inode | undefined = this.#model.root;
    for (const name of path.split('/')) inode = inode?.entries.get(name);
    return inode !== undefined && this.#opaque.has(inode);
  }

  /** Takes over what has changed without a report, and returns its paths. Call it only between steps. */
  catchUp(): string[] {
    if (this.#cancelCatchUp !== null) {
      this.#cancelCatchUp();
      this.#model.syncAll();
    }
    this.#cancelCatchUp = null;
    return adoptFolder(this.#folder, this.#model, this.#pages);
  }

  syncAll(): void {
    this.catchUp();
    this.#model.syncAll();
    this.#misfits.clear();
  }

  /** `unseen` has the files that were spared because of changes without reports. The mirror is used up afterwards. */
  cut(surviving: SurvivorDraw): { loss: PowerCutLoss; unseen: string[] } {
    const differing = this.catchUp();
    const paths = collectPaths(this.#model.root);
    const opaque = [...this.#opaque].flatMap((file) => paths.get(file) ?? []);
    for (const file of this.#opaque) this.#model.makeDurable(file);
    this.#tidy();
    const loss = cutFolder(this.#folder, this.#model, this.#pages, surviving);
    return { loss, unseen: [...new Set([...opaque, ...differing, ...this.#misfits])] };
  }

  #tidy(): void {
    this.#tidiedAtNs = this.#clock.now();
    this.#model.runWriteback();
  }

  /** Throws Errno if the report does not fit the model. */
  #apply(report: DiskReport): void {
    const model = this.#model;
    const { path } = report;
    switch (report.kind) {
      case 'created':
        model.create(...this.#entry(path), { mode: report.mode, uid: 0, gid: 0 }).target = report.symlinkTarget;
        break;
      case 'linked':
        model.link(...this.#entry(report.newPath), this.#find(path));
        break;
      case 'removed':
        model.remove(...this.#entry(path));
        break;
      case 'renamed':
        model.rename(...this.#entry(path), ...this.#entry(report.newPath), report.isExchange);
        break;
      case 'written':
        if (report.isDirect) model.writeDirect(this.#find(path), report.offset, report.bytes);
        else model.write(this.#find(path), report.offset, report.bytes);
        break;
      case 'resized':
        model.truncate(this.#find(path), report.size);
        break;
      case 'punched':
        model.punchHole(this.#find(path), report.start, report.end);
        break;
      case 'reserved':
        model.reserve(this.#find(path), report.start, report.end);
        break;
      case 'closed':
        model.close(this.#find(path));
        break;
      case 'mapped':
        this.#opaque.add(this.#find(path));
        break;
      case 'measured':
        if (this.#find(path).size !== report.size) this.#opaque.add(this.#find(path));
        break;
      case 'moved-across':
        throw new Errno('ENOENT');
      case 'sync-called':
        this.#find(path).syncs++;
        break;
      case 'synced':
        model.sync(this.#find(path), report.isDataOnly);
        // Its unseen writes may have needed the journal.
        if (this.#opaque.has(this.#find(path))) model.sync(model.root);
        break;
      case 'all-synced':
        model.syncAll();
    }
  }

  #find(path: string): Inode {
    return path === '' ? this.#model.root : this.#model.find(...this.#entry(path));
  }

  #entry(path: string): [directory: Inode, name: string] {
    const slash = path.lastIndexOf('/');
    return [this.#find(path.slice(0, Math.max(slash, 0))), path.slice(slash + 1)];
  }
}
