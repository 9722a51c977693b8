// Shows the finding (docs/findings/zmq-raft.md) without Ordeal and without server.cjs. After `npm install`:
//   node14 by-hand.cjs
// It prints the writes and syncs of one append, and then opens the log as a power cut before that sync may leave it.
const fs = require('node:fs');
const { tmpdir } = require('node:os');

let isTracing = false;
for (const name of ['write', 'writev', 'fsync', 'fdatasync']) {
  const original = fs[name];
  fs[name] = (...args) => {
    if (isTracing) console.log(name.startsWith('write') ? `${name} at ${args[args.length - 2]}` : name);
    return original(...args);
  };
}
const raft = require('zmq-raft');

const directory = fs.mkdtempSync(`${tmpdir()}/zmq-raft-`);
const logFile = `${directory}/log/00000/00/00/00000000000001.rlog`;
const openLog = () => new raft.server.FileLog(`${directory}/log`, `${directory}/snap`).ready();
const append = (log, text) => log.appendState(raft.utils.id.genIdent('buffer'), 1, Buffer.from(text));

async function main() {
  const log = await openLog();
  await append(log, 'committed');
  const syncedSize = fs.statSync(logFile).size;
  isTracing = true;
  await append(log, 'in flight');
  isTracing = false;
  await log.close();

  // The sector with the offset has reached the disk. The appended entry and the file's new size have not.
  fs.truncateSync(logFile, syncedSize);
  console.log(`the log opens, with ${(await openLog()).lastIndex} entries`);
}

main()
  .catch((error) => console.log(`the log does not open: ${error}`))
  .finally(() => {
    fs.rmSync(directory, { recursive: true });
    process.exit();
  });
