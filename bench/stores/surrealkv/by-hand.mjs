// Leaves an incomplete record at the end of SurrealKV's log, as a crash during a commit does.
// A second process then commits a record and is killed, and a third reads the table.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { createNodeEngines } from '@surrealdb/node';
import { Surreal } from 'surrealdb';

const [node, script, directory, query] = process.argv;

if (directory === undefined) {
  for (const missingBytes of [0, 1000]) {
    const folder = mkdtempSync(`${tmpdir()}/surrealkv-`);
    const run = (text) => spawnSync(node, [script, folder, text], { stdio: 'inherit' });
    console.log(`The log lacks its last ${missingBytes} bytes:`);
    run('CREATE kv:before');
    run("CREATE other:torn SET v = string::repeat('x', 5000) RETURN NONE");
    const log = `${folder}/wal/${'0'.repeat(20)}.wal`;
    truncateSync(log, statSync(log).size - missingBytes);
    run('CREATE kv:after');
    run('SELECT * FROM kv');
    rmSync(folder, { recursive: true });
  }
} else {
  const db = new Surreal({ engines: createNodeEngines() });
  await db.connect(`surrealkv://${directory}?sync=every`);
  await db.use({ namespace: 'test', database: 'test' });
  console.log(`  ${query}: ${JSON.stringify(await db.query(query))}`);
  process.kill(process.pid, 'SIGKILL');
}
