/** Starts `ordeal repro --debug` in a process of its own, and waits for its stop. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, onTestFinished } from 'vitest';
import { until } from '../../../until.ts';
import { COMMAND } from '../../command.ts';

/** Collects all that a program prints. It is killed at the end of the test. */
export function startProgram(cwd: string, program: string, ...args: readonly string[]) {
  const child = spawn(program, args, { cwd });
  onTestFinished(() => void child.kill());
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text) => {
      output += text;
    });
  const ended = once(child, 'close').then(([code]) => ({ code, output }));
  const awaitOutput = async (text: string): Promise<string> => {
    await until(() => output.includes(text) || child.stdout.closed, `"${text}"`);
    expect(output).toContain(text);
    return output;
  };
  return { child, ended, awaitOutput };
}

export const startStoppedReplay = (folder: string, ...event: readonly string[]) =>
  startStoppedReplayOf(COMMAND, folder, ...event);

export async function startStoppedReplayOf(ordeal: string, folder: string, ...event: readonly string[]) {
  const replay = startProgram(folder, process.execPath, ordeal, 'repro', 'latest', '--debug', ...event);
  const notice = await replay.awaitOutput('Ctrl-C');
  const [, pid = '', command = ''] = /process +(\d+)\n +connect +(.*)/.exec(notice) ?? [];
  return { ...replay, notice, pid, command };
}

export const RECORDED_END = { code: 1, output: expect.stringContaining('the recorded one, event by event') };
