// Shows that Zvec does not sync its log, and what a kill between two writes to that log does. Needs strace.
// Each process prints the documents that it finds, inserts one, and is killed. Only the first closes the collection.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { ZVecCollectionSchema, ZVecCreateAndOpen, ZVecDataType, ZVecOpen } from '@zvec/zvec';

const [node, script, path, id] = process.argv;
const IDS = ['a', 'b', 'c', 'd'];

/** Runs a process for each id. That of b runs under strace, which watches the log. */
function runCase(title, ...flags) {
  const folder = mkdtempSync(`${tmpdir()}/zvec-`);
  console.log(title);
  for (const next of IDS) {
    const strace = next === 'b' ? ['strace', `-P${folder}/db/0/2.wal`, ...flags] : [];
    spawnSync('env', [...strace, node, script, `${folder}/db`, next], { stdio: 'inherit' });
  }
  rmSync(folder, { recursive: true });
}

if (path === undefined) {
  runCase('The calls on the log for b:', '-fqq', '--signal=none', '--trace=openat,write,fsync,fdatasync');
  runCase('A kill within the record of b:', '-o/dev/null', '--inject=write:signal=KILL:when=4');
  runCase('A kill before the header of the log:', '-o/dev/null', '--inject=write:signal=KILL:when=1');
} else {
  const vectors = { name: 'embedding', dataType: ZVecDataType.VECTOR_FP32, dimension: 2 };
  const schema = new ZVecCollectionSchema({ name: 'example', vectors });
  const collection = existsSync(path) ? ZVecOpen(path) : ZVecCreateAndOpen(path, schema);
  console.log('  found', Object.keys(collection.fetchSync(IDS)).sort());
  console.log('  inserted', id, collection.insertSync({ id, vectors: { embedding: [1, 0] } }).ok);
  if (id === 'a') collection.closeSync();
  process.kill(process.pid, 'SIGKILL');
}
