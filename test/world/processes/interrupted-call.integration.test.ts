import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { NodeProcess } from '../../../world/processes/supervisor/node-process.ts';
import { lacks } from '../../needs.ts';

/** Calls `listen` until it fails with EINTR, which only the watch can cause, or else 200 times. */
const PROGRAM = `
import itertools, os, signal, socket, sys
has_timer = sys.argv[1] == "timer"
signal.signal(signal.SIGALRM, lambda *_: None)
if has_timer: signal.setitimer(signal.ITIMER_REAL, 0.0001, 0.0001)
server = socket.socket()
try:
    for _ in itertools.count() if has_timer else range(200): server.listen()
finally:
    os._exit(1)`;

it.skipIf(lacks('linux', 'perl', 'python3')).each([
  { signals: 'timer', hadInterruptedCall: true },
  { signals: 'none', hadInterruptedCall: false },
])('tells of a silent exit whether the watch interrupted a call: $signals', async ({ signals, hadInterruptedCall }) => {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-interrupted-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  const child = await new Promise<NodeProcess>((resolve) => {
    const started: NodeProcess = new NodeProcess({
      command: ['python3', '-c', PROGRAM, signals],
      adoptsOrphans: true,
      connectionWatch: { node: 'n1', log: path.join(folder, 'log') },
      onLogLine: () => {},
      onClosed: () => resolve(started),
    });
  });
  expect(child.hadInterruptedCall).toBe(hadInterruptedCall);
});
