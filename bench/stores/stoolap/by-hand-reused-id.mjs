// A commit fails with a write conflict, and the process is killed. A second process inserts another row and is killed, and
// a third looks for the failed transaction's row. Without that insert, it stays away. All settings are the defaults.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Database } from '@stoolap/node';

const [node, script, path, step] = process.argv;

const STEPS = {
  conflict(db) {
    db.execSync('CREATE TABLE kv (id INTEGER PRIMARY KEY, v TEXT)');
    db.execSync("INSERT INTO kv VALUES (1, 'old')");
    const [bystander, winner, loser] = [db.clone(), db.clone(), db.clone()];
    bystander.execSync('BEGIN');
    winner.execSync('BEGIN');
    loser.execSync('BEGIN TRANSACTION ISOLATION LEVEL SNAPSHOT');
    winner.execSync("UPDATE kv SET v = 'new' WHERE id = 1");
    winner.execSync('COMMIT');
    loser.execSync("UPDATE kv SET v = 'refused' WHERE id = 1");
    loser.execSync("INSERT INTO kv VALUES (2, 'refused')");
    try {
      loser.execSync('COMMIT');
    } catch (error) {
      console.log(`  the commit fails: ${error.message}`);
    }
    // This commit flushes the log's buffer, which holds the loser's rows.
    bystander.execSync("INSERT INTO kv VALUES (3, 'other')");
    bystander.execSync('COMMIT');
  },
  insert: (db) => db.execSync("INSERT INTO kv VALUES (4, 'other')"),
  read() {},
};

if (path === undefined) {
  for (const secondStep of ['read', 'insert']) {
    const folder = mkdtempSync(`${tmpdir()}/stoolap-`);
    console.log(`Between the kills, one ${secondStep}:`);
    for (const name of ['conflict', secondStep, 'read']) spawnSync(node, [script, folder, name], { stdio: 'inherit' });
    rmSync(folder, { recursive: true });
  }
} else {
  const db = Database.openSync(path);
  STEPS[step](db);
  const rows = db.querySync('SELECT id, v FROM kv ORDER BY id').map(({ id, v }) => `${id} ${v}`);
  console.log(`  after the ${step}: ${rows.join(', ')}`);
  process.kill(process.pid, 'SIGKILL');
}
