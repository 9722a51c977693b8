/** The ways in which users have a history judged. Each runs in processes of its own, which GNU time measures. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { scratchDirectory } from '../command.ts';

export interface Task {
  /** The folder of the Ordeal to measure. */
  readonly checkout: string;
  readonly file: string;
  /** A built-in model's name, or a file. */
  readonly model: string;
  readonly initial?: number;
}

export interface Measurement {
  readonly outcome: string;
  readonly processorSeconds: number;
  readonly megabytes: number;
}

type Timed = ChildProcess & { readonly stdout: Readable };

const POLL_MS = 500;

/** Runs Node in an empty folder and in a process group of its own. `drive` returns the outcome. */
async function measure(args: readonly string[], drive: (child: Timed) => Promise<string>): Promise<Measurement> {
  using folder = mkdtempDisposableSync(join(scratchDirectory, 'run-'));
  const child = spawn('time', ['-o', 'times', '-f', '%U %S %M', process.execPath, ...args], {
    cwd: folder.path,
    stdio: ['ignore', 'pipe', 'ignore'],
    detached: true,
  });
  const [outcome] = await Promise.all([drive(child), once(child, 'close')]);
  const lastLine = readFileSync(join(folder.path, 'times'), 'utf8').trim().split('\n').at(-1) ?? '';
  const [user = 0, system = 0, kilobytes = 0] = lastLine.split(' ').map(Number);
  return { outcome, processorSeconds: user + system, megabytes: kilobytes / 1024 };
}

const commandOf = ({ checkout }: Task): string => join(checkout, 'bin/ordeal.mjs');
const readOutcome = async ({ stdout }: Timed): Promise<string> =>
  /"outcome":"(\w+)"/.exec(await text(stdout))?.[1] ?? 'refused';

function runCommand(task: Task): Promise<Measurement> {
  const initial = task.initial === undefined ? [] : ['--initial', String(task.initial)];
  return measure([commandOf(task), 'check', task.file, '--model', task.model, '--json', ...initial], readOutcome);
}

const runImport = (task: Task): Promise<Measurement> =>
  measure([commandOf(task), 'import', task.file, '--model', task.model, '--json'], readOutcome);

const LIBRARY_PROGRAM = `
  import { readFileSync } from 'node:fs';
  import { pathToFileURL } from 'node:url';
  const [library, file, name] = process.argv.slice(1);
  const { check } = await import(pathToFileURL(library));
  const model = name.endsWith('.mjs') ? await import(pathToFileURL(name)) : name;
  const operations = readFileSync(file, 'utf8').split('\\n').map((line) => JSON.parse(line));
  const { outcome } = await check(operations, model).catch((error) => error.verdict);
  console.log(JSON.stringify({ outcome }));`;

/** Also compiles the checkout. */
export const findCompiledFolder = async (checkout: string): Promise<string> =>
  (await import(pathToFileURL(join(checkout, 'runtime/bundle.mjs')).href)).ensureFreshBundle();

async function runLibrary({ checkout, file, model }: Task): Promise<Measurement> {
  const library = join(await findCompiledFolder(checkout), 'index.mjs');
  return measure(['--input-type=module', '--eval', LIBRARY_PROGRAM, library, file, model], readOutcome);
}

function runUpload(task: Task): Promise<Measurement> {
  const allowance = task.model.endsWith('.mjs') ? ['--allow-model', task.model] : [];
  return measure([commandOf(task), 'serve', '--port', '0', ...allowance], async (child) => {
    for await (const url of createInterface(child.stdout))
      try {
        return await upload(url, task);
      } finally {
        // GNU time ignores this signal, and goes on waiting for the service.
        process.kill(-Number(child.pid), 'SIGINT');
      }
    return 'refused';
  });
}

async function upload(url: string, { file, model, initial }: Task): Promise<string> {
  const query = new URLSearchParams({ model, ...(initial !== undefined && { initial: String(initial) }) });
  const request = { method: 'POST', headers: { 'content-type': 'application/x-ndjson' }, body: readFileSync(file) };
  let response = await fetch(new URL(`/api/v1/checks?${query}`, url), request);
  while (response.ok) {
    const { job, outcome, endedAt } = (await response.json()) as { job: number; outcome?: string; endedAt?: string };
    if (endedAt) return outcome ?? 'refused';
    await setTimeout(POLL_MS);
    response = await fetch(new URL(`/api/v1/queue/${job}`, url));
  }
  return 'refused';
}

export const WAYS = { command: runCommand, library: runLibrary, upload: runUpload, import: runImport };
