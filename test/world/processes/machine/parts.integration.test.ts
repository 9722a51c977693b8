import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { draws } from '../../../../runtime/draw.ts';
import { damageFiles } from '../../../../world/disk/damage.ts';
import { ClientProxies, PROXY_HOST } from '../../../../world/processes/machine/client-proxies.ts';
import { hasEnded } from '../../../../world/processes/supervisor/process-tree.ts';
import { lacks } from '../../../needs.ts';
import { until } from '../../../until.ts';

function scratch(): string {
  const folder = fs.mkdtempSync(`${tmpdir()}/ordeal-parts-`);
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  return folder;
}

it.skipIf(lacks('mount'))('SIGKILL during a stalled sync leaves no process and no mount', async () => {
  const folder = scratch();
  const program = fileURLToPath(new URL('stalled-trial.ts', import.meta.url));
  const trial = spawn(process.execPath, [program, folder], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void trial.kill('SIGKILL'));
  const pids = JSON.parse(String(await once(trial.stdout, 'data'))) as number[];
  expect(fs.readFileSync('/proc/mounts', 'utf8')).toContain(basename(folder));
  trial.kill('SIGKILL');
  await until(() => pids.every(hasEnded), 'all processes to end');
  expect(fs.readFileSync('/proc/mounts', 'utf8')).not.toContain(basename(folder));
  expect(fs.readFileSync(`${folder}/nodes/n1/journal`, 'utf8')).toBe('["k",7]\n');
});

it('damage hits the written part of a preallocated file, and nothing behind a link', async () => {
  const folder = scratch();
  const outside = scratch();
  fs.writeFileSync(`${outside}/precious`, 'x'.repeat(100_000));
  fs.symlinkSync(outside, `${folder}/link`);
  fs.mkdirSync(`${folder}/wal`);
  const whole = Buffer.concat([Buffer.alloc(5000, 7)], 100_000);
  const draw = draws(1, 'damage');
  for (let which = 0; which < 20; which++) {
    fs.writeFileSync(`${folder}/wal/0`, whole);
    const truncate = which % 2 === 0;
    const { file, offset } = await damageFiles(folder, { truncate, block: draw(which, 0), bit: draw(which, 1) });
    const after = fs.readFileSync(`${folder}/wal/0`);
    expect(file).toBe('wal/0');
    expect(Number(offset) < 5000).toBe(true);
    expect(whole.findIndex((byte, at) => byte !== after[at])).toEqual(offset);
    expect(after.length).toEqual(truncate ? offset : whole.length);
  }
});

it('a late request arrives after its client has gone, and after a later one', async () => {
  const arrived: string[] = [];
  const server = net.createServer((socket) => socket.on('data', (bytes) => arrived.push(String(bytes))));
  await once(server.listen(0, PROXY_HOST), 'listening');
  const proxies = new ClientProxies(1);
  onTestFinished(() => {
    proxies.close();
    server.close();
  });
  const port = await proxies.listen('n1', PROXY_HOST, (server.address() as net.AddressInfo).port);
  const heal = proxies.inject(['n1'], { kind: 'late-request', sharePpm: 0, delayMs: 600_000 });
  for (const text of ['first', 'second']) {
    const client = net.connect(port, PROXY_HOST);
    await Promise.all([once(client.end(text), 'finish'), once(server, 'connection')]);
    client.destroy();
  }
  await until(() => arrived.length > 0, 'a request to arrive');
  expect(arrived).toEqual(['second']);
  expect(await new Promise(heal)).toBe(1);
  await until(() => arrived.length > 1, 'the late request');
  expect(arrived).toEqual(['second', 'first']);
});
