/**
 * A disk that knows what was synced, and can undo the rest in a power cut. The model does no I/O and reads no clock of
 * its own.
 *
 * The rules are those of ext4 rather than the weaker ones of POSIX, under which stores that are safe in practice lose
 * everything. bench/ext4 compares them with the real one.
 * - Changes of metadata wait in one journal, in order. A sync commits all of it, unless the file needs nothing from it.
 * - A direct write is durable at once where it replaces durable bytes. Elsewhere it waits in the journal.
 * - A file that replaces another, by a rename or by a truncation to nothing and a close, puts its data in the journal
 *   (auto_da_alloc).
 * - Of a file's other unsynced writes a prefix survives, which may end at any sector.
 */

import { Blocks } from './blocks.ts';
import { type Contents, Errno, type Inode, is, type Ownership, pathsBelow } from './inode.ts';
import type { Loss, UndoneChange } from './loss.ts';
import { type FileChange, RECORD_BYTES, type Surviving, UndoLog } from './undo-log.ts';

/** Linux writes dirty data back after this long. */
const WRITE_BACK_MS = 30_000;
/** ext4 commits its journal after this long. */
const COMMIT_MS = 5000;
/** Beyond this, everything is written back, as under memory pressure. That can hide a loss but never invent one. */
const UNDO_BYTES_MAX = 64 * 1024 * 1024;
const ZEROS_BYTES_MAX = 1024 * 1024;
const INODES_MAX = 200_000;
const NAME_BYTES_MAX = 255;

type Entry = readonly [directory: Inode, name: string, inode: Inode | undefined];

/** An atomic, unsynced change of metadata. */
interface JournalRecord {
  readonly atMs: number;
  readonly kind: UndoneChange['kind'] | 'data';
  readonly inode: Inode;
  readonly replaced: readonly Entry[];
  /** The inode's changes that become durable with this record. */
  readonly carries: FileChange[];
  /** The calls for a sync, until then, of the inode and of the directories. */
  readonly syncs: number;
}

export class DiskModel {
  readonly root: Inode;
  readonly #contents: Contents;
  readonly #nowMs: () => number;
  readonly #undoBytesMax: number;
  readonly #inodes = new Map<number, Inode>();
  readonly #log: UndoLog;
  readonly #journal: JournalRecord[] = [];
  /** The inodes that changed since the last commit. fdatasync does not wait for their attributes, such as times. */
  #uncommitted = new WeakMap<Inode, 'attributes' | 'layout'>();
  /** Truncated to nothing, and not closed since. */
  readonly #rewritten = new WeakSet<Inode>();
  readonly #unlinked = new Set<Inode>();
  #lastId = 0;

  constructor(root: Ownership, contents: Contents, nowMs: () => number, undoBytesMax = UNDO_BYTES_MAX) {
    this.#contents = contents;
    this.#nowMs = nowMs;
    this.#undoBytesMax = undoBytesMax;
    this.#log = new UndoLog(contents, nowMs);
    this.root = this.#allocate(root);
    this.root.links = 1;
  }

  get undoBytes(): number {
    return this.#log.bytes + this.#journal.length * RECORD_BYTES;
  }

  inode(id: number): Inode {
    return this.#inodes.get(id) ?? refuse('ENOENT');
  }

  find(directory: Inode, name: string): Inode {
    return directory.entries.get(name) ?? refuse(name.length > NAME_BYTES_MAX ? 'ENAMETOOLONG' : 'ENOENT');
  }

  create(directory: Inode, name: string, ownership: Ownership): Inode {
    if (directory.entries.has(name)) refuse('EEXIST');
    return this.link(directory, name, this.#allocate(ownership));
  }

  link(directory: Inode, name: string, inode: Inode): Inode {
    if (directory.entries.has(name)) refuse('EEXIST');
    this.#record('create', inode, [[directory, name, inode]]);
    return inode;
  }

  remove(directory: Inode, name: string): void {
    const inode = this.find(directory, name);
    if (inode.entries.size > 0) refuse('ENOTEMPTY');
    this.#record('delete', inode, [[directory, name, undefined]]);
  }

  /** With `exchange`, the two names swap their inodes. */
  rename(from: Inode, name: string, to: Inode, newName: string, exchange = false): void {
    const moved = this.find(from, name);
    const replaced = to.entries.get(newName);
    if (moved === replaced) return;
    if (!exchange && replaced !== undefined && replaced.entries.size > 0) refuse('ENOTEMPTY');
    const left: Entry = [from, name, exchange ? replaced : undefined];
    const carries = replaced === undefined || exchange ? [] : this.#flush(moved);
    this.#record('rename', moved, [left, [to, newName, moved]], carries);
  }

  /** Notes a change of an inode's mode, owner or times. A power cut does not undo it. */
  touch(inode: Inode): void {
    if (!this.#uncommitted.has(inode)) this.#uncommitted.set(inode, 'attributes');
  }

  read(file: Inode, at: number, length: number): Uint8Array {
    return this.#log.read(file, at, length);
  }

  write(file: Inode, at: number, bytes: Uint8Array): void {
    this.touch(file);
    this.#log.write(file, at, bytes);
    this.#limitMemory();
  }

  /** A write with O_DIRECT, to a drive whose cache survives a power cut. */
  writeDirect(file: Inode, at: number, bytes: Uint8Array): void {
    this.touch(file);
    const end = at + bytes.length;
    const starts = [...new Set([at, file.size, ...file.blocks.boundsIn(at, end)])]
      .filter((start) => start >= at && start < end)
      .sort((a, b) => a - b);
    const parts = starts.map((start, index) =>
      this.#log.write(file, start, bytes.subarray(start - at, (starts[index + 1] ?? end) - at)),
    );
    const waiting = this.#submit(file, parts);
    if (waiting.length > 0) this.#record('data', file, [], waiting);
    this.#limitMemory();
  }

  truncate(file: Inode, size: number): void {
    const canUndo = file.size - size <= this.#undoBytesMax;
    if (size <= file.size) file.blocks.free(size, Number.POSITIVE_INFINITY);
    if (size === 0) this.#rewritten.add(file);
    this.#record('resize', file, [], [this.#log.truncate(file, size, canUndo)]);
    if (!canUndo) this.syncAll();
  }

  /** Sets space aside, without changing the file's size. */
  reserve(file: Inode, at: number, end: number): void {
    file.blocks.reserve(at, end);
    for (const change of this.#log.unsynced(file))
      if (change.at >= at && change.at + change.length <= end) change.needsSpace = false;
    this.#uncommitted.set(file, 'layout');
  }

  /** Turns a range into a hole. */
  punch(file: Inode, at: number, end: number): void {
    if (at >= file.size) return;
    const until = Math.min(end, file.size);
    for (let from = at; from < until; from += ZEROS_BYTES_MAX) {
      const zeros = new Uint8Array(Math.min(ZEROS_BYTES_MAX, until - from));
      this.#record('data', file, [], [this.#log.write(file, from, zeros)]);
    }
    file.blocks.free(at, end);
    this.#uncommitted.set(file, 'layout');
  }

  /** The last descriptor and mapping of one `open` are gone. */
  close(file: Inode): void {
    const carries = this.#rewritten.delete(file) ? this.#flush(file) : [];
    if (carries.length > 0) this.#record('data', file, [], carries);
  }

  /** fsync, or with `isDataOnly` fdatasync. */
  sync(inode: Inode, isDataOnly = false): void {
    const changes = this.#log.unsynced(inode);
    const uncommitted = this.#uncommitted.get(inode);
    const needsJournal =
      !is('file', inode) ||
      changes.some(({ isInPlace }) => !isInPlace) ||
      (isDataOnly ? uncommitted === 'layout' : uncommitted !== undefined);
    this.#log.settle(inode, changes);
    inode.syncedAtMs = this.#nowMs();
    if (needsJournal) this.#commitAll();
  }

  syncAll(): void {
    for (const file of this.#log.files) this.#log.settle(file);
    this.#commitAll();
  }

  /** Makes an inode durable as it is now, with its names or its removal, and as little else as the journal allows. */
  keep(kept: Inode): void {
    const concerns = ({ inode, replaced }: JournalRecord): boolean =>
      inode === kept || replaced.some(([, , before]) => before === kept);
    this.#log.settle(kept);
    this.#commit(this.#journal.findLastIndex(concerns) + 1);
  }

  /**
   * The kernel's background work: writes old changes back, and frees deleted files that no power cut can bring back.
   */
  tidy(): void {
    const nowMs = this.#nowMs();
    for (const file of this.#log.files) {
      const old = this.#log.unsynced(file).filter(({ atMs }) => atMs <= nowMs - WRITE_BACK_MS);
      this.#log.settle(file, old);
    }
    this.#commit(this.#journal.findLastIndex(({ atMs }) => atMs <= nowMs - COMMIT_MS) + 1);
    const restorable = new Set(this.#journal.flatMap(({ replaced }) => replaced.map(([, , inode]) => inode)));
    for (const inode of this.#unlinked) {
      if (inode.references > 0 || restorable.has(inode)) continue;
      this.#log.settle(inode);
      this.#unlinked.delete(inode);
      this.#inodes.delete(inode.id);
      if (is('file', inode)) this.#contents.free(inode.id);
    }
  }

  /** Cuts the power. */
  cut(surviving: Surviving): Loss {
    const paths = pathsBelow(this.root);
    this.#commit(surviving(this.#journal.length));
    const records = this.#journal.splice(0);
    for (const { replaced } of records.toReversed()) for (const entry of replaced) this.#setEntry(entry);
    const busiest = this.#log.files
      .map((file) => [file, this.#log.unsynced(file).length] as const)
      .sort(([, a], [, b]) => b - a);
    const files = busiest.flatMap(([file]) => {
      const path = paths.get(file);
      const bytes = this.#log.undo(file, surviving);
      const syncedAgoMs = file.syncedAtMs === null ? null : this.#nowMs() - file.syncedAtMs;
      return path === undefined || bytes === 0 ? [] : [{ path, bytes, syncedAgoMs, syncs: file.syncs }];
    });
    const allPaths = new Map([...pathsBelow(this.root), ...paths]);
    return {
      files,
      undone: records.flatMap((record) => described(record, allPaths)),
      directoryChanges: records.filter(({ replaced }) => replaced.length > 0).length,
    };
  }

  #allocate({ mode, uid, gid }: Ownership): Inode {
    if (this.#inodes.size >= INODES_MAX) throw new Error(`a node may have at most ${INODES_MAX} files`);
    const empty = { size: 0, links: 0, references: 0, syncs: 0, syncedAtMs: null, entries: new Map(), target: '' };
    const id = ++this.#lastId;
    const inode: Inode = { id, mode, uid, gid, modifiedAtMs: this.#nowMs(), blocks: new Blocks(), ...empty };
    this.#inodes.set(id, inode);
    this.#uncommitted.set(inode, 'layout');
    return inode;
  }

  /**
   * auto_da_alloc: writes a file's data out, but only if some of it has no blocks yet. Returns what waits for the
   * journal.
   */
  #flush(file: Inode): FileChange[] {
    const changes = this.#log.unsynced(file);
    return changes.some(({ needsSpace }) => needsSpace) ? this.#submit(file, changes) : [];
  }

  /** Sends changes to the drive. Returns those that also wait for the journal. */
  #submit(file: Inode, changes: readonly FileChange[]): FileChange[] {
    // A later truncation or hole may have taken a change's blocks away.
    const inPlace = changes.filter(({ isInPlace, at, length }) => isInPlace && file.blocks.areDurable(at, at + length));
    this.#log.settle(file, inPlace);
    return changes.filter(({ isDurable }) => !isDurable);
  }

  #record(kind: JournalRecord['kind'], inode: Inode, entries: readonly Entry[], carries: FileChange[] = []): void {
    const replaced = entries.map((entry) => this.#setEntry(entry));
    this.#journal.push({ atMs: this.#nowMs(), kind, inode, replaced, carries, syncs: syncsOf(inode, replaced) });
    this.touch(inode);
    this.#limitMemory();
  }

  #limitMemory(): void {
    if (this.undoBytes > this.#undoBytesMax) this.syncAll();
  }

  /** Returns the entry as it was. */
  #setEntry([directory, name, inode]: Entry): Entry {
    const before = directory.entries.get(name);
    if (before !== undefined && --before.links === 0) this.#unlinked.add(before);
    if (inode === undefined) directory.entries.delete(name);
    else {
      directory.entries.set(name, inode);
      inode.links++;
      this.#unlinked.delete(inode);
    }
    directory.modifiedAtMs = this.#nowMs();
    return [directory, name, before];
  }

  #commitAll(): void {
    this.#commit(this.#journal.length);
    this.#uncommitted = new WeakMap();
  }

  /** Makes the oldest `count` records of the journal durable. */
  #commit(count: number): void {
    const carried = new Map<Inode, FileChange[][]>();
    for (const { inode, carries } of this.#journal.splice(0, count))
      carried.get(inode)?.push(carries) ?? carried.set(inode, [carries]);
    for (const [file, changes] of carried) this.#log.settle(file, changes.flat());
  }
}

function refuse(code: Errno['code']): never {
  throw new Errno(code);
}

const syncsOf = (inode: Inode, entries: readonly Entry[]): number =>
  entries.reduce((sum, [directory]) => sum + directory.syncs, inode.syncs);

function described({ kind, inode, replaced, syncs }: JournalRecord, paths: Map<Inode, string>): UndoneChange[] {
  const [named = paths.get(inode), to] = replaced.map(([directory, name]) =>
    paths.get(directory) === '' ? name : `${paths.get(directory) ?? '?'}/${name}`,
  );
  if (kind === 'data' || named === undefined) return [];
  if (to === undefined) return [{ kind, path: named }];
  const onlyFileSynced = inode.syncedAtMs !== null && syncsOf(inode, replaced) === syncs;
  return [{ kind, path: named, to, ...(onlyFileSynced && { onlyFileSynced }) }];
}
