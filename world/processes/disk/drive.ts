/**
 * Injects disk faults into a node's FUSE mount. The FUSE server calls it for each write and sync; it fails or delays
 * the call according to the current fault, and counts the calls as evidence.
 */

import { Errno, type Inode } from '../../disk/inode.ts';
import type { DiskCounts, FileSystemFault } from '../../world.ts';

export class Drive {
  readonly counts = { writes: 0, syncs: 0, slowed: 0, refused: 0 } satisfies DiskCounts;
  #fault: FileSystemFault = { kind: 'none' };
  #stalledUntilMs = 0;
  readonly #pendingSyncs = new Map<() => void, NodeJS.Timeout | undefined>();
  /** The files whose mmap pages could not be written back under the current fault. */
  readonly #unwritten = new Set<Inode>();

  get isFull(): boolean {
    return this.#fault.kind === 'full';
  }

  setFault(fault: FileSystemFault): void {
    const endsStall = this.#fault.kind === 'stalled' && fault.kind !== 'stalled';
    this.#fault = fault;
    if (endsStall) this.release();
    if (fault.kind !== 'write-error') this.#unwritten.clear();
  }

  /** Holds back all syncs for this long, in addition to any fault. */
  stall(ms: number): void {
    this.#stalledUntilMs = performance.now() + ms;
  }

  /** Finishes the syncs that are waiting. */
  release(): void {
    for (const finish of this.#pendingSyncs.keys()) finish();
  }

  /** Throws Errno if the write must fail. */
  write(needsSpace: boolean): void {
    if (this.#fault.kind === 'write-error') throw this.#countError('EIO');
    if (needsSpace && this.isFull) throw this.#countError('ENOSPC');
    this.counts.writes++;
  }

  /**
   * Takes pages that a program changed through mmap. It never throws, because FUSE may drop a refused page, where ext4
   * keeps it in memory for the next process. As there, only a sync of the file reports the failure.
   */
  writeBack(file: Inode): void {
    if (this.#fault.kind === 'write-error') {
      this.#unwritten.add(file);
      this.counts.refused++;
    } else this.counts.writes++;
  }

  /** Null stands for all files. */
  sync(file: Inode | null, done: (error: Errno | null) => void): void {
    const finish = (): void => {
      clearTimeout(this.#pendingSyncs.get(finish));
      this.#pendingSyncs.delete(finish);
      this.counts.syncs++;
      const hasUnwritten = file === null ? this.#unwritten.size > 0 : this.#unwritten.has(file);
      done(this.#fault.kind === 'sync-error' || hasUnwritten ? this.#countError('EIO') : null);
    };
    const slowMs = this.#fault.kind === 'slow' ? this.#fault.delayMs : 0;
    const isStalled = this.#fault.kind === 'stalled';
    if (slowMs > 0 || isStalled) this.counts.slowed++;
    const delayMs = Math.max(slowMs, this.#stalledUntilMs - performance.now());
    if (isStalled) this.#pendingSyncs.set(finish, undefined);
    else if (delayMs > 0) this.#pendingSyncs.set(finish, setTimeout(finish, delayMs));
    else finish();
  }

  #countError(code: Errno['code']): Errno {
    this.counts.refused++;
    return new Errno(code);
  }
}
