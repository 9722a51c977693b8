import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { reportFatalError } from '../../cli/fatal-error.ts';
import { formatHuntResult } from '../../cli/hunt/output.ts';
import { because } from '../../history/reasons/reason.ts';
import { StoreError } from '../../history/store/store-error.ts';
import { escapeInvisible, escapeToOneLine } from '../../runtime/escape-invisible.ts';
import { ordealCommand, quoteForPosixShell } from '../../runtime/shell-quoting.ts';
import { HuntTally } from '../../series/hunt/hunt-tally.ts';
import { createHostedHunt } from '../../series/hunt/planning/hosted.ts';
import { summarizeWithoutVerdict } from '../../series/summary.ts';
import { InputError } from '../../trial/input-error.ts';
import { lacks } from '../needs.ts';
import { COMMAND } from './command.ts';
import { ordealInProcess } from './in-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'ordeal-pasted-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const ordeal = (...args: string[]) => ordealInProcess(directory, ...args);

/** Splits a command line into words with a shell. */
function wordsOf(command: string): string[] {
  const printed = execFileSync('bash', ['--norc', '-c', `printf '%s\\0' ${command}`], {
    encoding: 'utf8',
    cwd: directory,
    env: {},
  });
  return printed.split('\0').slice(0, -1);
}

const VIOLATION = [
  { process: 0, f: 'write', value: 1, outcome: 'ok', invokedAt: 1, completedAt: 2 },
  { process: 1, f: 'read', value: null, result: 2, outcome: 'ok', invokedAt: 3, completedAt: 4 },
]
  .map((line) => `${JSON.stringify(line)}\n`)
  .join('');

describe.skipIf(lacks('bash'))('a command that is printed to be pasted', () => {
  it('is split by a shell into its original words, and contains no control characters', async () => {
    const nasty = fc.string({
      unit: fc.constantFrom(...'a$`\'"\\ \n\t;&|<>*?[]{}()~!#=%\u001b\u007f\u009b\u202eé→'),
      minLength: 1,
    });
    const lists = await fc.sample(fc.array(nasty, { minLength: 1, maxLength: 20 }), { numRuns: 200 });
    const commands = lists.map((words) => words.map(quoteForPosixShell).join(' '));
    for (const command of commands) expect(escapeToOneLine(command)).toBe(command);
    expect(wordsOf(commands.join(' '))).toEqual(lists.flat());
    expect(ordealCommand('repro', '', 'a b', 7)).toBe("npx ordeal repro '' 'a b' 7");
  });

  it("quotes a hunt's store, so that nothing in its name is executed", () => {
    const store = "my store $(touch X) `touch X` it's";
    const tally = new HuntTally();
    const finds = [summarizeWithoutVerdict({ seed: 5, world: 'simulator' }, 'violation', because('interrupted'))];
    const result = {
      main: createHostedHunt({}, [], 5000),
      tally,
      effort: tally.effort,
      finds,
      brokenOrUnknown: [],
      groups: [],
      kept: [],
      unrecorded: [],
    };
    const text = formatHuntResult({ ...result, next: null }, { store, seed: 1, typedArgs: [], shrink: false });
    const command = /again {3}(.*)/.exec(text)?.[1] ?? '';
    expect(wordsOf(command).slice(-6)).toEqual(['--seed', '5', '--seeds', '1', '--store', store]);
    expect(readdirSync(directory)).toEqual([]);
  });

  it('works for a history in a folder whose name has a space', async () => {
    const file = join(directory, 'a history $(touch X).ndjson');
    writeFileSync(file, VIOLATION);
    const core = join(directory, "the core's.ndjson");
    const { out } = await ordeal('shrink', file, '--core', core);
    const again = (/again {3}(.*)/.exec(out)?.[1] ?? '').replace('npx ordeal', `'${process.execPath}' '${COMMAND}'`);
    const pasted = execFileSync('bash', ['--norc', '-c', `${again}; echo "code $?"`], {
      encoding: 'utf8',
      cwd: directory,
    });
    expect(pasted).toContain('violation');
    expect(pasted).toContain('code 1');
    expect(existsSync(join(directory, 'X'))).toBe(false);
  });

  it('is written by one function everywhere', () => {
    const root = join(COMMAND, '../..');
    const sources = ['cli', 'trial', 'reports', 'service'].flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) => join(root, folder, name)),
    );
    const glued = sources.filter(
      (path) => path.endsWith('.ts') && /npx ordeal [^`'"\n]*(?<!\\)\$\{/.test(readFileSync(path, 'utf8')),
    );
    expect(glued).toEqual([]);
  });
});

describe('text from files', () => {
  it('reaches the terminal without control characters, be it a name, a value or an error', async () => {
    const evil = '\u001b[31mred\r\u009b2J\u202e';
    const good = join(directory, `a${evil}\nPASS.ndjson`);
    const bad = join(directory, `b${evil}.ndjson`);
    writeFileSync(good, VIOLATION.replace('"result":2', `"result":${JSON.stringify(evil)}`));
    writeFileSync(bad, `{"process":"${evil}"\n`);
    const results = [
      await ordeal('check', good, bad),
      await ordeal('check', '--json', good, bad),
      await ordeal('check', `${bad}.missing`),
      await ordeal('run', '--spec', bad),
      await ordeal('shrink', good, '--core', join(directory, 'core.ndjson')),
      await ordeal(`frob${evil}`),
    ];
    for (const { out, err } of results) {
      expect(out + err).not.toBe('');
      expect(escapeInvisible(out + err)).toBe(out + err);
      expect(out + err).not.toMatch(/^PASS/m);
    }
    expect(escapeToOneLine('a\nb\u001b')).toBe('a\\nb\\u001b');
  });
});

describe('an environment failure', () => {
  it('is not a usage error: a locked store or a full disk counts as broken, but a missing store does not', () => {
    expect(reportFatalError(new StoreError('busy', 'locked'))).toBe(4);
    expect(reportFatalError(new StoreError('full', 'no room'))).toBe(4);
    expect(reportFatalError(new StoreError('io', 'cannot read'))).toBe(4);
    expect(reportFatalError(new StoreError('missing', 'none'))).toBe(64);
    expect(reportFatalError(new InputError('wrong'))).toBe(64);
  });

  // /dev/full behaves like a full disk.
  it.skipIf(lacks('/dev/full'))('leaves no partial report if the disk is full', async () => {
    const file = join(directory, 'h.ndjson');
    writeFileSync(file, VIOLATION);
    const out = join(directory, 'reports');
    await ordeal('check', '--out', out, file);
    rmSync(join(out, 'h.ndjson.html'));
    symlinkSync('/dev/full', join(out, 'h.ndjson.html.tmp'));
    const { err } = await ordeal('check', '--out', out, file);
    expect(err).toMatch(/no room left on the disk to write .*h\.ndjson\.html \(ENOSPC\)/);
    expect(readdirSync(out)).toEqual([]);
  });
});
