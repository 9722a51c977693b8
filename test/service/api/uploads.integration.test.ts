import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import BetterSqlite from 'better-sqlite3';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DATABASE_FILE, openResultsDatabase } from '../../../history/store/results-database.ts';
import { escapeText } from '../../../reports/escape.ts';
import { ednHistory } from '../../history/edn-history.ts';
import { type Call, connectToApi, file, HISTORY_WITH_UNWRITTEN_READ } from '../api-client.ts';
import { createScratchFolder, type Job, type RunningService, runService, stopAndRemove } from '../running.ts';

let service: RunningService;
let call: Call;
beforeAll(async () => {
  service = await runService(createScratchFolder());
  ({ call } = await connectToApi(service));
});
afterAll(() => stopAndRemove(service));

describe('the API for uploads', () => {
  it('explains why an invalid file is rejected', async () => {
    const { json: bad } = await call<Job>('checkHistory', 'POST', '/checks?name=odd.txt', file('this is no history'));
    const refused = await service.ended(bad.job);
    expect(refused).toMatchObject({ state: 'failed', trial: null });
    expect(refused.error).toMatch(/^odd\.txt: no event of any known format/);
    expect(refused.error).not.toContain(service.directory);
    const { json: misfit } = await call<Job>(
      'checkHistory',
      'POST',
      '/checks?name=reg.ndjson&model=mutex',
      file(HISTORY_WITH_UNWRITTEN_READ),
    );
    const endedJob = await service.ended(misfit.job);
    expect(endedJob).toMatchObject({ state: 'failed', trial: null });
    expect(endedJob.error).toMatch(/^reg\.ndjson: line 1: operation 0 is called "write"; the model mutex knows/);
  });

  it('refuses a history that unpacks beyond the limit, before it parses any of it', async () => {
    const bytes = Buffer.concat(Array(65).fill(gzipSync(Buffer.alloc(8 * 2 ** 20, 'no history\n'))));
    const { json: job } = await call<Job>(
      'checkHistory',
      'POST',
      '/checks?name=big.gz',
      file(Uint8Array.from(bytes).buffer),
    );
    const error = expect.stringMatching(/^big\.gz unpacks to more than the 512 MiB/);
    expect(await service.ended(job.job)).toMatchObject({ state: 'failed', trial: null, error });
  });

  it('shows on the page how an uploaded file was read', async () => {
    const tuples = ednHistory(
      ['write', '[:x 1]', '[:x 1]'],
      ['write', '[:<b> 2]', '[:<b> 2]'],
      ['read', '[:x nil]', '[:x 1]'],
    );
    const { json: job } = await call<Job>('checkHistory', 'POST', '/checks?name=keys.edn', file(tuples));
    const judged = await service.ended(job.job);
    expect(judged).toMatchObject({ state: 'done', outcome: 'pass', error: null });
    const id = judged.trial;
    const { json: shown } = await call<{ spec: { notes: string[] } }>('showTrial', 'GET', `/trials/${id}`);
    const page = await (await service.ask(`/trials/${id}`)).text();
    expect(shown.spec.notes.length).toBeGreaterThan(1);
    for (const note of shown.spec.notes) expect(page).toContain(escapeText(note));
  });

  it('explains why a stored history cannot be judged, instead of calling its recording cut short', async () => {
    const store = openResultsDatabase(service.directory, 'write');
    const id = store.createTrial({
      spec: { history: 'old.edn', format: 'ndjson', model: 'semaphore', notes: [], operations: 0 },
      ...{ seed: null, system: null, world: null, workload: null, nodes: [], startedAt: 1, provenance: {} },
    });
    store.close();
    // Its writer is gone, as if it had been killed.
    const db = new BetterSqlite(join(service.directory, DATABASE_FILE));
    db.prepare("UPDATE trials SET writer_host = 'gone', heartbeat_at = 0 WHERE id = ?").run(id);
    db.close();
    const page = async (): Promise<string> => (await service.ask(`/trials/${id}`)).text();
    expect(await page()).toContain('This history has not been judged yet.');
    const { json: job } = await call<Job>('judgeTrial', 'POST', `/trials/${id}/judge`);
    expect(await service.ended(job.job)).toMatchObject({ state: 'failed' });
    expect(await page()).toContain(
      'This history could not be judged: old.edn: the model semaphore needs its number of permits',
    );
    expect((await call('deleteTrial', 'DELETE', `/trials/${id}`)).status).toBe(204);
  });

  it('accepts an initial value, and immediately rejects one that the model does not allow', async () => {
    const locked = [0, 1].map((process) =>
      JSON.stringify({ process, f: 'acquire', outcome: 'ok', invokedAt: process, completedAt: process + 5 }),
    );
    const judged = async (initial: number) => {
      const path = `/checks?name=locks.ndjson&model=semaphore&initial=${initial}`;
      const { json: job } = await call<Job>('checkHistory', 'POST', path, file(`${locked.join('\n')}\n`));
      const page = await (await service.ask(`/queue/${job.job}`)).text();
      expect(page).toContain(`judge the upload locks.ndjson, model semaphore, initial value ${initial}`);
      return service.ended(job.job);
    };
    const two = await judged(2);
    expect(two.outcome).toBe('pass');
    expect((await judged(1)).outcome).toBe('violation');
    expect((await call<object>('showTrial', 'GET', `/trials/${two.trial}`)).json).toMatchObject({
      spec: { model: 'semaphore', initial: 2 },
    });
    const { json: again } = await call<Job>('judgeTrial', 'POST', `/trials/${two.trial}/judge`);
    expect(await service.ended(again.job)).toMatchObject({ state: 'done', outcome: 'pass' });
    for (const query of [
      'model=semaphore',
      'model=semaphore&initial=0',
      'model=counter&initial=many',
      'initial=',
      'initial={',
      'initial=1e999',
      `initial=${'1'.repeat(1001)}`,
    ]) {
      const { status, json: problem } = await call<object>('checkHistory', 'POST', `/checks?${query}`, file('x'));
      expect({ query, status }).toEqual({ query, status: 400 });
      expect(problem).toMatchObject({ errors: [{ path: 'query.initial' }] });
    }
  });
});
