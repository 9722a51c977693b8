/** What a release stored (`data/`) must still open, with the same results (`expected.json`). */

import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Operation } from '../../history/operation.ts';
import { COMMAND, type CommandResult } from '../cli/command.ts';
import { ordealInProcess } from '../cli/in-process.ts';

export interface Asked {
  readonly name: string;
  readonly args: readonly string[];
  /** The part of the standard output that must not change. `folder` is the copy of the data that the command ran in. */
  readonly keep: (out: string, folder: string) => unknown;
  /** A command with a standard input runs in a process of its own. The others run in the test's process. */
  readonly input?: string;
  /** Writes a file that the command reads. */
  readonly prepare?: (folder: string) => Promise<void>;
}

/** A request to a service over the store. The status is always compared; with `keep`, part of the body is too. */
export type Route = readonly [path: string, keep?: (body: string) => unknown, method?: 'POST'];

interface Answer {
  /** A command's exit code, or a route's HTTP status. A hunt has none, as a seed may come to mean another trial. */
  readonly exit?: number | undefined;
  readonly answer: unknown;
}

/** Order matters within each list of commands: some use the output of earlier ones. */
export interface Format {
  /** The folder with the stored data. */
  readonly data: string;
  /** Commands that only open stored data. They need nothing but Node, and start no process. */
  readonly opening: readonly Asked[];
  /** Commands that run the stored specs of the built-in cluster. */
  readonly running?: readonly Asked[];
  readonly routes?: readonly Route[];
}

type Answers = { readonly [name: string]: Answer };

/** Defines the tests of the commands that only open data. */
export function testOpening({ data, opening, running = [], routes = [] }: Format): void {
  const folder = copyData(data);
  const expected = readAnswers(data);
  for (const asked of opening) it(asked.name, () => expectAnswer(folder, asked, expected));

  it('has every recorded expectation checked', () => {
    const asked = [
      ...[...opening, ...running].map(({ name }) => name),
      ...routes.map(([path, , method = 'GET']) => `serve: ${method} ${path}`),
    ];
    expect(asked.sort()).toEqual(Object.keys(expected).sort());
  });
}

/** Defines the tests of the other commands and of the service. */
export function testRunning({ data, running = [], routes }: Format): void {
  const folder = copyData(data);
  const expected = readAnswers(data);
  for (const asked of running) it(asked.name, () => expectAnswer(folder, asked, expected));
  if (routes !== undefined)
    it('is served: every page and route responds as before', () => expectServed(folder, data, routes, expected));
}

const readAnswers = (data: string): Answers => JSON.parse(readFileSync(join(data, '..', 'expected.json'), 'utf8'));

/** Commands write into the folder they run in. */
function copyData(data: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-format-'));
  beforeAll(() => cpSync(data, folder, { recursive: true }));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

async function expectAnswer(folder: string, asked: Asked, expected: Answers): Promise<void> {
  const { name, args, keep, input, prepare } = asked;
  await prepare?.(folder);
  const { code, out, err } = await (input !== undefined
    ? runNode(folder, [COMMAND, ...args], input)
    : ordealInProcess(folder, ...args));
  const { exit, answer } = expected[name]!;
  if (exit !== undefined) expect(code, `${name}\n${out}${err}`).toBe(exit);
  expect(keep(out, folder) ?? null, `${name}\n${err}`).toEqual(answer);
}

async function expectServed(cwd: string, data: string, routes: readonly Route[], expected: Answers): Promise<void> {
  cpSync(join(data, 'store'), join(cwd, 'served'), { recursive: true });
  await withService(cwd, ['--store', 'served'], async (url) => {
    for (const [path, keep, method = 'GET'] of routes) {
      const response = await fetch(url + path, { method });
      const body = await response.text();
      const answer = { exit: response.status, answer: keep?.(body) ?? null };
      expect(answer, path).toEqual(pick(expected[`serve: ${method} ${path}`]));
    }
  });
}

/** Runs `ordeal serve` while `use` sends requests to its address. The service must then exit with 0 on SIGTERM. */
async function withService(cwd: string, flags: readonly string[], use: (url: string) => Promise<void>): Promise<void> {
  const service = spawn(process.execPath, [COMMAND, 'serve', '--port', '0', ...flags], { cwd });
  const ended = once(service, 'close');
  try {
    await use(await addressOf(service.stdout));
  } finally {
    service.kill('SIGTERM');
  }
  const [code, signal] = await ended;
  expect({ code, signal }).toEqual({ code: 0, signal: null });
}

function runNode(cwd: string, args: readonly string[], input = ''): Promise<CommandResult> {
  return new Promise((resolve) => {
    const child = execFile(process.execPath, args, { cwd }, (_, out, err) =>
      resolve({ code: child.exitCode, out, err }),
    );
    // A program that ignores its input may close the pipe.
    child.stdin?.on('error', () => {}).end(input);
  });
}

function pick(answer: Answer | undefined): Answer | undefined {
  return answer && { exit: answer.exit, answer: answer.answer };
}

/** The address that a service prints once it listens. */
async function addressOf(output: NodeJS.ReadableStream): Promise<string> {
  let text = '';
  for await (const piece of output) {
    text += piece;
    const address = /http:\/\/127\.0\.0\.1:\d+/.exec(text);
    if (address) return address[0];
  }
  throw new Error(`the service ended before it listened: ${text}`);
}

export const lines = (text: string): string[] => text.split('\n').filter((line) => line.trim() !== '');
export const records = <T>(text: string): T[] => lines(text).map((line) => JSON.parse(line) as T);
export const first = <T>(text: string): T => records<T>(text)[0]!;

export function written(folder: string, file: string): 'written' | 'missing' {
  const path = join(folder, file);
  return existsSync(path) && statSync(path).size > 0 ? 'written' : 'missing';
}

export const outcome = (out: string): unknown => first<{ outcome: string }>(out).outcome;

/** Picks values from the first record by their paths, such as "verdict.anomalies.length". */
export function fields(...paths: string[]) {
  return (out: string): unknown[] =>
    paths.map((path) => path.split('.').reduce((at, name) => Reflect.get(at, name), first<object>(out)) ?? null);
}

export const ask = (line: string, keep: Asked['keep'] = () => null): Asked => ({
  name: line,
  args: line.split(' '),
  keep,
});

interface Shown {
  readonly id: string;
  readonly outcome: string;
  readonly operations: number;
  readonly spec: { readonly system: string };
  readonly verdict: { readonly anomalies: readonly unknown[] };
}

/** Lists the trials in `store/`, and shows, exports and reports each. */
export const openingTrials = (trials: readonly string[], keep = shown): Asked[] => [
  ask('show --json --store store', (out) =>
    records<Shown>(out)
      .map((trial) => `${trial.id} ${trial.outcome}`)
      .sort(),
  ),
  ...trials.flatMap((id) => [
    ask(`show ${id} --json --store store`, keep),
    ask(`export ${id} --store store`, digest),
    ask(`report ${id} --store store`, (_, folder) => written(folder, `store/reports/${id}.html`)),
  ]),
];

export const SHOW_IMPORTED = ask('show --json --store imported', (out) =>
  records<Shown>(out)
    .map((trial) => trial.outcome)
    .sort(),
);

function shown(out: string): unknown {
  const trial = first<Shown>(out);
  return [trial.outcome, trial.operations, trial.spec.system, trial.verdict.anomalies.length];
}

export function digest(out: string): unknown {
  const kept = records<Operation>(out).map((o) => [
    o.process,
    o.f,
    o.key,
    o.value,
    o.outcome,
    o.result,
    o.invokedAt,
    o.completedAt,
  ]);
  return countAndHash(kept);
}

export function countAndHash(list: readonly unknown[]): unknown {
  return [list.length, createHash('sha256').update(JSON.stringify(list)).digest('hex').slice(0, 16)];
}
