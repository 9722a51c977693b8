import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { afterAll, describe, expect, it } from 'vitest';
import { ordealInProcess } from './in-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'ordeal-cli-'));
const simulated = ['--world', 'simulator', '--seed', '7', '--time', '500ms', '--rate', '100', '--quiet', '--json'];
const ordeal = (...args: string[]) => ordealInProcess(directory, ...args);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe('the ordeal command', () => {
  it('gives the same trace for the same seed, and another one for another seed', async () => {
    const traceOf = async (seed: string): Promise<string> =>
      JSON.parse((await ordeal('run', ...simulated, '--seed', seed)).out).traceHash;
    const trace = await traceOf('7');
    expect(trace).toMatch(/^[0-9a-f]{16}$/);
    expect(await traceOf('7')).toBe(trace);
    expect(await traceOf('8')).not.toBe(trace);
  });

  it.each([
    [['run', '--flood'], /unknown option '--flood'/],
    [['run', '--faults', 'partion'], /did you mean "partition"/],
    [['run', '--workload', 'registre'], /did you mean "register"/],
    [['run', '--bug', 'no-such-bug'], /no bug called "no-such-bug"/],
    [['run', '--time', '5'], /is not a duration/],
    [['run', '--time', '50ms', '--nodes', '77'], /--nodes: too large, .* most 9; --time: too small, .* least 100 ms/],
    [['run', '--faults', 'wipe', '--nodes', '3', '--spares', '0'], /"wipe" loses a node for good: .*\(--spares 1\)/],
    [['run', '--spec', '/no/such/file'], /cannot read the spec/],
    [['check', '/no/such/file'], /there is no such file/],
    [['show', '--store', '/no/such/store'], /there is no results folder/],
    [['frobnicate'], /unknown command 'frobnicate'/],
  ])('rejects %j with one clear line and exit code 64', async (args, message) => {
    const { code, out, err } = await ordeal(...args);
    expect(code).toBe(64);
    expect(out).toBe('');
    expect(err).toMatch(message);
    expect(err).not.toMatch(/\n\s+at /);
  });

  it('refuses a store of another version, naming both versions', async () => {
    const old = join(directory, 'old');
    await ordeal('run', ...simulated, '--time', '200ms', '--store', old);
    const database = new Database(join(old, 'ordeal.sqlite'));
    database.pragma('user_version = 999');
    database.close();
    const { code, err } = await ordeal('show', '--store', old);
    expect(code).toBe(64);
    expect(err).toMatch(/999/);
  });

  it('never calls an empty trial green', async () => {
    const { code, out } = await ordeal(
      'run',
      ...simulated,
      '--time',
      '100ms',
      '--rate',
      '1',
      '--store',
      join(directory, 'e'),
    );
    expect(code).toBe(3);
    expect(JSON.parse(out)).toMatchObject({ outcome: 'vacuous' });
  });

  it('exports one queue of a trial without its key, and checks that as the trial was checked', async () => {
    await ordeal('run', ...simulated, '--faults', 'none', '--workload', 'queue', '--expect', 'at-least-once');
    const { out } = await ordeal('export', 'latest', '--format', 'edn', '--key', 'k2');
    expect(out).toMatch(/:f :enqueue, :value 1,/);
    writeFileSync(join(directory, 'k2.edn'), out);
    expect((await ordeal('check', 'k2.edn')).out).toMatch(/^pass .* total-queue/);
    expect((await ordeal('export', 'latest', '--format', 'edn', '--key', 'x')).err).toMatch(/unknown key "x".* k2/);
  });

  it('has help for every command', async () => {
    const commands = ['run', 'check', 'report', 'show', 'export', 'bugs', 'doctor'];
    for (const command of commands) {
      const { code, out } = await ordeal(command, '--help');
      expect(code).toBe(0);
      expect(out).toMatch(/Usage: ordeal/);
    }
  });
});
