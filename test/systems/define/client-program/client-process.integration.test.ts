/** A flawed client program never accuses the store, never passes without evidence, and leaves no process behind. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { openResultsDatabase } from '../../../../history/store/results-database.ts';
import { listCoverageGaps } from '../../../../reports/trial/coverage.ts';
import { describeTrialVerdict } from '../../../../reports/trial/sentence/verdict.ts';
import type { ProgramSystem } from '../../../../systems/define/system.ts';
import { runTrial } from '../../../../trial/run.ts';
import { BUILT_IN_DEFINITIONS, withSystem } from '../../../../trial/spec/definitions.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';
import { loadTrialData } from '../../../../trial/trial-report.ts';
import { findProcessesByEnv } from '../../../../world/processes/supervisor/process-tree.ts';
import { COMMAND } from '../../../cli/command.ts';
import { lacks } from '../../../needs.ts';
import { projectWith } from '../../../project/projects.ts';
import { until } from '../../../until.ts';

const folder = fileURLToPath(new URL('programs', import.meta.url));
const scratch = mkdtempSync(path.join(tmpdir(), 'ordeal-programs-'));
const store = openResultsDatabase(scratch, 'write');
afterAll(() => {
  store.close();
  rmSync(scratch, { recursive: true, force: true });
});

/** Registers in this process, for the trials that do not restart their store. Each trial has keys of its own. */
const values = new Map<string | undefined, string>();
const server = createServer(async (request, response) => {
  const body = await text(request).catch(() => '');
  if (body !== '') values.set(request.url, body);
  response.end(values.get(request.url) ?? 'null');
});
await once(server.listen(0, '127.0.0.1'), 'listening');
afterAll(() => server.close().closeAllConnections());
const urls = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];

async function trialWith(flaw: string, changes: Partial<ProgramSystem> = {}, fields: object = {}) {
  const note = path.join(scratch, `${flaw}.note`);
  const system: ProgramSystem = {
    name: 'registers',
    ...(changes.command ? { nodes: 1 } : { urls }),
    client: { command: ['python3', './client.py'], environment: { FLAW: flaw, NOTE: note } },
    ...changes,
  };
  const definitions = withSystem(BUILT_IN_DEFINITIONS, 'registers', system, folder);
  const usual = { seed: 1, clients: 6, keys: 1, ratePerSecond: 150, timeMs: 1500, faults: [] };
  const { id, verdict } = await runTrial(parseSpec({ ...usual, ...fields, system: 'registers', definitions }), {
    store,
    storesOnlyFailure: true,
  });
  const gaps = verdict.coverage === undefined ? [] : listCoverageGaps(verdict.coverage, 1, verdict.model);
  const data = loadTrialData(store, id);
  return {
    told: [describeTrialVerdict(data), ...gaps.map(({ text }) => text)].join(' '),
    data,
    left: findProcessesByEnv(`NOTE=${note}`),
  };
}

const QUICK = { recoveryMs: 1500 };

describe.skipIf(lacks('python3'))('a client program', () => {
  it.concurrent.each<[string, RegExp, object?]>([
    ['exits', /^Broken.*client program \(python3 \.\/client\.py\) keeps exiting \(exit code 3/, QUICK],
    ['exits once', /^Unknown.*client program exited once, and was restarted/, { timeMs: 3000 }],
    ['hangs', /^Broken.*left requests unanswered/, QUICK],
    ['logs', /^Pass/],
    ['answers twice', /^Broken.*a second reply to one request: \{"id": \d+, "ok"/],
    ['wrong id', /^Broken.*"id" that no request had: \{"id": 1000\d+/],
    ['no outcome', /^Broken.*none of "ok", "fail" and "unknown".*: \{"id": \d+\}/],
    ['false for an error', /^Broken.*an error as "ok"/],
    ['glued', /^Broken.*not one line of valid JSON.*: working\.\.\.\{"id"/],
    ['long line', /^Broken.*a line of more than 32 MB: \{"id": \d+, "ok": "xxx/, { timeMs: 3_600_000 }],
    ['wrong fail', /^Failed write was read.*“timed out”.*must answer "unknown"/],
  ])('with the flaw "%s"', async (flaw, expected, fields) => {
    const { told, left } = await trialWith(flaw, {}, fields);
    expect(told).toMatch(expected);
    expect(left).toEqual([]);
  });

  it('is named if it does not start', async () => {
    const { told } = await trialWith('missing', {
      client: { command: ['python3', '-c', 'import no_such_library'] },
      command: ({ port }) => ['python3', './store.py', port],
    });
    expect(told).toMatch(/^Broken.*did not get as far as its "ready" line.*no_such_library/);
  });

  it('does not hide a store that accepts connections and answers nothing', async () => {
    const deaf =
      'import socket,sys,time; s=socket.create_server(("127.0.0.1",int(sys.argv[1])),backlog=999); time.sleep(600)';
    const command: ProgramSystem['command'] = ({ port, firstStart }) => [
      'python3',
      ...(firstStart ? ['./store.py'] : ['-c', deaf]),
      port,
    ];
    const schedule = [{ kind: 'kill', at: 5e8, durationNs: 1e8, asked: { target: 'leader', order: ['n1'] } }];
    const { told, data, left } = await trialWith('none', { command }, { ...QUICK, faults: ['kill'], schedule });
    expect(told).toMatch(/^No progress/);
    expect(left).toEqual([]);
    expect(data.nodeEvents).toContainEqual(expect.objectContaining({ role: 'leader', term: 1 }));
  });

  it.skipIf(lacks('linux'))('ends when Ordeal is killed', async () => {
    const marker = `ORPHAN=${process.pid}`;
    const client = `{ command: [sh, -c, 'setsid sleep 600 & exec sleep 600'], environment: { ORPHAN: ${process.pid} } }`;
    const cwd = projectWith({ 'ordeal.yaml': `system: { command: [sleep, 600], nodes: 1, client: ${client} }` });
    const ordeal = spawn(process.execPath, [COMMAND, 'run'], { cwd, detached: true, stdio: 'ignore' });
    await until(() => findProcessesByEnv(marker).length === 2, 'the client program and its child to start');
    process.kill(-(ordeal.pid as number), 'SIGKILL');
    await until(() => findProcessesByEnv(marker).length === 0, 'the client program and its child to end');
  });
});
