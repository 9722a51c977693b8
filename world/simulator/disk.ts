/**
 * A node's in-memory disk, with realistic failures. A crash may lose or tear each unsynced sector, and may lose a new,
 * never-synced file entirely. Removals take effect in order and become durable with the next durable operation.
 * `replace` is atomic. This file store has no notion of time; the world decides when a sync finishes (`complete`).
 *
 * A kill loses unsynced data too, because a real node holds it in its own memory until the sync. But what survives a
 * kill has reached only the page cache: the next start reads it, and a power cut can still take it back.
 */

import { below, chance, type Draw } from '../../runtime/draw.ts';
import { copyBytes } from '../host.ts';
import type { DiskOptions } from './options.ts';

export const SECTOR_BYTES = 512;
/** Capacity of one simulated disk. */
export const DISK_BYTES_MAX = 1 << 30;

/** The keys of a crash's seeded draws for one file. Changing one changes traces. */
const DRAW_KEY = { sectorFate: 0, tornLength: 1, fileLoss: 9 };
const NEW_FILE_LOSS_PPM = 500_000;
const NO_BYTES = new Uint8Array(0);

interface File {
  /** Grows by doubling; only the first `length` bytes count. */
  bytes: Uint8Array;
  length: number;
  /** Bytes up to here survive any crash. */
  durable: number;
  /** The length that the last crash left, or null for a newer file. A kill loses neither these bytes nor the file. */
  cached: number | null;
  /** Whether the directory entry is durable. If not, a crash may lose the whole file. */
  hasDurableEntry: boolean;
}

/** A sync or replace in progress. They complete in order. */
interface PendingOperation {
  readonly name: string;
  readonly file: File | null;
  /** For a sync, the number of bytes of `file` that it covers. */
  readonly length: number;
  /** For a replace, the file's new content. */
  readonly content: Uint8Array | null;
  /** The number of removals requested before this operation. They become durable when it does. */
  readonly removals: number;
}

export type CrashKind = 'kill' | 'power-cut';

/** The effect of a crash on unsynced data. */
export interface CrashDamage {
  /** Syncs and replacements that had not been reported as done. */
  readonly operationsUnderWay: number;
  readonly unsyncedBytes: number;
  readonly keptBytes: number;
  readonly tornFiles: number;
  readonly holes: number;
}

export class SimulatedFiles {
  private files = new Map<string, File>();
  /** Files whose removal is not durable yet, in order; `removed` counts all removals ever requested. */
  private removals: { readonly name: string; readonly file: File; readonly number: number }[] = [];
  private removed = 0;
  private pending: PendingOperation[] = [];
  private total = 0;

  list(): string[] {
    return [...this.files.keys()].sort();
  }

  /** A copy of the content, or null. */
  read(name: string): Uint8Array | null {
    const file = this.files.get(name);
    return file === undefined ? null : copyBytes(file.bytes.subarray(0, file.length));
  }

  get totalBytes(): number {
    return this.total;
  }

  /** Content length and durable length of a file; zeros if there is none. */
  lengths(name: string): { readonly length: number; readonly durable: number } {
    const file = this.files.get(name);
    return { length: file?.length ?? 0, durable: file?.durable ?? 0 };
  }

  /**
   * Gives checkers a file's live bytes, which they must not keep or change. The first `durableLength(name)` bytes are
   * durable.
   */
  bytesOf(name: string): Uint8Array {
    return this.files.get(name)?.bytes ?? NO_BYTES;
  }

  durableLength(name: string): number {
    return this.files.get(name)?.durable ?? 0;
  }

  truncate(name: string, length: number): void {
    const file = this.files.get(name);
    if (file === undefined || file.length <= length) return;
    this.total -= file.length - length;
    file.length = length;
    if (file.cached !== null) file.cached = Math.min(file.cached, length);
    file.durable = Math.min(lengthSafeFrom('kill', file), length);
  }

  /** Makes durable what the last crash has left. */
  syncPageCache(): void {
    for (const file of this.files.values()) {
      if (file.cached === null) continue;
      file.durable = lengthSafeFrom('kill', file);
      file.hasDurableEntry = true;
    }
  }

  append(name: string, bytes: Uint8Array): void {
    let file = this.files.get(name);
    if (file === undefined) {
      file = {
        bytes: new Uint8Array(Math.max(1024, bytes.length * 2)),
        length: 0,
        durable: 0,
        cached: null,
        hasDurableEntry: false,
      };
      this.files.set(name, file);
    }
    const length = file.length + bytes.length;
    if (length > file.bytes.length) {
      const larger = new Uint8Array(Math.max(length, file.bytes.length * 2));
      larger.set(file.length === file.bytes.length ? file.bytes : file.bytes.subarray(0, file.length));
      file.bytes = larger;
    }
    file.bytes.set(bytes, file.length);
    file.length = length;
    this.total += bytes.length;
  }

  /** Begins a sync of all that the file holds now. */
  beginSync(name: string): void {
    const file = this.files.get(name) ?? null;
    this.pending.push({ name, file, length: file?.length ?? 0, content: null, removals: this.removed });
  }

  beginReplace(name: string, content: Uint8Array): void {
    this.pending.push({ name, file: null, length: 0, content: copyBytes(content), removals: this.removed });
  }

  remove(name: string): void {
    const file = this.files.get(name);
    if (file === undefined) return;
    this.files.delete(name);
    this.total -= file.length;
    this.removals.push({ name, file, number: ++this.removed });
  }

  /** Completes the oldest pending operation, making its data durable. Returns the file's name. */
  complete(): string {
    const operation = this.pending.shift();
    if (operation === undefined) throw new Error('no disk operation is under way');
    this.makeDurable(operation);
    return operation.name;
  }

  /**
   * Simulates a crash: `draw` decides which pending operations completed, whether unsynced sectors are kept, torn or
   * lost, and which recent removals are undone. After a power cut, everything that remains is durable.
   */
  crash(kind: CrashKind, options: DiskOptions, draw: Draw): CrashDamage {
    // A draw's first key is a file's number, from 1, or 0 for a decision about the whole disk.
    let drawIndex = 0;
    // The disk works in order, so a prefix of the pending operations may have completed without being reported.
    const operationsUnderWay = this.pending.length;
    const completedCount = below(draw(0, drawIndex++), operationsUnderWay + 1);
    for (const operation of this.pending.slice(0, completedCount)) this.makeDurable(operation);
    this.pending = [];
    // The first few removals may already be durable. Undo the rest, unless the file name has been reused.
    const removalsKept = below(draw(0, drawIndex++), this.removals.length + 1);
    for (const { name, file } of this.removals.slice(removalsKept)) {
      const newer = this.files.get(name);
      if (newer !== undefined && newer.durable > 0) continue;
      if (newer !== undefined) this.total -= newer.length;
      this.files.set(name, file);
      this.total += file.length;
    }
    this.removals = [];
    let unsyncedBytes = 0;
    let keptBytes = 0;
    let tornFiles = 0;
    let holes = 0;
    let fileNumber = 0;
    for (const [name, file] of [...this.files].sort(([a], [b]) => (a < b ? -1 : 1))) {
      fileNumber++;
      const isEntrySafe = file.hasDurableEntry || (kind === 'kill' && file.cached !== null);
      if (!isEntrySafe && chance(draw(fileNumber, 0, DRAW_KEY.fileLoss), NEW_FILE_LOSS_PPM)) {
        this.files.delete(name);
        this.total -= file.length;
        unsyncedBytes += file.length;
        continue;
      }
      const safeLength = lengthSafeFrom(kind, file);
      const unsynced = file.length - safeLength;
      const kept = damageUnsyncedSectors(file, safeLength, options, (sector, decision) =>
        draw(fileNumber, sector, decision),
      );
      unsyncedBytes += unsynced;
      keptBytes += kept.bytes;
      holes += kept.holes;
      if (kept.bytes > 0 && kept.bytes < unsynced) tornFiles++;
      this.total -= unsynced - (file.length - safeLength);
      file.cached = file.length;
    }
    if (kind === 'power-cut') this.syncPageCache();
    return { operationsUnderWay, unsyncedBytes, keptBytes, tornFiles, holes };
  }

  /** Flips one bit of a file. Returns false if it is empty or absent. */
  flipBit(name: string, bit: number): boolean {
    const file = this.files.get(name);
    if (file === undefined || file.length === 0) return false;
    const offset = Math.floor(bit / 8) % file.length;
    file.bytes[offset] = (file.bytes[offset] as number) ^ (1 << (bit & 7));
    return true;
  }

  wipe(): void {
    this.files = new Map();
    this.removals = [];
    this.pending = [];
    this.total = 0;
  }

  private makeDurable(operation: PendingOperation): void {
    const { name, file, content } = operation;
    if (content !== null) {
      const old = this.files.get(name);
      this.total += content.length - (old?.length ?? 0);
      const { length } = content;
      this.files.set(name, { bytes: content, length, durable: length, cached: null, hasDurableEntry: true });
    } else if (file !== null) {
      file.durable = Math.max(file.durable, Math.min(operation.length, file.length));
      file.hasDurableEntry = true;
    }
    while (this.removals.length > 0 && (this.removals[0]?.number ?? 0) <= operation.removals) this.removals.shift();
  }
}

function lengthSafeFrom(kind: CrashKind, { durable, cached }: File): number {
  return kind === 'kill' ? Math.max(durable, cached ?? 0) : durable;
}

/**
 * Keeps, tears or drops each unsynced sector of a file (counted from the file's start), and shortens the file
 * accordingly.
 */
function damageUnsyncedSectors(
  file: File,
  safeLength: number,
  options: DiskOptions,
  draw: (sector: number, decision: number) => number,
): { readonly bytes: number; readonly holes: number } {
  let bytes = 0;
  let holes = 0;
  let end = safeLength;
  for (let offset = safeLength; offset < file.length;) {
    const sector = Math.floor(offset / SECTOR_BYTES);
    const sectorEnd = Math.min(file.length, (sector + 1) * SECTOR_BYTES);
    const fate = below(draw(sector, DRAW_KEY.sectorFate), 1_000_000);
    let keptTo = offset;
    if (fate < options.keptSectorPpm) keptTo = sectorEnd;
    else if (fate < options.keptSectorPpm + options.tornSectorPpm)
      keptTo = offset + below(draw(sector, DRAW_KEY.tornLength), sectorEnd - offset);
    if (keptTo > offset) {
      // Gaps before surviving bytes read as zeros.
      if (end < offset) holes++;
      bytes += keptTo - offset;
      end = keptTo;
    }
    file.bytes.fill(0, keptTo, sectorEnd);
    offset = sectorEnd;
  }
  file.length = end;
  return { bytes, holes };
}
