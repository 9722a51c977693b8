/** Backward compatibility: what an earlier release stored (`data/`) must still open, with the same results (`expected.json`). */

import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { commandsIn, programFor } from '../cli/main.ts';
import type { Operation } from '../history/operation.ts';
import { compiled, ordealDirectory } from '../runtime/compiled.ts';
import { COMMAND, ordealIn } from './cli/command.ts';
import { ordealInProcess } from './cli/in-process.ts';

export interface Asked {
  readonly name: string;
  readonly args: readonly string[];
  /** The part of the standard output that must not change. `folder` is the copy of the data that the command ran in. */
  readonly keep: (out: string, folder: string) => unknown;
  /** The command mostly waits for its nodes, and no other needs its output. Such commands run together, after the rest. */
  readonly waits?: true;
  /** The command runs none of the data's programs, although others of its name may. */
  readonly onlyData?: true;
  /** This machine lacks something in test/needs.ts that the command needs. */
  readonly lacksProgram?: boolean;
  /** Writes a file that the command reads. */
  readonly prepare?: (folder: string) => Promise<void>;
}

/** A request to a service over the store. The status is always compared; with `keep`, part of the body is too. */
export type Route = readonly [path: string, keep?: (body: string) => unknown];

interface Answer {
  /** A command's exit code, or a route's HTTP status. A hunt has none, as a seed may come to mean another trial. */
  readonly exit?: number | undefined;
  readonly answer: unknown;
}

/** These commands run none of the data's programs, so they need no process of their own. */
const ONLY_DATA = ['show', 'export', 'report', 'import', 'merge'];

/** Defines the tests of one format. Returns the folder with the copy of its data. */
export function testStoredData(
  data: string,
  commands: readonly Asked[],
  routes: readonly Route[],
  serveFlags: readonly string[] = [],
): string {
  const expected = JSON.parse(readFileSync(join(data, '..', 'expected.json'), 'utf8')) as {
    readonly [name: string]: Answer;
  };
  // Commands write into the folder they run in.
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-format-'));
  beforeAll(() => {
    cpSync(data, folder, { recursive: true });
    cpSync(join(data, 'store'), join(folder, 'served'), { recursive: true });
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const run = async ({ name, args, keep, onlyData, prepare }: Asked): Promise<void> => {
    await prepare?.(folder);
    const ordeal = onlyData || ONLY_DATA.includes(args[0] ?? '') ? ordealInProcess : ordealIn;
    const { code, out, err } = await ordeal(folder, ...args);
    const exit = expected[name]?.exit === undefined ? undefined : code;
    expect({ exit, answer: keep(out, folder) ?? null }, err).toEqual(pick(expected[name]));
  };
  const possible = commands.filter(({ lacksProgram }) => !lacksProgram);
  it.each(possible.filter(({ waits }) => !waits))('$name', run);
  it.concurrent.each(possible.filter(({ waits }) => waits))('$name', run);

  const serve = async (): Promise<void> => {
    const service = spawn(process.execPath, [COMMAND, 'serve', '--store', 'served', '--port', '0', ...serveFlags], {
      cwd: folder,
    });
    const ended = once(service, 'close');
    try {
      const url = await addressOf(service.stdout);
      for (const [path, keep] of routes) {
        const response = await fetch(url + path);
        const body = await response.text();
        const answer = { exit: response.status, answer: keep?.(body) ?? null };
        expect(answer, path).toEqual(pick(expected[`serve: GET ${path}`]));
      }
    } finally {
      service.kill('SIGTERM');
    }
    expect(await ended).toEqual([0, null]);
  };
  if (routes.length > 0) it('is served: every page and route responds as before', serve);

  it('has every recorded expectation checked', () => {
    const asked = [
      ...commands.map(({ name }) => name),
      ...routes.map(([path]) => `serve: GET ${path}`),
      ...(routes.length > 0 ? ['serve: SIGTERM'] : []),
    ];
    expect(asked.sort()).toEqual(Object.keys(expected).sort());
  });
  return folder;
}

/** Reads lines of the form "name: word word". */
export function listsIn(data: string, file: string): [name: string, words: string[]][] {
  return lines(readFileSync(join(data, file), 'utf8')).map((line) => {
    const [name = '', words = ''] = line.split(':');
    return [name, words.split(' ').filter((word) => word !== '')];
  });
}

/** Defines a test for each command in the data's `flags.txt`. */
export function testFlags(data: string): void {
  it.each(listsIn(data, 'flags.txt').filter(([, flags]) => flags.length > 0))(
    '%s has lost no flag',
    async (name, flags) => {
      const commands = new Map(commandsIn(await programFor(name.split(' '), () => {}), 'ordeal'));
      // A flag may be hidden from the help, or be a second spelling of another.
      const accepted = commands.get(`ordeal ${name}`)?.options.flatMap(({ long, short }) => [long, short]);
      expect(flags.filter((flag) => !accepted?.includes(flag))).toEqual([]);
    },
  );
}

/** Lets the programs in a folder import Ordeal as an installed package. */
export function installOrdeal(folder: string): void {
  const [root, installed] = [ordealDirectory(), join(folder, 'node_modules/ordeal')];
  writeFileSync(join(folder, 'package.json'), '{"type": "module"}');
  cpSync(dirname(compiled('index.mjs')), join(installed, 'dist'), { recursive: true });
  cpSync(join(root, 'package.json'), join(installed, 'package.json'));
  symlinkSync(join(root, 'node_modules'), join(installed, 'node_modules'));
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

export const ask = (line: string, keep: Asked['keep'] = () => null): Asked => ({
  name: line,
  args: line.split(' '),
  keep,
});

/** Pins the seed that a recorded command left to chance. */
export const seeded = (asked: Asked, flag = '--seed 1'): Asked => ({
  ...asked,
  args: [...asked.args, ...flag.split(' ')],
});

interface Shown {
  readonly id: string;
  readonly outcome: string;
  readonly operations: number;
  readonly spec: { readonly system: string };
  readonly verdict: { readonly anomalies: readonly unknown[] };
}

/** Lists the trials in `store/`, and shows, exports and reports each. */
export const opening = (trials: readonly string[], keep = shown): Asked[] => [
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

function digest(out: string): unknown {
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
  return [kept.length, createHash('sha256').update(JSON.stringify(kept)).digest('hex').slice(0, 16)];
}
