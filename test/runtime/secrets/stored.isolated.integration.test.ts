/** Plants secrets in careless systems of each kind, and searches all that Ordeal then prints, stores and publishes. */

import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, inflateRawSync } from 'node:zlib';
import Database from 'better-sqlite3';
import * as fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks, lacksPtrace } from '../../needs.ts';
import { projectWith, shellIn } from '../../project/projects.ts';
import { listTelltales, PRINTERS, secretName, secretValue } from './planted.ts';

const NAMES = (await fc.sample(fc.uniqueArray(secretName, { minLength: 2, maxLength: 2 }), { numRuns: 1 })).flat();
const [FILE_SECRET = '', ...SECRETS] = await fc.sample(secretValue, { numRuns: 3 });
const printAll = (secrets: string[]): string[] =>
  secrets.flatMap((secret) => Object.values(PRINTERS).map((print) => `leak ${print(secret)}`));
const TELLTALES = new RegExp(
  printAll([FILE_SECRET, ...SECRETS])
    .flatMap(listTelltales)
    .join('|'),
);

const LEAKS = `
import fs from 'node:fs';
import { gzipSync } from 'node:zlib';
const own = process.env.OWN_TOKEN ? ${JSON.stringify(printAll([FILE_SECRET]))} : [];
export const leaks = [...${JSON.stringify(printAll(SECRETS))}, ...own];
export const text = leaks.join('\\n');
for (const chunk of (text + '\\n').match(/.{1,7}/gsu)) process.stderr.write(chunk);
console.error('.'.repeat(1983) + leaks[0]);
export function save() {
  fs.writeFileSync('settings.json', JSON.stringify(leaks));
  fs.writeFileSync('wal', Buffer.concat([Buffer.of(255, 0), Buffer.from(text)]));
  fs.writeFileSync('old.log.gz', gzipSync(text));
}`;

/** The server and the Maelstrom node refuse some requests, and then crash. */
const SERVER = `
import { createServer } from 'node:http';
import { leaks, save, text } from './leaks.mjs';
save();
const values = new Map();
let count = 0;
createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  if (++count > 60) throw new Error(text);
  if (count > 30) return response.writeHead(500).end(leaks[count - 31]);
  if (value) values.set(key, value);
  response.end(values.get(key) ?? 'null');
}).listen(Number(process.argv[2]), process.argv[3]);`;

const NODE = `
import { createInterface } from 'node:readline';
import { leaks, save, text } from './leaks.mjs';
save();
let id = 0;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  if (++id > 60) throw new Error(text);
  const reply = id > 30 ? { type: 'error', code: 13, text: leaks[id - 31] } : { type: body.type + '_ok', id };
  console.log(JSON.stringify({ src: dest, dest: src, body: { ...reply, in_reply_to: body.msg_id } }));
});`;

const SYSTEM = `
export default {
  name: 'careless',
  nodes: 1,
  options: { login: process.env.${NAMES[0]} },
  command: ({ port, host, options }) => ({
    command: ['node', './server.mjs', port, host, options.login],
    environment: { OWN_TOKEN: ${JSON.stringify(FILE_SECRET)} },
  }),
  version: ({ options }) => options.login,
  client: ({ url }) => ({ read: (key) => fetch(url + '/' + key), write: (key, value) => fetch([url, key, value].join('/')) }),
};`;

const CLIENT = `
import { createInterface } from 'node:readline';
import { text } from './leaks.mjs';
console.log('{"ready": ["read", "write"]}');
createInterface({ input: process.stdin }).on('line', () => console.log(JSON.stringify({ id: -1, fail: text })));`;

const REMOTE = `
const fail = () => {
  throw new ReferenceError(${JSON.stringify(printAll(SECRETS).join('\n'))});
};
export default { name: 'remote', urls: ['memory://unused'], client: () => ({ read: fail, write: fail }) };`;

function plantSecrets(config: string): string {
  for (const [position, name] of NAMES.entries()) vi.stubEnv(name, SECRETS[position]);
  return projectWith({
    'leaks.mjs': LEAKS,
    'server.mjs': SERVER,
    'node.mjs': NODE,
    'system.mjs': SYSTEM,
    'client.mjs': CLIENT,
    'remote.mjs': REMOTE,
    'ordeal.yaml': `build: node leaks.mjs\n${config}`,
  });
}
afterEach(() => void vi.unstubAllEnvs());

/** The bytes, and everything that is packed in them. */
function unpack(bytes: Buffer): string[] {
  const text = bytes.toString('latin1');
  const gzipAt = text.slice(0, 200).indexOf('\x1f\x8b\x08');
  if (gzipAt >= 0) return unpack(gunzipSync(bytes.subarray(gzipAt)));
  const packedInPage = text.match(/(?<=>"?)[A-Za-z\d+/=]{40,}(?="?<\/script>)/g) ?? [];
  if (!text.startsWith('SQLite format'))
    return [text, ...packedInPage.map((packed) => inflateRawSync(Buffer.from(packed, 'base64')).toString())];
  const file = join(scratchDirectory(), 'copy.sqlite');
  writeFileSync(file, bytes);
  const database = new Database(file);
  const tables = database.prepare("SELECT name FROM sqlite_master WHERE type = 'table'").pluck().all();
  const cells = tables.flatMap((table) => database.prepare(`SELECT * FROM ${table}`).raw().all().flat());
  database.close();
  return [text, ...cells.flatMap((cell) => (Buffer.isBuffer(cell) ? unpack(cell) : String(cell)))];
}

function expectNoSecret(root: string, printed: string, expectedFiles: readonly string[]): void {
  const names = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(
    (name) => /^ordeal-|\.ordeal$/.test(name) && statSync(join(root, name)).isFile(),
  );
  const files = names.map((name) => ({ name, text: unpack(readFileSync(join(root, name))).join('\n') }));
  files.push({ name: 'terminal', text: printed });
  const leaks = files.flatMap(({ name, text }) => {
    const at = text.search(TELLTALES);
    return at < 0 ? [] : `${name}: ${text.slice(Math.max(0, at - 60), at + 60)}`;
  });
  expect(leaks).toEqual([]);
  const hasMask = (end: string): boolean =>
    files.some(({ name, text }) => name.endsWith(end) && /leak \*{3}/.test(text));
  expect(['terminal', '.sqlite', '.ordeal', '.html', ...expectedFiles].filter((end) => !hasMask(end))).toEqual([]);
}

const OWN_FILES = ['settings.json', 'wal', 'old.log.gz'];
const SERVERS = 'system: ./system.mjs';
const MAELSTROM = 'node: node ./node.mjs\nworkload: unique-ids';
const WITH_PROGRAM = `system: { name: own, nodes: 1, command: [node, ./server.mjs, "{port}", "{host}"], client: { command: [node, ./client.mjs] } }`;
const RUN = 'run --nodes 1 --faults none --time 60s --rate 200 --seed 1';

it.skipIf(lacks('linux'))('a nightly run of servers on processes gives away no secret', async () => {
  const matrix = 'matrices: [{ faults: [[]], time: 60s, rate: 200, seeds: 1 }]';
  const root = plantSecrets(`${SERVERS}\ncorpus: null\nhunt: { share: 0 }\n${matrix}`);
  expectNoSecret(root, await shellIn(root)('nightly', 1), [...OWN_FILES, 'n1.log', 'log.txt']);
});

it.each([
  ['a Maelstrom node on processes', MAELSTROM, 1, [...OWN_FILES, 'n0.log']],
  ['a client program', WITH_PROGRAM, 4, ['client.log']],
  ['a cluster that is already running', 'system: ./remote.mjs', 4, []],
])('%s gives away no secret', async (_, config, exitCode, files) => {
  const root = plantSecrets(config);
  const printed = await shellIn(root)(RUN, exitCode);
  await shellIn(root)('export latest --bundle sent.ordeal', 0);
  expectNoSecret(root, printed, files);
});

it.skipIf(await lacksPtrace()).each([
  ['server', SERVERS],
  ['Maelstrom node', MAELSTROM],
])('a simulated %s gives away no secret, and its bundle has the same trace', async (_, config) => {
  const root = plantSecrets(config);
  const printed = await shellIn(root)(`${RUN} --world simulator`, 1);
  await shellIn(root)('export latest --bundle sent.ordeal', 0);
  expect(await shellIn(root)('repro sent.ordeal --json', 1)).toContain('"sameTrace":true');
  expectNoSecret(root, printed, OWN_FILES);
});
