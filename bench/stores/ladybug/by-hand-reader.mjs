// Kills LadybugDB during checkpoints while a read-only transaction is open, and opens the database again. Each case also
// runs without that reader. All settings are the defaults. Needs strace.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Connection, Database } from '@ladybugdb/core';

const [node, script, path, ...queries] = process.argv;
const CREATE = 'CREATE NODE TABLE kv (k STRING PRIMARY KEY)';
const BEGIN_READER = 'BEGIN TRANSACTION READ ONLY';
const READ = 'MATCH (n:kv) RETURN n.k AS k ORDER BY k';
const insert = (key) => `CREATE (:kv {k: '${key}'})`;

const atMarker = (file) => [`-P${file}.pinned.tmp`, '--inject=openat:signal=KILL'];
const atSecondShadowSync = (file) => [`-P${file}.shadow`, '--inject=fdatasync:signal=KILL:when=2'];
const twoCheckpoints = ['CHECKPOINT', insert('b'), 'CHECKPOINT'];
const CASES = {
  marker: { killAt: atMarker, before: [CREATE, insert('a')], during: ['CHECKPOINT'] },
  'new table': { killAt: atSecondShadowSync, before: [CREATE, insert('a')], during: twoCheckpoints },
  'old table': { killAt: atSecondShadowSync, before: [CREATE, insert('a'), 'CHECKPOINT'], during: twoCheckpoints },
};

if (path === undefined) {
  for (const [name, { killAt, before, during }] of Object.entries(CASES)) {
    for (const reader of [[], [BEGIN_READER]]) {
      const folder = mkdtempSync(`${tmpdir()}/ladybug-`);
      const file = `${folder}/db`;
      const run = (texts, ...prefix) =>
        spawnSync('env', [...prefix, node, script, file, ...texts], { stdio: 'inherit' });
      console.log(`${name}, ${reader.length === 0 ? 'without' : 'with'} a reader:`);
      run(before);
      run([...reader, ...during], 'strace', '-fo/dev/null', ...killAt(file));
      run([READ]);
      rmSync(folder, { recursive: true });
    }
  }
} else {
  const db = new Database(path);
  try {
    const [reader, writer] = [new Connection(db), new Connection(db)];
    for (const query of queries) {
      const rows = (query === BEGIN_READER ? reader : writer).querySync(query).getAllSync();
      console.log(query === READ ? `  rows: ${rows.map(({ k }) => k)}` : `  ok: ${query}`);
    }
  } catch (error) {
    console.log(`  error: ${error.message}`);
  }
  process.kill(process.pid, 'SIGKILL');
}
