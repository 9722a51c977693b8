import { describe, expect, it } from 'vitest';
import { parseFault } from '../../../../history/fault-record.ts';
import type { Json } from '../../../../history/operation.ts';
import { describePowerLoss } from '../../../../reports/trial/sentence/power-loss.ts';
import { FILE_TYPE, type Inode } from '../../../../world/disk/inode.ts';
import { summarizeLoss } from '../../../../world/disk/loss.ts';
import { DiskModel } from '../../../../world/disk/model.ts';
import { staleRead } from '../../fixtures.ts';

const OWNER = { uid: 0, gid: 0 };
const violation = await staleRead();

function notesOn(lost: Json): string[] {
  const effect = [{ node: 'n1', at: 0, lost }];
  const cut = parseFault({
    index: 0,
    kind: 'power',
    targets: ['n1'],
    startedAt: 0,
    endedAt: 1,
    asked: {},
    effect,
    bit: true,
  });
  return describePowerLoss({ ...violation, faults: [cut] });
}

/** What a store does on a disk whose contents do not matter. */
function store() {
  const contents = {
    read: (_: number, __: number, length: number) => new Uint8Array(length),
    endOfData: (_: number, at: number) => at,
    write() {},
    resize() {},
    free() {},
  };
  const disk = new DiskModel({ mode: FILE_TYPE.directory, ...OWNER }, contents, () => 0);
  const { root } = disk;
  return {
    disk,
    append(name: string): Inode {
      const file = root.entries.get(name) ?? disk.create(root, name, { mode: FILE_TYPE.file, ...OWNER });
      disk.write(file, file.size, new Uint8Array(10));
      return file;
    },
    sync(inode: Inode): void {
      inode.syncs++;
      disk.sync(inode);
    },
    rename: (name: string, to: string) => disk.rename(root, name, root, to),
    notes: () => notesOn(summarizeLoss(disk.cutPower(null))),
  };
}

describe("a power cut's explanation", () => {
  it('leads with an undone rename of a synced file, and leaves out the temporary file', () => {
    const { append, sync, rename, notes } = store();
    sync(append('data.tmp'));
    rename('data.tmp', 'data');
    append('data.tmp');
    expect(notes()).toEqual([
      expect.stringMatching(/n1 lost the rename of data.tmp to data \(the file was synced, but not its directory\)\.$/),
    ]);
  });

  it('leads with lost data if the sync of the directory was under way', () => {
    const { disk, append, sync, rename, notes } = store();
    sync(append('meta.tmp'));
    rename('meta.tmp', 'meta');
    disk.root.syncs++;
    append('log');
    expect(notes()).toEqual([
      expect.stringMatching(/n1 lost 10 bytes of log \(not synced.* and the rename of meta.tmp to meta\.$/),
    ]);
  });

  it('names other undone changes, with their folders', () => {
    const { disk, append, sync, notes } = store();
    const folder = disk.create(disk.root, 'keys', { mode: FILE_TYPE.directory, ...OWNER });
    disk.create(folder, 'k1', { mode: FILE_TYPE.file, ...OWNER });
    const log = append('log');
    sync(log);
    disk.truncate(log, 5);
    disk.remove(folder, 'k1');
    disk.remove(disk.root, 'keys');
    expect(notes()[0]).toMatch(
      /n1 lost the deletion of keys\/k1, the deletion of keys and the change of size of log\.$/,
    );
  });

  it('reads a record that only counts directory changes', () => {
    expect(notesOn({ files: [], directoryChanges: 2 })).toEqual([expect.stringMatching(/n1 lost 2 directory changes/)]);
  });
});
