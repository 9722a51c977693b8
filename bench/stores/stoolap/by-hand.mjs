// Kills Stoolap just before a checkpoint syncs its manifest, and then reads the table. Needs strace.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Database } from '@stoolap/node';

const [node, script, step, directory] = process.argv;

if (step === undefined) {
  for (const isKilled of [false, true]) {
    const folder = mkdtempSync(`${tmpdir()}/stoolap-`);
    const run = (...command) => spawnSync('env', [...command, folder], { stdio: 'inherit' });
    const kill = [
      'strace',
      '-fo/dev/null',
      `-P${folder}/volumes/kv/manifest.manifest.tmp`,
      '--inject=fsync:signal=KILL',
    ];
    console.log(isKilled ? 'Killed within the checkpoint:' : 'Killed after the checkpoint:');
    run(node, script, 'create');
    run(...(isKilled ? kill : []), node, script, 'update');
    run(node, script, 'read');
    rmSync(folder, { recursive: true });
  }
} else {
  const db = Database.openSync(`${directory}?sync_mode=full`);
  if (step === 'create') {
    db.execSync('CREATE TABLE kv (id INTEGER PRIMARY KEY, v TEXT)');
    db.execSync("INSERT INTO kv VALUES (1, 'old'), (2, 'other')");
  }
  if (step === 'update') db.execSync("UPDATE kv SET v = 'new' WHERE id = 1");
  if (step === 'read') console.log(db.querySync('SELECT * FROM kv ORDER BY id'));
  db.execSync('PRAGMA checkpoint');
  process.kill(process.pid, 'SIGKILL');
}
