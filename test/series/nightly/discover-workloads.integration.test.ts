import { expect, it } from 'vitest';
import { inProcessShellIn, projectWith, read } from '../../project/projects.ts';

const SERVER = `
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
const lists = {};
const methods = {
  enqueue: (list, value) => void list.push(value),
  dequeue: (list) => list.shift(),
  write: (list, value) => void (list[0] = value),
  read: (list) => list[0],
};
createServer(async (request, response) => {
  const [f, key, value] = await json(request);
  response.end(JSON.stringify(methods[f]((lists[key] ??= []), value) ?? null));
}).listen(process.argv[2]);`;

const formatSystem = (methods: string) => `
export default {
  name: 'lists',
  nodes: 1,
  command: ({ port }) => ['node', './server.mjs', port],
  client({ url }) {
    const call = (f) => (...args) => fetch(url, { method: 'POST', body: JSON.stringify([f, ...args]) });
    return Object.fromEntries('${methods}'.split(' ').map((f) => [f, call(f)]));
  },
};`;

it("the first night of a queue plans the queue's workload", async () => {
  const root = projectWith({ 'server.mjs': SERVER, 'system.mjs': formatSystem('enqueue dequeue') });
  const ordeal = inProcessShellIn(root);
  await ordeal('init --system ./system.mjs', 0);
  const { items } = JSON.parse(await ordeal('nightly --dry-run --json', 0));
  const workloads = items.flatMap(({ spec }: { spec?: { workload: string } }) => spec?.workload ?? []);
  expect([...new Set(workloads)]).toEqual(['queue']);
});

it('a start that fails while the workloads are chosen counts, even if it does not recur', async () => {
  const failsOnce = `import fs from 'node:fs';
const mark = new URL('./failed', import.meta.url);
if (!fs.existsSync(mark)) throw fs.writeFileSync(mark, '');`;
  const root = projectWith({
    'server.mjs': failsOnce + SERVER,
    'system.mjs': formatSystem('read write enqueue dequeue'),
    'ordeal.yaml': 'system: ./system.mjs\nmatrices: [{ faults: [[]], time: 300ms, seeds: 1 }]\nhunt: { share: 0 }\n',
  });
  await inProcessShellIn(root)('nightly --budget 1h --quiet', 4);
  expect(read(root, 'ordeal-nightly/result.json')).toMatch(/"id": "hunt-\w+/);
});
