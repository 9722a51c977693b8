/** Production conditions: containers, proxies, probes, read-only volumes, and shells that do not forward signals. */

import { chmodSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import BetterSqlite from 'better-sqlite3';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { newTrial } from '../history/sample.ts';
import { until } from '../until.ts';
import { serve } from './killing.ts';
import { createScratchFolder, ENDLESS_SPEC, type Job, runService } from './running.ts';

let directory = '';
beforeEach(() => {
  directory = createScratchFolder();
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

describe('two services on one store', () => {
  it("cannot coexist: the second is refused, whatever its hostname, and the first one's trial continues", async () => {
    const first = await runService(directory, { graceMs: 0 });
    const { job } = (await first.api<Job>('POST', '/trials', { spec: ENDLESS_SPEC })).json;
    await first.trialOf(job);
    // Simulate another container: a different hostname, and a PID that is meaningless here.
    const db = new BetterSqlite(join(directory, 'service.sqlite'));
    db.prepare("UPDATE owner SET host = 'another-container', pid = 1, born = 'elsewhere'").run();
    db.close();
    await expect(serve(directory)).rejects.toThrow(/code 4: ordeal: another service uses the results folder/);
    expect((await first.api<Job>('GET', `/queue/${job}`)).json.state).toBe('running');
    await first.stop();
    await (await runService(directory)).stop();
  });
});

describe('a service with a strong token', () => {
  it('may listen on every address', async () => {
    const service = await runService(directory, {}, { host: '0.0.0.0', token: 'a-token-of-more-than-sixteen' });
    await service.stop();
    expect(new URL(service.url).hostname).toBe('0.0.0.0');
  });
});

describe('a read-only store', () => {
  it('is shown, and nothing can be started or deleted', async () => {
    const store = openResultsDatabase(directory, 'write');
    const trial = store.createTrial(newTrial());
    store.saveVerdict(trial, 'pass', {});
    store.finishTrial(trial, { durationNs: 1, outcome: 'pass' });
    store.close();
    const before = readdirSync(directory);
    chmodSync(directory, 0o555);
    // Root can write anywhere unless it drops that capability.
    const may = process.getuid?.() === 0 ? ['setpriv', '--bounding-set', '-dac_override'] : [];
    const service = await serve(directory, may);
    const page = await (await fetch(`${service.url}/trials/${trial}`)).text();
    expect(page).toContain('This results folder is read-only');
    expect(await (await fetch(`${service.url}/`)).text()).toContain(trial);
    const refused = await fetch(`${service.url}/api/v1/trials/${trial}`, { method: 'DELETE' });
    expect([refused.status, await refused.json()]).toMatchObject([403, { code: 'read-only' }]);
    const ended = new Promise((resolve) => service.process.once('exit', resolve));
    service.process.kill('SIGTERM');
    expect(await ended).toBe(0);
    chmodSync(directory, 0o755);
    expect(readdirSync(directory)).toEqual(before);
  });
});

describe('SIGTERM', () => {
  it('shuts down a service started by npx cleanly, although only the intermediate shell receives it', async () => {
    const env = { ...process.env, npm_command: 'exec', npm_lifecycle_event: 'npx' };
    // Like npx, launch it through a shell that dies on the signal.
    const service = await serve(directory, ['sh', '-c', '"$@"; exit $?', 'sh'], env);
    const started = await fetch(`${service.url}/api/v1/trials`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ spec: ENDLESS_SPEC }),
    });
    const { job } = (await started.json()) as Job;
    const jobNow = async (): Promise<Job> => (await (await fetch(`${service.url}/api/v1/queue/${job}`)).json()) as Job;
    await until(async () => (await jobNow()).trial, 'the trial to begin');
    const said = new Promise<string>((resolve) => {
      let text = '';
      service.process.stderr?.on('data', (chunk) => {
        text += chunk;
      });
      // The pipe closes when the last process holding it exits.
      service.process.stderr?.once('close', () => resolve(text));
    });
    service.process.kill('SIGTERM');
    expect(await said).toContain('stopping: waiting for running jobs to end');
    const db = new BetterSqlite(join(directory, 'service.sqlite'), { readonly: true });
    expect(db.prepare('SELECT state, outcome FROM jobs').get()).toEqual({ state: 'interrupted', outcome: 'unknown' });
    db.close();
  });
});
