/**
 * Backward compatibility: everything that version 0.1.0 stored (`data/`: a store, bundles, a corpus, histories, nights, a configuration, a
 * spec) must still open, and each command must give the same result (`expected.json`).
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { COMMAND, ordealIn } from '../cli/command.ts';
import { commandsFor, ROUTES } from './commands.ts';

interface Answer {
  /** A command's exit code, or a route's HTTP status. */
  readonly exit: number;
  readonly answer: unknown;
}

const data = fileURLToPath(new URL('data', import.meta.url));
const expected = JSON.parse(readFileSync(new URL('expected.json', import.meta.url), 'utf8')) as {
  readonly [name: string]: Answer;
};
// Commands write into the folder they run in.
const folder = mkdtempSync(join(tmpdir(), 'ordeal-format-1-'));
beforeAll(() => {
  cpSync(data, folder, { recursive: true });
  cpSync(join(data, 'store'), join(folder, 'served'), { recursive: true });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('data that version 0.1.0 wrote', () => {
  const commands = commandsFor(data);

  it.each(commands)('$name', async ({ name, args, keep, runsReplicas }) => {
    const { code, out, err } = await ordealIn(folder, ...args);
    if (runsReplicas) expect([0, 1], err).toContain(code);
    else expect({ exit: code, answer: keep(out, folder) ?? null }, err).toEqual(pick(expected[name]));
  });

  it('is served: every page and route responds as before', async () => {
    const service = spawn(process.execPath, [COMMAND, 'serve', '--store', 'served', '--port', '0'], { cwd: folder });
    const ended = once(service, 'close');
    try {
      const url = await addressOf(service.stdout);
      for (const [path, keep] of ROUTES) {
        const response = await fetch(url + path);
        const body = await response.text();
        const answer = { exit: response.status, answer: keep?.(body) ?? null };
        expect(answer, path).toEqual(pick(expected[`serve: GET ${path}`]));
      }
    } finally {
      service.kill('SIGTERM');
    }
    expect(await ended).toEqual([0, null]);
  });

  it('has every recorded expectation checked', () => {
    const asked = [
      ...commands.map(({ name }) => name),
      ...ROUTES.map(([path]) => `serve: GET ${path}`),
      'serve: SIGTERM',
    ];
    expect(asked.sort()).toEqual(Object.keys(expected).sort());
  });
});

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
