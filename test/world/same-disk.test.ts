/** What a node finds on its disk after a restart does not depend on the world. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Disk } from '../../world/host.ts';
import { NodeDisk } from '../../world/processes/hosted/node-disk.ts';
import { SimulatedFiles } from '../../world/simulator/disk.ts';

function realDisk(): Disk {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-disk-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return new NodeDisk(directory, { disk: 'healthy' }, (error) => expect.unreachable(error.message));
}

function simulatedDisk(): Disk {
  const files = new SimulatedFiles();
  const later = (done: () => void) =>
    setImmediate(() => {
      files.complete();
      done();
    });
  return Object.assign(files, {
    sync(name: string, done: () => void) {
      files.beginSync(name);
      later(done);
    },
    replace(name: string, bytes: Uint8Array, done: () => void) {
      files.beginReplace(name, bytes);
      later(done);
    },
  });
}

const syncFile = (disk: Disk, name: string) => new Promise<void>((done) => disk.sync(name, done));
const contentOf = (disk: Disk) =>
  Object.fromEntries(disk.list().map((name) => [name, Buffer.from(disk.read(name) ?? []).toString()]));

describe.each([
  ['on processes', realDisk],
  ['in the simulator', simulatedDisk],
])('%s', (_, open) => {
  it('truncating, syncing or removing a missing file does nothing', async () => {
    const disk = open();
    disk.truncate('a', 0);
    disk.remove('b');
    await syncFile(disk, 'c');
    expect(disk.list()).toEqual([]);
    expect(disk.read('a')).toBe(null);
  });

  it('truncating shortens a file, and never lengthens it', async () => {
    const disk = open();
    disk.append('a', Buffer.from('one two'));
    await syncFile(disk, 'a');
    disk.truncate('a', 3);
    disk.truncate('a', 100);
    expect(contentOf(disk)).toEqual({ a: 'one' });
  });

  it('a node may reuse a Buffer that it wrote or read', async () => {
    const disk = open();
    const buffer = Buffer.from('kept');
    disk.append('a', buffer);
    disk.replace('b', buffer, () => {});
    buffer.fill('x');
    await syncFile(disk, 'a');
    disk.read('b')?.fill(0);
    expect(contentOf(disk)).toEqual({ a: 'kept', b: 'kept' });
  });
});
