import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { SECOND } from '../../../history/time-units.ts';
import { ordealIn } from '../../cli/command.ts';
import { lacksPtrace } from '../../needs.ts';
import { writeProject } from '../../systems/define/simulator/projects.ts';
import { createTemporaryFolder } from '../../systems/maelstrom/simulator/simulation.ts';

const folder = createTemporaryFolder();

/** After an error it takes no change until it restarts. It still answers the delete of a missing key, and syncs. */
const SERVER = `import fs from 'node:fs';
  import { createServer } from 'node:http';
  import { json } from 'node:stream/consumers';
  const [host, port, directory] = process.argv.slice(2);
  const log = fs.openSync(directory + '/log', 'a+');
  const data = new Map(fs.readFileSync(log, 'utf8').split('\\n').slice(0, -1).map((line) => JSON.parse(line)));
  let isReadOnly = false;
  function serve([f, key, value = null]) {
    if (f === 'read') return data.get(key);
    if (f === 'write' || (data.get(key) ?? null) !== null) {
      if (isReadOnly) throw new Error('read-only');
      isReadOnly = true;
      fs.writeSync(log, JSON.stringify([key, value]) + '\\n');
      isReadOnly = false;
      data.set(key, value);
    }
    fs.fsyncSync(log);
  }
  createServer(async (request, response) => {
    const [status, body] = await json(request).then(serve).then((v) => [200, v ?? null], (e) => [500, e.message]);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }).listen(port, host);`;

const SYSTEM = `const call = (url, f) => (...args) => fetch(url, { method: 'POST', body: JSON.stringify([f, ...args]) });
  export default {
    name: 'store',
    nodes: 1,
    command: ({ host, port, directory }) => ['node', './server.mjs', host, port, directory],
    client: ({ url }) => ({ read: call(url, 'read'), write: call(url, 'write'), delete: call(url, 'delete') }),
  };`;

it.skipIf(await lacksPtrace())('restarts a store that answers only idle deletes after a disk error', async () => {
  const error = {
    kind: 'disk',
    at: SECOND,
    durationNs: SECOND / 2,
    asked: { target: 'all', order: ['n1'], kind: 'write-error' },
  };
  const spec = { system: './system.mjs', world: 'simulator', seed: 1, timeMs: 3000, deletes: true, schedule: [error] };
  const load = { keys: 4, operationsPerKey: 20, clients: 8, ratePerSecond: 100, readPercent: 10, bursts: true };
  const files = { 'server.mjs': SERVER, 'system.mjs': SYSTEM, 'spec.json': JSON.stringify({ ...spec, ...load }) };
  const { out, err } = await ordealIn(
    dirname(writeProject(folder, files)),
    'run',
    '--spec',
    'spec.json',
    '--system',
    './system.mjs',
  );
  expect(out, err).toMatch(/^PASS/);
});
