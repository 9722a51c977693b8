import { cpSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { assert, expect, it } from 'vitest';
import { readReproCounts } from '../../history/store/repro-counts.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { withRunner } from '../../series/runner.ts';
import { shrinkByRerunning } from '../../series/shrink/processes/shrink.ts';
import { loadTrial } from '../../trial/project/recorded.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { oracleOf } from '../../trial/verdict/oracle.ts';
import { lacks } from '../needs.ts';
import { saveProcessState } from '../process-state.ts';
import { CHECKOUT, edit, inProcessShellIn, nightIn, projectWith, read } from './projects.ts';

const program = (name: string): string => read(CHECKOUT, 'test/systems/define/client-program/programs', name);
const CONFIG = `
system:
  roles:
    db: { command: [python3, ./store.py, "{port}"], ready: { output: listens } }
    web: { count: 2, after: [db], clients: true, command: [python3, ./store.py, "{port}", "{addressOf(db)}"] }
  client: { command: [python3, ./client.py] }
matrices:
  - { faults: [[pause:db]], time: 1500ms, seeds: 1, rate: 100, clients: 6 }
hunt: { share: 0 }
`;
const RIGHT = 'TRUSTS_CACHE = False';
const WRONG = 'TRUSTS_CACHE = True';

/**
 * Shrinks the latest trial, and stops after one rerun. The command has only a time budget, in which none may finish.
 */
async function shrinkForOneRun(root: string): Promise<string> {
  const restore = saveProcessState();
  const store = openResultsDatabase(path.join(root, 'ordeal-data'), 'write');
  try {
    process.chdir(root);
    const { trial } = await loadTrial(store, store.getTrial('latest'));
    const oracle = oracleOf(parseStoredVerdict(trial));
    assert(oracle !== null);
    const stop = new AbortController();
    const options = { oracle, budgetMs: 200_000, signal: stop.signal, onProgress: () => stop.abort() };
    const rerun = await withRunner({ max: 1 }, (runner) => shrinkByRerunning(store, trial, { ...options, runner }));
    return rerun.found?.scenario ?? '';
  } finally {
    store.close();
    restore();
  }
}

it.skipIf(lacks('python3'))(
  'a Python application goes from a red night to a green one, without JavaScript',
  async () => {
    const files = { 'store.py': program('store.py').replace(RIGHT, WRONG), 'client.py': program('client.py') };
    const server = projectWith({ ...files, 'ordeal.yaml': CONFIG });
    const laptop = projectWith(files);
    await inProcessShellIn(server)('nightly --seed-of 2026-11-20', 1);
    expect(nightIn(server).items).toMatchObject([{ system: './ordeal.yaml', outcome: 'violation' }]);

    const ordeal = inProcessShellIn(laptop);
    cpSync(path.join(server, 'ordeal-nightly'), path.join(laptop, 'ordeal-nightly'), { recursive: true });
    const bundle = `ordeal-nightly/${nightIn(laptop).items[0]?.bundle}`;
    expect(await ordeal(`repro ${bundle}`, 64)).toContain('a bundle or a spec alone may not run code');
    cpSync(path.join(server, 'ordeal.yaml'), path.join(laptop, 'ordeal.yaml'));
    expect(await ordeal(`repro ${bundle} --tries 1`, 1)).toContain('VIOLATION  The same as before');
    expect(await shrinkForOneRun(laptop)).toMatch(/Fails in \d+ of \d+ replay/);

    // The night has measured the failure, and one that is known to recur needs half as many clean replays.
    const [rate] = readReproCounts(path.join(server, 'ordeal-data'), String(nightIn(server).items[0]?.trial));
    expect(rate?.same).toBeGreaterThan(0);
    edit(server, 'store.py', WRONG, RIGHT);
    expect(await inProcessShellIn(server)('nightly --seed-of 2026-11-21', 0)).toContain('  fixed ');
    expect(readdirSync(server).filter((name) => /\.[cm]?[jt]s$/.test(name))).toEqual([]);
  },
);
