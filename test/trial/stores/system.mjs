// The system file of server.mjs, with switchable mistakes.
const launchers = {
  direct: [],
  script: ['sh', '-c', '"$@"; echo ended', 'sh'],
  daemon: ['sh', '-c', 'setsid -f "$@"; sleep 600', 'sh'],
  background: ['sh', '-c', '"$@" &', 'sh'],
};
const send = (url, request) => fetch(url, { method: 'POST', body: JSON.stringify(request) });

function clients(url) {
  const read = (key) => send(url, { f: 'read', key });
  const write = (key, value) => send(url, { f: 'write', key, value });
  const cas = (key, expected, value) => send(url, { f: 'cas', key, expected, value });
  const parsed = async (key) => {
    const response = await read(key);
    if (!response.ok) throw new Error(`status ${response.status}`);
    return response.json();
  };
  return {
    plain: { read, write, add: (key, value) => send(url, { f: 'add', key, value }) },
    cas: { cas },
    keyless: { read: () => read('all'), add: (value) => send(url, { f: 'add', key: 'all', value }) },
    'undefined-if-missing': { read: async (key) => (await parsed(key)) ?? undefined },
    'throws-if-missing': { read: parsed },
    'zero-if-missing': { read: async (key) => Number(await parsed(key)) },
    'no-return': { read: async (key) => void (await parsed(key)) },
    text: { read: async (key) => (await parsed(key))?.toString() ?? null },
    'list-of-texts': { read: async (key) => (await parsed(key))?.map(String) ?? [] },
    wrapped: { read: async (key) => ({ value: await parsed(key) }) },
    typo: { read: async (key) => (await read(key)).jsn() },
    'rare-typo': { read: async (key) => ((await parsed(key)) === 9 ? putt(key) : parsed(key)) },
    'wrong-path': { read: (key) => fetch(`${url}/keys/${key}`) },
    'cas-typo': { cas: (key) => putt(key) },
    'cas-swapped': { cas: (key, value, expected) => cas(key, expected, value) },
    'cas-of-text': { cas: (key, expected, value) => cas(key, expected && String(expected), value) },
    unawaited: { write: (key, value) => void write(key, value).catch(() => {}) },
    'ignores-errors': { write: async (key, value) => void (await write(key, value)) },
    retries: {
      async write(key, value) {
        for (let refused = !(await send(`${url}/busy`)).ok; refused;) refused = !(await write(key, value)).ok;
      },
    },
    stray: { write: (key, value) => write(key, value).finally(() => void Promise.reject(new Error('lost'))) },
  };
}

// biome-ignore lint/style/noDefaultExport: a system file has one
export default {
  name: 'flawed',
  version: ({ id }) => `1.2.3 on ${id}`,
  options: { store: 'sound', client: 'plain', launcher: 'direct', operator: false },
  command: ({ id, port, directory, peers, options }) => [
    ...launchers[options.launcher],
    ...[process.execPath, './server.mjs', id, port, directory, options.store, ...peers],
  ],
  client: ({ url, options }) => ({ ...clients(url).plain, ...clients(url)[options.client] }),
  afterHealing: ({ urls, options }) =>
    options.operator && Promise.all(urls.map((url) => send(url, { f: 'bootstrap', key: 'up', value: 1 }))),
};
