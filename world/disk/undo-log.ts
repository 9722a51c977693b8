/**
 * The disk model's undo log for file contents. A write or truncation applies at once, and the log keeps the bytes that
 * it replaced until it is durable, so that a simulated power cut can roll it back.
 */

import type { FileContents, Inode } from './inode.ts';
import type { LostData } from './loss.ts';

/** A generous estimate of the memory of one record, without its data. */
export const RECORD_BYTES = 400;
const NO_BYTES = new Uint8Array(0);

export type FileRange = readonly [start: number, end: number];

/** Is told which range of a file a power cut has taken from one write. */
export type UndoListener = (start: number, end: number) => void;

/** A write, or with length 0 a change of size. */
export interface FileChange {
  /** Counts the changes of all files, from 1. */
  readonly number: number;
  readonly atMs: number;
  /** The offset of a write, or the new size. */
  readonly at: number;
  readonly length: number;
  readonly replaced: Uint8Array;
  readonly sizeBefore: number;
  /** It replaces durable bytes, so it can reach the drive without a commit of the journal. */
  readonly isInPlace: boolean;
  /** A truncation, or the zeros of a punched hole. */
  isMetadata: boolean;
  /** No blocks are allocated for it yet (delayed allocation). */
  needsSpace: boolean;
  /** A durable change stays in the log while an earlier one is not durable. */
  isDurable: boolean;
  onUndo?: UndoListener | undefined;
}

export type SavedUndoLog = ReturnType<UndoLog['save']>;

export class UndoLog {
  readonly #contents: FileContents;
  readonly #nowMs: () => number;
  #changes = new Map<Inode, FileChange[]>();
  #bytes = 0;
  #lastNumber = 0;

  constructor(contents: FileContents, nowMs: () => number) {
    this.#contents = contents;
    this.#nowMs = nowMs;
  }

  save() {
    return { changes: this.#changes, bytes: this.#bytes, lastNumber: this.#lastNumber };
  }

  load({ changes, bytes, lastNumber }: SavedUndoLog): void {
    this.#changes = changes;
    this.#bytes = bytes;
    this.#lastNumber = lastNumber;
  }

  /** The memory in use. */
  get bytes(): number {
    return this.#bytes;
  }

  get lastNumber(): number {
    return this.#lastNumber;
  }

  get files(): Inode[] {
    return [...this.#changes.keys()];
  }

  unsynced(file: Inode): FileChange[] {
    return this.#changes.get(file)?.filter(({ isDurable }) => !isDurable) ?? [];
  }

  /** The file's last changes, as far back as they are unsynced writes that satisfy `isWanted`. */
  listLatestWrites(file: Inode, isWanted: (write: FileChange) => boolean): FileChange[] {
    // A resize that cuts nothing off leaves those writes as they are.
    const log = this.#changes.get(file)?.filter(({ at, length, sizeBefore }) => length > 0 || at < sizeBefore) ?? [];
    return log.slice(log.findLastIndex((change) => change.isDurable || change.isMetadata || !isWanted(change)) + 1);
  }

  read(file: Inode, at: number, length: number): Uint8Array {
    const available = Math.min(length, file.size - at);
    return available > 0 ? this.#contents.read(file.id, at, available) : NO_BYTES;
  }

  write(file: Inode, at: number, bytes: Uint8Array, onUndo?: UndoListener): FileChange {
    const end = at + bytes.length;
    const change = this.#appendChange(file, at, bytes.length, this.read(file, at, bytes.length));
    change.onUndo = onUndo;
    if (!change.isInPlace) file.blocks.markWritten(at, end);
    this.#writeContents(file, at, bytes);
    return change;
  }

  /**
   * Without `canUndo` the bytes that are cut off are not remembered, and the caller must make the change durable at
   * once.
   */
  truncate(file: Inode, size: number, canUndo: boolean): FileChange {
    // Stores cut off the unused part of a preallocated log at every start. Restoring the size brings those zeros back.
    const end = canUndo && size < file.size ? this.#contents.endOfData(file.id, size, file.size) : size;
    const change = this.#appendChange(file, size, 0, this.read(file, size, end - size));
    this.#resize(file, size);
    return change;
  }

  /** Makes these changes of a file durable. */
  markDurable(file: Inode, changes = this.unsynced(file)): void {
    for (const change of changes) {
      if (!change.isDurable && !change.isInPlace && change.length > 0)
        file.blocks.markDurable(change.at, change.at + change.length);
      change.isDurable = true;
    }
    const log = this.#changes.get(file) ?? [];
    const firstUnsynced = log.findIndex(({ isDurable }) => !isDurable);
    for (const { replaced } of log.splice(0, firstUnsynced < 0 ? log.length : firstUnsynced))
      this.#bytes -= RECORD_BYTES + replaced.length;
    if (log.length === 0) this.#changes.delete(file);
  }

  /** Rolls a file back to the first change that lost anything, and reapplies the ranges that `selectKept` returns. */
  undo(file: Inode, selectKept: (log: readonly FileChange[]) => FileRange[][]): Pick<LostData, 'bytes' | 'reordered'> {
    const log = this.#changes.get(file) ?? [];
    const fates = selectKept(log).map((kept, index) => {
      const change = log[index] as FileChange;
      return { change, kept, lost: findLostRanges(change, kept) };
    });
    const firstLoss = fates.findIndex(({ kept, lost }) => kept.length === 0 || lost.length > 0);
    const redo: { change: FileChange; at: number; bytes: Uint8Array }[] = [];
    let lostBytes = 0;
    let keepsLaterWrite = false;
    let reordered = false;
    for (const { change, kept, lost } of firstLoss < 0 ? [] : fates.slice(firstLoss).reverse()) {
      for (const [at, end] of kept) redo.push({ change, at, bytes: this.read(file, at, end - at) });
      for (const [start, end] of lost.toReversed()) {
        change.onUndo?.(start, end);
        lostBytes += end - start;
        reordered ||= keepsLaterWrite || end < change.at + change.length;
      }
      keepsLaterWrite ||= kept.length > 0 && !change.isDurable;
      if (file.size !== change.sizeBefore) this.#resize(file, change.sizeBefore);
      if (change.replaced.length > 0) this.#contents.write(file.id, change.at, change.replaced);
    }
    for (const { change, at, bytes } of redo.reverse())
      if (change.length === 0) this.#resize(file, at);
      else if (!change.isInPlace) this.#writeContents(file, at, bytes);
      else if (at < file.size) this.#writeContents(file, at, bytes.subarray(0, file.size - at));
    this.#changes.delete(file);
    for (const { replaced } of log) this.#bytes -= RECORD_BYTES + replaced.length;
    return { bytes: lostBytes, ...(reordered && { reordered }) };
  }

  #writeContents(file: Inode, at: number, bytes: Uint8Array): void {
    this.#contents.write(file.id, at, bytes);
    file.size = Math.max(file.size, at + bytes.length);
  }

  #resize(file: Inode, size: number): void {
    this.#contents.resize(file.id, size);
    file.size = size;
  }

  #appendChange(file: Inode, at: number, length: number, replaced: Uint8Array): FileChange {
    const end = at + length;
    const change: FileChange = {
      number: ++this.#lastNumber,
      atMs: this.#nowMs(),
      at,
      length,
      replaced,
      sizeBefore: file.size,
      isInPlace: length > 0 && end <= file.size && file.blocks.areDurable(at, end),
      isMetadata: length === 0,
      needsSpace: length > 0 && file.blocks.needSpace(at, end),
      isDurable: false,
    };
    this.#changes.getOrInsert(file, []).push(change);
    this.#bytes += RECORD_BYTES + replaced.length;
    file.modifiedAtMs = change.atMs;
    return change;
  }
}

/** The parts of a write that lie outside the kept ranges. */
function findLostRanges({ at, length }: FileChange, kept: readonly FileRange[]): FileRange[] {
  return [at, ...kept.map(([, end]) => end)]
    .map((start, index): FileRange => [start, kept[index]?.[0] ?? at + length])
    .filter(([start, end]) => start < end);
}
