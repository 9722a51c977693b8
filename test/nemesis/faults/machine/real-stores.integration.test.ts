import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, expect, it } from 'vitest';
import { ordealDirectory } from '../../../../runtime/compiled.ts';
import { ordealInProcess } from '../../../cli/in-process.ts';
import { lacks } from '../../../needs.ts';

const folder = mkdtempSync(`${tmpdir()}/ordeal-stores-`);
afterAll(() => rmSync(folder, { recursive: true }));

const run = (words: string) => ordealInProcess(folder, 'run', '--quiet', '--seed', '1', ...words.split(' '));

it.skipIf(lacks('nats-server', 'mount'))(
  'the example for NATS passes without faults, and loses messages in a power cut',
  async () => {
    expect((await ordealInProcess(folder, 'init', '--example', 'nats')).err).toContain('npm install');
    symlinkSync(`${ordealDirectory()}/node_modules`, `${folder}/node_modules`);
    const nats = '--system ./nats.mjs --workload log --keys 1 --clients 6 --rate 60 --time 2s';
    expect((await run(`${nats} --faults none`)).out).toMatch(/^PASS/);
    expect((await run(`${nats} --faults power --nodes 1 --recovery-time 3s --verbose`)).out).toMatch(
      /^VIOLATION.*n1 lost .* of jetstream/s,
    );
  },
);

it.skipIf(lacks('redis-server', 'faketime'))(
  'a Redis lock with an expiry is held twice when the clock jumps',
  async () => {
    const lock = '--workload lock --keys 1 --clients 5 --ops-per-key 5000 --set lock-expiry-ms=60000';
    const { out } = await run(`--system redis --nodes 1 ${lock} --faults clock --time 3s`);
    expect(out).toMatch(/^VIOLATION +Too many holders/);
  },
);
