// Kills DuckDB just before a checkpoint first syncs the database file. It then builds the files that a power cut could
// leave at that moment: with none, one or all of the unsynced pages. All settings are the defaults. Needs strace.
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { DuckDBInstance } from '@duckdb/node-api';

const PAGE_BYTES = 4096;
const [node, script, childPath] = process.argv;

async function query(path, sql) {
  const db = await DuckDBInstance.create(path);
  const connection = await db.connect();
  try {
    return (await connection.runAndReadAll(sql)).getRows();
  } finally {
    connection.closeSync();
    db.closeSync();
  }
}

if (childPath === undefined) {
  const folder = mkdtempSync(`${tmpdir()}/duckdb-`);
  const path = `${folder}/db`;
  await query(path, 'CREATE TABLE t (v INTEGER); INSERT INTO t VALUES (1)');
  const synced = readFileSync(path);
  const killAtSync = [
    '-fqqs0',
    `-P${path}`,
    '--trace=pwrite64,fdatasync',
    '--signal=none',
    '--inject=fdatasync:signal=KILL',
  ];
  spawnSync('strace', [...killAtSync, node, script, path], { stdio: 'inherit' });
  const written = readFileSync(path);

  const firstChange = synced.findIndex((byte, offset) => byte !== written[offset]);
  const pageEnd = firstChange - (firstChange % PAGE_BYTES) + PAGE_BYTES;
  const torn = Buffer.concat([written.subarray(0, pageEnd), synced.subarray(pageEnd)]);
  const show = async (name, file) =>
    console.log(`${name}:`, await query(file, 'SELECT v FROM t').catch((error) => error.message));
  for (const [name, bytes] of Object.entries({ 'no page': synced, 'all pages': written, 'one page': torn })) {
    writeFileSync(`${folder}/${name}`, bytes);
    copyFileSync(`${path}.wal`, `${folder}/${name}.wal`);
    await show(name, `${folder}/${name}`);
  }
  writeFileSync(`${folder}/alone`, torn);
  await show('one page, without the log', `${folder}/alone`);
  rmSync(folder, { recursive: true });
} else {
  await query(childPath, 'INSERT INTO t VALUES (2); CHECKPOINT');
}
