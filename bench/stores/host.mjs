// Serves a library over HTTP, so that Ordeal can call it and crash its process. A request is [method, ...arguments].
//   node ../host.mjs ./store.mjs HOST PORT DIRECTORY [OPTIONS_AS_JSON]
// The module exports `open(directory, options)`, which returns the methods. library.mjs has the system file's side.
import { closeSync, fsyncSync, openSync, readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';

const [modulePath, host, port, directory, options = '{}'] = process.argv.slice(2);

// After a kill, a library may serve a commit that is not yet synced, and that a later power cut takes back.
// Few libraries promise otherwise, so the host rules it out.
for (const name of [...readdirSync(directory, { recursive: true }), '.']) {
  const file = openSync(join(directory, name), 'r');
  fsyncSync(file);
  closeSync(file);
}

const { open } = await import(pathToFileURL(modulePath));
const methods = await open(directory, JSON.parse(options));

createServer(async (request, response) => {
  try {
    const [method, ...args] = await json(request);
    const result = await methods[method](...args);
    response.setHeader('content-type', 'application/json').end(JSON.stringify(result ?? null));
  } catch (error) {
    // Ordeal takes this to mean that the call may or may not have taken effect.
    response.writeHead(500).end(String(error));
  }
}).listen(Number(port), host);
