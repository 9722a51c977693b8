/** Decides whether and when a write or a sync succeeds, and counts them as evidence. */

import { Errno, type Inode } from '../../disk/inode.ts';
import type { DiskCounts, FileSystemFault } from '../../world.ts';

export class Drive {
  readonly counts = { writes: 0, syncs: 0, slowed: 0, refused: 0 } satisfies DiskCounts;
  #trouble: FileSystemFault = { kind: 'none' };
  #stalledUntilMs = 0;
  readonly #waiting = new Map<() => void, NodeJS.Timeout>();
  /** The files with mapped pages that the present trouble keeps from the drive. */
  readonly #unwritten = new Set<Inode>();

  get isFull(): boolean {
    return this.#trouble.kind === 'full';
  }

  setTrouble(trouble: FileSystemFault): void {
    this.#trouble = trouble;
    if (trouble.kind !== 'write-error') this.#unwritten.clear();
  }

  /** Holds back all syncs for this long, whatever other trouble there is. */
  stall(ms: number): void {
    this.#stalledUntilMs = performance.now() + ms;
  }

  /** Finishes the syncs that are waiting. */
  release(): void {
    for (const finish of this.#waiting.keys()) finish();
  }

  /** Throws Errno if the write must fail. */
  write(needsSpace: boolean): void {
    if (this.#trouble.kind === 'write-error') throw this.#refusal('EIO');
    if (needsSpace && this.isFull) throw this.#refusal('ENOSPC');
    this.counts.writes++;
  }

  /**
   * Takes pages that a program changed through mmap. It never throws, because FUSE may drop a refused page, where ext4
   * keeps it in memory for the next process. As there, only a sync of the file reports the failure.
   */
  writeBack(file: Inode): void {
    if (this.#trouble.kind === 'write-error') {
      this.#unwritten.add(file);
      this.counts.refused++;
    } else this.counts.writes++;
  }

  sync(file: Inode, done: (error: Errno | null) => void): void {
    const finish = (): void => {
      clearTimeout(this.#waiting.get(finish));
      this.#waiting.delete(finish);
      this.counts.syncs++;
      done(this.#trouble.kind === 'sync-error' || this.#unwritten.has(file) ? this.#refusal('EIO') : null);
    };
    const slowMs = this.#trouble.kind === 'slow' ? this.#trouble.delayMs : 0;
    if (slowMs > 0) this.counts.slowed++;
    const delayMs = Math.max(slowMs, this.#stalledUntilMs - performance.now());
    if (delayMs > 0) this.#waiting.set(finish, setTimeout(finish, delayMs));
    else finish();
  }

  #refusal(code: Errno['code']): Errno {
    this.counts.refused++;
    return new Errno(code);
  }
}
