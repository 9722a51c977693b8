/**
 * The disk model's undo log for file contents. A write or truncation applies at once, and the log keeps the bytes that
 * it replaced until it is durable, so that a simulated power cut can roll it back.
 */

import { below, draws } from '../../seed/draw.ts';
import type { FileContents, Inode } from './inode.ts';

const SECTOR_BYTES = 512;
/** A generous estimate of the memory of one record, without its data. */
export const RECORD_BYTES = 400;
const NO_BYTES = new Uint8Array(0);

/**
 * Draws how many of `count` unsynced items (changes, sectors or journal records) had reached the drive before a power
 * cut.
 */
export type SurvivorDraw = (count: number) => number;

/** Without a seed, nothing that is unsynced survives. */
export function createSurvivorDraw(tearSeed: number | null): SurvivorDraw {
  const draw = draws(tearSeed ?? 0, 'disk.tear');
  let drawn = 0;
  return (count) => (tearSeed === null ? 0 : below(draw(drawn++), count + 1));
}

/** Is told which range of a file a power cut has taken from one write. */
export type UndoListener = (start: number, end: number) => void;

/** A write, or with length 0 a change of size. */
export interface FileChange {
  readonly atMs: number;
  /** The offset of a write, or the new size. */
  readonly at: number;
  readonly length: number;
  readonly replaced: Uint8Array;
  readonly sizeBefore: number;
  /** It replaces durable bytes, so it can reach the drive without a commit of the journal. */
  readonly isInPlace: boolean;
  /** No blocks are allocated for it yet (delayed allocation). */
  needsSpace: boolean;
  /** A durable change stays in the log while an earlier one is not durable. */
  isDurable: boolean;
  onUndo?: UndoListener | undefined;
}

export class UndoLog {
  readonly #contents: FileContents;
  readonly #nowMs: () => number;
  readonly #changes = new Map<Inode, FileChange[]>();
  #bytes = 0;

  constructor(contents: FileContents, nowMs: () => number) {
    this.#contents = contents;
    this.#nowMs = nowMs;
  }

  /** The memory in use. */
  get bytes(): number {
    return this.#bytes;
  }

  get files(): Inode[] {
    return [...this.#changes.keys()];
  }

  unsynced(file: Inode): FileChange[] {
    return this.#changes.get(file)?.filter(({ isDurable }) => !isDurable) ?? [];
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

  /**
   * Rolls a file's changes back to a surviving prefix, then reapplies those that were durable. Returns the number of
   * written bytes that were lost.
   */
  undo(file: Inode, drawSurvivors: SurvivorDraw): number {
    const log = this.#changes.get(file) ?? [];
    const [torn, ...later] = log.slice(drawSurvivors(log.length));
    const undone = torn === undefined ? [] : [tearWrite(torn, drawSurvivors), ...later];
    const durable: (FileChange & { readonly bytes: Uint8Array })[] = [];
    for (const change of undone.reverse()) {
      if (change.isDurable) durable.push({ ...change, bytes: this.read(file, change.at, change.length) });
      else change.onUndo?.(change.at, change.at + change.length);
      if (file.size !== change.sizeBefore) this.#resize(file, change.sizeBefore);
      if (change.replaced.length > 0) this.#contents.write(file.id, change.at, change.replaced);
    }
    for (const { at, length, isInPlace, bytes } of durable.reverse())
      if (length === 0) this.#resize(file, at);
      else if (!isInPlace) this.#writeContents(file, at, bytes);
      else if (at < file.size) this.#writeContents(file, at, bytes.subarray(0, file.size - at));
    this.#changes.delete(file);
    for (const { replaced } of log) this.#bytes -= RECORD_BYTES + replaced.length;
    return undone.reduce((sum, { length, isDurable }) => sum + (isDurable ? 0 : length), 0);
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
    const isInPlace = length > 0 && end <= file.size && file.blocks.areDurable(at, end);
    const needsSpace = length > 0 && file.blocks.needSpace(at, end);
    const atMs = this.#nowMs();
    const change = { atMs, at, length, replaced, sizeBefore: file.size, isInPlace, needsSpace, isDurable: false };
    const log = this.#changes.get(file) ?? [];
    log.push(change);
    this.#changes.set(file, log);
    this.#bytes += RECORD_BYTES + replaced.length;
    file.modifiedAtMs = atMs;
    return change;
  }
}

/** Tears a write at a sector boundary, and returns the part that did not reach the drive. */
function tearWrite(change: FileChange, drawSurvivors: SurvivorDraw): FileChange {
  const firstSector = Math.floor(change.at / SECTOR_BYTES);
  const boundaries = Math.floor((change.at + change.length - 1) / SECTOR_BYTES) - firstSector;
  const sectors = boundaries > 0 ? drawSurvivors(boundaries) : 0;
  if (sectors === 0) return change;
  const at = (firstSector + sectors) * SECTOR_BYTES;
  const kept = at - change.at;
  const sizeBefore = Math.max(change.sizeBefore, at);
  return { ...change, at, length: change.length - kept, replaced: change.replaced.subarray(kept), sizeBefore };
}
