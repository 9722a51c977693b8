// Registers that only n1 stores; the other nodes forward to it. With a damaged log, it refuses to start or serves
// garbage.
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [id, port, database, damage] = process.argv.slice(2);
const values = new Map();
// The tests restart a node only after damaging it.
const isDamaged = existsSync('log');
if (isDamaged && damage === 'refuse') process.exit(1);
if (id === 'n1') writeFileSync('log', 'start\n');

async function answer(url) {
  if (id !== 'n1') return (await fetch(`http://${database}${url}`)).text();
  const [, key, value] = url.split('/');
  if (value === undefined) return isDamaged ? '-1' : (values.get(key) ?? 'null');
  values.set(key, value);
  appendFileSync('log', `${key} ${value}\n`);
  return 'null';
}

createServer(({ url }, response) =>
  answer(url).then(
    (text) => response.end(text),
    () => response.writeHead(503).end(),
  ),
).listen(port, '127.0.0.1');
