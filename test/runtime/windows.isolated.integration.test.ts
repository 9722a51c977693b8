/** The branches for Windows that any platform can run. */

import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Reason } from '../../history/reasons/reason.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { Proxies } from '../../world/processes/network/bytes/proxies.ts';
import type { NetworkConfig } from '../../world/processes/network/control.ts';
import { NodeProcess, type ProcessEnd } from '../../world/processes/supervisor/node-process.ts';
import { CLEAR_LINK } from '../../world/world.ts';

const UNUSED_PID = 2 ** 30;

vi.mock('../../runtime/platform.ts', async (original) => ({
  ...(await original<object>()),
  IS_WINDOWS: true,
  whyPlatformLacks: () => 'this is Windows',
}));
vi.mock('../../runtime/process/windows-processes.ts', async (original) => ({
  ...(await original<object>()),
  killTree: (pid: number) => process.kill(pid, 'SIGTERM'),
}));

it.each([
  ['./sub/store.js', './sub/store.js'],
  ['C:\\my data', '"C:\\my data"'],
  ['kill,partition', '"kill,partition"'],
  ["it's $HOME’", "'it''s $HOME’’'"],
])('a printed command has %s as %s', (word, quoted) => {
  expect(ordealCommand(word)).toBe(`npx ordeal ${quoted}`);
});

it.each([
  ['is killed', 'setInterval(() => {}, 1000); console.log("up")', { code: null, signal: 'SIGKILL' }],
  ['crashes', 'process.exit(1)', { code: 1, signal: null }],
])('a program that %s is known as such, although both exit with 1', async (_, script, expected) => {
  const command = [process.execPath, '-e', `process.on('SIGTERM', () => process.exit(1)); ${script}`];
  const end = await new Promise<ProcessEnd>((gone) => {
    const child: NodeProcess = new NodeProcess({ command, onLogLine: () => child.kill(), onClosed: gone });
  });
  expect(end).toMatchObject(expected);
});

it('a .cmd file is refused with the way to start it', () => {
  expect(() => new NodeProcess({ command: ['npm.cmd'], onLogLine() {}, onClosed() {} })).toThrow('cmd /c');
});

it('a shared address works until a fault would have to know its caller', async () => {
  const reasons: Reason[] = [];
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-windows-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const config = { nodes: ['n1', 'n2'], seed: 1, ports: ['main'], directory, token: 'a' } as unknown as NetworkConfig;
  const proxies = new Proxies(
    config,
    new Map([[UNUSED_PID, 'n1']]),
    () => 0,
    (reason) => reasons.push(reason),
  );
  const { n1 } = (await proxies.listen()).nodes;
  const server = net.createServer((socket) => socket.on('error', () => {})).listen(n1?.own.main, '127.0.0.1');
  const caller = net.connect(Number(n1?.shared.main), '127.0.0.1').on('error', () => {});
  onTestFinished(() => {
    caller.destroy();
    server.close();
    return proxies.close();
  });
  await once(server, 'connection');
  await proxies.setRules([{ from: 'n2', to: 'n1', rule: CLEAR_LINK }]);
  expect(reasons).toEqual([]);
  await proxies.setRules([{ from: 'n2', to: 'n1', rule: { ...CLEAR_LINK, drop: true } }]);
  expect(reasons).toMatchObject([{ code: 'caller-unknown' }]);
});
