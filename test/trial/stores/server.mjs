// Serves store.mjs over HTTP: node server.mjs ID PORT DIRECTORY HABITS PEER...
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import http from 'node:http';
import { startStore } from './store.mjs';

const [id, port, directory, habits, primary] = process.argv.slice(2);
const restarted = existsSync(`${directory}/started`);
appendFileSync(`${directory}/started`, '');
// All nodes see one file, so that another can take over.
const log = `${directory}/../log`;
appendFileSync(log, '');
const lines = readFileSync(log, 'utf8').split('\n').slice(0, -1);
const serve = startStore({
  id,
  habits,
  restarted,
  log: lines.map((line) => JSON.parse(line)),
  append: (entry) => appendFileSync(log, `${JSON.stringify(entry)}\n`),
  now: Date.now,
  after: (ms, fire) => setTimeout(fire, ms),
  askPrimary: (path, request) => fetch(`http://${primary}${path}`, request),
});

http
  .createServer(async (request, response) => {
    let body = '';
    request.on('data', (part) => {
      body += part;
    });
    await new Promise((resolve) => request.on('end', resolve));
    const [status, result] = await serve(request.url, body);
    response.writeHead(status).end(JSON.stringify(result));
  })
  .listen(Number(port), '127.0.0.1');
