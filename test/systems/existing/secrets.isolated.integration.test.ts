import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { ordealIn } from '../../cli/command.ts';

const CARELESS = `
const serve = 'console.log("logged", process.argv[2]); net.createServer().listen(process.argv[1], "127.0.0.1")';
export default {
  name: 'careless',
  nodes: 1,
  options: { url: 'amqp://me:hunter2%2Fa@db' },
  command: ({ port }) => [process.execPath, '-e', serve, port, process.env.STORE_TOKEN],
  version: ({ options }) => options.url,
  client: ({ options }) => {
    const fail = () => {
      throw new ReferenceError('rejected ' + decodeURIComponent(new URL(options.url).password));
    };
    return { read: fail, write: fail, cas: fail };
  },
};`;

const folder = mkdtempSync(join(tmpdir(), 'ordeal-secrets-'));
afterAll(() => rmSync(folder, { recursive: true }));

it("a system file's passwords reach its client, but neither the store, the page nor the terminal", async () => {
  vi.stubEnv('STORE_TOKEN', 'hunter2-b');
  writeFileSync(join(folder, 'careless.mjs'), CARELESS);
  const { code, out, err } = await ordealIn(
    folder,
    ...'run --system ./careless.mjs --faults none --seed 1 --store .'.split(' '),
  );
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.(?:sqlite|html)/.test(name),
  );
  const stored = files.map((name) => readFileSync(join(folder, name), 'latin1')).join();
  expect(code, err).toBe(4);
  expect(['logged ***', 'rejected ***', 'amqp://me:***@db'].filter((masked) => !stored.includes(masked))).toEqual([]);
  expect(/.{0,40}hunter2/.exec(stored + out + err)?.[0]).toBeUndefined();
});
