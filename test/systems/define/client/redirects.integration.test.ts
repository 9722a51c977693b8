/** A store whose nodes redirect every call to n1, each by another of its addresses. */

import { expect, it } from 'vitest';
import { lacks } from '../../../needs.ts';
import { CHECKOUT, inProcessShellIn, projectWith, read } from '../../../project/projects.ts';

const STORE = `
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
const [id, port, primary] = process.argv.slice(2);
const values = { '/set': [] };
let calls = 0;
createServer(async (request, response) => {
  const { url, method } = request;
  const change = JSON.parse((await text(request)) || '{}');
  // An error leaves the node's own name in the history.
  if (id !== 'n1') return response.writeHead(++calls === 12 ? 503 : 307, { location: 'http://' + primary + url }).end();
  const found = values[url] ?? null;
  const matches = !('expected' in change) || change.expected === found;
  if (method === 'PUT' && matches) values[url] = change.value;
  if (method === 'POST') values[url] = [...found, change.value];
  response.end(JSON.stringify(method === 'GET' ? found : matches));
}).listen(port);`;

const CLIENT = `({ url }) => ({
  read: async (key = 'set') => (await fetch(url + '/' + key)).json(),
  write: (key, value) => fetch(url + '/' + key, { method: 'PUT', body: JSON.stringify({ value }) }),
  add: (value) => fetch(url + '/set', { method: 'POST', body: JSON.stringify({ value }) }),
})`;

async function runTrial(client: string, workload: string, files = {}) {
  const system = `export default {
    name: 'redirects',
    command: ({ id, port, addressOf, sharedAddress }) =>
      ['node', './store.mjs', id, port, (id === 'n2' ? addressOf : sharedAddress)('n1')],
    client: ${client},
  };`;
  const ordeal = inProcessShellIn(projectWith({ ...files, 'store.mjs': STORE, 'system.mjs': system }));
  const load = '--faults none --time 1s --rate 100 --keys 1 --op-timeout 5s --seed 1';
  const output = await ordeal(`run --system ./system.mjs --world processes --workload ${workload} ${load}`, 0);
  const answers = (await ordeal('export latest', 0)).split('\n').filter((line) => line.includes('"outcome":"ok"'));
  expect(output).not.toContain('never answered');
  return [...new Set(answers.map((line) => JSON.parse(line).node))].sort();
}

it('the history names the node that answered a fetch, and the others do not count as silent', async () => {
  expect(await runTrial(CLIENT, 'register')).toEqual(['n1']);
});

it('a node that redirects its final read of a converging set has still given it', async () => {
  expect(await runTrial(CLIENT, 'g-set')).toEqual(['n1', 'n2', 'n3']);
});

for (const [file, runner, ...args] of [
  ['client.py', 'python3'],
  ['client.go', 'go', 'run'],
  ['Client.java', 'java'],
] as const)
  it.skipIf(lacks(runner === 'java' ? 'javac' : runner))(
    `the starter ${file} follows a redirect, and names the node that answered`,
    async () => {
      const client = JSON.stringify({ command: [runner, ...args, `./${file}`] });
      expect(await runTrial(client, 'register', { [file]: read(CHECKOUT, `examples/clients/${file}`) })).toEqual([
        'n1',
      ]);
    },
  );
