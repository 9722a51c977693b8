/** Runs the C programs of cases/ on the real kernel and in the simulator. It needs no test runner. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { runCompiler, WARNINGS_AS_ERRORS } from '../../../../runtime/c-compiler.ts';
import { ordealDirectory } from '../../../../runtime/compiled.ts';
import type { Tracer } from '../../../../world/simulator/programs/tracer.ts';

export const WALL_MS = 1_700_000_000_000;
const NATIVE_LIMIT_MS = 60_000;
/** A case that hangs may go on sleeping and waking for ever. */
export const STEPS_MAX = 50_000;

export const linesOf = (output: string): string[] => output.trimEnd().split('\n');

const inCases = (name: string): string => path.join(ordealDirectory(), 'test/world/simulator/tracer/cases', name);

function sources(topic: string): string[] {
  const folder = inCases(topic);
  return readdirSync(folder)
    .filter((name) => name.endsWith('.c'))
    .map((name) => path.join(folder, name));
}

/** Makes the program "cases" in the folder. A topic is a folder in cases/. */
export function compileCases(folder: string, topic = ''): void {
  const files = new Set([inCases('main.c'), ...sources(topic)]);
  runCompiler('the cases', [
    ...WARNINGS_AS_ERRORS,
    '-O0',
    '-pthread',
    '-o',
    path.join(folder, 'cases'),
    ...files,
    '-lrt',
  ]);
}

export function listCases(mark: 'CASE' | 'REFUSED', topic = ''): string[] {
  const names = new RegExp(`(?<=^${mark}\\()\\w+`, 'gm');
  return sources(topic).flatMap((file) => readFileSync(file, 'utf8').match(names) ?? []);
}

/** Returns the lines that it printed. Like a node, it leads a session, so a signal to its group stays within it. */
export async function runNatively(program: string, args: readonly string[], cwd: string): Promise<string[]> {
  const child = spawn(program, args, { cwd, detached: true, timeout: NATIVE_LIMIT_MS, killSignal: 'SIGKILL' });
  const [output, [code, signal]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  if (code !== 0 || output === '') throw new Error(`${args.join(' ')} ended with ${code ?? signal}:\n${output}`);
  return linesOf(output);
}

/** Runs the program in slot 0 until it ends, or waits for input only. */
export function runToEnd(tracer: Tracer, fromNs: number, wallMs: number, input = '') {
  let output = '';
  let step = tracer.step(0, fromNs, wallMs, input);
  for (let steps = 1; ; steps++) {
    if (step.outcome !== 'floods') output += step.output;
    if (step.outcome !== 'waiting' || step.nextNs === null || steps > STEPS_MAX)
      return { ...step, lines: linesOf(output) };
    step = tracer.step(0, step.nextNs, wallMs, '');
  }
}
