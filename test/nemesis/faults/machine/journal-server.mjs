// A one-node store of logs in one file. Usage: node journal-server.mjs PORT never|always VERSION. Version 2 ignores the
// file of version 1.
import fs from 'node:fs';
import http from 'node:http';

const [port, sync, version] = process.argv.slice(2);
const journal = fs.openSync(version === '2' ? 'journal-2' : 'journal', 'a+');
const lines = fs.readFileSync(journal, 'latin1').split('\n');
fs.ftruncateSync(journal, fs.fstatSync(journal).size - lines.pop().length);
if (sync === 'always') fs.fsyncSync(journal);
const entries = lines.map((line) => JSON.parse(line));

const operations = {
  append(key, message) {
    fs.appendFileSync(journal, `${JSON.stringify([key, message])}\n`);
    if (sync === 'always') fs.fdatasyncSync(journal);
    return entries.push([key, message]) - 1;
  },
  poll: (key, from) =>
    entries.flatMap(([its, message], at) => (its === key && at >= from ? [[at, message]] : [])).slice(0, 20),
  time: () => Date.now(),
  version: () => version,
};

http
  .createServer(({ url }, response) => {
    const [, f, key, value] = url.split('/');
    response.end(JSON.stringify(operations[f](key, Number(value))));
  })
  .listen(Number(port), '127.0.0.1');
