// Kills LadybugDB at a checkpoint's first sync of the data file, on a real ext4 image. A copy of the image then holds
// what a power cut would leave. Needs root, a loop device and strace.
import { execSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Connection, Database } from '@ladybugdb/core';

const [node, script, path, ...queries] = process.argv;
const READ = 'MATCH (n:kv) RETURN n.k, n.v';

if (path === undefined) {
  const folder = mkdtempSync(`${tmpdir()}/ladybug-`);
  const file = `${folder}/mount/db`;
  const shell = (command) => execSync(command, { cwd: folder, stdio: 'inherit' });
  const run = (texts, ...prefix) => spawnSync('env', [...prefix, node, script, file, ...texts], { stdio: 'inherit' });
  shell('mkdir mount && mkfs.ext4 -q -b 4096 disk 64M && mount -o loop disk mount');
  run(['CREATE NODE TABLE kv (k STRING PRIMARY KEY, v STRING)', 'CHECKPOINT']);
  run(["CREATE (:kv {k: 'a', v: 'first'}), (:kv {k: 'b', v: 'second'})"]);
  shell('sync --file-system mount');
  run(['CHECKPOINT'], 'strace', '-fo/dev/null', `-P${file}`, '--inject=fsync,fdatasync:signal=KILL');
  shell('cp disk cut');
  console.log('After the kill alone:');
  run([READ]);
  shell('umount mount && mount -o loop cut mount');
  console.log('After the power cut:');
  run([READ]);
  shell('umount mount');
  rmSync(folder, { recursive: true });
} else {
  const connection = new Connection(new Database(path));
  for (const query of queries) {
    const rows = connection.querySync(query).getAllSync();
    if (query === READ) console.log(rows);
  }
  process.kill(process.pid, 'SIGKILL');
}
