/**
 * A model of a file system that tracks what was synced, and can undo the rest in a simulated power cut. The FUSE server
 * and the simulator call it for a node's file operations. It does no I/O and reads no clock of its own.
 *
 * Every change applies at once, and what it replaced is kept until the change is durable: file contents in the undo
 * log, directory entries in the journal. A power cut rolls both back.
 *
 * The rules are those of ext4 rather than the weaker ones of POSIX, under which stores that are safe in practice lose
 * everything. bench/world/ext4 compares them with a real ext4.
 * - Changes of metadata wait in one journal, in order. A sync commits all of it, unless the file needs nothing from it.
 * - A direct write is durable at once where it replaces durable bytes. Elsewhere it waits in the journal.
 * - A file that replaces another, by a rename or by a truncation to nothing and a close, puts its data in the journal
 *   (auto_da_alloc).
 * - A file's other unsynced writes survive sector by sector, in any order (survivors.ts).
 * - Data whose sync has failed is not saved by a later sync (failed-pages.ts).
 */

import type { TearSeed } from '../world.ts';
import { BLOCK_BYTES, FileBlocks } from './blocks.ts';
import { addFailedPages, type FailedPages, listPages, undoFailedPages } from './failed-pages.ts';
import { collectPaths, Errno, type FileContents, hasType, type Inode, type Ownership } from './inode.ts';
import type { PowerCutLoss, UndoneChange } from './loss.ts';
import { RangeSet } from './ranges.ts';
import { createSurvivors } from './survivors.ts';
import { type FileChange, type FileRange, RECORD_BYTES, type UndoListener, UndoLog } from './undo-log.ts';

/** Linux writes dirty data back after this long. */
const WRITE_BACK_MS = 30_000;
/** ext4 commits its journal after this long. */
const COMMIT_MS = 5000;
/** Beyond this, everything is written back, as under memory pressure. That can hide a loss but never invent one. */
const UNDO_BYTES_MAX = 64 * 1024 * 1024;
const ZEROS_BYTES_MAX = 1024 * 1024;
const INODES_MAX = 200_000;
const NAME_BYTES_MAX = 255;

interface DirectoryEntry {
  readonly directory: Inode;
  readonly name: string;
  /** Undefined if the name does not exist. */
  readonly inode: Inode | undefined;
}

/** An atomic, unsynced change of metadata. */
export interface JournalRecord {
  readonly atMs: number;
  readonly kind: UndoneChange['kind'] | 'data';
  readonly inode: Inode;
  /** The affected directory entries as they were before the change. */
  readonly replaced: readonly DirectoryEntry[];
  /** The inode's changes that become durable with this record. */
  readonly dataChanges: FileChange[];
  /** The number of the undo log's latest change at that time. */
  readonly lastChange: number;
  /**
   * The number of sync calls on the inode and its directories before this record. It shows whether another followed.
   */
  readonly syncs: number;
  readonly onUndo: (() => void) | undefined;
}

export type SavedDiskModel = ReturnType<DiskModel['save']>;

export class DiskModel {
  root: Inode;
  /** Is called if a power cut undoes a change of a name or a size that was made while it was set. */
  onMetadataUndo: (() => void) | undefined;
  readonly #contents: FileContents;
  readonly #nowMs: () => number;
  readonly #undoBytesMax: number;
  readonly #inodes = new Map<number, Inode>();
  readonly #undoLog: UndoLog;
  readonly #journal: JournalRecord[] = [];
  /** The inodes that changed since the last commit. fdatasync does not wait for their attributes, such as times. */
  #uncommitted = new WeakMap<Inode, 'attributes' | 'layout'>();
  /** Truncated to nothing, and not closed since. */
  readonly #rewritten = new WeakSet<Inode>();
  readonly #unlinked = new Set<Inode>();
  #failedPages = new Map<Inode, FailedPages>();
  /** The descriptors whose syncs of each file have failed. No image needs them, because its nodes are down. */
  readonly #failedSyncers = new WeakMap<Inode, Set<number>>();
  #lastId = 0;

  constructor(root: Ownership, contents: FileContents, nowMs: () => number, undoBytesMax = UNDO_BYTES_MAX) {
    this.#contents = contents;
    this.#nowMs = nowMs;
    this.#undoBytesMax = undoBytesMax;
    this.#undoLog = new UndoLog(contents, nowMs);
    this.root = this.allocate(root);
    this.root.links = 1;
  }

  /** All its state but the files' contents. It shares its objects with the model, and survives a structured clone. */
  save() {
    const inodes = [...this.#inodes.values()];
    return {
      root: this.root,
      inodes,
      undoLog: this.#undoLog.save(),
      journal: this.#journal as readonly JournalRecord[],
      uncommitted: inodes.map((inode) => this.#uncommitted.get(inode)),
      rewritten: inodes.filter((inode) => this.#rewritten.has(inode)),
      unlinked: [...this.#unlinked],
      failedPages: this.#failedPages,
      lastId: this.#lastId,
    };
  }

  /** For a new model, which takes the objects over. */
  load(saved: SavedDiskModel): void {
    this.root = saved.root;
    this.#lastId = saved.lastId;
    this.#failedPages = saved.failedPages;
    this.#undoLog.load(saved.undoLog);
    for (const record of saved.journal) this.#journal.push(record);
    for (const inode of saved.rewritten) this.#rewritten.add(inode);
    for (const inode of saved.unlinked) this.#unlinked.add(inode);
    for (const [index, inode] of saved.inodes.entries()) {
      const uncommitted = saved.uncommitted[index];
      FileBlocks.revive(inode.blocks);
      this.#inodes.set(inode.id, inode);
      if (uncommitted !== undefined) this.#uncommitted.set(inode, uncommitted);
    }
  }

  /** How many files have writes that a power cut could undo. */
  get unsyncedFileCount(): number {
    return this.#undoLog.files.filter(({ links }) => links > 0).length;
  }

  get undoBytes(): number {
    return this.#undoLog.bytes + this.#journal.length * RECORD_BYTES;
  }

  inode(id: number): Inode {
    return this.#inodes.get(id) ?? throwErrno('ENOENT');
  }

  find(directory: Inode, name: string): Inode {
    return directory.entries.get(name) ?? throwErrno(name.length > NAME_BYTES_MAX ? 'ENAMETOOLONG' : 'ENOENT');
  }

  create(directory: Inode, name: string, ownership: Ownership): Inode {
    if (directory.entries.has(name)) throwErrno('EEXIST');
    return this.link(directory, name, this.allocate(ownership));
  }

  link(directory: Inode, name: string, inode: Inode): Inode {
    if (directory.entries.has(name)) throwErrno('EEXIST');
    this.#addToJournal('create', inode, [{ directory, name, inode }]);
    return inode;
  }

  remove(directory: Inode, name: string): void {
    const inode = this.find(directory, name);
    if (inode.entries.size > 0) throwErrno('ENOTEMPTY');
    this.#addToJournal('delete', inode, [{ directory, name, inode: undefined }]);
  }

  /** With `exchange`, the two names swap their inodes. */
  rename(from: Inode, name: string, to: Inode, newName: string, exchange = false): void {
    const moved = this.find(from, name);
    const replaced = to.entries.get(newName);
    if (moved === replaced) return;
    if (!exchange && replaced !== undefined && replaced.entries.size > 0) throwErrno('ENOTEMPTY');
    const source = { directory: from, name, inode: exchange ? replaced : undefined };
    const destination = { directory: to, name: newName, inode: moved };
    const dataChanges = replaced === undefined || exchange ? [] : this.#flush(moved);
    this.#addToJournal('rename', moved, [source, destination], dataChanges);
  }

  /**
   * Gives a name to an inode from outside the root, or without one, moves the name's inode out. The move's other end
   * is never undone, so this end is durable at once, unless it would overtake other changes in the journal.
   */
  moveAcross(directory: Inode, name: string, arriving?: Inode): void {
    const inode = arriving ?? this.find(directory, name);
    const dataChanges = arriving ? [] : this.#undoLog.unsynced(inode);
    this.#addToJournal(arriving ? 'create' : 'delete', inode, [{ directory, name, inode: arriving }], dataChanges);
    if (this.#journal.length === 1) this.#commit(1);
  }

  /** Fills a directory that has come from outside the root. */
  addDurableEntry(directory: Inode, name: string, inode: Inode): void {
    this.#setEntry({ directory, name, inode });
  }

  /** A sync through a name outside the root is not seen, so the writes so far count as synced. */
  linkOutside(file: Inode): void {
    this.#undoLog.markDurable(file);
  }

  /** Notes a change of an inode's mode, owner or times. A power cut does not undo it. */
  touch(inode: Inode): void {
    if (!this.#uncommitted.has(inode)) this.#uncommitted.set(inode, 'attributes');
  }

  read(file: Inode, at: number, length: number): Uint8Array {
    return this.#undoLog.read(file, at, length);
  }

  write(file: Inode, at: number, bytes: Uint8Array, onUndo?: UndoListener): void {
    this.touch(file);
    this.#markDirty(file, at, at + bytes.length);
    this.#undoLog.write(file, at, bytes, onUndo);
    this.#limitMemory();
  }

  /** A write with O_DIRECT, to a drive whose cache survives a power cut. */
  writeDirect(file: Inode, at: number, bytes: Uint8Array, onUndo?: UndoListener): void {
    this.touch(file);
    const end = at + bytes.length;
    this.#markDirty(file, at, end);
    const starts = [...new Set([at, file.size, ...file.blocks.boundsIn(at, end)])]
      .filter((start) => start >= at && start < end)
      .sort((a, b) => a - b);
    const parts = starts.map((start, index) =>
      this.#undoLog.write(file, start, bytes.subarray(start - at, (starts[index + 1] ?? end) - at), onUndo),
    );
    const waiting = this.#submit(file, parts);
    if (waiting.length > 0) this.#addToJournal('data', file, [], waiting);
    this.#limitMemory();
  }

  truncate(file: Inode, size: number): void {
    const canUndo = file.size - size <= this.#undoBytesMax;
    if (size <= file.size) file.blocks.free(size, Number.POSITIVE_INFINITY);
    this.#markDirty(file, size, file.size);
    if (size === 0) this.#rewritten.add(file);
    this.#addToJournal('resize', file, [], [this.#undoLog.truncate(file, size, canUndo)]);
    if (!canUndo) this.syncAll();
  }

  /** Sets space aside, without changing the file's size. */
  reserve(file: Inode, at: number, end: number): void {
    file.blocks.reserve(at, end);
    for (const change of this.#undoLog.unsynced(file))
      if (change.at >= at && change.at + change.length <= end) change.needsSpace = false;
    this.#uncommitted.set(file, 'layout');
  }

  /** Turns a range into a hole. */
  punchHole(file: Inode, at: number, end: number): void {
    if (at >= file.size) return;
    const until = Math.min(end, file.size);
    this.#markDirty(file, at, until);
    for (let from = at; from < until; from += ZEROS_BYTES_MAX) {
      const zeros = new Uint8Array(Math.min(ZEROS_BYTES_MAX, until - from));
      const change = this.#undoLog.write(file, from, zeros);
      change.isMetadata = true;
      this.#addToJournal('data', file, [], [change]);
    }
    file.blocks.free(at, end);
    this.#uncommitted.set(file, 'layout');
  }

  /** Call this when the last descriptor and mapping of an open file description are gone. */
  close(file: Inode): void {
    const dataChanges = this.#rewritten.delete(file) ? this.#flush(file) : [];
    if (dataChanges.length > 0) this.#addToJournal('data', file, [], dataChanges);
  }

  /**
   * fsync, or with `isDataOnly` fdatasync. A write with O_SYNC or O_DSYNC syncs only the pages of its `range`. `syncer`
   * identifies the descriptor.
   */
  sync(inode: Inode, isDataOnly = false, range?: FileRange, syncer = 0): void {
    // Linux would have told this descriptor of the error too, unless a restarted process has opened it.
    if (this.#failedSyncers.get(inode)?.has(syncer) === false) this.forgetFailedSyncs(inode);
    const unsynced = this.#undoLog.unsynced(inode);
    const changes = range === undefined ? unsynced : selectChangesInPages(unsynced, range);
    const uncommitted = this.#uncommitted.get(inode);
    const needsJournal =
      !hasType('file', inode) ||
      changes.some(({ isInPlace }) => !isInPlace) ||
      (changes.length < unsynced.length && this.#hasDataInJournal(inode)) ||
      (isDataOnly ? uncommitted === 'layout' : uncommitted !== undefined);
    this.#undoLog.markDurable(inode, changes);
    inode.syncedAtMs = this.#nowMs();
    if (needsJournal) this.#commitAll();
  }

  /** A `sync` that has returned an error. */
  failSync(file: Inode, range: FileRange = [0, file.size], syncer = 0): void {
    if (!this.#failedPages.has(file)) this.#failedSyncers.delete(file);
    this.#failedSyncers.getOrInsert(file, new Set()).add(syncer);
    const submitted = new Set(this.#journal.flatMap(({ dataChanges }) => dataChanges));
    const writes = this.#undoLog.listLatestWrites(file, (change) => !submitted.has(change));
    addFailedPages(this.#failedPages.getOrInsert(file, new Map()), writes, range);
  }

  /**
   * Lets the data whose sync has failed count as unsynced or durable like any other, in one file or in all.
   *
   * Call it when a node starts. A store that exits at the error reads that data from memory at its restart, and builds
   * on it. Linux can then lose acknowledged writes, but nearly every store accepts that risk.
   */
  forgetFailedSyncs(file?: Inode): void {
    if (file === undefined) this.#failedPages.clear();
    else this.#failedPages.delete(file);
  }

  syncAll(): void {
    for (const file of this.#undoLog.files) this.#undoLog.markDurable(file);
    this.#commitAll();
  }

  /** Makes an inode durable as it is now, with its names or its removal, and as little else as the journal allows. */
  makeDurable(kept: Inode): void {
    const affectsInode = ({ inode, replaced }: JournalRecord): boolean =>
      inode === kept || replaced.some((entry) => entry.inode === kept);
    this.forgetFailedSyncs(kept);
    this.#undoLog.markDurable(kept);
    this.#commit(this.#journal.findLastIndex(affectsInode) + 1);
  }

  /**
   * The kernel's background work: writes old changes back, and frees deleted files that no power cut can bring back.
   */
  runWriteback(): void {
    const nowMs = this.#nowMs();
    for (const file of this.#undoLog.files) {
      const old = this.#undoLog.unsynced(file).filter(({ atMs }) => atMs <= nowMs - WRITE_BACK_MS);
      this.#undoLog.markDurable(file, old);
    }
    this.#commit(this.#journal.findLastIndex(({ atMs }) => atMs <= nowMs - COMMIT_MS) + 1);
    const restorable = new Set(this.#journal.flatMap(({ replaced }) => replaced.map(({ inode }) => inode)));
    for (const inode of this.#unlinked) {
      if (inode.references > 0 || restorable.has(inode)) continue;
      this.#undoLog.markDurable(inode);
      // A directory that was moved out still has its entries.
      for (const name of inode.entries.keys()) this.#setEntry({ directory: inode, name, inode: undefined });
      this.forgetFailedSyncs(inode);
      this.#unlinked.delete(inode);
      this.#inodes.delete(inode.id);
      if (hasType('file', inode)) this.#contents.free(inode.id);
    }
  }

  /** Rolls back the unsynced changes, except for those that the seed keeps. Returns what was lost. */
  cutPower(tearSeed: TearSeed): PowerCutLoss {
    const survivors = createSurvivors(tearSeed);
    const paths = collectPaths(this.root);
    this.#commit(survivors.drawCommitted(this.#journal.length));
    const records = this.#journal.splice(0);
    const lastCommitted = records[0]?.lastChange ?? this.#undoLog.lastNumber;
    for (const { replaced } of records.toReversed()) for (const entry of replaced) this.#setEntry(entry);
    for (const { onUndo } of records) onUndo?.();
    const busiest = [...new Set([...this.#undoLog.files, ...this.#failedPages.keys()])]
      .map((file) => ({ file, unsyncedCount: this.#undoLog.unsynced(file).length }))
      .sort((a, b) => b.unsyncedCount - a.unsyncedCount);
    const files = busiest.flatMap(({ file }) => {
      const path = paths.get(file);
      const unsynced = this.#undoLog.undo(file, (log) => survivors.drawRanges(log, lastCommitted));
      const failedBytes = undoFailedPages(this.#failedPages.get(file) ?? new Map(), file, this.#contents);
      const lost = failedBytes === 0 ? unsynced : { bytes: unsynced.bytes + failedBytes, syncFailed: true as const };
      const syncedAgoMs = file.syncedAtMs === null ? null : this.#nowMs() - file.syncedAtMs;
      return path === undefined || lost.bytes === 0 ? [] : [{ path, ...lost, syncedAgoMs, syncs: file.syncs }];
    });
    this.forgetFailedSyncs();
    const allPaths = new Map([...collectPaths(this.root), ...paths]);
    return {
      files,
      undone: records.flatMap((record) => toUndoneChanges(record, allPaths)),
      directoryChanges: records.filter(({ replaced }) => replaced.length > 0).length,
    };
  }

  /** Makes an inode that has no name yet. */
  allocate({ mode, uid, gid }: Ownership): Inode {
    if (this.#inodes.size >= INODES_MAX) throw new Error(`a node may have at most ${INODES_MAX} files`);
    const empty = { size: 0, links: 0, references: 0, syncs: 0, syncedAtMs: null, entries: new Map(), target: '' };
    const id = ++this.#lastId;
    const inode: Inode = { id, mode, uid, gid, modifiedAtMs: this.#nowMs(), blocks: new FileBlocks(), ...empty };
    this.#inodes.set(id, inode);
    this.#uncommitted.set(inode, 'layout');
    return inode;
  }

  /**
   * auto_da_alloc: writes a file's data out, but only if some of it has no blocks yet. Returns what waits for the
   * journal.
   */
  #flush(file: Inode): FileChange[] {
    const changes = this.#undoLog.unsynced(file);
    return changes.some(({ needsSpace }) => needsSpace) ? this.#submit(file, changes) : [];
  }

  /** Sends changes to the drive. Returns those that also wait for the journal. */
  #submit(file: Inode, changes: readonly FileChange[]): FileChange[] {
    // A later truncation or hole may have taken a change's blocks away.
    const inPlace = changes.filter(({ isInPlace, at, length }) => isInPlace && file.blocks.areDurable(at, at + length));
    this.#undoLog.markDurable(file, inPlace);
    return changes.filter(({ isDurable }) => !isDurable);
  }

  #addToJournal(
    kind: JournalRecord['kind'],
    inode: Inode,
    entries: readonly DirectoryEntry[],
    dataChanges: FileChange[] = [],
  ): void {
    const replaced = entries.map((entry) => this.#setEntry(entry));
    const lastChange = this.#undoLog.lastNumber;
    const syncs = countSyncs(inode, replaced);
    const onUndo = kind === 'data' ? undefined : this.onMetadataUndo;
    this.#journal.push({ atMs: this.#nowMs(), kind, inode, replaced, dataChanges, lastChange, syncs, onUndo });
    this.touch(inode);
    this.#limitMemory();
  }

  /** The next sync writes these pages whole, even if an earlier one has failed to. */
  #markDirty(file: Inode, at: number, end: number): void {
    const pages = this.#failedPages.get(file);
    if (pages !== undefined) for (const page of listPages([at, end])) pages.delete(page);
  }

  #hasDataInJournal(file: Inode): boolean {
    return this.#journal.some(
      ({ inode, dataChanges }) => inode === file && dataChanges.some(({ isDurable }) => !isDurable),
    );
  }

  #limitMemory(): void {
    if (this.undoBytes > this.#undoBytesMax) this.syncAll();
  }

  /** Returns the entry as it was. */
  #setEntry({ directory, name, inode }: DirectoryEntry): DirectoryEntry {
    const before = directory.entries.get(name);
    if (before !== undefined && --before.links === 0) this.#unlinked.add(before);
    if (inode === undefined) directory.entries.delete(name);
    else {
      directory.entries.set(name, inode);
      inode.links++;
      this.#unlinked.delete(inode);
    }
    directory.modifiedAtMs = this.#nowMs();
    return { directory, name, inode: before };
  }

  #commitAll(): void {
    this.#commit(this.#journal.length);
    this.#uncommitted = new WeakMap();
  }

  /** Makes the oldest `count` records of the journal durable. */
  #commit(count: number): void {
    const changesByFile = new Map<Inode, FileChange[][]>();
    for (const { inode, dataChanges } of this.#journal.splice(0, count))
      changesByFile.get(inode)?.push(dataChanges) ?? changesByFile.set(inode, [dataChanges]);
    for (const [file, changes] of changesByFile) this.#undoLog.markDurable(file, changes.flat());
  }
}

/**
 * A write becomes durable only as a whole. So one that reaches into further pages takes their earlier writes along,
 * since a page never has a write without those before it. That can hide a loss but never invent one.
 */
function selectChangesInPages(changes: readonly FileChange[], range: FileRange): FileChange[] {
  const pages = new RangeSet();
  const addPages = (at: number, end: number): void =>
    pages.set(at - (at % BLOCK_BYTES), Math.ceil(end / BLOCK_BYTES) * BLOCK_BYTES, true);
  addPages(...range);
  const selected: FileChange[] = [];
  for (const change of changes.toReversed()) {
    const { at, length } = change;
    if (length === 0 || pages.isAll(at, at + length, false)) continue;
    addPages(at, at + length);
    selected.push(change);
  }
  return selected.reverse();
}

function throwErrno(code: Errno['code']): never {
  throw new Errno(code);
}

const countSyncs = (inode: Inode, entries: readonly DirectoryEntry[]): number =>
  entries.reduce((sum, { directory }) => sum + directory.syncs, inode.syncs);

function toUndoneChanges({ kind, inode, replaced, syncs }: JournalRecord, paths: Map<Inode, string>): UndoneChange[] {
  const [path = paths.get(inode), to] = replaced.map(({ directory, name }) =>
    paths.get(directory) === '' ? name : `${paths.get(directory) ?? '?'}/${name}`,
  );
  if (kind === 'data' || path === undefined) return [];
  if (to === undefined) return [{ kind, path }];
  const onlyFileSynced = inode.syncedAtMs !== null && countSyncs(inode, replaced) === syncs;
  return [{ kind, path, to, ...(onlyFileSynced && { onlyFileSynced }) }];
}
