/**
 * Keeps a `DiskModel`, which knows what is not yet durable, in step with a simulated server's real folder. It replays
 * the changes that the tracer reports, from one boot to the next power cut. Where reports are missing or do not fit, it
 * copies the real files instead and treats them as durable, so it never invents a loss.
 */

import fs from 'node:fs';
import { MS, SECOND } from '../../../../history/time-units.ts';
import { readWrittenBlocks } from '../../../../runtime/written-blocks.ts';
import { collectPaths, Errno, hasType, type Inode, joinPathBytes } from '../../../disk/inode.ts';
import type { PowerCutLoss } from '../../../disk/loss.ts';
import { DiskModel } from '../../../disk/model.ts';
import type { FileRange, UndoListener } from '../../../disk/undo-log.ts';
import type { Clock, TearSeed } from '../../../world.ts';
import type { IoRecorder } from '../io/recorder.ts';
import { withAccess } from './access.ts';
import { adoptFolder } from './adopt.ts';
import { PageStore } from './pages.ts';
import { applyPowerCut } from './power-cut.ts';
import type { DiskReport, RestoredFile } from './records.ts';
import { ensureSeal } from './seals.ts';

const WRITEBACK_INTERVAL_NS = SECOND;

interface PowerCut {
  readonly loss: PowerCutLoss;
  /** The files that were spared because of unreported changes. */
  readonly unseen: string[];
  readonly restored: RestoredFile[];
}

export type SavedTracker = ReturnType<DiskTracker['save']>;

export class DiskTracker {
  readonly #folder: Buffer;
  readonly #clock: Clock;
  readonly #pages = new PageStore();
  readonly #model: DiskModel;
  /**
   * Files that change without reports, as standard error does. It is not enough to compare them before a cut: the
   * bytes that a write, a truncation or a removal has replaced are unknown too.
   */
  readonly #untrackedFiles = new Set<Inode>();
  /** A write through a mapping goes unseen if it changes no byte, but it repairs a failed sync like any other. */
  readonly #mappedFiles = new WeakSet<Inode>();
  /** Files that came from outside the folder since the setup. The data that they brought counts as synced. */
  #movedFiles = new WeakSet<Inode>();
  /** The paths of the reports that did not fit the model. */
  readonly #mismatchedPaths = new Set<string>();
  /** Set after such a report. Further reports are ignored until a scheduled `catchUp` has read the real folder. */
  #cancelCatchUp: (() => void) | null = null;
  #lastWritebackNs = 0;
  /** The model's time while it takes a write that was found late. */
  #backdatedNs: number | null = null;
  /** Each file's seal, from when it last matched the model. */
  readonly #seals = new WeakMap<Inode, number | undefined>();
  readonly #inodeNumbers = new WeakMap<Inode, number>();
  /** The files that have lost a name. */
  readonly #filesByRealInode = new Map<number, Inode>();
  #previousReport: DiskReport | undefined;
  readonly #onMismatchRepaired: () => void;

  constructor(folder: Buffer, clock: Clock, onMismatchRepaired: () => void) {
    this.#onMismatchRepaired = onMismatchRepaired;
    this.#folder = folder;
    this.#clock = clock;
    const nowMs = (): number => Math.floor((this.#backdatedNs ?? clock.now()) / MS);
    this.#model = new DiskModel(fs.statSync(folder), this.#pages, nowMs);
  }

  /** For an image. It has the contents only of the files that have no name, but which a power cut may bring back. */
  save() {
    const model = this.#model.save();
    const named = collectPaths(model.root);
    const replaced = model.journal.flatMap((record) => record.replaced.flatMap(({ inode }) => inode ?? []));
    const restorable = new Set(replaced.flatMap((inode) => (named.has(inode) ? [] : [...collectPaths(inode).keys()])));
    return {
      model,
      pages: new Map([...restorable].map(({ id }) => [id, this.#pages.pagesOf(id)])),
      untracked: [...this.#untrackedFiles],
      moved: model.inodes.filter((inode) => this.#movedFiles.has(inode)),
      inodeNumbers: model.inodes.map((inode) => this.#inodeNumbers.get(inode)),
      mismatchedPaths: [...this.#mismatchedPaths],
      lastWritebackNs: this.#lastWritebackNs,
    };
  }

  /** For a new tracker, whose folder has the image's files. */
  load(saved: SavedTracker): void {
    this.#model.load(saved.model);
    this.#lastWritebackNs = saved.lastWritebackNs;
    for (const file of saved.untracked) this.#untrackedFiles.add(file);
    for (const file of saved.moved) this.#movedFiles.add(file);
    for (const path of saved.mismatchedPaths) this.#mismatchedPaths.add(path);
    for (const [index, number] of saved.inodeNumbers.entries())
      if (number !== undefined) this.#inodeNumbers.set(saved.model.inodes[index] as Inode, number);
    for (const [id, pages] of saved.pages) for (const [start, page] of pages) this.#pages.write(id, start, page);
    for (const [inode, path] of collectPaths(this.#model.root)) {
      const file = joinPathBytes(this.#folder, path);
      const stat = fs.lstatSync(file, { throwIfNoEntry: false });
      if (!hasType('file', inode) || !stat?.isFile()) continue;
      this.#seals.set(inode, ensureSeal(file, stat.mtimeMs));
      withAccess(file, () => {
        for (const { start, bytes } of readWrittenBlocks(file)) this.#pages.write(inode.id, start, bytes);
      });
    }
  }

  get unsyncedFileCount(): number {
    return this.#model.unsyncedFileCount;
  }

  /** Reads the real folder now, if a report has not fitted the model. */
  repairMismatch(): void {
    if (this.#cancelCatchUp === null) return;
    this.catchUp();
    this.#onMismatchRepaired();
  }

  /** `io` learns if a power cut undoes the reported change. */
  onReport(report: DiskReport, io?: IoRecorder): void {
    if (this.#cancelCatchUp !== null) return;
    if (this.#clock.now() >= this.#lastWritebackNs + WRITEBACK_INTERVAL_NS) this.#runWriteback();
    try {
      this.#model.onMetadataUndo = io?.watchLastFileCall();
      this.#apply(report, report.kind === 'written' ? io?.watchLastWrite() : undefined);
    } catch (error) {
      if (!(error instanceof Errno)) throw error;
      this.#mismatchedPaths.add(report.path);
      this.#cancelCatchUp = this.#clock.after(0, () => this.repairMismatch());
    }
    this.#model.onMetadataUndo = undefined;
    this.#previousReport = report;
  }

  /** Whether the file changes without reports, so that a power cut will leave it whole. */
  isUntracked(path: string): boolean {
    if (this.#untrackedFiles.size === 0) return false;
    const inode = this.#lookUp(path);
    return inode !== undefined && this.#untrackedFiles.has(inode);
  }

  hasBytes(path: string, offset: number, bytes: Buffer): boolean {
    const file = this.#lookUp(path);
    return file !== undefined && bytes.equals(this.#model.read(file, offset, bytes.length));
  }

  /**
   * Copies unreported changes into the model, and returns their paths. No report may still be waiting to be applied.
   */
  catchUp(trustsSeals = false): string[] {
    if (this.#cancelCatchUp !== null) {
      this.#cancelCatchUp();
      this.#model.forgetFailedSyncs();
      this.#model.syncAll();
    }
    this.#cancelCatchUp = null;
    return adoptFolder(this.#folder, this.#model, this.#pages, trustsSeals ? this.#seals : undefined);
  }

  noteStart(trustsSeals: boolean): void {
    this.#model.forgetFailedSyncs();
    // The user's system definition may have written a configuration file while the node was down.
    this.catchUp(trustsSeals);
  }

  syncAll(): void {
    this.catchUp();
    this.#model.syncAll();
    this.#mismatchedPaths.clear();
    this.#movedFiles = new WeakSet();
  }

  /** Do not use the tracker afterwards. */
  cutPower(tearSeed: TearSeed, trustsSeals: boolean): PowerCut {
    const differing = this.catchUp(trustsSeals);
    const paths = collectPaths(this.#model.root);
    const untracked = [...this.#untrackedFiles].flatMap((file) => paths.get(file) ?? []);
    for (const file of this.#untrackedFiles) this.#model.makeDurable(file);
    for (const file of paths.keys()) if (this.#mappedFiles.has(file)) this.#model.forgetFailedSyncs(file);
    this.#runWriteback();
    const loss = applyPowerCut(this.#folder, this.#model, this.#pages, tearSeed);
    const remaining = [...collectPaths(this.#model.root)];
    const damaged = new Set(loss.files.map(({ path }) => path));
    const moved = remaining.flatMap(([inode, path]) => (this.#movedFiles.has(inode) && !damaged.has(path) ? path : []));
    const restored = remaining.flatMap(([inode, path]) => {
      const inodeNumber = this.#inodeNumbers.get(inode);
      return inodeNumber === undefined ? [] : [{ realPath: joinPathBytes(this.#folder, path), inodeNumber }];
    });
    return {
      loss,
      restored,
      unseen: [...new Set([...untracked, ...differing, ...moved.sort(), ...this.#mismatchedPaths])],
    };
  }

  #runWriteback(): void {
    this.#lastWritebackNs = this.#clock.now();
    this.#model.runWriteback();
  }

  /** Throws Errno if the report does not fit the model. */
  #apply(report: DiskReport, onUndo?: UndoListener): void {
    const model = this.#model;
    const { path } = report;
    switch (report.kind) {
      case 'created':
        model.create(...this.#findEntry(path), { mode: report.mode, uid: 0, gid: 0 }).target = report.symlinkTarget;
        break;
      case 'linked':
        model.link(...this.#findEntry(report.newPath), this.#findInode(path));
        break;
      case 'removed':
        model.remove(...this.#findEntry(path));
        break;
      case 'renamed':
        model.rename(...this.#findEntry(path), ...this.#findEntry(report.newPath), report.isExchange);
        break;
      case 'written':
        if (report.isDirect) model.writeDirect(this.#findInode(path), report.offset, report.bytes, onUndo);
        else model.write(this.#findInode(path), report.offset, report.bytes, onUndo);
        break;
      case 'resized':
        model.truncate(this.#findInode(path), report.size);
        break;
      case 'punched':
        model.punchHole(this.#findInode(path), report.start, report.end);
        break;
      case 'reserved':
        model.reserve(this.#findInode(path), report.start, report.end);
        break;
      case 'closed':
        model.close(this.#findInode(path));
        break;
      case 'mapped':
        this.#mappedFiles.add(this.#lookUp(path) ?? model.root);
        break;
      case 'mapped-write': {
        const file = this.#findInode(path);
        this.#backdatedNs = report.sinceNs;
        model.write(file, report.offset, report.bytes);
        this.#backdatedNs = null;
        break;
      }
      case 'identified': {
        // The model has no sockets or pipes.
        const inode = this.#lookUp(path);
        if (inode === undefined) break;
        this.#inodeNumbers.set(inode, report.inodeNumber);
        this.#filesByRealInode.set(report.realInode, inode);
        break;
      }
      case 'unwatched':
        this.#untrackedFiles.add(this.#findInode(path));
        break;
      case 'measured':
        // A real size that differs from the model's reveals unreported writes.
        if (this.#findInode(path).size !== report.size) this.#untrackedFiles.add(this.#findInode(path));
        break;
      case 'moved-out':
        // The model has no sockets or pipes. The empty path is the folder itself, whose move does not fit the model.
        if (path === '' || this.#lookUp(path) !== undefined) model.moveAcross(...this.#findEntry(path));
        break;
      case 'linked-out':
        model.linkOutside(this.#findInode(path));
        break;
      case 'moved-in':
        if (path === '') throw new Errno('EEXIST');
        model.moveAcross(...this.#findEntry(path), this.#adoptInode(report));
        break;
      case 'moved-along':
        model.addDurableEntry(...this.#findEntry(path), this.#adoptInode(report));
        break;
      case 'moved-data':
        this.#pages.write(this.#findInode(path).id, report.offset, report.bytes);
        break;
      case 'sync-called':
        this.#findInode(path).syncs++;
        break;
      case 'synced': {
        const inode = this.#findSyncedInode(path, report.isDataOnly);
        model.sync(inode, report.isDataOnly, this.#findSyncedRange(), report.syncer);
        // Its unreported writes may have made this sync commit the file system's journal, so assume that they did.
        if (this.#untrackedFiles.has(inode)) model.sync(model.root);
        break;
      }
      case 'sync-failed':
        model.failSync(this.#findInode(path), this.#findSyncedRange(), report.syncer);
        break;
      case 'all-synced':
        model.syncAll();
    }
  }

  #findSyncedRange(): FileRange | undefined {
    const previous = this.#previousReport;
    return previous?.kind === 'syncing-range' ? [previous.start, previous.end] : undefined;
  }

  /**
   * Writes to a deleted file are not reported. If they may have needed the journal, for a time, a size or a block, this
   * returns the folder, whose sync commits it.
   */
  #findSyncedInode(path: string, isDataOnly: boolean): Inode {
    if (this.#previousReport?.kind !== 'syncing-deleted') return this.#findInode(path);
    const { realInode, size } = this.#previousReport;
    const file = this.#filesByRealInode.get(realInode);
    return isDataOnly && file?.size === size && file.blocks.areDurable(0, size) ? file : this.#model.root;
  }

  #adoptInode({ mode, size, target }: { mode: number; size: number; target: string }): Inode {
    const ownership = { mode, uid: 0, gid: 0 };
    if (hasType('file', ownership) && target !== '') return this.#findInode(target);
    const inode = Object.assign(this.#model.allocate(ownership), { size, target });
    inode.blocks.markWritten(0, size);
    inode.blocks.markDurable(0, size);
    if (size > 0) this.#movedFiles.add(inode);
    return inode;
  }

  #lookUp(path: string): Inode | undefined {
    let inode: Inode | undefined = this.#model.root;
    for (const name of path.split('/')) inode = inode?.entries.get(name);
    return inode;
  }

  #findInode(path: string): Inode {
    return path === '' ? this.#model.root : this.#model.find(...this.#findEntry(path));
  }

  #findEntry(path: string): [directory: Inode, name: string] {
    const slash = path.lastIndexOf('/');
    return [this.#findInode(path.slice(0, Math.max(slash, 0))), path.slice(slash + 1)];
  }
}
