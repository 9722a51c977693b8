// Lets a device refuse the writes of one commit in MVCC mode, and then commits again. The device is a sparse ext4 image
// on a tmpfs that is full for a moment. A copy of the image then holds what a power cut would leave.
// With the argument `healthy`, the tmpfs is never full. Needs root and a loop device.
import { execSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { connect } from '@tursodatabase/database';

const folder = mkdtempSync(`${tmpdir()}/turso-`);
const shell = (command) => execSync(command, { cwd: folder, stdio: 'inherit' });

async function useImage(image, action) {
  shell(`mount -o loop ${image} mount`);
  let db;
  try {
    db = await connect(`${folder}/mount/db`);
    await action(db);
    console.log(`${image}: ${(await db.all('SELECT name FROM t')).map(({ name }) => name)}`);
  } finally {
    await db?.close();
    shell('umount --lazy mount');
  }
}

async function insert(db, name, bytes) {
  try {
    await db.run('INSERT INTO t VALUES (?, ?)', name, 'x'.repeat(bytes));
    console.log(`insert ${name}: ok`);
  } catch (error) {
    console.log(`insert ${name}: ${error.message}`);
  }
}

shell('mkdir mount device && mount -t tmpfs -o size=64M tmpfs device');
try {
  shell('mkfs.ext4 -q -b 4096 disk 32M && cp --sparse=never disk device/disk');
  // Only the free blocks become holes, so ext4 can always write its journal.
  shell('mount -o loop device/disk mount && fstrim mount; umount mount');
  await useImage('device/disk', async (db) => {
    await db.exec('PRAGMA journal_mode = mvcc; PRAGMA synchronous = FULL; CREATE TABLE t (name, padding)');
    await insert(db, 'before', 1);
    if (process.argv[2] !== 'healthy') shell('! cat /dev/zero > device/filler 2> /dev/null');
    await insert(db, 'during', 10_000);
    shell('rm -f device/filler');
    await insert(db, 'after', 1);
    shell('cp device/disk cut');
  });
  await useImage('cut', () => {});
} finally {
  shell('umount --lazy device');
  rmSync(folder, { recursive: true });
}
