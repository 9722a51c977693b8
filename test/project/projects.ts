/** Small projects of a user, for tests that type commands in them. */

import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { nightlyRunSchema } from '../../history/store/nightly-run.ts';
import { COMMAND } from '../cli/command.ts';
import { ordealInProcess } from '../cli/in-process.ts';
import { scratchDirectory } from '../history/scratch.ts';

export const CHECKOUT = path.resolve(COMMAND, '../..');

export const read = (...parts: string[]): string => readFileSync(path.join(...parts), 'utf8');
const example = (name: string): string => read(CHECKOUT, 'examples', name);

export const STORE = { 'my-store.js': example('my-store.js'), 'store.mjs': example('store.mjs') };
export const NODE = { 'my-node.js': example('my-node.js') };

/** Added to the example node, it hides all values after a while. */
export const FLAW = 'written.size > 50 ? null : ';
export const FLAWED_NODE = NODE['my-node.js'].replace('values.get(key)', `${FLAW}values.get(key)`);

export function projectWith(files: { readonly [name: string]: string }): string {
  const root = scratchDirectory();
  for (const [name, text] of Object.entries({ 'package.json': '{"type": "module"}', ...files })) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), text);
  }
  return root;
}

export function edit(root: string, name: string, from: string, to: string): void {
  expect(read(root, name)).toContain(from);
  writeFileSync(path.join(root, name), read(root, name).replace(from, to));
}

/**
 * Returns a function that runs a command line in `cwd`, checks its exit code, and returns all that it printed. The line
 * is split at spaces, so an absolute path belongs in `more`.
 */
export function shellIn(cwd: string, program = COMMAND) {
  return async (line: string, exitCode: number, ...more: string[]): Promise<string> => {
    const [code, text] = await new Promise<[unknown, string]>((resolve) => {
      execFile(process.execPath, [program, ...line.split(' '), ...more], { cwd }, (error, out, err) =>
        resolve([error === null ? 0 : error.code, out + err]),
      );
    });
    expect(code, `ordeal ${line}\n${text}`).toBe(exitCode);
    return text;
  };
}

/** Like `shellIn`, within the limits of `ordealInProcess`. */
export function inProcessShellIn(cwd: string): ReturnType<typeof shellIn> {
  return async (line, exitCode, ...more) => {
    const { code, out, err } = await ordealInProcess(cwd, ...line.split(' '), ...more);
    expect(code, `ordeal ${line}\n${out}${err}`).toBe(exitCode);
    return out + err;
  };
}

export const nightIn = (root: string) =>
  nightlyRunSchema.parse(JSON.parse(read(root, 'ordeal-nightly/result.json')).night);
