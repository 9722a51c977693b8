// Kills Turso in MVCC mode just before a checkpoint truncates the WAL, and opens the database again. Needs strace.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { connect } from '@tursodatabase/database';

const [node, script, path, sql] = process.argv;

if (path === undefined) {
  const folder = mkdtempSync(`${tmpdir()}/turso-`);
  const run = (text, ...prefix) =>
    spawnSync('env', [...prefix, node, script, `${folder}/db`, text], { stdio: 'inherit' });
  run('PRAGMA journal_mode = mvcc; PRAGMA synchronous = FULL; CREATE TABLE t (v); INSERT INTO t VALUES (1)');
  run(
    'PRAGMA wal_checkpoint(TRUNCATE)',
    'strace',
    '-fyqq',
    `-P${folder}/db.db-log`,
    '--trace=ftruncate,fsync',
    '--inject=fsync:signal=KILL',
  );
  run('SELECT 1');
  rmSync(folder, { recursive: true });
} else {
  const db = await connect(path);
  await db.exec(sql);
  console.log(await db.all('SELECT * FROM t'));
  process.kill(process.pid, 'SIGKILL');
}
