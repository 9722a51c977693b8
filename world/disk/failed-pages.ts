/**
 * The pages whose sync has failed. Linux marks them clean, so programs still read the new data, but no later sync
 * writes it. Only another write to the same page does.
 *
 * Their writes stay in the undo log like any others, and so come to count as durable. A power cut then takes them back.
 */

import { BLOCK_BYTES } from './blocks.ts';
import type { FileContents, Inode } from './inode.ts';
import type { FileChange, FileRange } from './undo-log.ts';

/** For each page of a file, by its offset: the writes that it has failed to store, oldest first. */
export type FailedPages = Map<number, FileChange[]>;

export function* listPages([start, end]: FileRange): Generator<number> {
  for (let page = start - (start % BLOCK_BYTES); page < end; page += BLOCK_BYTES) yield page;
}

/** Adds the pages of these writes that overlap the synced range. */
export function addFailedPages(pages: FailedPages, writes: readonly FileChange[], [start, end]: FileRange): void {
  for (const write of writes)
    for (const page of listPages([write.at, write.at + write.length])) {
      if (page >= end || page + BLOCK_BYTES <= start) continue;
      const failed = pages.getOrInsert(page, []);
      if (write.number > (failed.at(-1)?.number ?? 0)) failed.push(write);
    }
}

/** Gives the pages their earlier bytes, and returns how many were lost. Call it after the undo log's rollback. */
export function undoFailedPages(pages: FailedPages, file: Inode, contents: FileContents): number {
  let lostBytes = 0;
  for (const [page, writes] of [...pages].sort(([a], [b]) => b - a)) {
    // The rollback has decided on the others.
    if (!writes.every(({ isDurable }) => isDurable)) continue;
    for (const { at, length, replaced, onUndo } of writes.toReversed()) {
      const start = Math.max(at, page);
      const end = Math.min(at + length, page + BLOCK_BYTES, file.size);
      if (start >= end) continue;
      // An append has replaced nothing, and leaves zeros.
      contents.write(file.id, start, Buffer.concat([replaced.subarray(start - at)], end - start));
      onUndo?.(start, end);
      lostBytes += end - start;
    }
  }
  return lostBytes;
}
