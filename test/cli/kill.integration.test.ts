import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { lacks } from '../needs.ts';
import { until } from '../until.ts';
import { COMMAND } from './command.ts';
import { ordealInProcess } from './in-process.ts';
import { processesOf } from './processes.ts';

const directory = mkdtempSync(join(tmpdir(), 'ordeal-kill-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function operationsIn(store: string): number {
  try {
    const opened = openResultsDatabase(store, 'read');
    try {
      return opened.countOperations(opened.getTrial('latest').id);
    } finally {
      opened.close();
    }
  } catch {
    return 0;
  }
}

describe.skipIf(lacks('linux'))('a trial that dies', () => {
  it('by SIGKILL leaves no process, an unfinished trial, and a record that can be judged', async () => {
    const store = join(directory, 'killed');
    const args = [...'run --nodes 3 --time 600s --faults pause --seed 5'.split(' '), '--store', store, '--quiet'];
    const trial = spawn(process.execPath, [COMMAND, ...args], { stdio: 'ignore' });
    onTestFinished(() => void trial.kill('SIGKILL'));
    await until(() => operationsIn(store) > 100, 'a hundred recorded operations');
    expect(processesOf(store).length).toBeGreaterThan(3);
    trial.kill('SIGKILL');
    await until(() => processesOf(store).length === 0, 'all processes of the trial to be gone');

    const opened = openResultsDatabase(store, 'read');
    expect(opened.getTrial('latest')).toMatchObject({ state: 'unfinished', outcome: null });
    opened.close();
    const { code, out } = await ordealInProcess(directory, 'report', 'latest', '--store', store);
    expect(code).toBe(0);
    const page = readFileSync(out.trim(), 'utf8');
    expect(page).toContain('interrupted');
    const shown = await ordealInProcess(directory, 'show', 'latest', '--json', '--store', store);
    expect(JSON.parse(shown.out)).toMatchObject({ outcome: 'unknown', verdict: { valid: true } });
  });

  it('by an interrupt is judged and reported, with exit code 130', async () => {
    const store = join(directory, 'interrupted');
    const args = [
      ...'run --nodes 1 --time 600s --faults none --seed 6'.split(' '),
      '--store',
      store,
      '--quiet',
      '--json',
    ];
    const trial = spawn(process.execPath, [COMMAND, ...args], { stdio: ['ignore', 'pipe', 'ignore'] });
    let out = '';
    trial.stdout.on('data', (text) => {
      out += text;
    });
    onTestFinished(() => void trial.kill('SIGKILL'));
    await until(() => operationsIn(store) > 100, 'a hundred recorded operations');
    const ended = new Promise<number | null>((resolve) => trial.once('close', resolve));
    trial.kill('SIGINT');
    expect(await ended).toBe(130);
    const result = JSON.parse(out) as { outcome: string; report: string };
    expect(result.outcome).toBe('unknown');
    expect(readFileSync(result.report, 'utf8')).toContain('interrupted');
    expect(processesOf(store)).toEqual([]);
  });
});
