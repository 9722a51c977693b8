import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Inode } from '../../../../world/disk/inode.ts';
import { Drive } from '../../../../world/processes/disk/drive.ts';
import { FilePool, loadFolder } from '../../../../world/processes/disk/folder.ts';

it.each([10, 131_081, 131_082, 499_999])('a power cut restores a truncated file of zeros with data at %i', (at) => {
  const home = fs.mkdtempSync(`${tmpdir()}/ordeal-folder-`);
  onTestFinished(() => fs.rmSync(home, { recursive: true }));
  const bytes = Buffer.alloc(500_000).fill(7, at, at + 1);
  fs.mkdirSync(`${home}/data`);
  fs.writeFileSync(`${home}/data/log`, bytes);
  const disk = loadFolder(`${home}/data`, new FilePool(`${home}/pool`));
  const log = disk.find(disk.root, 'log');
  disk.truncate(log, 10);
  disk.write(log, 300_000, Buffer.from('not synced'));
  disk.cutPower(null);
  expect(bytes.equals(disk.read(log, 0, log.size))).toBe(true);
});

it('a stalled drive answers a sync only when its node is killed, or the fault ends', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const drive = new Drive();
  drive.setFault({ kind: 'stalled' });
  for (const endWait of [() => drive.release(), () => drive.setFault({ kind: 'none' })]) {
    const done = vi.fn();
    drive.sync({} as Inode, done);
    // Each start of a node sets the current fault again.
    drive.setFault({ kind: 'stalled' });
    vi.runAllTimers();
    expect(done).not.toHaveBeenCalled();
    endWait();
    expect(done.mock.calls).toEqual([[null]]);
  }
  expect(drive.counts).toMatchObject({ syncs: 2, slowed: 2, refused: 0 });
});
